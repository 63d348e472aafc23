package io.muster.cdi.extension.replica;

import io.muster.ApplyContext;
import io.muster.scope.ReplayScope;
import io.muster.scope.ThreadScope;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Marks the current thread as applying an entry of a group, or as reading under the group's shared lock.
 *
 * <p>The scope is thread-local and never inherited. The router uses it to recognize nested calls, which it invokes
 * directly. The deterministic sources take time and randomness from it.
 *
 * @param node the owning node; several deployments may share a process
 * @param context context of the entry being applied; null in a read
 * @param time log time of that entry; in a read, of the last applied entry
 */
public record ReplicaScope(
        Object node, String group, @Nullable ApplyContext context, Instant time) {
    private static final ThreadScope<ReplicaScope> CURRENT = new ThreadScope<>();

    /** The code that runs in a scope. */
    @FunctionalInterface
    public interface Body {
        @Nullable
        Object run() throws Throwable;
    }

    /** Returns the scope of the calling thread, or null. */
    public static @Nullable ReplicaScope current() {
        return CURRENT.current();
    }

    /** Runs {@code body} in this scope. */
    public @Nullable Object run(Body body) throws Throwable {
        if (context != null) {
            // Decoding runs constructors, which may draw. Some replicas decode a command before they apply it.
            ReplayScope.nextSequence();
        }
        return CURRENT.where(this).<@Nullable Object, Throwable>call(body::run);
    }

    /** Returns whether this is the scope of an apply, and not of a read. */
    public boolean applies() {
        return context != null;
    }

    /** The context of the entry that the calling thread applies. */
    static ApplyContext applying(String what) {
        ReplicaScope scope = current();
        ApplyContext context = scope == null ? null : scope.context();
        if (context == null) {
            throw new IllegalStateException(what + " works only while a @Write is applied: "
                    + (scope == null
                            ? "this is not inside a replicated bean"
                            : "a read would return different values on each node"));
        }
        return context;
    }
}
