package io.muster.service.internal.problems;

import io.muster.MusterNode;
import io.muster.service.internal.Waits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The members that have stopped on purpose or have just started. Their absence raises no alert until it lasts longer
 * than a restart. This class is thread-safe.
 */
public final class PlannedStops {
    private static final String TOPIC = "muster.alerts.stopping";
    private static final Duration RESTART = Duration.ofMinutes(3);
    private static final Duration NOTICE = Duration.ofMillis(500);

    private final MusterNode node;
    private final Map<String, Long> excusedUntil = new ConcurrentHashMap<>();
    private final AtomicBoolean announced = new AtomicBoolean();

    /** Starts to listen for the notices of other members. This node is excused, because it is starting. */
    public PlannedStops(MusterNode node) {
        this.node = node;
        excuse(node.id());
        node.requests().serve(TOPIC, id -> {
            excuse(new String(id, StandardCharsets.UTF_8));
            return CompletableFuture.completedFuture(new byte[0]);
        });
    }

    private void excuse(String member) {
        excusedUntil.keySet().removeIf(other -> !isExcused(other));
        excusedUntil.put(member, Waits.deadline(node.host(), RESTART));
    }

    /** Tells the other members, once, that this node stops. One that is not told raises its alerts as usual. */
    public void announce() {
        if (announced.compareAndSet(false, true)) {
            excuse(node.id());
            byte[] id = node.id().getBytes(StandardCharsets.UTF_8);
            CompletableFuture<?>[] sent = NodeProblems.peers(NodeProblems.groups(node)).keySet().stream()
                    .map(member -> node.requests().send(member, TOPIC, id, NOTICE))
                    .toArray(CompletableFuture<?>[]::new);
            Waits.doneUninterruptibly(node.host(), CompletableFuture.allOf(sent), NOTICE);
        }
    }

    /** Returns whether a member may be absent or unready now. */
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
