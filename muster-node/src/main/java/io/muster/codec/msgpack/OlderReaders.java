package io.muster.codec.msgpack;

import io.muster.scope.ReplayScope;
import io.muster.spi.StateWriter;
import org.jspecify.annotations.Nullable;

/**
 * Tells the encoders on the current thread that an older version of Muster may read their bytes. Open an instance in a
 * {@code try}-with-resources statement.
 */
public final class OlderReaders implements AutoCloseable {
    private static final ThreadLocal<@Nullable Oldest> CURRENT = new ThreadLocal<>();

    /** The number of values from which a tree cannot be loaded, because their references alone fill the heap. */
    private static final long VALUES_MAX = Runtime.getRuntime().maxMemory() / Integer.BYTES;

    private final Oldest outer = oldest();

    /** What the oldest reader lacks. */
    public enum Oldest {
        /** It lacks nothing. */
        CURRENT,
        /** It is below {@code HandshakeInfo.LEVEL_ALL_VALUES}, so the encoders refuse what it refuses. */
        WITHOUT_ALL_VALUES,
        /** It is even below {@code HandshakeInfo.LEVEL_SHARED_VALUES}, so they also repeat shared objects. */
        WITHOUT_SHARED_VALUES
    }

    /** Sets the oldest reader, until this instance is closed. */
    public OlderReaders(Oldest oldest) {
        CURRENT.set(oldest);
    }

    /** Returns a writer whose bytes the oldest reader can read, whichever thread runs it. */
    @SuppressWarnings("try") // it acts through the current thread
    public static StateWriter writing(Oldest oldest, StateWriter writer) {
        if (oldest == Oldest.CURRENT) {
            return writer;
        }
        return out -> {
            try (OlderReaders unused = new OlderReaders(oldest)) {
                writer.write(out);
            }
        };
    }

    private static Oldest oldest() {
        Oldest known = CURRENT.get();
        return known == null ? Oldest.CURRENT : known;
    }

    /** Returns whether a reader needs shared objects repeated. */
    public static boolean exist() {
        return oldest() == Oldest.WITHOUT_SHARED_VALUES;
    }

    /** Returns whether such a reader exists, and might be able to load a tree of so many values. */
    public static boolean mayLoad(double values) {
        return exist() && values < VALUES_MAX;
    }

    /** Returns whether the encoders must refuse what a node below {@code HandshakeInfo.LEVEL_ALL_VALUES} refuses. */
    public static boolean limitValues() {
        return ReplayScope.needsOldLimits() || oldest() != Oldest.CURRENT;
    }

    /**
     * Refuses a value if {@link #limitValues} is true.
     *
     * @param refusal what an older node throws. A write throws it unchanged, because it may become the result
     */
    public static void check(NotEncodableException refusal) {
        if (limitValues()) {
            throw ReplayScope.needsOldLimits()
                    ? refusal
                    : refusal.withAdvice("An older version of Muster cannot load that: upgrade and start all members");
        }
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }
}
