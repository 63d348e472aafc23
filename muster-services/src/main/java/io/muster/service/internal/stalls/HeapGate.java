package io.muster.service.internal.stalls;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Lets only a few attempts start at a time on a node whose heap is nearly exhausted, in the order of their arrival.
 * They can then finish within the reserve, and free what their work holds. This class is thread-safe.
 */
public final class HeapGate {
    private static final int ATTEMPTS_MAX = 4;

    /** An attempt counts only for this long, because it may wait for one that has not started. */
    private static final Duration COUNTED = Duration.ofSeconds(5);

    private static final Duration CHECK = Duration.ofMillis(500);

    private final LinkedHashSet<Turn> waiting = new LinkedHashSet<>();
    private final Map<Turn, Long> countedUntil = new HashMap<>();

    private static final class Turn {
        final CompletableFuture<Boolean> granted = new CompletableFuture<>();
    }

    /** Waits until an attempt may start, and returns the action that the caller must run when it ends. */
    public Runnable enter(MusterNode node) throws InterruptedException {
        if (!NodeInternals.of(node).heap().isCritical()) {
            return () -> {};
        }
        Turn turn = new Turn();
        synchronized (this) {
            waiting.add(turn);
        }
        try {
            do {
                admit(node);
            } while (!Waits.done(node.host(), turn.granted, CHECK));
        } catch (InterruptedException e) {
            leave(node, turn);
            throw e;
        }
        return () -> leave(node, turn);
    }

    private synchronized void leave(MusterNode node, Turn turn) {
        waiting.remove(turn);
        countedUntil.remove(turn);
        admit(node);
    }

    private synchronized void admit(MusterNode node) {
        Host host = node.host();
        countedUntil.values().removeIf(until -> !Waits.left(host, until).isPositive());
        while (!waiting.isEmpty()
                && (countedUntil.size() < ATTEMPTS_MAX
                        || !NodeInternals.of(node).heap().isCritical())) {
            Turn next = waiting.removeFirst();
            countedUntil.put(next, Waits.deadline(host, COUNTED));
            next.granted.complete(true);
        }
    }
}
