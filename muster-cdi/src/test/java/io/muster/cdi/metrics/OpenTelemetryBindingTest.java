package io.muster.cdi.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.internal.CallContexts;
import io.muster.spi.Telemetry;
import io.muster.spi.Tracer;
import io.muster.testing.scale.Timeouts;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.metrics.data.MetricDataType;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class OpenTelemetryBindingTest {
    @Replicated
    public static class Tally {
        private long count;

        @Write
        public long add() {
            return ++count;
        }
    }

    @Singleton
    public static class Library {
        final InMemorySpanExporter spans = InMemorySpanExporter.create();
        final InMemoryMetricReader metrics = InMemoryMetricReader.create();
        final OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .addSpanProcessor(SimpleSpanProcessor.create(spans))
                        .build())
                .setMeterProvider(
                        SdkMeterProvider.builder().registerMetricReader(metrics).build())
                .build();

        @Produces
        OpenTelemetry library() {
            return sdk;
        }

        Map<String, SpanData> spans() {
            return spans.getFinishedSpanItems().stream().collect(Collectors.toMap(SpanData::getName, span -> span));
        }

        Map<String, MetricData> metrics() {
            return metrics.collectAllMetrics().stream().collect(Collectors.toMap(MetricData::getName, data -> data));
        }
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Timeouts.seconds(20).toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(deadline - System.nanoTime() > 0, "timed out");
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Test
    void aSpanContinuesTheTraceOfAStoredParent() {
        Library library = new Library();
        Tracer tracer = new OpenTelemetryTracer(library.sdk);
        Tracer.Span request = tracer.start("request/1", "request", Map.of());
        Runnable leave = request.activate();
        String parent = tracer.traceParent();
        leave.run();
        request.end(null);

        tracer.start(parent, "workflow/7", "step", Map.of()).end(null);
        tracer.start("no trace parent", "workflow/7", "other step", Map.of()).end(null);

        Map<String, SpanData> spans = library.spans();
        assertEquals(spans.get("request").getTraceId(), spans.get("step").getTraceId());
        assertEquals(spans.get("request").getSpanId(), spans.get("step").getParentSpanId());
        assertNotEquals(
                spans.get("request").getTraceId(), spans.get("other step").getTraceId());
    }

    @Test
    void aWriteBelongsToTheTraceOfItsRequestAndMetricsHaveTheirTypes() {
        try (Container application = Container.of(Tally.class, Library.class)) {
            Library library = application.get(Library.class);
            Telemetry telemetry = application.get(Cluster.class).telemetry();
            telemetry.counter("orders_total{shop=\"a\"}").add(3);
            Tracer.Span step = telemetry.tracer().start("workflow/7", "step", Map.of());
            Runnable leave = step.activate();
            application.get(Tally.class).add();
            leave.run();
            step.end("planted");
            telemetry.tracer().start("workflow/7", "next step", Map.of()).end(null);

            await(() -> library.spans().size() == 5);
            Map<String, SpanData> spans = library.spans();
            SpanData write = spans.get("muster.write");
            assertEquals(write.getTraceId(), spans.get("muster.commit").getTraceId());
            assertEquals(write.getTraceId(), spans.get("muster.apply").getTraceId());
            assertEquals(spans.get("step").getSpanId(), write.getParentSpanId());
            assertEquals(write.getSpanId(), spans.get("muster.commit").getParentSpanId());
            assertEquals(write.getSpanId(), spans.get("muster.apply").getParentSpanId());
            assertEquals(spans.get("step").getTraceId(), spans.get("next step").getTraceId());
            assertEquals(write.getTraceId(), spans.get("step").getTraceId());
            assertEquals(StatusCode.ERROR, spans.get("step").getStatus().getStatusCode());

            await(() -> library.metrics().containsKey("orders_total"));
            Map<String, MetricData> metrics = library.metrics();
            assertTrue(
                    metrics.get("muster_raft_proposals_total").getLongSumData().isMonotonic());
            assertEquals(
                    3,
                    metrics.get("orders_total")
                            .getLongSumData()
                            .getPoints()
                            .iterator()
                            .next()
                            .getValue());
            assertEquals(
                    MetricDataType.LONG_GAUGE, metrics.get("muster_raft_term").getType());
            for (String kind : List.of("commit", "fsync", "apply")) {
                var point = metrics.get("muster_" + kind + "_latency_microseconds")
                        .getHistogramData()
                        .getPoints()
                        .iterator()
                        .next();
                assertEquals(telemetry.buckets().size(), point.getBoundaries().size());
            }
        }
    }

    @Test
    void aWriteWithoutARequestIsAnExportedRootAndAnUnsampledRequestHasNoSpans() {
        try (Container application = Container.of(Tally.class, Library.class)) {
            Library library = application.get(Library.class);
            SpanContext unsampled = SpanContext.createFromRemoteParent(
                    "1".repeat(32), "2".repeat(16), TraceFlags.getDefault(), TraceState.getDefault());
            Context.root()
                    .with(Span.wrap(unsampled))
                    .wrap(() -> assertEquals(1, application.get(Tally.class).add()))
                    .run();
            application.get(Tally.class).add();
            await(() -> library.spans.getFinishedSpanItems().size() >= 3);

            Map<String, SpanData> spans = library.spans();
            SpanData write = spans.get("muster.write");
            assertEquals(SpanContext.getInvalid(), write.getParentSpanContext());
            assertEquals(write.getSpanId(), spans.get("muster.commit").getParentSpanId());
            assertEquals(write.getSpanId(), spans.get("muster.apply").getParentSpanId());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRatioSamplerKeepsItsShareOfWholeTraces(boolean parentBased) {
        InMemorySpanExporter spans = InMemorySpanExporter.create();
        Sampler ratio = Sampler.traceIdRatioBased(0.25);
        Tracer tracer = new OpenTelemetryTracer(OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .setSampler(parentBased ? Sampler.parentBased(ratio) : ratio)
                        .addSpanProcessor(SimpleSpanProcessor.create(spans))
                        .build())
                .build());
        for (int i = 0; i < 1000; i++) {
            tracer.start("job/" + i, "start", Map.of()).end(null);
            tracer.start("job/" + i, "run", Map.of()).end(null);
        }

        Map<String, Long> traces = spans.getFinishedSpanItems().stream()
                .collect(Collectors.groupingBy(SpanData::getTraceId, Collectors.counting()));
        assertEquals(250, traces.size(), 50);
        assertEquals(Set.of(2L), Set.copyOf(traces.values()));
    }

    @Test
    void theTraceStateOfACallerReachesStoredWorkAndTheSpansOfItsWrites() {
        try (Container application = Container.of(Tally.class, Library.class)) {
            Library library = application.get(Library.class);
            Tracer tracer = application.get(Cluster.class).telemetry().tracer();
            TraceState state =
                    TraceState.builder().put("vendor", "a:b").put("ot", "th:c").build();
            SpanContext caller =
                    SpanContext.createFromRemoteParent("1".repeat(32), "2".repeat(16), TraceFlags.getSampled(), state);
            Map<String, String> stored = new HashMap<>();
            Context.root()
                    .with(Span.wrap(caller))
                    .wrap(() -> {
                        stored.putAll(new CallContexts().capture(tracer));
                        assertEquals(1, application.get(Tally.class).add());
                    })
                    .run();
            CallContexts.startSpan(tracer, stored, "job/1", "step", Map.of()).end(null);

            await(() -> library.spans().size() == 4);
            library.spans()
                    .forEach((name, span) ->
                            assertEquals(state, span.getSpanContext().getTraceState(), name));
        }
    }
}
