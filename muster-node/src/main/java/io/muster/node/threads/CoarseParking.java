package io.muster.node.threads;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Parks virtual threads for a long time without a timer for each.
 *
 * <p>A timed park of a virtual thread schedules and cancels a task on another thread, which costs more than the rest
 * of a write. Here the thread notes its deadline in a table instead. A sweeper unparks it shortly before the deadline,
 * and it parks again with a precise timer. The sweeper ends when the table is empty. Thread-safe.
 */
final class CoarseParking {
    static final CoarseParking PROCESS =
            new CoarseParking(200_000_000, task -> ShortTasks.PROCESS.run("muster-deadlines", task));

    private static final int SLOTS = 1 << 12;

    private final long sweepNanos;
    private final Executor threads;
    private final AtomicReferenceArray<@Nullable Thread> parked = new AtomicReferenceArray<>(SLOTS);
    private final AtomicLongArray deadlines = new AtomicLongArray(SLOTS);
    private final AtomicBoolean sweeping = new AtomicBoolean();

    CoarseParking(long sweepNanos, Executor threads) {
        this.sweepNanos = sweepNanos;
        this.threads = threads;
    }

    /**
     * Parks the current thread until it is unparked or about {@code nanos} nanoseconds have passed. Like {@link
     * LockSupport#parkNanos(Object, long)}, this method may return spuriously.
     */
    void park(Object blocker, long nanos) {
        Thread self = Thread.currentThread();
        int slot = (int) (self.threadId() & (SLOTS - 1));
        if (!covers(nanos) || !parked.compareAndSet(slot, null, self)) {
            LockSupport.parkNanos(blocker, nanos);
            return;
        }
        try {
            deadlines.setRelease(slot, System.nanoTime() + Math.min(nanos, Long.MAX_VALUE / 2));
            if (!sweeping.get() && sweeping.compareAndSet(false, true)) {
                threads.execute(this::sweepUntilEmpty);
            }
            LockSupport.park(blocker);
        } finally {
            parked.setRelease(slot, null);
        }
    }

    private boolean covers(long nanos) {
        return nanos > 4 * sweepNanos && Thread.currentThread().isVirtual();
    }

    /**
     * Waits up to {@code nanos} nanoseconds for a future and returns its result, like {@link
     * CompletableFuture#get(long, TimeUnit)}. A long wait on a virtual thread normally avoids the cost of scheduling a
     * timer.
     */
    <T extends @Nullable Object> T get(CompletableFuture<T> future, long nanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        // A subclass, such as the future of a call, may have its own way to wait.
        if (future.isDone() || !covers(nanos) || future.getClass() != CompletableFuture.class) {
            return future.get(nanos, TimeUnit.NANOSECONDS);
        }
        Thread self = Thread.currentThread();
        CompletableFuture<Boolean> givenUp = new CompletableFuture<>();
        var _ = CompletableFuture.anyOf(future, givenUp).whenComplete((_, _) -> LockSupport.unpark(self));
        long start = System.nanoTime();
        for (long left = nanos;
                !future.isDone() && left > 0 && !self.isInterrupted();
                left = nanos - (System.nanoTime() - start)) {
            park(future, left);
        }
        // Unlink the anyOf stage from the future, which may stay incomplete and be awaited many times.
        givenUp.complete(true);
        if (!future.isDone() && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return future.get(0, TimeUnit.NANOSECONDS);
    }

    private void sweepUntilEmpty() {
        do {
            LockSupport.parkNanos(sweepNanos);
            // A thread that parks from now on either starts a sweeper, or is seen by this sweep.
            sweeping.set(false);
        } while (sweep() && sweeping.compareAndSet(false, true));
    }

    /**
     * Unparks the waiting threads whose timeout has expired or is about to. Returns true if it found any waiting
     * thread, whether or not it unparked that thread.
     */
    private boolean sweep() {
        long soon = System.nanoTime() + 2 * sweepNanos;
        boolean any = false;
        for (int slot = 0; slot < SLOTS; slot++) {
            Thread thread = parked.get(slot);
            any |= thread != null;
            if (thread != null && deadlines.get(slot) - soon <= 0) {
                LockSupport.unpark(thread);
            }
        }
        return any;
    }
}
