package io.muster.node.state;

import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A writer that turns an {@code Error} of the application's saving code into an exception. Saving changes no state, so
 * the node can keep running.
 *
 * @param loader the context class loader of the capture, which the constructors of values that are read back may need
 */
record GuardedWriter(
        StateWriter writer,
        NodeEnvironment environment,
        @Nullable ClassLoader loader) implements StateWriter {
    GuardedWriter(StateWriter writer, NodeEnvironment environment) {
        this(writer, environment, Thread.currentThread().getContextClassLoader());
    }

    /**
     * Calls {@code freeze} to capture the application's state for a snapshot, and returns the writer of that state, or
     * null if {@code freeze} returns null. An {@link Error} while capturing or writing is converted to an exception.
     */
    static @Nullable StateWriter capture(Supplier<@Nullable StateWriter> freeze, NodeEnvironment environment) {
        try {
            StateWriter frozen = freeze.get();
            return frozen == null ? null : new GuardedWriter(frozen, environment);
        } catch (Error e) {
            throw notSaved(e, environment);
        }
    }

    @Override
    public void write(OutputStream out) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            writer.write(out);
        } catch (Error e) {
            throw notSaved(e, environment);
        } finally {
            thread.setContextClassLoader(outer);
        }
    }

    private static IllegalStateException notSaved(Error failure, NodeEnvironment environment) {
        environment.rethrowIfFatal(failure);
        return new IllegalStateException(
                "saving the state threw " + failure.getClass().getName(), failure);
    }
}
