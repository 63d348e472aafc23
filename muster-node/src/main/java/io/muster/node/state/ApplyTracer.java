package io.muster.node.state;

import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Applied;
import io.muster.raft.Entry;
import io.muster.spi.Tracer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encloses the application of an entry in a tracing span. */
public final class ApplyTracer {

    private Function<Entry, Tracer.@Nullable Span> spans = _ -> null;

    /**
     * Sets the function that starts a tracing span when a log entry is applied. The function returns null for an
     * untraced entry. Must be called before the first entry is applied.
     */
    public void traceWith(Function<Entry, Tracer.@Nullable Span> starter) {
        spans = starter;
    }

    Applied apply(ReplicatedState state, Entry entry) {
        Tracer.Span span = spans.apply(entry);
        String error = "the replica has halted";
        try {
            Applied result = state.apply(entry);
            error = null;
            return result;
        } finally {
            if (span != null) {
                span.end(error);
            }
        }
    }
}
