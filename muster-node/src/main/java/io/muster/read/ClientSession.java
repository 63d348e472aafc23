package io.muster.read;

import java.util.List;
import java.util.Optional;

/**
 * The highest log index that one client has written or read in each group. On any node, a read at level {@code SESSION}
 * sees a state at least that recent, which gives the client read-your-writes and monotonic reads.
 *
 * <p>Use {@link io.muster.Group#in} to make calls within a session. In a container, inject this type to get the session
 * of the current request. To continue a session elsewhere, pass on its {@link #text()}. This interface is thread-safe.
 */
public interface ClientSession {
    /** The maximum number of groups in {@link #text()}; the most recently used are included. */
    int GROUPS_MAX = 32;

    /** The maximum length of the text that {@link #join} accepts. */
    int LENGTH_MAX = GROUPS_MAX * (SessionToken.LENGTH_MAX + 1);

    /** {@return a new, empty session} */
    static ClientSession begin() {
        return new Positions();
    }

    /**
     * {@return the last log position that this client has seen in a group, or empty if there is none} The position may
     * come from another cluster.
     *
     * @param group name of the group
     */
    Optional<SessionToken> token(String group);

    /**
     * {@return the last log index that this client has seen in a group, or 0 if there is none}
     *
     * @param group name of the group
     */
    default long index(String group) {
        SessionToken token = token(group).orElse(null);
        return token == null ? 0 : token.index();
    }

    /**
     * Returns one token for each group that this session tracks. A token holds the latest log position that the
     * client has seen in its group.
     *
     * @return the tokens, with the most recently used group last
     */
    List<SessionToken> tokens();

    /**
     * Records that this client has seen a group's log up to a position. A position lower than the recorded one is
     * ignored.
     *
     * @param token the position
     * @throws SessionTokenException if the session has seen the same group in another cluster
     */
    void saw(SessionToken token);

    /**
     * Forgets the last log position that this client has seen in a group. Call this method after a node has rejected
     * that position, because later reads would fail in the same way.
     *
     * @param group name of the group
     */
    void forget(String group);

    /**
     * Forgets the last log position that this client has seen in a group, but only if it still equals {@code token}.
     * Another thread may have recorded a newer one.
     *
     * @param token a position returned by {@link #token}
     */
    void forget(SessionToken token);

    /**
     * Encodes this session as text that a client can send with its next request. The text consists of dot-separated
     * tokens, each holding the log position last seen in one group.
     *
     * @return at most {@value #LENGTH_MAX} characters that are safe in headers and cookies; empty for an empty session
     */
    default String text() {
        List<SessionToken> all = tokens();
        StringBuilder text = new StringBuilder();
        for (SessionToken token : all.subList(Math.max(0, all.size() - GROUPS_MAX), all.size())) {
            text.append(text.isEmpty() ? "" : ".").append(token.text());
        }
        return text.toString();
    }

    /**
     * Merges an encoded session into this one.
     *
     * @param text the {@link #text()} of another session; may be empty
     * @throws SessionTokenException if the text is malformed
     */
    default void join(String text) {
        if (text.length() > LENGTH_MAX) {
            throw new SessionTokenException("too long: " + text.length() + " characters");
        }
        if (!text.isBlank()) {
            for (String token : text.strip().split("\\.", -1)) {
                saw(SessionToken.parse(token));
            }
        }
    }
}
