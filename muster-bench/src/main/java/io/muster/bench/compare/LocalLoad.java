package io.muster.bench.compare;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Generates load inside a node's process. A failed call fails the run. */
final class LocalLoad {
    private static final long SEED = 1;

    /** The number of writes of an open loop, and the latencies of those after the warm-up, in nanoseconds. */
    record Arrivals(long calls, Histogram latencies) {
        String format() {
            ByteBuffer bytes = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
            int size = latencies.encodeIntoByteBuffer(bytes);
            return calls + " " + Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), size));
        }

        static Arrivals parse(String text) {
            String[] parts = text.split(" ", -1);
            return new Arrivals(
                    Long.parseLong(parts[0]),
                    Histogram.decodeFromByteBuffer(
                            ByteBuffer.wrap(Base64.getDecoder().decode(parts[1])), 0));
        }
    }

    private LocalLoad() {}

    /** Measures throughput: each caller starts its next call when the last one has returned. */
    static Sample closedLoop(Contender node, Scenario scenario, Duration warmUp, Duration length) throws Exception {
        LongAdder calls = new LongAdder();
        AtomicBoolean stop = new AtomicBoolean();
        List<Future<?>> callers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < scenario.callers(); i++) {
                callers.add(threads.submit(() -> {
                    byte[] command = new byte[scenario.bytes()];
                    while (!stop.get()) {
                        if (scenario.reads()) {
                            node.read();
                        } else {
                            node.write(command);
                        }
                        calls.increment();
                    }
                    return true;
                }));
            }
            Thread.sleep(warmUp);
            long before = calls.sum();
            long start = System.nanoTime();
            List<Long> series = series(calls, length);
            long measured = calls.sum() - before;
            long nanos = System.nanoTime() - start;
            stop.set(true);
            System.err.println(Instant.now() + " " + scenario.key() + ", calls in each second: " + series);
            try {
                for (Future<?> caller : callers) {
                    caller.get(Contender.TIMEOUT_SECONDS, TimeUnit.SECONDS);
                }
            } finally {
                threads.shutdownNow();
            }
            return Sample.of(calls.sum(), measured, nanos);
        }
    }

    /** Waits, and returns the calls of each second. The node's log keeps them, to explain a slow round. */
    private static List<Long> series(LongAdder calls, Duration length) throws InterruptedException {
        List<Long> series = new ArrayList<>();
        for (long left = length.toMillis(); left > 0; left -= 1000) {
            long before = calls.sum();
            Thread.sleep(Math.min(left, 1000));
            series.add(calls.sum() - before);
        }
        return series;
    }

    /** Measures the latency of asynchronous writes. */
    static Sample openLoop(Contender node, Scenario scenario, Duration warmUp, Duration length) throws Exception {
        byte[] command = new byte[scenario.bytes()];
        Arrivals seen = arrivals(() -> node.writeAsync(command), SEED, scenario.callers(), warmUp, length);
        return Sample.of(seen.calls(), seen.latencies().getTotalCount(), length.toNanos())
                .with(seen.latencies());
    }

    /** Measures the latency of blocking writes that each have a new virtual thread, as the requests of a service do. */
    static Arrivals requests(Contender node, int perSecond, Duration warmUp, Duration length) throws Exception {
        byte[] command = new byte[16];
        Callable<CompletableFuture<?>> request = () -> {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            Thread.startVirtualThread(() -> {
                try {
                    node.write(command);
                    done.complete(true);
                } catch (Exception e) {
                    done.completeExceptionally(e);
                }
            });
            return done;
        };
        // Equal seeds would make the writes of the three nodes arrive together.
        return arrivals(request, ProcessHandle.current().pid(), perSecond, warmUp, length);
    }

    /** Measures latency from the planned start of each write, so that a stall also counts for the writes it delays. */
    private static Arrivals arrivals(
            Callable<CompletableFuture<?>> write, long seed, int perSecond, Duration warmUp, Duration length)
            throws Exception {
        Histogram latencies = new ConcurrentHistogram(Duration.ofMinutes(2).toNanos(), 3);
        SplittableRandom random = new SplittableRandom(seed);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        Semaphore done = new Semaphore(0);
        long next = System.nanoTime();
        long from = next + warmUp.toNanos();
        int calls = 0;
        for (; next - from < length.toNanos(); calls++) {
            long planned = next;
            while (planned - System.nanoTime() > 0) {
                LockSupport.parkNanos(planned - System.nanoTime());
            }
            var unused = write.call().whenComplete((result, failure) -> {
                if (failure != null) {
                    failed.set(failure);
                } else if (planned - from >= 0) {
                    latencies.recordValue(System.nanoTime() - planned);
                }
                done.release();
            });
            next += (long) (random.nextExponential() * 1e9 / perSecond);
        }
        if (!done.tryAcquire(calls, Contender.TIMEOUT_SECONDS, TimeUnit.SECONDS) || failed.get() != null) {
            throw new IllegalStateException("a write failed or timed out", failed.get());
        }
        return new Arrivals(calls, latencies.copy());
    }
}
