package io.muster.cdi.metrics;

import io.muster.platform.Sha256;
import io.muster.spi.Tracer;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.TraceStateBuilder;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Exports spans to OpenTelemetry. Without a trace parent, the trace id is a hash of the trace's key.
 *
 * <p>The API accepts a given trace id only from a parent. All spans of a trace are therefore children of one remote
 * parent, which no node exports. That parent is sampled if the sampler would sample a root span with its trace id.
 */
final class OpenTelemetryTracer implements Tracer {
    private static final Pattern TRACE_PARENT = Pattern.compile("00-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})");

    private final io.opentelemetry.api.trace.Tracer tracer;
    private final RootSampler sampler;

    OpenTelemetryTracer(OpenTelemetry library) {
        this.tracer = library.getTracer(OpenTelemetryBinding.SCOPE);
        this.sampler = new RootSampler(library);
    }

    @Override
    public Span start(String trace, String name, Map<String, String> attributes) {
        String id = traceId(trace);
        TraceFlags flags = sampler.samples(id, name) ? TraceFlags.getSampled() : TraceFlags.getDefault();
        SpanContext parent = SpanContext.createFromRemoteParent(id, id.substring(16), flags, TraceState.getDefault());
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

    /** Ratio samplers read the lower half of an id as a random number, so none of its bits may be fixed. */
    private static String traceId(String key) {
        byte[] hash = Sha256.newDigest().digest(key.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(hash, 0, 16);
    }

    @Override
    public Span start(@Nullable String parent, String trace, String name, Map<String, String> attributes) {
        return start(parent, null, trace, name, attributes);
    }

    @Override
    public Span start(
            @Nullable String parent,
            @Nullable String state,
            String trace,
            String name,
            Map<String, String> attributes) {
        Matcher parts = TRACE_PARENT.matcher(parent == null ? "" : parent);
        if (!parts.matches()) {
            return start(trace, name, attributes);
        }
        SpanContext remote = SpanContext.createFromRemoteParent(
                parts.group(1), parts.group(2), TraceFlags.fromHex(parts.group(3), 0), parse(state));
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

    @Override
    public @Nullable String traceState() {
        StringJoiner members = new StringJoiner(",");
        io.opentelemetry.api.trace.Span.current()
                .getSpanContext()
                .getTraceState()
                .forEach((key, value) -> members.add(key + "=" + value));
        return members.length() == 0 ? null : members.toString();
    }

    /** The builder puts each member first, and ignores an invalid one. */
    private static TraceState parse(@Nullable String state) {
        TraceStateBuilder builder = TraceState.builder();
        for (String member :
                List.of((state == null ? "" : state).split(",", -1)).reversed()) {
            String[] pair = member.strip().split("=", 2);
            if (pair.length == 2) {
                builder.put(pair[0], pair[1]);
            }
        }
        return builder.build();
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
