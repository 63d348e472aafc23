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
     * Flushes the queued frames, waits for bytes, delivers them, dials, accepts, and handles all deadlines. Returns
     * after at least one event, after a {@link #wakeup()}, or at the timeout.
     *
     * @param timeoutNanos how long to wait at most; 0 or less does not wait
     * @param receiver gets everything that happened, in order, on this thread
     */
    void poll(long timeoutNanos, Receiver receiver);

    /**
     * Queues a message on the control lane to {@link Message#to()}.
     *
     * @param message what to send
     * @return false if it was dropped: no connection, or too much is waiting for that peer
     */
    boolean send(Message message);

    /**
     * Queues a call on the bulk lane.
     *
     * @param peer node key of the receiver
     * @param call what to send
     * @return false if it was dropped: no connection, or too much is waiting for that peer
     */
    boolean send(long peer, Call call);

    /**
     * Whether the control lane to a peer is up.
     *
     * @param peer node key
     * @return true between {@link Receiver#onConnected} and {@link Receiver#onDisconnected}
     */
    boolean connected(long peer);

    /** Ends the current or the next wait of {@link #poll}. Any thread may call it; it is cheap if no poll waits. */
    void wakeup();

    /**
     * Replaces the address book. New peers are dialled, peers that are missing lose their connections, and a changed
     * address counts from the next connect on. It adds nothing to a quorum and removes nothing from one.
     *
     * @param addresses all peers; an entry of this node itself is skipped, and so is a second one of the same node
     */
    void peers(List<PeerAddress> addresses);

    /** Writes the queued frames now, instead of at the next poll. */
    default void flush() {}

    /**
     * Sets this node's highest term, which is used to reject implausible terms from peers.
     *
     * @param term highest term of all groups
     */
    default void ownTerm(long term) {}

    /**
     * How long nothing at all has come over the control lane of a peer.
     *
     * @param peer node key
     * @return nanoseconds, {@link Long#MAX_VALUE} without a connection
     */
    default long silenceNanos(long peer) {
        return connected(peer) ? 0 : Long.MAX_VALUE;
    }

    /** Says goodbye to all peers and closes every socket; never from a receiver. A second call does nothing. */
    @Override
    void close();

    /** Receives the messages and connection events of {@link Transport#poll}. */
    interface Receiver {
        /**
         * A message from the control lane of a connected peer.
         *
         * @param message decoded and checked, with the peer as its sender
         */
        void onMessage(Message message);

        /**
         * A call from the bulk lane of a peer.
         *
         * @param peer node key
         * @param call decoded and checked
         */
        void onCall(long peer, Call call);

        /**
         * The control lane is up.
         *
         * @param peer node key
         */
        void onConnected(long peer);

        /**
         * The control lane is gone. Comes before the {@link #onConnected} of its successor, and no message of the old
         * connection comes after it.
         *
         * @param peer node key
         * @param reason why; see {@link DisconnectReason#evidence()}
         */
        void onDisconnected(long peer, DisconnectReason reason);

        /**
         * The bulk lane is up: calls to this peer are no longer dropped.
         *
         * @param peer node key
         */
        default void onCallsConnected(long peer) {}

        /**
         * The bulk lane is gone, and with it the answers to calls that are on their way: their outcome is unknown.
         *
         * @param peer node key
         * @param reason why
         */
        default void onCallsDisconnected(long peer, DisconnectReason reason) {}

        /**
         * Called when a node answers at an address that has no node id in the address book. The transport takes no
         * further action until a new address book supplies the id.
         *
         * @param address the entry
         * @param who the handshake of that node, which may be this one
         */
        default void onIdentified(PeerAddress address, Hello who) {}
    }
}
