package io.muster.cdi.metrics;

import io.muster.cdi.Cluster;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Keeps a registry's meters equal to the node's metrics. A timer finds the metrics that were added or removed, and the
 * meters of one scrape share one collection. This class is thread-safe.
 */
final class MetricMirror {
    /** How long the meters share one collection. */
    private static final long SCRAPE_NANOS = 250_000_000L;

    private final Cluster cluster;
    private final Registry registry;
    private final Map<String, Registration> registered = new ConcurrentHashMap<>();
    private final Object scrapeLock = new Object();
    private final MetricPoller poller;
    private Map<String, Long> scraped = Map.of();
    private long scrapedAt;
    private boolean closed;

    /** A library's registry of meters. */
    interface Registry {
        /** Registers a meter, whose value is -1 while the node is not running. */
        Registration add(MetricName name, LongSupplier value);
    }

    /**
     * A registered meter.
     *
     * @param update receives each collected value, for a meter that cannot ask for it
     */
    record Registration(LongConsumer update, Runnable remove) {
        static final Registration NONE = new Registration(_ -> {}, () -> {});
    }

    MetricMirror(Cluster cluster, Registry registry) {
        this.cluster = cluster;
        this.registry = registry;
        this.poller = new MetricPoller(this::refresh);
    }

    /** Registers what is missing, and removes what the node no longer has. */
    synchronized void refresh() {
        if (!closed) {
            Map<String, Long> values = MetricPoller.collect(cluster);
            keep(values.keySet());
            update(values);
        }
    }

    /** Removes all meters. */
    synchronized void close() {
        closed = true;
        poller.close();
        keep(Set.of());
    }

    private void keep(Set<String> names) {
        for (String name : Set.copyOf(registered.keySet())) {
            if (!names.contains(name)) {
                Objects.requireNonNull(registered.remove(name)).remove().run();
            }
        }
        for (String name : names) {
            // A name that the library rejects is not tried again.
            if (registered.putIfAbsent(name, Registration.NONE) == null) {
                registered.put(name, registry.add(MetricName.of(name), () -> value(name)));
            }
        }
    }

    /** Does not lock this object: a scrape may hold a lock of the registry, which {@link #keep} needs. */
    private long value(String name) {
        synchronized (scrapeLock) {
            if (scraped.isEmpty() || System.nanoTime() - scrapedAt > SCRAPE_NANOS) {
                scraped = MetricPoller.collect(cluster);
                scrapedAt = System.nanoTime();
                update(scraped);
            }
            return scraped.getOrDefault(name, -1L);
        }
    }

    private void update(Map<String, Long> values) {
        synchronized (scrapeLock) {
            registered.forEach((name, meter) -> meter.update().accept(values.getOrDefault(name, 0L)));
        }
    }
}
