package io.muster.service.internal.problems;

import io.muster.ClusterStatus;
import io.muster.MusterNode;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The members that have stopped on purpose or have just started. Their absence raises no alert until it lasts longer
 * than a restart. This class is thread-safe.
 */
public final class PlannedStops {
    private static final Question<String, Empty> STOPS =
            new Question<>("muster.alerts.stopping", Body.TEXT, Body.EMPTY);
    static final Duration RESTART = Duration.ofMinutes(3);
    private static final Duration ROUND = Duration.ofMillis(100);
    private static final int ROUNDS = 10;

    private final MusterNode node;
    private final Map<String, Long> excusedUntil = new ConcurrentHashMap<>();
    private final AtomicBoolean announced = new AtomicBoolean();

    /** Starts to listen for the stop notices of other members. This node itself counts as restarting at first. */
    public PlannedStops(MusterNode node) {
        this.node = node;
        excuse(node.id());
        STOPS.serve(node.requests(), member -> {
            excuse(member);
            return Empty.VALUE;
        });
    }

    private void excuse(String member) {
        excusedUntil.keySet().removeIf(other -> !isExcused(other));
        excusedUntil.put(member, Waits.deadline(node.host(), RESTART));
    }

    /**
     * Tells the other members, once, that this node is stopping on purpose. A member that is not told raises its alerts
     * as usual. A node that is not ready sends nothing, so that repeated failed starts still raise alerts.
     */
    public void announce() {
        List<ClusterStatus> groups = announced.getAndSet(true) ? List.of() : NodeProblems.groups(node);
        if (groups.stream().anyMatch(ClusterStatus::ready)
                && groups.stream().allMatch(group -> group.failure() == null)) {
            excuse(node.id());
            tell(NodeProblems.peers(groups).keySet());
        }
    }

    /** Sends the stop notice, and repeats it, because a member that has just restarted may still be connecting. */
    private void tell(Set<String> members) {
        Set<String> untold = new ConcurrentSkipListSet<>(members);
        for (int round = 0; round < ROUNDS && !untold.isEmpty(); round++) {
            CompletableFuture<Boolean> told = new CompletableFuture<>();
            for (String member : untold) {
                STOPS.ask(node.requests(), member, node.id(), ROUND.multipliedBy(ROUNDS))
                        .onAnswer(_ -> {
                            untold.remove(member);
                            if (untold.isEmpty()) {
                                told.complete(true);
                            }
                        });
            }
            Waits.doneUninterruptibly(node.host(), told, ROUND);
        }
    }

    /** Returns whether a member is probably restarting, so that it may be absent or unready without an alert. */
    public boolean isExcused(String member) {
        Long until = excusedUntil.get(member);
        return until != null && Waits.left(node.host(), until).isPositive();
    }

    /** Returns whether a problem is only the restart of a member. */
    public boolean explains(Problem problem) {
        return (problem.is(ProblemKind.NODE_ABSENT) || problem.is(ProblemKind.NODE_UNREADY))
                && isExcused(problem.node());
    }
}
