package io.muster.bench.compare;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/** Generates load inside a node's process. A failed call fails the run. */
final class LocalLoad {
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
        Arrivals seen = new OpenLoop(node, scenario.callers(), warmUp, length, OpenLoop.EarlyEnd.OVERLOADED)
                .asynchronousWrites();
        if (seen.isOverloaded()) {
            throw new IllegalStateException("the system is overloaded");
        }
        return Sample.of(seen.writes(), seen.latencies().getTotalCount(), length.toNanos())
                .with(seen.latencies());
    }
}
