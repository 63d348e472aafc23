package io.muster.transport;

import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import org.jspecify.annotations.Nullable;

/**
 * The node's hook into handshakes: supplies the local handshake data and accepts or rejects peers. It is called on the
 * transport thread after {@link HandshakeRules} has passed, and must not block.
 */
public interface HandshakePolicy {
    /** Says nothing and lets everybody in. */
    HandshakePolicy OPEN = new HandshakePolicy() {};

    /**
     * The reason why a peer is rejected.
     *
     * @param reason for counters and for the other side
     * @param text a message with the values of both sides
     */
    record Refusal(DisconnectReason reason, String text) {}

    /**
     * What this node says of itself to a peer, or to whoever asks.
     *
     * @param peer key of the node that is expected there, 0 if none is
     * @param theirs what the other side has said, null if it has not spoken yet
     * @return what goes into the hello
     */
    default HandshakeInfo passport(long peer, @Nullable Hello theirs) {
        return HandshakeInfo.NONE;
    }

    /**
     * A member wants to connect, or answers.
     *
     * @param theirs its hello
     * @param present whether another process with its id is connected now, and not silent
     * @return null to let it in
     */
    default @Nullable Refusal admit(Hello theirs, boolean present) {
        return null;
    }

    /**
     * A node has asked who is here. It need not be a member.
     *
     * @param theirs its hello
     */
    default void asked(Hello theirs) {}

    /**
     * A node of the same cluster wants to connect that is not among the peers here. It is refused.
     *
     * @param theirs its hello
     */
    default void unknown(Hello theirs) {}

    /**
     * The other side has ended a connection, and said why.
     *
     * @param reason why
     * @param text in its words
     * @param peer key of the node there, 0 if it was not known
     */
    default void dismissed(DisconnectReason reason, String text, long peer) {}

    /**
     * A connection that this node wants was refused, by either side, for a reason that does not change by itself. It is
     * tried again all the same.
     *
     * @param address where it leads
     * @param reason why
     * @param text what is here and what is there
     */
    default void refused(PeerAddress address, DisconnectReason reason, String text) {}
}
