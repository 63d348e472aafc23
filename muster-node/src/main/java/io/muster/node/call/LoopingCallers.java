package io.muster.node.call;

import io.muster.duty.ConfinedTo;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks the threads that write to one group in a loop, so that the leader can put all their writes into one batch.
 *
 * <p>Without this, such threads fall into several sets that take turns, and each set pays for its own fsyncs and
 * frames. A thread is looping if its last {@value #STREAK} blocking writes each began right after the one before. Its
 * next write can therefore be expected. No other write is ever held, because waiting would only add to its latency.
 *
 * <p>Callers use {@link #begin}, {@link #arrived} and {@link #end}. The event loop uses the other methods.
 */
public final class LoopingCallers {
    /** The longest time between the return of a write and the start of the next one that still counts as a loop. */
    public static final long GAP_NANOS = 50_000;

    /** The number of immediate writes in a row after which a thread counts as looping. */
    public static final int STREAK = 32;

    /** How long a batch waits for the expected callers once their writes have committed. A loop may have ended. */
    public static final long RETURN_NANOS = 2_000_000;

    /** The longest time for which a batch is held, even if the writes before it do not commit. */
    public static final long HOLD_NANOS = 100_000_000;

    private static final int GROUP = 0;
    private static final int RETURNED_AT = 1;
    private static final int COUNT = 2;

    // An array, because a class of Muster in a container's pooled thread would keep the application's class loader.
    private static final ThreadLocal<long[]> HISTORY = ThreadLocal.withInitial(() -> new long[3]);

    private final int identity = System.identityHashCode(this);

    // The looping callers whose writes were appended, and who have not submitted their next one.
    private final AtomicInteger expected = new AtomicInteger();

    @ConfinedTo("loop")
    private long deadline;

    @ConfinedTo("loop")
    private boolean committed;

    /** Records that the current thread begins a blocking write, and returns whether the thread is looping. */
    public boolean begin(long now) {
        long[] history = HISTORY.get();
        if (history[GROUP] != identity) {
            history[GROUP] = identity;
            history[COUNT] = 0;
        } else if (now - history[RETURNED_AT] <= GAP_NANOS) {
            history[COUNT] = Math.min(history[COUNT] + 1, 2 * STREAK);
        } else {
            // One long gap is usually a preemption, and does not end a long streak.
            history[COUNT] /= 2;
        }
        return history[COUNT] >= STREAK;
    }

    /** Records that the blocking write of the current thread has returned. */
    public void end(long now) {
        HISTORY.get()[RETURNED_AT] = now;
    }

    /**
     * Records that a looping caller has queued its write. Returns true if further callers are expected. The last of
     * them then wakes the event loop, or else the loop's own timer does.
     */
    public boolean arrived() {
        return expected.get() > 0 && expected.getAndUpdate(count -> Math.max(0, count - 1)) > 1;
    }

    /** Records that the leader appends the writes of the given number of looping callers. */
    public void appended(int callers, long now) {
        // A lone caller has nobody to wait for, and would only pay for the timer.
        if (callers > 1) {
            expected.addAndGet(callers);
            committed = false;
            deadline = now + HOLD_NANOS;
        }
    }

    /**
     * Returns whether a batch of looping callers should wait for further ones.
     *
     * @param uncommitted whether any appended write has not committed yet
     */
    public boolean areExpected(boolean leads, boolean uncommitted, long now) {
        if (expected.get() == 0) {
            return false;
        }
        if (!uncommitted && !committed) {
            committed = true;
            deadline = now + RETURN_NANOS;
        }
        if (!leads || deadline - now <= 0) {
            expected.set(0);
        }
        return expected.get() > 0;
    }

    /** Returns whether the wait is ended by nothing but the callers and the time, because no commit is outstanding. */
    public boolean needsTimer() {
        return committed && expected.get() > 0;
    }
}
