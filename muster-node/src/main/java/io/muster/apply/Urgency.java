package io.muster.apply;

import org.jspecify.annotations.Nullable;

/**
 * Whether a command passes the writes that wait in an overloaded group. A command is urgent if it ends work or keeps
 * it alive, so that delaying it would only add load.
 *
 * @param urgent whether the command goes first
 * @param subject what the command concerns, or null; it never passes a waiting command with an equal subject
 */
public record Urgency(boolean urgent, @Nullable Object subject) {
    public static final Urgency ORDINARY = new Urgency(false, null);
    public static final Urgency URGENT = new Urgency(true, null);

    /** A command handler that has urgent commands. */
    public interface Source {
        /** Classifies an encoded command, which may be malformed. Thread-safe. */
        Urgency urgency(byte[] command);
    }
}
