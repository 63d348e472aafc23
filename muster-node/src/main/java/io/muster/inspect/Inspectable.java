package io.muster.inspect;

import io.muster.codec.view.StateObject;
import io.muster.spi.CommandHandler;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * A command handler whose state is in fields that Muster saves. A handler that wraps another delegates to it. The
 * methods are called while no command is being applied.
 */
public interface Inspectable {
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

    /** Returns the view of any handler. It is empty if Muster does not know the handler's state. */
    static Inspectable of(CommandHandler handler) {
        return handler instanceof Inspectable known ? known : List::of;
    }
}
