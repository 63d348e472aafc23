package io.muster.service.backup.internal;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MusterNode;
import io.muster.RequestException;
import io.muster.inspect.Erasure;
import io.muster.internal.NodeInternals;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.question.Reply;
import io.muster.service.internal.Members;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs an erasure on all members at once, and collects what still holds deleted values. Thread-safe. */
public final class ClusterErasure {
    /** Asks a member to erase within a number of milliseconds. */
    private static final Question<Long, ErasureReport> ERASE =
            new Question<>("muster.erase", Body.LONG, Body.json(ErasureReport.class));

    /** Asks a member up to which index it has stored the committed entries of a group. */
    private static final Question<String, Long> STORED = new Question<>("muster.erase.stored", Body.TEXT, Body.LONG);

    private static final Duration POLL = Duration.ofMillis(50);
    private static final int HOLDERS_MAX = 500;

    private final MusterNode node;
    private final Supplier<List<Erasure.Holder>> retained;
    private final AtomicBoolean running = new AtomicBoolean();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /**
     * The outcome of an erasure.
     *
     * @param erased the members on which nothing has failed
     */
    public record ErasureReport(List<String> erased, List<Erasure.Holder> holders) {
        /** Returns whether all that remains is kept by design. */
        public boolean complete() {
            return holders.stream().noneMatch(Erasure.Holder::failed);
        }
    }

    /** Creates the erasure of a member. {@code retained} lists what its services keep. */
    public ClusterErasure(MusterNode node, Supplier<List<Erasure.Holder>> retained) {
        this.node = node;
        this.retained = retained;
    }

    /** Makes the node obey {@link #eraseAll}. */
    public void serve() {
        ERASE.serveAsync(node.requests(), millis -> start(Duration.ofMillis(millis)));
        STORED.serve(node.requests(), group -> {
            ClusterStatus status = node.glance(group);
            return Math.min(status.commitIndex(), status.durableIndex());
        });
    }

    /** Registers an action that ends a copy of this node's state before and after an erasure. */
    public void onErase(Runnable listener) {
        listeners.add(listener);
    }

    private CompletableFuture<ErasureReport> start(Duration timeout) {
        if (!running.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(
                    report(List.of(whole(node.id(), "it is busy with an earlier erasure: wait for its end"))));
        }
        CompletableFuture<ErasureReport> answer = new CompletableFuture<>();
        try {
            node.host().system().start("muster-erase", () -> answer.complete(report(eraseHere(timeout))));
        } catch (RuntimeException | OutOfMemoryError e) {
            running.set(false);
            throw e;
        }
        return answer;
    }

    private List<Erasure.Holder> eraseHere(Duration timeout) {
        long deadline = Waits.deadline(node.host(), timeout);
        try {
            listeners.forEach(Runnable::run);
            // What expires during the erasure may still be in a snapshot, and a lagging replica shows the rest later.
            List<Erasure.Holder> before = retained.get();
            List<Erasure.Holder> left = NodeInternals.of(node)
                    .erasure()
                    .erase(timeout, (group, index) -> awaitVoters(group, index, deadline));
            // A state may have been rewound and exported before its history was deleted.
            listeners.forEach(Runnable::run);
            return merge(Stream.of(left, before, retained.get()).flatMap(List::stream));
        } catch (RuntimeException e) {
            return List.of(whole(node.id(), String.valueOf(e.getMessage())));
        } finally {
            running.set(false);
        }
    }

    private void awaitVoters(String group, long index, long deadline) {
        for (Member member : node.glance(group).members()) {
            while (member.role() == Member.Role.VOTER && stored(member.id(), group, deadline) < index) {
                Waits.doneUninterruptibly(node.host(), new CompletableFuture<>(), POLL);
            }
        }
    }

    private long stored(String member, String group, long deadline) {
        Duration left = Waits.left(node.host(), deadline);
        Optional<Long> index = left.isPositive()
                ? Waits.reply(node.host(), STORED.ask(node.requests(), member, group, left), left)
                        .answer()
                : Optional.empty();
        return index.orElseThrow(() -> new RequestException(
                RequestException.Reason.UNREACHABLE,
                "this witness keeps its log, because " + member + " may lack its entries: start " + member));
    }

    private static ErasureReport report(List<Erasure.Holder> holders) {
        return new ErasureReport(List.of(), holders.stream().limit(HOLDERS_MAX).toList());
    }

    /** Erases what was deleted before this call. A member that fails or does not answer is named. */
    public ErasureReport eraseAll(Duration timeout) {
        Duration least = node.config().calls().writeTimeout().multipliedBy(2);
        if (timeout.compareTo(least) < 0) {
            throw new IllegalArgumentException("timeout is " + timeout.toMillis()
                    + "ms, but an erasure waits for the writes in flight: use at least " + least.toMillis()
                    + "ms, twice muster.write.timeout");
        }
        // A member stops early, so that its report arrives in time.
        var asked = ERASE.askAll(node.requests(), Members.allWithData(node), timeout.toMillis() * 9 / 10, timeout);
        Map<String, Reply<ErasureReport>> answers =
                Waits.replies(node.host(), asked, timeout).byMember();
        List<Erasure.Holder> holders = new ArrayList<>();
        answers.forEach((member, reply) -> holders.addAll(holders(member, reply)));
        Members.allWithData(node).stream()
                .filter(member -> !answers.containsKey(member))
                .forEach(member -> holders.add(whole(member, "it has joined during the erasure")));
        holders.add(Erasure.Holder.kept("earlier backups and exports", null, "take a new backup, and delete them"));
        holders.stream().filter(Erasure.Holder::failed).forEach(holder -> answers.remove(holder.member()));
        return new ErasureReport(List.copyOf(answers.keySet()), merge(holders.stream()));
    }

    private static List<Erasure.Holder> holders(String member, Reply<ErasureReport> reply) {
        String remedy = reply instanceof Reply.NotServed<ErasureReport>
                ? "it is starting, or was started without Services: repeat the erasure when it runs with them"
                : "it has not answered: start it, or remove it and delete its data directory";
        return reply.answer().map(ErasureReport::holders).orElse(List.of(whole(member, remedy)));
    }

    private static Erasure.Holder whole(String member, String remedy) {
        return Erasure.Holder.failure(member, "all its files", remedy);
    }

    /** Lists each holder once, with its latest time. Failures come first. */
    private static List<Erasure.Holder> merge(Stream<Erasure.Holder> holders) {
        Map<String, Erasure.Holder> merged = new TreeMap<>();
        holders.sorted(Comparator.comparing(holder -> Objects.requireNonNullElse(holder.until(), Instant.MAX)))
                .forEach(holder -> merged.put(holder.member() + " " + holder.what(), holder));
        return merged.values().stream()
                .sorted(Comparator.comparing(holder -> !holder.failed()))
                .toList();
    }
}
