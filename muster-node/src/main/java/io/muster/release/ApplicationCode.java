package io.muster.release;

import io.muster.ApplyContext;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link CommandHandler} adds so that its group can switch between releases. Unless a method says otherwise, it
 * is called under the group's exclusive lock.
 */
public interface ApplicationCode {

    /** A handler that may take part in releases. A handler that wraps another asks that one. */
    interface Provider {
        /** Returns the handler's code, or null if it does not take part. */
        @Nullable
        ApplicationCode applicationCode();
    }

    /** A call of {@link CommandHandler#load} on the group's outermost handler. */
    interface Load {
        /** Makes the call. */
        void run() throws IOException;
    }

    /** Returns the code of a handler, or null if it does not take part in releases. */
    static @Nullable ApplicationCode of(CommandHandler handler) {
        return handler instanceof Provider provider ? provider.applicationCode() : null;
    }

    /** Returns a hash of all code that a command can run. Any thread may call this, and it may take long. */
    long fingerprint();

    /**
     * Returns what this code does not know of a command, such as its method or a component, or null if it knows all.
     * The answer must depend on the classes alone, because every replica then skips the command.
     *
     * @throws RuntimeException if this node cannot decode the command, although another with the same classes may
     */
    @Nullable
    String unknownPart(byte[] command);

    /**
     * Loads a state that another release has saved, and runs the migrations that the state has not had.
     *
     * @param context the index and time that migrations see
     * @return the stored values that this code has no place for
     * @throws RuntimeException if this code cannot take the state; it must still be able to load another
     */
    List<String> adopt(Load load, ApplyContext context) throws IOException;

    /**
     * Runs the read of a standby, under the shared lock.
     *
     * @param read what {@link PortableQuery#encode} returned
     * @return the encoded result, or null if this code does not know the read
     */
    byte @Nullable [] query(byte[] read);

    /**
     * Tells a standby that it has passed the entries up to an index without applying them.
     *
     * @param notifies whether commands were among them, and the application has not been told so for a second
     */
    void passed(long index, boolean notifies);

    /** Drops what the commands since the last batch hook have prepared for it, because their batch has failed. */
    default void discardBatch() {}
}
