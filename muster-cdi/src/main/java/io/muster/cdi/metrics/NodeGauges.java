package io.muster.cdi.metrics;

import io.muster.ClusterEvent;
import io.muster.NotReadyException;
import io.muster.cdi.Cluster;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;
import java.util.Set;
import java.util.TreeSet;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the node's metrics as MicroProfile Metrics gauges. Values are computed only when metrics are read. A gauge
 * reads -1 while the node is not running.
 *
 * <p>The set of names changes only when the node discovers its cluster and when a group is created or deleted. Events
 * announce these changes, so no polling is needed.
 */
@ApplicationScoped
public class NodeGauges {
    /** Right after the node has started, and before observers of the application, whose failure ends an event. */
    private static final int EARLY = Interceptor.Priority.LIBRARY_BEFORE + 10;

    private final Cluster cluster;
    /** Several runtimes have several registries; where there is none to choose, nothing is registered. */
    private final Instance<MetricRegistry> registries;
    /** Known from the beginning of the application on: some runtimes break if somebody asks for it earlier. */
    private @Nullable MetricRegistry registry;

    private final Set<String> registered = new TreeSet<>();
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
        registry = registries.isResolvable() ? registries.get() : null;
        follow();
    }

    void hear(@Observes @Priority(EARLY) ClusterEvent event) {
        if (event instanceof ClusterEvent.NodeBegun
                || event instanceof ClusterEvent.GroupBegun
                || event instanceof ClusterEvent.GroupDeleted) {
            follow();
        }
    }

    synchronized void end(@Observes @BeforeDestroyed(ApplicationScoped.class) Object event) {
        ended = true;
        keep(Set.of());
    }

    private synchronized void follow() {
        if (!ended) {
            keep(names());
        }
    }

    /** Registers what is missing, and removes what is not among these names. */
    private void keep(Set<String> names) {
        MetricRegistry known = registry;
        if (known == null) {
            return;
        }
        registered.removeIf(name -> !names.contains(name) && remove(known, MetricName.of(name)));
        for (String name : names) {
            if (registered.add(name)) {
                MetricName parsed = MetricName.of(name);
                Metadata metadata = Metadata.builder().withName(parsed.name()).build();
                known.gauge(metadata, cluster, view -> value(view, name), parsed.tagArray());
            }
        }
    }

    private static boolean remove(MetricRegistry registry, MetricName gone) {
        registry.remove(new MetricID(gone.name(), gone.tagArray()));
        return true;
    }

    private Set<String> names() {
        try {
            return cluster.metrics().keySet();
        } catch (NotReadyException e) {
            // The start of the node has failed, and with it the deployment.
            return Set.of();
        }
    }

    private static double value(Cluster cluster, String name) {
        try {
            return cluster.metrics().getOrDefault(name, -1L);
        } catch (NotReadyException e) {
            return -1;
        }
    }
}
