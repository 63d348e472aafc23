package io.muster.node.telemetry;

import io.muster.CommandId;
import io.muster.NotReadyException;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.MalformedEnvelopeException;
import io.muster.config.CountLimits;
import io.muster.internal.NodeInternals;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.spi.Telemetry;
import io.muster.spi.Tracer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The histograms, added metrics and spans of one node. Thread-safe.
 *
 * <p>Exporters and gauges are application code. Their first failure is logged, and none reaches the node's threads.
 */
public final class NodeTelemetry implements Telemetry, NodeInternals.Carrier {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int ADDED_MAX = 10_000;
    private static final String LABEL = "[a-zA-Z_]\\w*=\"[^\"\\\\\\n]*\"";
    private static final Pattern NAME = Pattern.compile("([a-zA-Z_]\\w*)(\\{" + LABEL + "(," + LABEL + ")*})?");

    private final LatencyHistogram commit = new LatencyHistogram("muster_commit_latency_microseconds", this::sample);
    private final LatencyHistogram fsync = new LatencyHistogram("muster_fsync_latency_microseconds", this::sample);
    private final LatencyHistogram apply = new LatencyHistogram("muster_apply_latency_microseconds", this::sample);
    private final Map<String, LongAdder> counters = new ConcurrentHashMap<>();
    private final Map<String, LongSupplier> gauges = new ConcurrentHashMap<>();
    private final AtomicBoolean warned = new AtomicBoolean();
    private final Tracer tracer = new GuardedTracer();
    private final WriteParents parents = new WriteParents();
    private final String node;
    private final long sampleEvery;
    private final Supplier<NodeInternals> internals;
    private volatile Tracer spans = Tracer.NONE;
    private volatile ObjLongConsumer<String> latencies = (_, _) -> {};

    private volatile ObjLongConsumer<String> observer = (_, _) -> {};

    NodeTelemetry(String node, long sampleEvery, CountLimits limits, Supplier<NodeInternals> internals) {
        this.node = node;
        this.sampleEvery = sampleEvery;
        this.internals = internals;
        limits.watch(new CountLimits.Limit("added metrics", ADDED_MAX, false, "use fewer label values"), this::added);
    }

    public LatencyHistogram commit() {
        return commit;
    }

    public LatencyHistogram fsync() {
        return fsync;
    }

    public LatencyHistogram apply() {
        return apply;
    }

    @Override
    public List<Long> buckets() {
        return LatencyHistogram.BOUNDS;
    }

    @Override
    public LongAdder counter(String name) {
        LongAdder counter = counters.computeIfAbsent(name, _ -> admit(name, true) ? new LongAdder() : null);
        return counter == null ? new LongAdder() : counter;
    }

    @Override
    public AutoCloseable gauge(String name, LongSupplier value) {
        if (gauges.containsKey(name) || admit(name, false)) {
            gauges.put(name, value);
        }
        return () -> gauges.remove(name, value);
    }

    /**
     * Validates the name of a new metric, and returns whether the metric may be registered.
     *
     * <p>The number of metrics is limited. For an application metric, this method throws when the limit is reached. For
     * Muster's own metrics the limit is twice as high, and this method returns false instead of throwing, so that no
     * internal operation fails because of a metric.
     */
    private boolean admit(String name, boolean counter) {
        Matcher parsed = NAME.matcher(name);
        if (!parsed.matches() || parsed.group(1).endsWith("_total") != counter) {
            throw new IllegalArgumentException("'" + name + "' is no name for a " + (counter ? "counter" : "gauge")
                    + ": write name or name{label=\"value\"}; the name of a counter, and no other, ends in _total");
        }
        int size = counters.size() + gauges.size();
        if (name.startsWith("muster_")) {
            return size < 2 * ADDED_MAX;
        }
        if (size >= ADDED_MAX && added() >= ADDED_MAX) {
            throw new IllegalStateException(
                    "cannot add '" + name + "' to " + ADDED_MAX + " metrics: use fewer label values");
        }
        return true;
    }

    /** Returns the number of the application's metrics. */
    private int added() {
        return (int) Stream.concat(counters.keySet().stream(), gauges.keySet().stream())
                .filter(name -> !name.startsWith("muster_"))
                .count();
    }

    void addTo(Map<String, Long> values) {
        counters.forEach((name, counter) -> values.put(name, counter.sum()));
        gauges.forEach((name, gauge) -> values.put(name, guarded(() -> read(gauge), -1L)));
        List.of(commit, fsync, apply).forEach(histogram -> histogram.addTo(values));
    }

    /**
     * Returns the value of a gauge, or -1 if the gauge throws {@link NotReadyException}. A gauge that reads replicated
     * state throws that exception while the node is recovering or stopping.
     */
    private static long read(LongSupplier gauge) {
        try {
            return gauge.getAsLong();
        } catch (NotReadyException e) {
            return -1;
        }
    }

    @Override
    public void export(Tracer newSpans, ObjLongConsumer<String> newLatencies) {
        spans = newSpans;
        latencies = newLatencies;
    }

    /** See {@link NodeInternals#observeLatencies}. */
    public void observeLatencies(ObjLongConsumer<String> newObserver) {
        observer = newObserver;
    }

    /** See {@link NodeInternals#takeOver}. */
    public void takeOver(NodeTelemetry old) {
        export(old.spans, old.latencies);
        observer = old.observer;
        old.counters.keySet().removeIf(name -> name.startsWith("muster_"));
        old.gauges.keySet().removeIf(name -> name.startsWith("muster_"));
        counters.putAll(old.counters);
        gauges.putAll(old.gauges);
    }

    private void sample(String histogram, long micros) {
        try {
            observer.accept(histogram, micros);
            latencies.accept(histogram, micros);
        } catch (Throwable e) {
            warn(e);
        }
    }

    @Override
    public Tracer tracer() {
        return tracer;
    }

    /**
     * Returns whether tracing of writes is enabled. Callers check this first to avoid the cost of decoding a command id
     * when nothing is traced.
     */
    public boolean tracesWrites() {
        return sampleEvery > 0 && !spans.equals(Tracer.NONE);
    }

    /** Returns the parent spans of the cluster's recently traced writes, to which this node attaches its own spans. */
    public WriteParents parents() {
        return parents;
    }

    /**
     * Starts the span of a caller's write, in the trace of the calling thread.
     *
     * @return null if the write is not traced
     */
    public Tracer.@Nullable Span startCall(String group, CommandId id) {
        return tracesWrites() && isSampled(id)
                ? tracer.startInContext("write/" + id, "muster.write", attributes(group, id))
                : null;
    }

    /**
     * Returns the W3C trace context that tells other nodes about the span of a caller's write, or null. Call it on the
     * caller's thread.
     */
    public @Nullable String announcement(Tracer.Span span) {
        String parent = span.traceParent();
        String state = parent == null ? null : tracer.traceState();
        return state == null || state.length() > WriteParents.STATE_BYTES_MAX ? parent : parent + '\n' + state;
    }

    /**
     * Returns whether a write is sampled for tracing. This depends only on the command id, so a node that has not been
     * told of the caller's span traces the same writes.
     */
    private boolean isSampled(CommandId id) {
        return Math.floorMod(id.session() + id.sequence(), sampleEvery) == 0;
    }

    private Map<String, String> attributes(String group, CommandId id) {
        return new TreeMap<>(Map.of("muster.node", node, "muster.group", group, "muster.command", id.toString()));
    }

    /** Starts a span for the write in a log entry. Returns null if the entry is not a write or is not sampled. */
    public Tracer.@Nullable Span startWrite(String name, String group, Entry entry) {
        if (entry.kind() != EntryKind.COMMAND || !tracesWrites()) {
            return null;
        }
        try {
            CommandId id = Envelope.commandId(entry.payload());
            String parent = parents.of(id);
            if (parent == null && !isSampled(id)) {
                return null;
            }
            Map<String, String> attributes = attributes(group, id);
            attributes.put("muster.index", Long.toString(entry.index()));
            String trace = "write/" + id;
            if (parent == null) {
                return tracer.start(trace, name, attributes);
            }
            String[] parts = parent.split("\n", 2);
            return tracer.start(parts[0], parts.length > 1 ? parts[1] : null, trace, name, attributes);
        } catch (MalformedEnvelopeException e) {
            // Ignore the malformed entry, which is reported when it is applied.
            return null;
        }
    }

    private <T> T guarded(Supplier<T> call, T otherwise) {
        try {
            return Objects.requireNonNull(call.get(), "the exporter returned null");
        } catch (Throwable e) {
            warn(e);
            return otherwise;
        }
    }

    private void warn(Throwable failure) {
        Level level = warned.compareAndSet(false, true) ? Level.WARNING : Level.DEBUG;
        LOG.log(level, "a gauge or telemetry exporter has failed; further failures are logged at DEBUG", failure);
    }

    /** Wraps the monitoring library's tracer, and logs its exceptions instead of propagating them. */
    private final class GuardedTracer implements Tracer {
        @Override
        public Span start(String trace, String name, Map<String, String> attributes) {
            return new GuardedSpan(guarded(() -> spans.start(trace, name, attributes), Span.NONE));
        }

        @Override
        public Span start(@Nullable String parent, String trace, String name, Map<String, String> attributes) {
            return new GuardedSpan(guarded(() -> spans.start(parent, trace, name, attributes), Span.NONE));
        }

        @Override
        public Span start(
                @Nullable String parent,
                @Nullable String state,
                String trace,
                String name,
                Map<String, String> attributes) {
            return new GuardedSpan(guarded(() -> spans.start(parent, state, trace, name, attributes), Span.NONE));
        }

        @Override
        public @Nullable String traceState() {
            return guarded(() -> Optional.ofNullable(spans.traceState()), Optional.<String>empty())
                    .orElse(null);
        }

        @Override
        public Span startInContext(String trace, String name, Map<String, String> attributes) {
            return new GuardedSpan(guarded(() -> spans.startInContext(trace, name, attributes), Span.NONE));
        }

        @Override
        public @Nullable String traceParent() {
            return guarded(() -> Optional.ofNullable(spans.traceParent()), Optional.<String>empty())
                    .orElse(null);
        }
    }

    /** Wraps a span of the monitoring library, and logs its exceptions instead of propagating them. */
    private final class GuardedSpan implements Tracer.Span {
        private final Tracer.Span span;

        GuardedSpan(Tracer.Span span) {
            this.span = span;
        }

        @Override
        public void end(@Nullable String error) {
            try {
                span.end(error);
            } catch (Throwable e) {
                warn(e);
            }
        }

        @Override
        public @Nullable String traceParent() {
            return guarded(() -> Optional.ofNullable(span.traceParent()), Optional.<String>empty())
                    .orElse(null);
        }

        @Override
        public Runnable activate() {
            Runnable deactivate = guarded(span::activate, () -> {});
            return () -> {
                try {
                    deactivate.run();
                } catch (Throwable e) {
                    warn(e);
                }
            };
        }
    }

    @Override
    public NodeInternals internals() {
        return internals.get();
    }
}
