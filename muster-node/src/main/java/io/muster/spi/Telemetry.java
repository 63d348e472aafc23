package io.muster.spi;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Adds metrics and spans to those of a node, and connects a monitoring library to it. Thread-safe.
 *
 * <p>A metric is named as in Prometheus, with its labels: {@code muster_timers_fired_total{group="default"}}. A node
 * holds at most 10,000 added metrics, and has a further reserve for its own, whose names begin with {@code muster_}.
 */
public interface Telemetry {
    /**
     * Returns a counter, and adds it to the node's metrics at the first call.
     *
     * @param name a name that ends in {@code _total}, with any labels
     * @return the same counter for the same name
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if there are too many metrics
     */
    LongAdder counter(String name);

    /**
     * Adds a gauge to the node's metrics, replacing any added one with the same name.
     *
     * @param name a name that does not end in {@code _total}, with any labels
     * @param value called by any thread that collects metrics; must not block. If it throws, the gauge reads -1
     * @return a handle that removes the gauge when closed
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if there are too many metrics
     */
    AutoCloseable gauge(String name, LongSupplier value);

    /** {@return a tracer that passes spans to the current {@linkplain #export exporter} and never throws} */
    Tracer tracer();

    /**
     * Connects a monitoring library, replacing any earlier one. The node's threads call both arguments, which must not
     * block.
     *
     * @param spans receives the spans
     * @param latencies receives each sample of the node's histograms: the histogram's name, and microseconds
     */
    void export(Tracer spans, ObjLongConsumer<String> latencies);

    /** {@return the upper bounds of the buckets of the node's histograms, in microseconds and ascending} */
    List<Long> buckets();
}
