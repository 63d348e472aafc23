package io.muster.transport;

import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import org.jspecify.annotations.Nullable;

/**
 * The node's hook into handshakes: supplies the local handshake data and accepts or rejects peers. It is called on the
 * transport thread after {@link HandshakeRules} has passed, and must not block.
 */
public interface HandshakePolicy {
    /** A policy that sends no data and admits every peer. */
    HandshakePolicy OPEN = new HandshakePolicy() {};

    /**
     * The reason why a peer is rejected.
     *
     * @param reason for counters and for the other side
     * @param text a message with the values of both sides
     */
    record Refusal(DisconnectReason reason, String text) {}

    /**
     * Returns this node's data for a hello.
     *
     * @param peer the key of the expected peer, or 0
     * @param theirs the peer's hello, or null if it has not arrived yet
     */
    default HandshakeInfo info(long peer, @Nullable Hello theirs) {
        return HandshakeInfo.NONE;
    }

    /**
     * Decides whether to admit a member that connects or answers.
     *
     * @param theirs its hello
     * @param present whether another process with its id is connected now, and not silent
     * @return null to admit it
     */
    default @Nullable Refusal admit(Hello theirs, boolean present) {
        return null;
    }

    /** Reports a probe for this node's identity. Its sender need not be a member. */
    default void asked(Hello theirs) {}

    /** Reports that a node of the same cluster was rejected, because it is not a known peer. */
    default void unknown(Hello theirs) {}

    /**
     * Reports that a peer has closed a connection with a reason.
     *
     * @param peer the key of the peer, or 0 if it is unknown
     */
    default void dismissed(DisconnectReason reason, String text, long peer) {}

    /** Reports that either side has rejected an outbound connection for a lasting reason. It is still retried. */
    default void refused(PeerAddress address, DisconnectReason reason, String text) {}
}
