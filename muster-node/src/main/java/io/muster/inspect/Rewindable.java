package io.muster.inspect;

import io.muster.codec.view.Excerpt;
import io.muster.spi.CommandHandler;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The means to list and rebuild the past of a command handler. Thread-safe. */
public interface Rewindable {
    /** The means of a handler that cannot be rewound. */
    Rewindable NONE = new Rewindable() {};

    /** The id of the command that imports lines into a bean. No method can have it. */
    String IMPORT = "@import";

    /**
     * A logged command.
     *
     * @param target the bean or collection that it changes
     * @param arguments decodes the arguments, and returns the given excerpt's view of each by name
     */
    record Call(String target, String method, Function<Excerpt, Map<String, @Nullable Object>> arguments) {}

    /** Returns what a command calls, or null if that is not known. */
    default @Nullable Call callOf(byte[] command) {
        return null;
    }

    /** Passes a new handler to {@code use}. It has the initial state, and its writes have no effect outside it. */
    default void withCopy(Consumer<CommandHandler> use) {
        throw History.refusal("only beans and collections can be rewound. Restore a backup into another cluster");
    }

    /** Returns whether a copy holds a state that this build's migrations would still change. */
    default boolean awaitsMigration() {
        return false;
    }

    /** Returns whether a command is an import, which changes the state without the application's code. */
    default boolean isImport(byte[] command) {
        return false;
    }

    /** Returns a view that passes each copy through {@code wrap} before its use. */
    default Rewindable wrappingCopies(UnaryOperator<CommandHandler> wrap) {
        Rewindable inner = this;
        return new Rewindable() {
            @Override
            public @Nullable Call callOf(byte[] command) {
                return inner.callOf(command);
            }

            @Override
            public void withCopy(Consumer<CommandHandler> use) {
                inner.withCopy(copy -> use.accept(wrap.apply(copy)));
            }

            @Override
            public boolean awaitsMigration() {
                return inner.awaitsMigration();
            }

            @Override
            public boolean isImport(byte[] command) {
                return inner.isImport(command);
            }
        };
    }
}
