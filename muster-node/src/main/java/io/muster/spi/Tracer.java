package io.muster.spi;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Starts spans in traces that are named by a key. Spans with the same key share one trace id on every node and after a
 * restart, so no trace context has to be sent or stored. Implementations are thread-safe and must not block.
 */
public interface Tracer {
    /** A tracer that records nothing. */
    Tracer NONE = (_, _, _) -> Span.NONE;

    /**
     * Starts a span. It is linked to the calling thread's current span, if there is one.
     *
     * @param trace the key of the trace, unique to one piece of work, such as {@code workflow/order/42/<run id>}
     * @param name the name of the operation, such as {@code muster.apply}
     * @param attributes the attributes of the span
     * @return the span, which the caller must end
     */
    Span start(String trace, String name, Map<String, String> attributes);

    /**
     * Starts a span as a child of a span that may come from another process. If {@code parent} is null, this method
     * behaves like {@link #start(String, String, Map)}.
     *
     * @param parent the parent span as returned by {@link #traceParent}, or null
     * @param trace the key that identifies the trace if there is no parent
     * @param name the name of the operation
     * @param attributes the attributes of the span
     * @return the span, which the caller must end
     */
    default Span start(@Nullable String parent, String trace, String name, Map<String, String> attributes) {
        return start(trace, name, attributes);
    }

    /**
     * Like {@link #start(String, String, String, Map)}, with the trace state of the parent. By default, this method
     * ignores that state.
     *
     * @param parent the parent span as returned by {@link #traceParent}, or null
     * @param state the parent's state as returned by {@link #traceState}, or null
     * @param trace the key that identifies the trace if there is no parent
     * @param name the name of the operation
     * @param attributes the attributes of the span
     * @return the span, which the caller must end
     */
    default Span start(
            @Nullable String parent,
            @Nullable String state,
            String trace,
            String name,
            Map<String, String> attributes) {
        return start(parent, trace, name, attributes);
    }

    /**
     * Starts a span as a child of the calling thread's current span, or else as the root of a new trace. A tracer that
     * overrides this method should also override {@link Span#traceParent}. By default, this method behaves like
     * {@link #start(String, String, Map)}.
     *
     * @param trace the key of the trace, for a tracer that does not use the calling thread's span
     * @param name the name of the operation
     * @param attributes the attributes of the span
     * @return the span, which the caller must end
     */
    default Span startInContext(String trace, String name, Map<String, String> attributes) {
        return start(trace, name, attributes);
    }

    /** {@return the calling thread's current span as a W3C {@code traceparent}, or null if there is none} */
    default @Nullable String traceParent() {
        return null;
    }

    /** {@return the W3C {@code tracestate} of the calling thread's current span, or null if it has none} */
    default @Nullable String traceState() {
        return null;
    }

    /** A traced operation, which lasts until {@code end} is called. */
    interface Span {
        /** A span that records nothing. */
        Span NONE = _ -> {};

        /**
         * Ends this span, on any thread.
         *
         * @param error why the operation failed, or null if it succeeded
         */
        void end(@Nullable String error);

        /**
         * Makes this span current on the calling thread, so that the application's spans become its children.
         *
         * @return an action that undoes this; run it on the same thread
         */
        default Runnable activate() {
            return () -> {};
        }

        /**
         * Returns this span as a W3C {@code traceparent}. Muster passes that of a write to the other nodes, as the
         * parent of their spans.
         *
         * @return the {@code traceparent}, or by default null, which leaves those spans in the trace of their key
         */
        default @Nullable String traceParent() {
            return null;
        }
    }
}
