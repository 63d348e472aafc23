package io.muster.node.state;

import io.muster.apply.handler.HandlerTraits;
import io.muster.internal.Interruptions;
import io.muster.node.call.LockedSection;
import io.muster.release.ApplicationCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a standby or client run queries on copies of a replica's state, which it loads into its own handler.
 * Thread-safe.
 *
 * @param handlerFree tells, under the exclusive lock, whether the handler holds nothing that must be kept
 */
public record StateCopies(GroupStateMachine state, BooleanSupplier handlerFree) {

    /**
     * Returns the log time of a replica's state, to be sent with a copy of it. The caller must hold the state's lock.
     */
    public static long logMillis(GroupStateMachine replica) {
        return replica.state().logMillis();
    }

    /** Tells a client's handler and subscribers that the group has committed up to an index. Runs on the applier. */
    public static void passed(GroupStateMachine client, long index) {
        ApplicationCode code = HandlerTraits.of(client.handler()).code();
        client.lock().lockWrite();
        try {
            if (code != null) {
                code.passed(index, true);
            }
        } finally {
            client.lock().unlockWrite();
        }
        client.notices().reset(index);
    }

    /**
     * Loads what a replica's handler has saved, and runs a query on it.
     *
     * @throws UncheckedIOException if this build cannot load the copy
     * @throws NoLocalStateException if the handler is in use
     */
    public <T extends @Nullable Object> T read(byte[] copy, long index, long millis, long nanos, Supplier<T> query) {
        try {
            if (!state.lock().lockWrite(nanos)) {
                throw new NoLocalStateException();
            }
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a read");
        }
        LockedSection section = LockedSection.enter();
        try {
            if (!handlerFree.getAsBoolean()) {
                throw new NoLocalStateException();
            }
            load(copy, index, millis);
            return query.get();
        } finally {
            state.lock().unlockWrite();
            section.leave();
        }
    }

    private void load(byte[] copy, long index, long millis) {
        ApplicationCode.Load load = () -> state.handler().load(new ByteArrayInputStream(copy));
        ApplicationCode code = HandlerTraits.of(state.handler()).code();
        try {
            if (code == null) {
                load.run();
            } else {
                code.adopt(load, state.state().sibling().migrationContext(index, millis));
            }
        } catch (IOException | RuntimeException e) {
            throw new UncheckedIOException(new IOException(e.getMessage(), e));
        }
    }
}
