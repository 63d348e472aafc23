package io.muster.read;

import java.util.List;
import java.util.Optional;

/**
 * What one client has seen: for each group the last position in the log that it wrote or read. A read at level SESSION
 * is answered by a state that is at least as far, on whatever node it is made, so a client sees its own writes and
 * never goes back.
 *
 * <p>{@link io.muster.Group#in} makes calls that belong to a session. In a container, inject it: during a request it is
 * the session of that request. To go on elsewhere, take its {@link #text()} along. Safe for many threads.
 */
public interface ClientSession {
    /** Most groups that {@link #text()} tells of: those that were used last. */
    int GROUPS_MAX = 32;

    /** Longest text that {@link #join} takes. */
    int LENGTH_MAX = GROUPS_MAX * (SessionToken.LENGTH_MAX + 1);

    /**
     * Begins a session that has not seen anything.
     *
     * @return a new one
     */
    static ClientSession begin() {
        return new Positions();
    }

    /**
     * The last position that this client has seen in a group, whatever cluster it is of.
     *
     * @param group name of the group
     * @return empty if it has seen nothing
     */
    Optional<SessionToken> token(String group);

    /**
     * The last position that this client has seen in a group.
     *
     * @param group name of the group
     * @return index in the log, 0 if it has seen nothing
     */
    default long index(String group) {
        return token(group).map(SessionToken::index).orElse(0L);
    }

    /**
     * All positions that this client has seen.
     *
     * @return one for each group, the group that was used last at the end
     */
    List<SessionToken> tokens();

    /**
     * Notes that this client has seen a position. Positions never go back.
     *
     * @param token where
     * @throws SessionTokenException if the session has seen the same group in another cluster
     */
    void saw(SessionToken token);

    /**
     * Forgets a group, as if this client had never used it: after a refusal, since the same position is refused again.
     *
     * @param group name of the group
     */
    void forget(String group);

    /**
     * Forgets a position, unless another thread of this client has put a new one in its place meanwhile.
     *
     * @param token what {@link #token} gave
     */
    void forget(SessionToken token);

    /**
     * The session as text: tokens with dots between them.
     *
     * @return at most {@value #LENGTH_MAX} characters, all of them fit for headers and cookies; empty if it has seen
     *     nothing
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
     * Goes on where another session was.
     *
     * @param text what {@link #text()} gave there; empty for nothing
     * @throws SessionTokenException if it is something else
     */
    default void join(String text) {
        if (text.length() > LENGTH_MAX) {
            throw new SessionTokenException(text.length() + " characters are too many");
        }
        if (!text.isBlank()) {
            for (String token : text.strip().split("\\.", -1)) {
                saw(SessionToken.parse(token));
            }
        }
    }
}
