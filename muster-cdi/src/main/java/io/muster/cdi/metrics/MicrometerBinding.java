package io.muster.cdi.metrics;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.muster.cdi.Cluster;
import io.muster.internal.NodeInternals;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Publishes the node's metrics in the application's {@link MeterRegistry} bean, if it has one. */
@ApplicationScoped
public class MicrometerBinding {
    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final Cluster cluster;
    private final Instance<MeterRegistry> registries;
    private final Map<String, DistributionSummary> histograms = new ConcurrentHashMap<>();
    private @Nullable MetricMirror mirror;

    /** For the proxies of the container only. */
    @SuppressWarnings("NullAway") // no method of theirs uses it
    protected MicrometerBinding() {
        this.cluster = null;
        this.registries = null;
    }

    @Inject
    MicrometerBinding(Cluster cluster, Instance<MeterRegistry> registries) {
        this.cluster = cluster;
        this.registries = registries;
    }

    /** Runs after the runtime's own observers, which may set up the registry. */
    synchronized void begin(
            @Observes @Priority(Interceptor.Priority.APPLICATION) @Initialized(ApplicationScoped.class) Object event) {
        if (!registries.isResolvable()) {
            return;
        }
        try {
            MeterRegistry registry = registries.get();
            mirror = new MetricMirror(
                    cluster,
                    (name, value) -> name.isOfHistogram() ? addHistogram(registry, name) : add(registry, name, value));
            mirror.refresh();
            NodeInternals.of(cluster.telemetry()).observeLatencies(this::record);
        } catch (RuntimeException | LinkageError e) {
            LOG.log(Level.WARNING, "cannot publish all metrics through Micrometer", e);
        }
    }

    private void record(String name, long micros) {
        DistributionSummary histogram = histograms.get(name);
        if (histogram != null) {
            histogram.record((double) micros);
        }
    }

    void end(@Observes @BeforeDestroyed(ApplicationScoped.class) Object event) {
        close();
    }

    /** A server fires no event when a deployment fails after the node has started. */
    @PreDestroy
    synchronized void close() {
        if (mirror != null) {
            mirror.close();
        }
    }

    private static MetricMirror.Registration add(MeterRegistry registry, MetricName name, LongSupplier value) {
        List<Tag> tags = name.labels().entrySet().stream()
                .map(label -> Tag.of(label.getKey(), label.getValue()))
                .toList();
        // Micrometer holds the function's argument weakly.
        Meter meter = name.isCounter()
                ? FunctionCounter.builder(name.name(), registry, _ -> (double) Math.max(0, value.getAsLong()))
                        .tags(tags)
                        .register(registry)
                : Gauge.builder(name.name(), registry, _ -> (double) value.getAsLong())
                        .tags(tags)
                        .register(registry);
        return new MetricMirror.Registration(_ -> {}, () -> registry.remove(meter));
    }

    /** Prometheus's client drops {@code _bucket} from the name of a gauge, so the buckets must be Micrometer's own. */
    private MetricMirror.Registration addHistogram(MeterRegistry registry, MetricName series) {
        if (!series.name().endsWith("_count")) {
            return MetricMirror.Registration.NONE;
        }
        String name = series.name().substring(0, series.name().lastIndexOf('_'));
        DistributionSummary histogram = DistributionSummary.builder(name)
                .serviceLevelObjectives(cluster.telemetry().buckets().stream()
                        .mapToDouble(Long::doubleValue)
                        .toArray())
                .register(registry);
        histograms.put(name, histogram);
        return new MetricMirror.Registration(_ -> {}, () -> registry.remove(histogram));
    }
}
