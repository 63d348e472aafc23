package io.muster.options;

import io.muster.CommandId;
import io.muster.Consistency;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a block of {@code CallOptions}.
 *
 * @param claim the key or command id of this block or an enclosing one, or null
 * @param inRequest whether this block or an enclosing one is that of a request
 */
public record OptionScope(Options options, @Nullable KeyClaim claim, boolean inRequest) {
    /** The scope of writes that no key covers. */
    public static final OptionScope WITHOUT_KEY =
            new OptionScope(new Options(null, null, null, null, null, false, Coverage.NONE), null, false);

    private static final ThreadLocal<@Nullable OptionScope> CURRENT = new ThreadLocal<>();

    /** A call that may throw. */
    public interface Call<T extends @Nullable Object, X extends Throwable> {
        /** Makes the call. */
        T run() throws X;
    }

    /** Which writes the key of a block covers. */
    public enum Coverage {
        /** The write of the block. A block without a key or an id leaves it to the enclosing block. */
        BLOCK,
        /** The first call of a bean, but not the calls that its interceptors make. */
        FIRST_CALL,
        /** No write, even if an enclosing block has a key. */
        NONE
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
            boolean keyAlone,
            Coverage coverage) {
        static Options of(@Nullable String key) {
            return new Options(key, null, null, null, null, false, Coverage.BLOCK);
        }
    }

    /** Returns the scope of a block that begins on this thread. */
    public static OptionScope of(Options options) {
        OptionScope outer = current();
        KeyClaim inherited = options.coverage == Coverage.NONE ? null : claimOf(outer);
        boolean hasOwn = options.key != null || options.id != null;
        return new OptionScope(
                options, hasOwn ? new KeyClaim(options, null, null) : inherited, outer != null && outer.inRequest);
    }

    /** Returns the scope of a resource method. */
    public static OptionScope ofRequest(KeyClaim claim) {
        return new OptionScope(Options.of(null), claim, true);
    }

    /** Returns the scope of the calling thread, or else that of its request, or null. */
    public static @Nullable OptionScope current() {
        OptionScope own = CURRENT.get();
        OptionScope scope = own == null ? RequestWrites.activeBlock() : own;
        // The dependents of deferred work run on the thread that completes it, but are not a part of the block.
        return scope != null && scope.claim != null && scope.claim.hasEnded() ? null : scope;
    }

    /** Returns the calling thread's own scope if it lies in the block of a request, or else null. */
    public static @Nullable OptionScope currentInRequest() {
        OptionScope own = CURRENT.get();
        return own != null && own.inRequest ? own : null;
    }

    /** Returns the claim of a scope, or null if there is none. */
    public static @Nullable KeyClaim claimOf(@Nullable OptionScope scope) {
        return scope == null ? null : scope.claim;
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

    /** Runs a call in a scope, or in none for null. */
    public static <T extends @Nullable Object, X extends Throwable> T call(@Nullable OptionScope scope, Call<T, X> call)
            throws X {
        OptionScope outer = swap(scope);
        try {
            return call.run();
        } finally {
            swap(outer);
        }
    }

    /** Returns the scope for another run of deferred work, which then repeats its write under the same key. */
    OptionScope copy() {
        return claim == null ? this : new OptionScope(options, claim.copy(), inRequest);
    }

    /** Returns whether the key alone decides for a write in this scope. */
    public boolean keyAlone() {
        return options.keyAlone || (claim != null && claim.keyAlone());
    }

    /** Returns whether this scope decides about the key of a write, and must therefore follow stages. */
    boolean decidesKey() {
        return claim != null || options.coverage == Coverage.NONE;
    }
}
