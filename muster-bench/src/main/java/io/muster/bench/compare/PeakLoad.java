package io.muster.bench.compare;

import io.muster.testing.process.Verdict;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Offers a multiple of a system's capacity, and then half of its capacity for the same time. Calls start at random
 * times, each on a new virtual thread, and do not wait for earlier ones.
 */
final class PeakLoad {
    /** Over HTTP, each open call takes a file descriptor. */
    private static final int OPEN_MAX = 18_000;

    private static final int LOOPING_CALLERS = 128;
    private static final long SLOW_NANOS = 500_000_000;
    private static final long TICK_NANOS = 1_000_000;
    private static final int DRAIN_SECONDS = 30;

    private final LongAdder answered = new LongAdder();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final AtomicLong recoveryNanos = new AtomicLong();
    private final Semaphore open = new Semaphore(OPEN_MAX);
    private final Supplier<Verdict> call;
    private final long lengthNanos;
    private final long peakEnd;

    /** Creates a peak that begins now. */
    PeakLoad(Supplier<Verdict> call, Duration length) {
        this.call = call;
        this.lengthNanos = length.toNanos();
        this.peakEnd = System.nanoTime() + lengthNanos;
    }

    /** Lets callers loop, which shows the capacity. Each failed call counts as unknown. */
    static PeakResult capacity(Supplier<Verdict> call, Duration length) {
        LongAdder succeeded = new LongAdder();
        LongAdder failed = new LongAdder();
        long began = System.nanoTime();
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < LOOPING_CALLERS; i++) {
                callers.execute(() -> {
                    while (System.nanoTime() - began < length.toNanos()) {
                        (call.get() == Verdict.OK ? succeeded : failed).increment();
                    }
                });
            }
        }
        double perSecond = succeeded.sum() * 1e9 / (System.nanoTime() - began);
        return new PeakResult(perSecond, succeeded.sum(), 0, failed.sum(), 0, 0);
    }

    PeakResult offer(double capacity, double factor) throws InterruptedException {
        long unsent = 0;
        for (long next = peakEnd - lengthNanos; next - peakEnd < lengthNanos; ) {
            while (next - System.nanoTime() > 0) {
                LockSupport.parkNanos(Math.max(TICK_NANOS, next - System.nanoTime()));
            }
            long due = next;
            // A generator that has fallen behind must not carry the peak into the time after it.
            if (System.nanoTime() - due < SLOW_NANOS && open.tryAcquire()) {
                Thread.startVirtualThread(() -> run(due));
            } else {
                unsent++;
                onAbnormal(due);
            }
            double perSecond = capacity * (next - peakEnd < 0 ? factor : 0.5);
            next += (long) (ThreadLocalRandom.current().nextExponential() * 1e9 / perSecond);
        }
        int unfinished =
                open.tryAcquire(OPEN_MAX, DRAIN_SECONDS, TimeUnit.SECONDS) ? 0 : OPEN_MAX - open.availablePermits();
        return new PeakResult(
                answered.sum() * 2e9 / lengthNanos,
                acknowledged.sum(),
                refused.sum(),
                unknown.sum() + unfinished,
                unsent,
                (unfinished > 0 ? lengthNanos : recoveryNanos.get()) / 1e9);
    }

    private void run(long due) {
        Verdict verdict = call.get();
        long now = System.nanoTime();
        if (verdict == Verdict.OK) {
            acknowledged.increment();
            answered.add(peakEnd - now > 0 && peakEnd - now <= lengthNanos / 2 ? 1 : 0);
        } else {
            (verdict == Verdict.DEFINITE ? refused : unknown).increment();
        }
        if (verdict != Verdict.OK || now - due > SLOW_NANOS) {
            onAbnormal(due);
        }
        open.release();
    }

    private void onAbnormal(long due) {
        recoveryNanos.accumulateAndGet(due - peakEnd, Math::max);
    }
}
