package io.muster.bench.compare;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Starts calls at random times inside a node's process, without waiting for earlier ones. Latency counts from the
 * planned start of each call, so that a stall also counts for the calls that it delays.
 */
final class OpenLoop {
    /** A system that is this far behind is overloaded. More calls would only fill its heap. */
    private static final double BACKLOG_SECONDS = 0.5;

    private static final int BACKLOG_MIN = 1000;
    private static final int OPEN_SECONDS_MAX = 3;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final int DRAIN_SECONDS = 5;

    /** The least sleep between requests. Waking for each would take most of a core. The delay counts as latency. */
    private static final long TICK_NANOS = 1_000_000;

    private final Histogram latencies =
            new ConcurrentHistogram(Duration.ofMinutes(2).toNanos(), 3);
    // Equal seeds would make the calls of the three nodes arrive together.
    private final SplittableRandom random =
            new SplittableRandom(ProcessHandle.current().pid() + System.nanoTime());
    private final LongAdder writes = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final Semaphore done = new Semaphore(0);
    private final byte[] command = new byte[16];
    private final Contender node;
    private final int perSecond;
    private final long from;
    private final Duration length;

    private final EarlyEnd earlyEnd;
    private final int[] dueBySecond;
    private final AtomicIntegerArray slowBySecond;
    private final AtomicInteger slow = new AtomicInteger();
    private volatile boolean abandoned;

    /** When a loop ends before its time. */
    enum EarlyEnd {
        /** When the system is overloaded, or a hundredth of all nodes' planned requests have been slow. */
        P99_MISSED,
        OVERLOADED,
        /** Never. While seconds of calls are open, further ones are left out and count as slow. */
        NEVER
    }

    private interface Call {
        void start(long planned) throws Exception;
    }

    OpenLoop(Contender node, int perSecond, Duration warmUp, Duration length, EarlyEnd earlyEnd) {
        this.earlyEnd = earlyEnd;
        this.dueBySecond = new int[(int) Math.ceilDiv(length.toNanos(), SECOND_NANOS)];
        this.slowBySecond = new AtomicIntegerArray(dueBySecond.length);
        this.node = node;
        this.perSecond = perSecond;
        this.from = System.nanoTime() + warmUp.toNanos();
        this.length = length;
        Arrays.fill(command, (byte) 1);
    }

    /** Starts no more calls. */
    void abandon() {
        abandoned = true;
    }

    /** Returns the number of slow requests so far, or the highest integer if the loop was abandoned. */
    int slow() {
        return abandoned ? Integer.MAX_VALUE : slow.get();
    }

    /** Makes asynchronous writes from one thread. */
    Arrivals asynchronousWrites() throws Exception {
        return run(0, planned -> {
            var unused = node.writeAsync(command).whenComplete((result, failure) -> end(planned, true, failure));
        });
    }

    /** Makes blocking calls that each have a new virtual thread, as the requests of a service do. */
    Arrivals requests(int readsPerWrite) throws Exception {
        return run(TICK_NANOS, planned -> {
            boolean isWrite = random.nextInt(readsPerWrite + 1) == 0;
            Thread.startVirtualThread(() -> end(planned, isWrite, call(isWrite)));
        });
    }

    private @Nullable Exception call(boolean isWrite) {
        try {
            if (isWrite) {
                node.write(command);
            } else {
                node.read();
            }
            return null;
        } catch (Exception e) {
            return e;
        }
    }

    private void end(long planned, boolean isWrite, @Nullable Throwable failure) {
        if (failure == null) {
            writes.add(isWrite ? 1 : 0);
            if (planned - from >= 0) {
                long nanos = System.nanoTime() - planned;
                latencies.recordValue(nanos);
                TailRecording.onRequest(nanos);
                if (nanos > Arrivals.SLOW_MILLIS * 1_000_000L) {
                    countSlow(planned);
                }
            }
        } else {
            if (failures.sum() == 0) {
                System.err.println(Instant.now() + " a call failed: " + failure);
            }
            failures.increment();
            countSlow(planned);
        }
        done.release();
    }

    private void countSlow(long planned) {
        if (planned - from >= 0) {
            slowBySecond.incrementAndGet((int) ((planned - from) / SECOND_NANOS));
            slow.incrementAndGet();
        }
    }

    private Arrivals run(long tickNanos, Call call) throws Exception {
        double backlog = Math.max(BACKLOG_MIN, perSecond * BACKLOG_SECONDS);
        boolean leftOut = false;
        int calls = 0;
        for (long next = System.nanoTime(); next - from < length.toNanos() && !abandoned; ) {
            while (next - System.nanoTime() > 0) {
                LockSupport.parkNanos(Math.max(tickNanos, next - System.nanoTime()));
            }
            if (next - from >= 0) {
                dueBySecond[(int) ((next - from) / SECOND_NANOS)]++;
            }
            int open = calls - done.availablePermits();
            if (earlyEnd == EarlyEnd.NEVER && open > OPEN_SECONDS_MAX * perSecond) {
                leftOut = true;
                countSlow(next);
            } else {
                call.start(next);
                calls++;
            }
            next += (long) (random.nextExponential() * 1e9 / perSecond);
            boolean behind = open > backlog || System.nanoTime() - next > BACKLOG_SECONDS * 1e9;
            if (behind && earlyEnd != EarlyEnd.NEVER) {
                abandon();
            }
        }
        int patience = earlyEnd == EarlyEnd.NEVER ? Contender.TIMEOUT_SECONDS : DRAIN_SECONDS;
        int unfinished = done.tryAcquire(calls, patience, TimeUnit.SECONDS) ? 0 : calls - done.availablePermits();
        return new Arrivals(
                writes.sum(),
                failures.sum() + unfinished,
                abandoned || leftOut,
                latencies.copy(),
                IntStream.range(0, dueBySecond.length)
                        .mapToObj(i -> new Arrivals.Second(dueBySecond[i], slowBySecond.get(i)))
                        .toList());
    }
}
