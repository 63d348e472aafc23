package io.muster.codec.state;

import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The large parts of a state at one moment. A switch between releases copies them while writes continue, and pauses
 * only for the rest of the state and for what has changed since.
 *
 * <p>Confined to the applier, except for {@link #write}, which any thread may call once.
 */
public interface Precopy extends StateWriter, AutoCloseable {
    /** A call that saves or loads the whole state of a group. */
    interface Action {
        /** Makes the call. */
        void run() throws IOException;
    }

    /**
     * Another release's precopy that a handler has loaded. It becomes invalid once the handler loads anything else.
     */
    interface Loaded {
        /** Loads a state, which may have been saved with {@link Precopy#saveChanges}. */
        void loadChanges(Action load) throws IOException;
    }

    /** Returns a precopy of the large maps in {@code states}, which is keyed by name, or null if there are none. */
    static @Nullable Precopy of(SortedMap<String, LiveState> states) {
        return MapPrecopy.of(states);
    }

    /** Loads the output of {@link #write} into the states of the same names. Reports unmatched data as lost. */
    static Loaded load(InputStream from, Map<String, LiveState> states) {
        return MapPrecopy.load(from, states);
    }

    /** Runs {@code save}, which then writes each map of this precopy as only its changes, where those are known. */
    void saveChanges(Action save) throws IOException;

    /** Stops recording changes. */
    @Override
    void close();
}
