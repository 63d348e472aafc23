package io.muster.service.workflow.internal;

import io.muster.Host;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Bounds the activities that run on this node, first come, first served. An activity holds no slot while it waits for a
 * service. This class is thread-safe.
 */
public final class ActivitySlots {
    private static final Duration RESUME_WAIT = Duration.ofSeconds(2);

    private final Host host;
    private final int capacity;
    private final ArrayDeque<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
    private int used;

    ActivitySlots(Host host, int capacity) {
        this.host = host;
        this.capacity = capacity;
    }

    /** The slot of one attempt. Only the attempt's thread uses it. */
    public final class Slot implements Blocking.Listener, AutoCloseable {
        private final Consumer<Boolean> onBlocked;

        private Slot(Consumer<Boolean> onBlocked) {
            this.onBlocked = onBlocked;
        }

        @Override
        public void blocked() {
            release();
            onBlocked.accept(true);
        }

        @Override
        public void resumed() {
            onBlocked.accept(false);
            try {
                if (!take(true)) {
                    overdraw();
                }
            } catch (InterruptedException e) {
                overdraw();
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void close() {
            Blocking.listen(null);
            release();
        }
    }

    /** Waits for a slot for this thread. The listener learns when the thread begins and ends to wait for a service. */
    public Slot acquire(Consumer<Boolean> onBlocked) throws InterruptedException {
        var unused = take(false);
        Slot slot = new Slot(onBlocked);
        Blocking.listen(slot);
        return slot;
    }

    /**
     * Returns whether the thread has a slot. Work that has begun goes first and waits only briefly: its timeout is
     * running, and the holders of the slots may need its connection or its lock.
     */
    private boolean take(boolean begun) throws InterruptedException {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        synchronized (this) {
            if (used < capacity) {
                used++;
                return true;
            }
            if (begun) {
                waiting.addFirst(turn);
            } else {
                waiting.addLast(turn);
            }
        }
        try {
            while (!Waits.done(host, turn, begun ? RESUME_WAIT : Duration.ofMinutes(1))) {
                if (begun) {
                    return !leave(turn);
                }
            }
            return true;
        } catch (InterruptedException e) {
            if (!leave(turn)) {
                release();
            }
            throw e;
        }
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures have identity
    private synchronized boolean leave(CompletableFuture<Boolean> turn) {
        return waiting.remove(turn);
    }

    /** No slot is granted until the excess has ended. */
    private synchronized void overdraw() {
        used++;
    }

    private synchronized void release() {
        CompletableFuture<Boolean> next = used > capacity ? null : waiting.poll();
        if (next == null) {
            used--;
        } else {
            next.complete(true);
        }
    }

    /** Describes a wait for a slot, for {@code describe()}. */
    public String describeWait(String node) {
        return "a free activity slot on node '" + node + "' (muster.workflow.max-activities=" + capacity + ")";
    }

    synchronized long used() {
        return used;
    }

    synchronized long waiting() {
        return waiting.size();
    }
}
