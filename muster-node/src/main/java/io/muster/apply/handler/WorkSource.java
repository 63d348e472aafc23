package io.muster.apply.handler;

import org.jspecify.annotations.Nullable;

/** What a handler knows about its writes, and about the jobs, workflows and publications that they start. */
public interface WorkSource {
    /** The source of a handler whose writes start nothing. */
    WorkSource NONE = _ -> false;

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

    /**
     * Returns whether a write with rollback may save JSON values. An entry without the {@code keepsEvents} mark fails
     * such a write if a value is too deep. Any thread may call this.
     */
    default boolean rollsBackJson() {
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
