package io.muster.service.internal.stalls;

import io.muster.Host;
import io.muster.OverloadedException;
import io.muster.scope.WriteWait;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The waits of one attempt for an overloaded group or a full heap. It lists a long wait as stuck work, and has a clock
 * for the attempt's timeout that stands still meanwhile. Any thread may read that clock.
 */
public final class OverloadWait extends WriteWait {
    /** This much of a write that is not refused counts, so that an endless loop of writes still times out. */
    private static final Duration ORDINARY_WRITE = Duration.ofMillis(100);

    private final Host host;
    private final DueWork progress;
    private final BooleanSupplier ended;
    private Runnable beforePause = () -> {};
    private boolean refused;

    // Only the attempt's thread changes these, under the lock.
    private int depth;
    private long began;
    private long waited;

    OverloadWait(Host host, DueWork progress, BooleanSupplier ended) {
        this.host = host;
        this.progress = progress;
        this.ended = ended;
    }

    /** Runs a check that has no effect. If this thread has a wait, repeats it while it finds the heap full. */
    public static void forHeap(Runnable check) {
        asWrite(() -> {
            while (true) {
                try {
                    check.run();
                    return;
                } catch (OverloadedException e) {
                    WriteWait wait = current();
                    if (wait == null
                            || RefusalKind.of(e) != RefusalKind.HEAP
                            || !wait.pause(e.limit(), true, Driver.IDLE)) {
                        throw e;
                    }
                }
            }
        });
    }

    /** Runs code that waits for writes, whose time does not count against the timeout of this thread's attempt. */
    public static void asWrite(Runnable code) {
        WriteWait wait = current();
        if (wait == null) {
            code.run();
            return;
        }
        wait.begin();
        try {
            code.run();
        } finally {
            wait.end(true);
        }
    }

    /** Returns the result of a completed write. If it was refused and this thread has a wait, sends it again. */
    public static <T> T resultOf(CompletableFuture<T> completed, Supplier<T> blockingWrite) {
        try {
            return Waits.result(completed);
        } catch (OverloadedException e) {
            if (current() == null) {
                throw e;
            }
            return blockingWrite.get();
        }
    }

    /** Returns for how long the writes of this thread have waited so far. */
    public static Duration waitedOnThisThread() {
        return current() instanceof OverloadWait wait ? wait.waited() : Duration.ZERO;
    }

    private synchronized Duration waited() {
        return Duration.ofNanos(depth > 0 ? waited + host.nanoTime() - began : waited);
    }

    /** Sets an action that the attempt's thread runs after each refusal. */
    public void beforePause(Runnable action) {
        beforePause = action;
    }

    /** Returns the deadline for a timeout that does not count the waits. */
    public long deadline(Duration timeout) {
        return Waits.deadline(host, timeout) - waited().toNanos();
    }

    /** Returns the time after which to check a {@link #deadline} again, which is positive unless it has passed. */
    public synchronized Duration left(long deadline) {
        Duration left = Waits.left(host, deadline).plus(waited());
        return depth > 0 && left.isPositive() ? Waits.max(left, ORDINARY_WRITE) : left;
    }

    @Override
    public synchronized void begin() {
        if (depth++ == 0) {
            began = host.nanoTime();
            refused = false;
        }
    }

    @Override
    public boolean pause(String refusal, boolean heap, Duration retryAfter) {
        refused = true;
        if (isOver()) {
            return false;
        }
        progress.refused(heap ? "its write waits for free heap" : "its write waits for an overloaded group", refusal);
        beforePause.run();
        try {
            host.sleep(Waits.min(retryAfter, Driver.IDLE));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !isOver();
    }

    @Override
    public boolean isOver() {
        return Thread.currentThread().isInterrupted() || ended.getAsBoolean();
    }

    @Override
    public synchronized void end(boolean succeeded) {
        if (--depth > 0) {
            return;
        }
        long took = host.nanoTime() - began;
        long uncounted = refused ? took : succeeded ? took - ORDINARY_WRITE.toNanos() : 0;
        if (refused || uncounted > 0) {
            waited += uncounted;
            progress.end();
            DueWork.waitsForRate(Duration.ofNanos(uncounted));
        }
    }
}
