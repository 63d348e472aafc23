package io.muster.cdi.options;

import io.muster.CommandId;
import io.muster.Consistency;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a block of {@code CallOptions}.
 *
 * @param claim the key or command id of this block or an enclosing one, or null
 */
public record OptionScope(Options options, @Nullable KeyClaim claim, Place place) {
    private static final ThreadLocal<@Nullable OptionScope> CURRENT = new ThreadLocal<>();

    /** Where code runs, relative to the block that has the claim. */
    public enum Place {
        /** In that block itself. */
        OWN,
        /** In deferred work of that block. */
        DEFERRED,
        /** In an inner block, or in its deferred work. */
        INNER
    }

    /**
     * The values of a {@code CallOptions}.
     *
     * @param keyAlone whether a used key returns its result even for other arguments
     */
    public record Options(
            @Nullable String key,
            @Nullable CommandId id,
            @Nullable Duration timeout,
            @Nullable Consistency level,
            @Nullable Duration maxStaleness,
            boolean keyAlone) {}

    /** Returns the scope of a block that begins on this thread. Without a key or an id, it inherits them. */
    public static OptionScope of(Options options) {
        OptionScope outer = current();
        KeyClaim inherited = outer == null ? null : outer.claim;
        if (options.key == null && options.id == null) {
            return new OptionScope(options, inherited, Place.INNER);
        }
        return new OptionScope(options, new KeyClaim(options.key, options.id, options.keyAlone), Place.OWN);
    }

    /** Returns the scope of the calling thread, or null. */
    public static @Nullable OptionScope current() {
        OptionScope scope = CURRENT.get();
        // The dependents of deferred work run on the thread that completes it, but are not a part of the block.
        return scope != null && scope.claim != null && scope.claim.hasEnded() ? null : scope;
    }

    /** Sets the scope of the calling thread. Returns the previous one, which the caller must set again afterwards. */
    public static @Nullable OptionScope swap(@Nullable OptionScope scope) {
        OptionScope outer = CURRENT.get();
        if (scope == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(scope);
        }
        return outer;
    }

    /** Returns whether the key alone decides for a write in this scope. */
    public boolean keyAlone() {
        return options.keyAlone || (claim != null && claim.keyAlone());
    }

    /** Returns a task that passes an unused key on to the steps that it triggers. The task must run exactly once. */
    public Runnable carry(Runnable task) {
        KeyClaim unused = claim;
        if (unused == null || unused.isReached()) {
            return task;
        }
        unused.enter();
        return () -> {
            OptionScope outer = swap(new OptionScope(options, unused, place == Place.OWN ? Place.DEFERRED : place));
            try {
                task.run();
            } finally {
                swap(outer);
                unused.leave();
            }
        };
    }
}
