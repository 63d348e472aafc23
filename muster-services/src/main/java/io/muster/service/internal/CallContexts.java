package io.muster.service.internal;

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
import java.util.concurrent.CopyOnWriteArrayList;

/** The {@link ContextCarrier}s of one node, and the trace parent that travels with their values. Thread-safe. */
public final class CallContexts {
    /** The name of the trace parent among the values. */
    public static final String TRACE_PARENT = "traceparent";

    private static final int CHARACTERS_MAX = 2048;

    private final List<ContextCarrier> carriers = new CopyOnWriteArrayList<>();

    /** Finds the carriers on the class path. */
    public CallContexts() {
        ServiceLoader.load(ContextCarrier.class).forEach(carriers::add);
    }

    /** Adds a carrier, unless one of its class is known. */
    public synchronized void add(ContextCarrier carrier) {
        if (carriers.stream().noneMatch(known -> known.getClass() == carrier.getClass())) {
            carriers.add(carrier);
        }
    }

    /** Returns the values of the calling thread. A failure of a carrier fails the call, which would lack its tenant. */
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
                throw new IllegalArgumentException(
                        "MUSTER-0873 with " + carrier.getClass().getName() + ", the context of the call has "
                                + characters + " characters: let the carriers capture at most " + CHARACTERS_MAX);
            }
        }
        String parent = tracer.traceParent();
        if (parent != null) {
            values.put(TRACE_PARENT, parent);
        }
        return values;
    }

    /** Sets values on the calling thread, and returns the action that removes them. It throws what a carrier throws. */
    public Runnable restore(Map<String, String> values) {
        if (carriers.isEmpty()) {
            return () -> {};
        }
        ArrayDeque<Runnable> undo = new ArrayDeque<>();
        boolean restored = false;
        try {
            carriers.forEach(carrier -> undo.push(carrier.restore(Collections.unmodifiableMap(values))));
            restored = true;
            return () -> undo.forEach(CallContexts::runQuietly);
        } finally {
            if (!restored) {
                undo.forEach(CallContexts::runQuietly);
            }
        }
    }

    /** The application's code has already had its effect, so this failure must not replace its outcome. */
    private static void runQuietly(Runnable undo) {
        try {
            undo.run();
        } catch (Throwable e) {
            Driver.LOG.log(
                    Level.WARNING,
                    "MUSTER-0873 a context carrier has not removed its values",
                    UserFailures.unlessCrash(e));
        }
    }
}
