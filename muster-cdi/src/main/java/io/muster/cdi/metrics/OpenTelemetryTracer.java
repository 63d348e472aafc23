package io.muster.cdi.metrics;

import io.muster.spi.Tracer;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Exports spans to OpenTelemetry. Without a trace parent, the trace id is a hash of the trace's key.
 *
 * <p>The API accepts a given trace id only from a parent. All spans of a trace are therefore children of one sampled
 * remote parent, which no node exports.
 */
final class OpenTelemetryTracer implements Tracer {
    private static final Pattern TRACE_PARENT = Pattern.compile("00-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})");

    private final io.opentelemetry.api.trace.Tracer tracer;

    OpenTelemetryTracer(OpenTelemetry library) {
        this.tracer = library.getTracer(OpenTelemetryBinding.SCOPE);
    }

    @Override
    public Span start(String trace, String name, Map<String, String> attributes) {
        String id = UUID.nameUUIDFromBytes(trace.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
        SpanContext parent = SpanContext.createFromRemoteParent(
                id, id.substring(16), TraceFlags.getSampled(), TraceState.getDefault());
        SpanBuilder builder =
                tracer.spanBuilder(name).setParent(Context.root().with(io.opentelemetry.api.trace.Span.wrap(parent)));
        attributes.forEach(builder::setAttribute);
        io.opentelemetry.api.trace.Span current = io.opentelemetry.api.trace.Span.current();
        if (current.getSpanContext().isValid()) {
            builder.addLink(current.getSpanContext());
            current.addEvent(name, Attributes.of(AttributeKey.stringKey("muster.trace_id"), id));
        }
        return new Started(builder.startSpan());
    }

    @Override
    public Span start(@Nullable String parent, String trace, String name, Map<String, String> attributes) {
        Matcher parts = TRACE_PARENT.matcher(parent == null ? "" : parent);
        if (!parts.matches()) {
            return start(trace, name, attributes);
        }
        SpanContext remote = SpanContext.createFromRemoteParent(
                parts.group(1), parts.group(2), TraceFlags.fromHex(parts.group(3), 0), TraceState.getDefault());
        SpanBuilder builder =
                tracer.spanBuilder(name).setParent(Context.root().with(io.opentelemetry.api.trace.Span.wrap(remote)));
        attributes.forEach(builder::setAttribute);
        return new Started(builder.startSpan());
    }

    @Override
    public Span startInContext(String trace, String name, Map<String, String> attributes) {
        SpanBuilder builder = tracer.spanBuilder(name);
        attributes.forEach(builder::setAttribute);
        return new Started(builder.startSpan());
    }

    @Override
    public @Nullable String traceParent() {
        return format(io.opentelemetry.api.trace.Span.current().getSpanContext());
    }

    private static @Nullable String format(SpanContext context) {
        return context.isValid()
                ? "00-" + context.getTraceId() + "-" + context.getSpanId() + "-"
                        + context.getTraceFlags().asHex()
                : null;
    }

    private record Started(io.opentelemetry.api.trace.Span span) implements Span {
        @Override
        public void end(@Nullable String error) {
            if (error != null) {
                span.setStatus(StatusCode.ERROR, error);
            }
            span.end();
        }

        @Override
        public @Nullable String traceParent() {
            return format(span.getSpanContext());
        }

        @Override
        @SuppressWarnings("MustBeClosedChecker") // the caller runs the result
        public Runnable activate() {
            Scope scope = span.makeCurrent();
            return scope::close;
        }
    }
}
