package io.muster.service.topic.internal;

import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.Member;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.config.CountLimits.Limit;
import io.muster.internal.NodeInternals;
import io.muster.question.Question;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Holds the conditions on the number of a topic's subscribers for which the application waits. While any is unmet, it
 * polls the members for their numbers. Thread-safe.
 */
final class SubscriberConditions {
    private static final Question<Counts, Counts> SUBSCRIBERS = new Question<>(
            "muster-topics-subscribers", ServiceCodecs.body(Counts.class), ServiceCodecs.body(Counts.class));
    private static final Limit OPEN =
            new Limit("conditions on subscribers", 1000, false, "cancel the futures that are not needed");

    /** The subscribers of one node by topic. In a request, the numbers are zero. */
    record Counts(SortedMap<String, Integer> byTopic) {}

    private record Condition(
            String topic, Predicate<? super Member> nodes, IntPredicate met, CompletableFuture<List<Member>> future) {}

    private final TransientHub hub;
    private final MusterNode node;
    private final List<Condition> open = new CopyOnWriteArrayList<>();
    private volatile boolean stopped;

    SubscriberConditions(TransientHub hub, MusterNode node) {
        this.hub = hub;
        this.node = node;
        NodeInternals.of(node).limits().watch(OPEN, open::size);
        SUBSCRIBERS.serve(node.requests(), wanted -> {
            SortedMap<String, Integer> counts = new TreeMap<>(wanted.byTopic);
            counts.replaceAll((topic, _) -> (int) hub.subscribers(topic).count());
            return new Counts(counts);
        });
    }

    Conditions.Count on(String topic, Predicate<? super Member> nodes) {
        Objects.requireNonNull(nodes, "nodes");
        return new Conditions.Count() {
            @Override
            public CompletableFuture<List<Member>> atLeast(int count) {
                return await(new Condition(topic, nodes, found -> found >= count, new CompletableFuture<>()));
            }

            @Override
            public CompletableFuture<List<Member>> fewerThan(int count) {
                if (count < 1) {
                    throw new IllegalArgumentException("there are never fewer than " + count + " subscribers");
                }
                return await(new Condition(topic, nodes, found -> found < count, new CompletableFuture<>()));
            }
        };
    }

    private CompletableFuture<List<Member>> await(Condition condition) {
        WorkflowThread.forbid("a topic");
        open.removeIf(each -> each.future.isDone());
        if (open.size() >= OPEN.max()) {
            return CompletableFuture.failedFuture(
                    new OverloadedException("the list of " + OPEN.max() + " " + OPEN.name(), Driver.IDLE, null));
        }
        open.add(condition);
        if (stopped) {
            stop();
        }
        hub.startMaintenance();
        return condition.future;
    }

    /** Asks the members once, and completes the conditions that hold. */
    void check() {
        open.removeIf(each -> each.future.isDone());
        List<Condition> current = List.copyOf(open);
        if (current.isEmpty()) {
            return;
        }
        SortedMap<String, Integer> topics = new TreeMap<>();
        current.forEach(condition -> topics.put(condition.topic, 0));
        Map<Member, Map<String, Integer>> counts = ask(new Counts(topics));
        current.forEach(condition -> check(condition, counts));
    }

    private void check(Condition condition, Map<Member, Map<String, Integer>> counts) {
        List<Member> found = new ArrayList<>();
        try {
            counts.forEach((member, byTopic) -> {
                if (condition.nodes.test(member)) {
                    found.addAll(Collections.nCopies(byTopic.getOrDefault(condition.topic, 0), member));
                }
            });
            if (condition.met.test(found.size())) {
                settle(condition, () -> condition.future.complete(List.copyOf(found)));
            }
        } catch (Throwable e) {
            Throwable failure = UserFailures.unlessCrash(e);
            settle(condition, () -> condition.future.completeExceptionally(failure));
        }
        Thread.interrupted();
    }

    /** Completes a condition's future on a new thread, so that the application's callbacks delay no other condition. */
    private void settle(Condition condition, Runnable completion) {
        if (open.remove(condition)) {
            node.host().start("muster-condition", completion);
        }
    }

    private Map<Member, Map<String, Integer>> ask(Counts wanted) {
        Map<String, Member> members = new LinkedHashMap<>(hub.members());
        members.values().removeIf(member -> member.state() == Member.State.UNREACHABLE);
        var asked = SUBSCRIBERS.askAll(node.requests(), members.keySet(), wanted, Driver.IDLE);
        Map<Member, Map<String, Integer>> counts = new LinkedHashMap<>();
        Waits.replies(node.host(), asked, Driver.IDLE)
                .answers()
                .forEach((id, answer) -> counts.put(members.get(id), answer.byTopic));
        return counts;
    }

    void stop() {
        stopped = true;
        var failure = new NotReadyException(ClusterStatus.Phase.STOPPED, "the topics have stopped", null);
        open.forEach(condition -> condition.future.completeExceptionally(failure));
    }
}
