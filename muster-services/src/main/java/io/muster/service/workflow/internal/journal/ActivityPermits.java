package io.muster.service.workflow.internal.journal;

import io.muster.Host;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** Bounds the activities that run on this node, first come, first served. It waits through the {@link Host}. */
final class ActivityPermits {
    private static final int PERMITS = 256;

    private final Host host;
    private final ArrayDeque<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
    private int used;

    ActivityPermits(Host host) {
        this.host = host;
    }

    void acquire() throws InterruptedException {
        CompletableFuture<Boolean> turn;
        synchronized (this) {
            if (used < PERMITS) {
                used++;
                return;
            }
            turn = new CompletableFuture<>();
            waiting.add(turn);
        }
        try {
            while (!turn.isDone()) {
                Waits.done(host, turn, Duration.ofMinutes(1));
            }
        } catch (InterruptedException e) {
            if (!turn.complete(false)) {
                release();
            }
            throw e;
        }
    }

    synchronized void release() {
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            if (next.complete(true)) {
                return;
            }
        }
        used--;
    }

    synchronized long used() {
        return used;
    }
}
