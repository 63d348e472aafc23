package io.muster.transport;

import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import org.jspecify.annotations.Nullable;

/**
 * The node's hook into handshakes: supplies the local handshake data and accepts or rejects peers. It is called on the
 * transport thread after {@link HandshakeRules} has passed, and must not block.
 */
public interface HandshakePolicy {
    /** A policy that admits every peer and adds no description of this node's data or role to the handshake. */
    HandshakePolicy OPEN = new HandshakePolicy() {};

    /** The reason for rejecting a peer, with a message that gives the conflicting values of both nodes. */
    record Refusal(DisconnectReason reason, String text) {}

    /**
     * Returns the description of this node's data directory and role to send in a handshake.
     *
     * @param peer the hash of the expected peer's node id, or 0 if it is unknown
     * @param theirs the peer's handshake message, or null if it has not arrived yet
     */
    default HandshakeInfo info(long peer, @Nullable Hello theirs) {
        return HandshakeInfo.NONE;
    }

    /**
     * Decides whether to admit a member on an inbound or outbound connection.
     *
     * @param theirs the member's handshake message
     * @param present whether another process with the same node id is currently connected
     * @return the reason for rejecting the member, or null to admit it
     */
    default @Nullable Refusal admit(Hello theirs, boolean present) {
        return null;
    }

    /** Returns whether this node is a member that serves clients. A node that is still starting does not. */
    default boolean admitsClients() {
        return false;
    }

    /** Called when another node, which need not be a member, connects only to ask for this node's identity. */
    default void onProbe(Hello theirs) {}

    /** Reports that a node of the same cluster was rejected, because it is not a known peer. */
    default void onUnknownPeer(Hello theirs) {}

    /**
     * Called when a peer closes a connection and sends its reason for doing so.
     *
     * @param peer the hash of the peer's node id, or 0 if it is unknown
     */
    default void onGoodbye(DisconnectReason reason, String text, long peer) {}

    /**
     * Called when either side rejects an outbound connection for a persistent reason, such as a misconfiguration. The
     * connection is still retried.
     */
    default void onRefusal(PeerAddress address, DisconnectReason reason, String text) {}
}
