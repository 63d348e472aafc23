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
public interface Baseline extends StateWriter, AutoCloseable {
    /** A call that saves or loads the whole state of a group. */
    interface Action {
        /** Makes the call. */
        void run() throws IOException;
    }

    /** A baseline of another release that a handler has loaded. It is void once the handler loads anything else. */
    interface Copy {
        /** Loads a state, which may have been saved with {@link Baseline#saveChanges}. */
        void loadChanges(Action load) throws IOException;
    }

    /** Freezes the large maps of states that have the given names, or returns null if there are none. */
    static @Nullable Baseline of(SortedMap<String, LiveState> states) {
        return MapBaseline.of(states);
    }

    /** Loads the output of {@link #write} into the states that have its names. It reports the rest as lost. */
    static Copy load(InputStream from, Map<String, LiveState> states) {
        return MapBaseline.load(from, states);
    }

    /** Saves the state so that it holds only the changes to this baseline, as far as they are known. */
    void saveChanges(Action save) throws IOException;

    /** Stops recording changes. */
    @Override
    void close();
}
