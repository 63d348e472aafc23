package io.muster.service.internal;

import io.muster.codes.ServiceCodes;
import io.muster.spi.ContextCarrier;
import io.muster.spi.Tracer;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The {@link ContextCarrier}s of one node, and the trace parent that travels with their values. Thread-safe. */
public final class CallContexts {
    /** The name of the trace parent among the values. */
    public static final String TRACE_PARENT = "traceparent";

    /** The name of the trace state among the values. */
    public static final String TRACE_STATE = "tracestate";

    private static final int CHARACTERS_MAX = 2048;

    private final List<ContextCarrier> carriers = new CopyOnWriteArrayList<>();

    private final WorkGate gate = new WorkGate();
    private volatile @Nullable Scope scope;
    private volatile StartGuard guard = (_, _) -> {};
    private volatile @Nullable PendingStarts pendingStarts;
    private volatile @Nullable PendingStarts writeBacklogs;

    /** A scope of the application's container. */
    public interface Scope {
        /** Runs code inside the scope, which it opens unless it is open. */
        <R extends @Nullable Object> R run(Callable<R> code) throws Exception;
    }

    /** The context values that travel with one call, as a command stores them. */
    public record Values(SortedMap<String, String> byName) {}

    /** Finds the carriers on the class path. */
    public CallContexts() {
        ServiceLoader.load(ContextCarrier.class).forEach(carriers::add);
    }

    /** Returns the gate before all work that runs in these contexts. */
    public WorkGate gate() {
        return gate;
    }

    /** Sets the object that finds the workflow and job starts that are still in the outbox. */
    public void usePendingStarts(PendingStarts next) {
        pendingStarts = next;
    }

    /**
     * Returns the object that finds the workflow and job starts that are still in the outbox, or null if none is set.
     */
    public @Nullable PendingStarts pendingStarts() {
        return pendingStarts;
    }

    /** Sets the object that finds the starts that writes have requested. */
    public void useWriteBacklogs(PendingStarts next) {
        writeBacklogs = next;
    }

    /** Returns the object that finds the starts that writes have requested, or null if none is set. */
    public @Nullable PendingStarts writeBacklogs() {
        return writeBacklogs;
    }

    /** Adds a carrier, unless one of its class is known. */
    public synchronized void add(ContextCarrier carrier) {
        if (carriers.stream().noneMatch(known -> known.getClass() == carrier.getClass())) {
            carriers.add(carrier);
        }
    }

    /**
     * Captures the context values of the calling thread. If a carrier fails, the call fails too, because it would
     * otherwise run without a value such as its tenant.
     */
    public SortedMap<String, String> capture(Tracer tracer) {
        SortedMap<String, String> values = new TreeMap<>();
        int characters = 0;
        for (ContextCarrier carrier : carriers) {
            for (Map.Entry<String, String> value : carrier.capture().entrySet()) {
                if (value.getKey() != null && value.getValue() != null) {
                    values.put(value.getKey(), value.getValue());
                    characters += value.getKey().length() + value.getValue().length();
                }
            }
            if (characters > CHARACTERS_MAX) {
                throw new IllegalArgumentException(ServiceCodes.CONTEXT_UNUSABLE + " with "
                        + carrier.getClass().getName() + ", the context of the call has " + characters
                        + " characters: let the carriers capture at most " + CHARACTERS_MAX);
            }
        }
        String parent = tracer.traceParent();
        if (parent != null) {
            values.put(TRACE_PARENT, parent);
            String state = tracer.traceState();
            if (state != null && state.length() <= CHARACTERS_MAX) {
                values.put(TRACE_STATE, state);
            }
        }
        return values;
    }

    /**
     * Starts a span under the trace parent in {@code values}. If there is none, the text {@code trace} identifies the
     * trace.
     */
    public static Tracer.Span startSpan(
            Tracer tracer, Map<String, String> values, String trace, String name, Map<String, String> attributes) {
        return tracer.start(values.get(TRACE_PARENT), values.get(TRACE_STATE), trace, name, attributes);
    }

    /** Sets the guard of the calls that start work. */
    public void use(StartGuard next) {
        guard = next;
    }

    /** Returns the guard that each call which starts work must pass. */
    public StartGuard transactions() {
        return guard;
    }

    /** Sets the container's scope for carriers and for registered code, such as a request context. */
    public void useScope(Scope next) {
        scope = next;
    }

    /**
     * Runs code while the carriers have restored {@code values} on the calling thread. Throws what the code or a
     * carrier throws.
     */
    public <R extends @Nullable Object> R run(Map<String, String> values, Callable<R> code) throws Exception {
        if (carriers.isEmpty()) {
            return code.call();
        }
        return this.<R>inScope(() -> restored(values, code));
    }

    /** Runs the application's code inside the container's scope, if there is one. */
    public <R extends @Nullable Object> R inScope(Callable<R> code) throws Exception {
        Scope outer = scope;
        return outer == null ? code.call() : outer.<R>run(code);
    }

    private <R extends @Nullable Object> R restored(Map<String, String> values, Callable<R> code) throws Exception {
        ArrayDeque<Runnable> undo = new ArrayDeque<>();
        try {
            carriers.forEach(carrier -> undo.push(carrier.restore(Collections.unmodifiableMap(values))));
            return code.call();
        } finally {
            undo.forEach(CallContexts::runQuietly);
        }
    }

    /**
     * Runs a carrier's clean-up and only logs a failure, which must not replace the outcome of the application's code.
     */
    private static void runQuietly(Runnable undo) {
        try {
            undo.run();
        } catch (Throwable e) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.CONTEXT_UNUSABLE + " a context carrier has not removed its values",
                    UserFailures.unlessCrash(e));
        }
    }
}
