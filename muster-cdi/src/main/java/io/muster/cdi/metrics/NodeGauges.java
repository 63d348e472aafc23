package io.muster.cdi.metrics;

import io.muster.ClusterEvent;
import io.muster.cdi.Cluster;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the node's metrics through MicroProfile Metrics: names that end in {@code _total} as counters, the others
 * as gauges. A gauge reads -1 while the node is not running.
 *
 * <p>The gauges of one scrape share one collection. The API has no counter with a callback, so each collection
 * advances the counters, and a timer collects every second. The timer also finds metrics that were added.
 */
@ApplicationScoped
public class NodeGauges {
    /**
     * After the node has started and Helidon has set up its registry (at {@code LIBRARY_BEFORE + 10}), and before the
     * application's observers, whose failure ends an event.
     */
    private static final int EARLY = Interceptor.Priority.LIBRARY_BEFORE + 20;

    /** How long the gauges share one collection. */
    private static final long SCRAPE_NANOS = 250_000_000L;

    private final Cluster cluster;
    /** Several runtimes have several registries; where there is none to choose, nothing is registered. */
    private final Instance<MetricRegistry> registries;
    /** Set at application start, because some runtimes fail if it is requested earlier. */
    private @Nullable MetricRegistry registry;

    private final Set<String> registered = new TreeSet<>();
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();
    private final Object scrapeLock = new Object();
    private Map<String, Long> scraped = Map.of();
    private long scrapedAt;
    private @Nullable MetricPoller poller;
    /** Events may still come while the application stops, and must leave nothing behind. */
    private boolean ended;

    /** For the proxies of the container only. */
    @SuppressWarnings("NullAway") // no method of theirs uses it
    protected NodeGauges() {
        this.cluster = null;
        this.registries = null;
    }

    @Inject
    NodeGauges(Cluster cluster, Instance<MetricRegistry> registries) {
        this.cluster = cluster;
        this.registries = registries;
    }

    synchronized void begin(@Observes @Priority(EARLY) @Initialized(ApplicationScoped.class) Object event) {
        registry = applicationRegistry();
        if (registry != null) {
            follow();
            poller = new MetricPoller(this::follow);
        }
    }

    /** Returns the registry that the application injects, or null if there is none. */
    public @Nullable MetricRegistry applicationRegistry() {
        return registries.isResolvable() ? registries.get() : null;
    }

    void hear(@Observes @Priority(EARLY) ClusterEvent event) {
        if (event instanceof ClusterEvent.NodeBegun
                || event instanceof ClusterEvent.GroupBegun
                || event instanceof ClusterEvent.GroupDeleted) {
            follow();
        }
    }

    void end(@Observes @BeforeDestroyed(ApplicationScoped.class) Object event) {
        close();
    }

    /** A server fires no event when a deployment fails after the node has started. */
    @PreDestroy
    synchronized void close() {
        if (ended) {
            return;
        }
        ended = true;
        if (poller != null) {
            poller.close();
        }
        keep(Set.of());
    }

    private synchronized void follow() {
        if (!ended && registry != null) {
            Map<String, Long> values = MetricPoller.collect(cluster);
            keep(values.keySet());
            advance(values);
        }
    }

    /** Registers what is missing, and removes what is not among these names. */
    private void keep(Set<String> names) {
        MetricRegistry known = registry;
        if (known == null) {
            return;
        }
        registered.removeIf(name -> !names.contains(name) && remove(known, MetricName.of(name)));
        counters.keySet().retainAll(names);
        for (String name : names) {
            if (registered.add(name)) {
                MetricName parsed = MetricName.of(name);
                Metadata metadata = Metadata.builder().withName(parsed.name()).build();
                if (parsed.isCounter()) {
                    counters.put(name, known.counter(metadata, tags(parsed)));
                } else {
                    known.gauge(metadata, cluster, view -> value(name), tags(parsed));
                }
            }
        }
    }

    private static boolean remove(MetricRegistry registry, MetricName gone) {
        registry.remove(new MetricID(gone.name(), tags(gone)));
        return true;
    }

    private static Tag[] tags(MetricName name) {
        return name.labels().entrySet().stream()
                .map(label -> new Tag(label.getKey(), label.getValue()))
                .toArray(Tag[]::new);
    }

    /** Does not lock this bean: a scrape may hold a lock of the registry, which {@link #keep} needs. */
    private double value(String name) {
        synchronized (scrapeLock) {
            if (scraped.isEmpty() || System.nanoTime() - scrapedAt > SCRAPE_NANOS) {
                scraped = MetricPoller.collect(cluster);
                scrapedAt = System.nanoTime();
                advance(scraped);
            }
            return scraped.getOrDefault(name, -1L);
        }
    }

    private void advance(Map<String, Long> values) {
        synchronized (scrapeLock) {
            counters.forEach(
                    (name, counter) -> counter.inc(Math.max(0, values.getOrDefault(name, 0L) - counter.getCount())));
        }
    }
}
