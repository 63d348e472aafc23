package io.muster.codec.msgpack;

import io.muster.scope.ReplayScope;

/**
 * Tells the encoders on the current thread that a client without a format number may read their bytes. They then repeat
 * shared objects, and keep the limits of an argument. Open an instance in a {@code try}-with-resources statement.
 */
public final class OlderReaders implements AutoCloseable {
    private static final ThreadLocal<Boolean> CURRENT = ThreadLocal.withInitial(() -> false);

    /** The number of values from which a tree cannot be loaded, because their references alone fill the heap. */
    private static final long VALUES_MAX = Runtime.getRuntime().maxMemory() / Integer.BYTES;

    private final boolean outer = CURRENT.get();

    /** Declares such a reader, until this instance is closed. */
    public OlderReaders() {
        CURRENT.set(true);
    }

    /** Returns whether such a reader exists, and might be able to load a tree of so many values. */
    public static boolean mayLoad(double values) {
        return CURRENT.get() && values < VALUES_MAX;
    }

    /** Returns whether the encoders must keep the limits of an argument, for such a reader or in an old entry. */
    public static boolean limitValues() {
        return ReplayScope.needsOldLimits() || CURRENT.get();
    }

    /**
     * Throws a refusal if {@link #limitValues} is true. It stays unchanged, because it may be the result of a write.
     */
    public static void check(NotEncodableException refusal) {
        if (limitValues()) {
            throw refusal;
        }
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }
}
