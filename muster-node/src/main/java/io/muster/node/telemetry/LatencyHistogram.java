package io.muster.node.telemetry;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/** A histogram of durations with fixed buckets, published as Prometheus series in microseconds. Thread-safe. */
public final class LatencyHistogram {
    static final List<Long> BOUNDS = List.of(
            50L,
            100L,
            250L,
            500L,
            1_000L,
            2_500L,
            5_000L,
            10_000L,
            25_000L,
            50_000L,
            100_000L,
            250_000L,
            500_000L,
            1_000_000L,
            2_500_000L,
            10_000_000L);

    private final String name;
    private final ObjLongConsumer<String> exporter;
    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS.size() + 1);
    private final LongAdder sum = new LongAdder();

    LatencyHistogram(String name, ObjLongConsumer<String> exporter) {
        this.name = name;
        this.exporter = exporter;
    }

    public void record(long nanos) {
        long micros = Math.max(0, nanos) / 1_000;
        int bucket = 0;
        while (bucket < BOUNDS.size() && micros > BOUNDS.get(bucket)) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sum.add(micros);
        exporter.accept(name, micros);
    }

    /** Runs an action and records its duration. */
    public void time(LongSupplier nanoTime, Runnable action) {
        long began = nanoTime.getAsLong();
        action.run();
        record(nanoTime.getAsLong() - began);
    }

    void addTo(Map<String, Long> values) {
        long count = 0;
        for (int i = 0; i < counts.length(); i++) {
            count += counts.get(i);
            values.put(name + "_bucket{le=\"" + (i < BOUNDS.size() ? BOUNDS.get(i) : "+Inf") + "\"}", count);
        }
        values.put(name + "_count", count);
        values.put(name + "_sum", sum.sum());
    }
}
