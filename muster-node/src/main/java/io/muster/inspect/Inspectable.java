package io.muster.inspect;

import io.muster.codec.view.StateObject;
import io.muster.spi.CommandHandler;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The view of a handler's state, if that is in fields that Muster saves. The
 * methods are called while no command is being applied.
 */
public interface Inspectable {
    /** The view of a state that Muster does not know. */
    Inspectable NONE = List::of;

    /** Returns the beans, or the state machine, that hold the state. */
    List<StateObject> stateObjects();

    /** Returns the sensitive values in a command, which its failure may quote. */
    default List<String> secrets(byte[] command) {
        return List.of();
    }

    /**
     * Returns a digest whose cost does not grow with the state, or nothing if the handler has none. For a small state
     * it equals {@link CommandHandler#digest}.
     */
    default OptionalLong boundedDigest() {
        return OptionalLong.empty();
    }

    /** Returns whether the state is so large that another thread should hash it, and can be frozen for that. */
    default boolean isHashedLater() {
        return false;
    }

    /**
     * Captures the state, and returns a supplier of its {@link CommandHandler#comparedDigest}, to be called once on any
     * thread.
     */
    default LongSupplier freezeDigest() {
        throw new IllegalStateException("the state cannot be frozen");
    }
}
