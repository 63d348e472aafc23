package io.muster.node.turns;

import io.muster.Host;
import io.muster.internal.Interruptions;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** A fair semaphore that waits through the {@link Host}, so that it works in a simulation. Thread-safe. */
@SuppressWarnings("UndefinedEquals") // the futures are compared by identity
final class ReadSlots {
    private final Host host;
    private final SequencedSet<CompletableFuture<Boolean>> waiting = new LinkedHashSet<>();
    private int free;

    ReadSlots(Host host, int slots) {
        this.host = host;
        this.free = slots;
    }

    /** Takes a slot, or returns false at the deadline. */
    boolean acquire(long deadline) {
        CompletableFuture<Boolean> slot;
        synchronized (this) {
            if (free > 0) {
                free--;
                return true;
            }
            slot = new CompletableFuture<>();
            waiting.add(slot);
        }
        boolean taken = false;
        try {
            taken = host.await(slot, Duration.ofNanos(Math.max(0, deadline - host.nanoTime())));
            return taken;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a read");
        } finally {
            if (!taken && !withdraw(slot)) {
                // The slot has arrived after the end of the wait.
                release();
            }
        }
    }

    private synchronized boolean withdraw(CompletableFuture<Boolean> slot) {
        return waiting.remove(slot);
    }

    void release() {
        CompletableFuture<Boolean> next;
        synchronized (this) {
            if (waiting.isEmpty()) {
                free++;
                return;
            }
            next = waiting.removeFirst();
        }
        next.complete(true);
    }
}
