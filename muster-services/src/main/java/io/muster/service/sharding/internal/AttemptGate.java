package io.muster.service.sharding.internal;

import io.muster.Host;
import io.muster.service.internal.Waits;
import java.time.Duration;

/**
 * Keeps work that is suspected of crashing the JVM from running together with other inherited work on this node. Work
 * is inherited if it became ready under an earlier leader of its shard.
 */
final class AttemptGate {
    /** How long work waits to run apart from other work, so that long work does not block the rest forever. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration POLL = Duration.ofMillis(25);

    private final Host host;
    private int running;
    private int suspects;

    AttemptGate(Host host) {
        this.host = host;
    }

    /** Waits until a piece of work may run, and returns the action that the caller must run when the work ends. */
    Runnable enter(boolean suspect) throws InterruptedException {
        long deadline = Waits.deadline(host, TIMEOUT);
        while (!tryEnter(suspect, !Waits.left(host, deadline).isPositive())) {
            host.sleep(POLL);
        }
        return () -> leave(suspect);
    }

    private synchronized boolean tryEnter(boolean suspect, boolean overdue) {
        // Two suspects never run together, however long they wait: the innocent one would share the blame.
        boolean free = suspect ? suspects == 0 && (running == 0 || overdue) : suspects == 0 || overdue;
        if (free) {
            running++;
            suspects += suspect ? 1 : 0;
        }
        return free;
    }

    private synchronized void leave(boolean suspect) {
        running--;
        suspects -= suspect ? 1 : 0;
    }
}
