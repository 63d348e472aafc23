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
import java.util.function.LongSupplier;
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
 * <p>The API has no counter with a callback, so each collection advances the counters.
 */
@ApplicationScoped
public class NodeGauges {
    /**
     * After the node has started and Helidon has set up its registry (at {@code LIBRARY_BEFORE + 10}), and before the
     * application's observers, whose failure ends an event.
     */
    private static final int EARLY = Interceptor.Priority.LIBRARY_BEFORE + 20;

    private final Cluster cluster;
    /** Several runtimes have several registries; where there is none to choose, nothing is registered. */
    private final Instance<MetricRegistry> registries;
    /** Created at application start, because some runtimes fail if the registry is requested earlier. */
    private volatile @Nullable MetricMirror mirror;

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
        MetricRegistry registry = applicationRegistry();
        if (registry != null) {
            MetricMirror made = new MetricMirror(cluster, (name, value) -> add(registry, name, value));
            mirror = made;
            made.refresh();
        }
    }

    /** Returns the registry that the application injects, or null if there is none. */
    public @Nullable MetricRegistry applicationRegistry() {
        return registries.isResolvable() ? registries.get() : null;
    }

    void hear(@Observes @Priority(EARLY) ClusterEvent event) {
        MetricMirror known = mirror;
        if (known != null
                && (event instanceof ClusterEvent.NodeBegun
                        || event instanceof ClusterEvent.GroupBegun
                        || event instanceof ClusterEvent.GroupDeleted)) {
            known.refresh();
        }
    }

    void end(@Observes @BeforeDestroyed(ApplicationScoped.class) Object event) {
        close();
    }

    /** A server fires no event when a deployment fails after the node has started. */
    @PreDestroy
    synchronized void close() {
        MetricMirror known = mirror;
        if (known != null) {
            known.close();
        }
    }

    private static MetricMirror.Registration add(MetricRegistry registry, MetricName name, LongSupplier value) {
        Metadata metadata = Metadata.builder().withName(name.name()).build();
        Tag[] tags = name.labels().entrySet().stream()
                .map(label -> new Tag(label.getKey(), label.getValue()))
                .toArray(Tag[]::new);
        Runnable remove = () -> registry.remove(new MetricID(name.name(), tags));
        if (name.isCounter()) {
            Counter counter = registry.counter(metadata, tags);
            return new MetricMirror.Registration(now -> counter.inc(Math.max(0, now - counter.getCount())), remove);
        }
        // A registry may hold the function's argument weakly.
        registry.gauge(metadata, registry, _ -> (double) value.getAsLong(), tags);
        return new MetricMirror.Registration(_ -> {}, remove);
    }
}
