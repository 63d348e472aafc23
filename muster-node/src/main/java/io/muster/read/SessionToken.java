package io.muster.read;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;

/**
 * A log position in one group that a client has seen. Pass its text with the client's next call to any node: a read at
 * level {@code SESSION} waits until that node has reached the position.
 *
 * <pre>
 * base64url, without padding:  | 1 | cluster (16) | index (8) | name of the group |
 * </pre>
 *
 * <p>A token is neither a secret nor a credential. A forged token grants nothing; a read at level {@code SESSION}
 * rejects it.
 *
 * @param cluster id of the cluster
 * @param group name of the group
 * @param index position in the log, not negative
 */
public record SessionToken(UUID cluster, String group, long index) {
    /** The maximum length of a token's text. */
    public static final int LENGTH_MAX = 120;

    private static final byte FORMAT = 1;
    private static final int GROUP_AT = 1 + 2 * Long.BYTES + Long.BYTES;
    private static final int GROUP_LENGTH_MAX = 63;

    /** Checks that the group name is valid and that the log index is not negative. */
    public SessionToken {
        if (index < 0 || !isGroupName(group)) {
            throw new SessionTokenException(
                    "group '" + shown(group) + "' at index " + index + " is not a valid log position");
        }
    }

    /**
     * Returns whether a name is a valid group name. It avoids a regular expression, because every write creates a
     * token.
     */
    private static boolean isGroupName(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if ((c < 'a' || c > 'z') && (i == 0 || (c != '-' && (c < '0' || c > '9')))) {
                return false;
            }
        }
        return !name.isEmpty() && name.length() <= GROUP_LENGTH_MAX;
    }

    /**
     * Parses a token.
     *
     * @param text the result of {@link #text()} on any node
     * @return the token
     * @throws SessionTokenException if the text is malformed
     */
    public static SessionToken parse(String text) {
        if (text.length() > LENGTH_MAX) {
            throw new SessionTokenException("session token is too long: " + text.length() + " characters");
        }
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new SessionTokenException("'" + shown(text) + "' is not a session token");
        }
        if (bytes.length <= GROUP_AT || bytes[0] != FORMAT) {
            throw new SessionTokenException("'" + shown(text) + "' is not a session token that this version supports");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
        UUID cluster = new UUID(in.getLong(), in.getLong());
        long index = in.getLong();
        return new SessionToken(
                cluster, new String(bytes, GROUP_AT, bytes.length - GROUP_AT, StandardCharsets.US_ASCII), index);
    }

    /**
     * Encodes this token for a header, a cookie or a message.
     *
     * @return at most {@value #LENGTH_MAX} letters, digits, {@code -} and {@code _}
     */
    public String text() {
        byte[] name = group.getBytes(StandardCharsets.US_ASCII);
        ByteBuffer out = ByteBuffer.allocate(GROUP_AT + name.length).put(FORMAT);
        out.putLong(cluster.getMostSignificantBits()).putLong(cluster.getLeastSignificantBits());
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(out.putLong(index).put(name).array());
    }

    /**
     * Returns untrusted text in a form that is safe to show in an error message. The text is cut after 40 characters,
     * and anything but printable ASCII becomes a question mark.
     */
    static String shown(String text) {
        String safe = text.replaceAll("[^\\x20-\\x7E]", "?");
        return safe.length() <= 40 ? safe : safe.substring(0, 40) + "..";
    }
}
