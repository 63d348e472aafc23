package io.muster.apply;

import io.muster.spi.CommandHandler;
import org.jspecify.annotations.Nullable;

/** A command handler whose writes can start work: a job, a workflow or a publication to a durable topic. */
public interface WorkSource {
    /** Returns a handler as a source. The writes of any other handler start nothing. */
    static WorkSource of(CommandHandler handler) {
        return handler instanceof WorkSource source ? source : command -> false;
    }

    /** Returns whether a command is known to be able to start work. Any thread may call this. */
    boolean startsWork(byte[] command);

    /** Returns whether a command is known to store nothing, as a plain deletion. Any thread may call this. */
    default boolean storesNothing(byte[] command) {
        return false;
    }

    /** Returns whether any command is known to be able to start work. */
    default boolean startsAnyWork() {
        return false;
    }

    /** Returns whether the events of the writes feed a topic. Any thread may call this. */
    default boolean hasChangeStreams() {
        return false;
    }

    /** Returns whether so much waits that {@link #fullBacklog} may refuse a command. Any thread may call this. */
    default boolean hasLargeBacklog() {
        return false;
    }

    /**
     * Names the destinations whose backlog leaves no room for a command, or returns null. Any thread may call this.
     *
     * @param accepted whether {@code AcceptedWork} has sent the command
     */
    default @Nullable String fullBacklog(byte[] command, boolean accepted) {
        return null;
    }

    /** Returns whether the last applied command was rolled back, so that its work must be discarded. */
    default boolean hasRolledBack() {
        return false;
    }
}
