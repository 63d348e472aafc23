package io.muster.apply;

/**
 * A command handler with commands that pass the waiting writes of an overloaded group. A command is urgent if it ends
 * work or keeps it alive, so that delaying it would only add load.
 */
public interface UrgentCommands {
    /** Classifies an encoded command, which may be malformed. Thread-safe. */
    boolean isUrgent(byte[] command);
}
