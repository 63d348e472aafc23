package io.muster;

import java.io.Serializable;

/**
 * The permanent identifier of one logical call: a client session and a sequence number. A retry with the same id,
 * through any node, returns the result of the first application; the command is not applied twice.
 *
 * @param session id of the client session, positive
 * @param sequence number of the call in its session, from 1
 */
public record CommandId(long session, long sequence) implements Serializable {
    /** Checks that the session id and the sequence number are positive. */
    public CommandId {
        if (session < 1 || sequence < 1) {
            throw new IllegalArgumentException(
                    "command id with session=" + session + " sequence=" + sequence + ": both must be at least 1");
        }
    }

    /**
     * Parses the format of {@link #toString()}.
     *
     * @param text {@code session-sequence} in hexadecimal
     * @return the id
     * @throws IllegalArgumentException if the text is malformed
     */
    public static CommandId parse(String text) {
        int dash = text.indexOf('-');
        if (dash < 1 || dash > 16 || text.length() - dash - 1 > 16) {
            throw malformed(text);
        }
        try {
            return new CommandId(Long.parseLong(text, 0, dash, 16), Long.parseLong(text, dash + 1, text.length(), 16));
        } catch (NumberFormatException e) {
            throw malformed(text);
        }
    }

    private static IllegalArgumentException malformed(String text) {
        String shown = text.length() > 40 ? text.substring(0, 40) + "..." : text;
        return new IllegalArgumentException(
                "'" + shown + "' is not a command id: expected session-sequence in hexadecimal, such as 5f3a-1c");
    }

    @Override
    public String toString() {
        return Long.toHexString(session) + "-" + Long.toHexString(sequence);
    }
}
