package io.muster.transport;

import io.muster.raft.Message;
import io.muster.wire.Call;
import io.muster.wire.Hello;
import java.util.List;

/**
 * The connections of one node, implemented by real sockets and by the simulated network. One thread owns a transport
 * and calls every method except {@link #wakeup()}.
 */
public interface Transport extends AutoCloseable {
    /**
     * Runs one round of network I/O: sends queued frames, waits for and delivers incoming messages, opens and accepts
     * connections, and handles timeouts. Returns after at least one event, after a {@link #wakeup()}, or when {@code
     * timeoutNanos} has passed.
     *
     * @param timeoutNanos how long to wait at most; 0 or less does not wait
     * @param receiver receives the messages and connection events, in order, on the calling thread
     */
    void poll(long timeoutNanos, Receiver receiver);

    /**
     * Queues a Raft message for {@link Message#to()}. Returns false and drops it if the peer is not connected or its
     * send buffer is full.
     */
    boolean send(Message message);

    /**
     * Queues a non-Raft message, such as a forwarded write or snapshot chunk, for a peer. Returns false and drops it if
     * the peer is not connected or the connection's send buffer is full.
     */
    boolean send(long peer, Call call);

    /** Returns whether the connection for Raft messages to a peer is established. */
    boolean connected(long peer);

    /** Ends the current or the next wait of {@link #poll}. Any thread may call it; it is cheap if no poll waits. */
    void wakeup();

    /**
     * Replaces the peer addresses, without affecting Raft membership. New peers are dialled, removed peers are
     * disconnected, and a changed address is used from the next connection attempt.
     *
     * @param addresses all peers; this node's own address and duplicates are ignored
     */
    void peers(List<PeerAddress> addresses);

    /** Writes the queued frames now, instead of at the next poll. */
    default void flush() {}

    /** Sets this node's highest term across all groups, which is used to reject implausible terms from peers. */
    default void ownTerm(long term) {}

    /**
     * Returns the nanoseconds since any bytes arrived on a peer's Raft connection, or {@link Long#MAX_VALUE} if it is
     * not connected.
     */
    default long silenceNanos(long peer) {
        return connected(peer) ? 0 : Long.MAX_VALUE;
    }

    /**
     * Sends a goodbye frame to all peers and closes every socket. It must not be called from a {@link Receiver}.
     * Further calls have no effect.
     */
    @Override
    void close();

    /** Receives the messages and connection events of {@link Transport#poll}. */
    interface Receiver {
        /** Called for each valid Raft message from a peer. */
        void onMessage(Message message);

        /** Called for each valid non-Raft message from a peer, such as a forwarded write or a snapshot chunk. */
        void onCall(long peer, Call call);

        /** Called when the connection for Raft messages to a peer is established. */
        void onConnected(long peer);

        /**
         * Called when the connection for Raft messages to a peer has closed. It follows the last message of that
         * connection, and precedes the next {@link #onConnected}.
         */
        void onDisconnected(long peer, DisconnectReason reason);

        /**
         * Called when the connection that carries non-Raft traffic to a peer, such as forwarded writes and snapshots,
         * is established.
         */
        default void onCallsConnected(long peer) {}

        /**
         * Called when the connection that carries non-Raft traffic to a peer has closed. The outcome of unanswered
         * requests on it, such as forwarded writes, is then unknown.
         */
        default void onCallsDisconnected(long peer, DisconnectReason reason) {}

        /**
         * Called when a client has connected or disconnected. Its calls arrive between the two, through {@link
         * #onCall}.
         */
        default void onClient(long peer, boolean connected) {}

        /**
         * Called when a node identifies itself at a peer address that was configured without a node id. The transport
         * does not connect to it as a peer until the peer list is updated with that id.
         *
         * @param address the address that was probed
         * @param who the handshake message of the answering node, which may be the local node itself
         */
        default void onIdentified(PeerAddress address, Hello who) {}
    }

    /** Keeps the present connections to a peer open until a monotonic time, although it sends nothing. */
    default void expectSilence(long peer, long until) {}
}
