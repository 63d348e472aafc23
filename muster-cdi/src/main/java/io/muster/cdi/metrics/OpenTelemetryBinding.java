package io.muster.cdi.metrics;

import io.muster.cdi.Cluster;
import io.muster.spi.Telemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.metrics.BatchCallback;
import io.opentelemetry.api.metrics.LongHistogram;
import io.opentelemetry.api.metrics.LongHistogramBuilder;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;
import io.opentelemetry.api.metrics.ObservableMeasurement;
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
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the node's metrics and spans through the {@link OpenTelemetry} bean of MicroProfile Telemetry. One batch
 * callback serves all counters and gauges, so an export collects once.
 */
@ApplicationScoped
public class OpenTelemetryBinding {
    static final String SCOPE = "io.muster";

    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final Cluster cluster;
    private final Instance<OpenTelemetry> libraries;
    private final Map<String, ObservableLongMeasurement> instruments = new HashMap<>();
    private final Map<String, LongHistogram> histograms = new ConcurrentHashMap<>();
    private @Nullable BatchCallback callback;
    private @Nullable MetricPoller poller;
    private boolean ended;

    /** For the proxies of the container only. */
    @SuppressWarnings("NullAway") // no method of theirs uses it
    protected OpenTelemetryBinding() {
        this.cluster = null;
        this.libraries = null;
    }

    @Inject
    OpenTelemetryBinding(Cluster cluster, Instance<OpenTelemetry> libraries) {
        this.cluster = cluster;
        this.libraries = libraries;
    }

    /** Runs after the runtime's own observers, which may set up the library. */
    synchronized void begin(
            @Observes @Priority(Interceptor.Priority.APPLICATION) @Initialized(ApplicationScoped.class) Object event) {
        if (!libraries.isResolvable()) {
            return;
        }
        try {
            OpenTelemetry library = libraries.get();
            Meter meter = library.getMeter(SCOPE);
            Telemetry telemetry = cluster.telemetry();
            telemetry.export(
                    new OpenTelemetryTracer(library),
                    (name, micros) -> histograms
                            .computeIfAbsent(name, _ -> histogram(meter, name, telemetry.buckets()))
                            .record(micros));
            follow(meter);
            poller = new MetricPoller(() -> follow(meter));
        } catch (RuntimeException | Error e) {
            LOG.log(Level.WARNING, "cannot connect to OpenTelemetry; the node runs without it", e);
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
        if (callback != null) {
            callback.close();
        }
    }

    private static LongHistogram histogram(Meter meter, String name, List<Long> buckets) {
        LongHistogramBuilder builder = meter.histogramBuilder(name).ofLongs();
        try {
            return builder.setExplicitBucketBoundariesAdvice(buckets).build();
        } catch (NoSuchMethodError e) {
            // MicroProfile Telemetry 1 has an API without it.
            return builder.build();
        }
    }

    /** A callback may use only the instruments that it was registered with, so a new name needs a new callback. */
    private synchronized void follow(Meter meter) {
        if (ended) {
            return;
        }
        int before = instruments.size();
        for (String text : MetricPoller.collect(cluster).keySet()) {
            MetricName metric = MetricName.of(text);
            if (!instruments.containsKey(metric.name()) && !metric.isOfHistogram()) {
                instruments.put(
                        metric.name(),
                        metric.isCounter()
                                ? meter.counterBuilder(metric.name()).buildObserver()
                                : meter.gaugeBuilder(metric.name()).ofLongs().buildObserver());
            }
        }
        if (instruments.size() > before) {
            if (callback != null) {
                callback.close();
            }
            Map<String, ObservableLongMeasurement> known = Map.copyOf(instruments);
            ObservableMeasurement[] all = known.values().toArray(ObservableMeasurement[]::new);
            callback = meter.batchCallback(() -> observe(known), all[0], Arrays.copyOfRange(all, 1, all.length));
        }
    }

    private void observe(Map<String, ObservableLongMeasurement> known) {
        MetricPoller.collect(cluster).forEach((text, value) -> {
            MetricName metric = MetricName.of(text);
            ObservableLongMeasurement instrument = known.get(metric.name());
            if (instrument != null) {
                AttributesBuilder labels = Attributes.builder();
                metric.labels().forEach(labels::put);
                instrument.record(value, labels.build());
            }
        });
    }
}
