package io.muster.node.peer;

import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.release.PreviousBuild;
import io.muster.wire.Call;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The services of the node that the components of a group may use, on the event loop only. */
public interface NodePorts {
    /** Returns this node's key, the number that identifies it in Raft messages and configurations. */
    long self();

    /** Returns the id of the cluster. */
    UUID cluster();

    MusterConfig config();

    /**
     * Sends a message, such as a forwarded write or a reply, to a peer. Returns false if there is no connection or its
     * send queue is full.
     */
    boolean send(long peer, Call call);

    /** Returns whether there is a connection to a node. */
    boolean connected(long peer);

    /**
     * Returns the nanoseconds since the last message from a peer, or {@link Long#MAX_VALUE} if there is no connection.
     */
    long silenceNanos(long peer);

    /** Returns whether a message from the peer arrived within the last two heartbeat intervals. */
    boolean responsive(long peer);

    /** Returns the configured node id of the member with the given numeric key, or null if there is no such member. */
    @Nullable
    String nameOf(long key);

    /** Returns a node's address, or null if it is unknown. */
    @Nullable
    String addressOf(long key);

    /** Notifies the node that the membership in a group's latest configuration entry has changed. */
    void membersChanged();

    PeerAdmission peerAdmission();

    /**
     * Disconnects a voter that has lost acknowledged entries, and rejects it until the leader adds it to the cluster
     * again.
     */
    void distrust(long key);

    /** Returns whether this node is stopping and refuses forwarded calls. */
    boolean stopping();

    /** Returns whether this node is stopping or about to. Thread-safe. */
    default boolean stopAnnounced() {
        return stopping();
    }

    /** Returns whether a node was reachable at the last tick; always true for this node. Thread-safe. */
    default boolean alive(long key) {
        return key == self() || connected(key);
    }

    /**
     * Checks whether the disk has room for a command. Returns the exception with which to refuse the command, or null
     * if the command may be appended to the log.
     *
     * @param underway supplies the number of bytes waiting to be written to the log; called only when the disk has no
     *     room for another log segment
     */
    @Nullable
    MusterException full(@Nullable CommandId id, LongSupplier underway);

    /** Returns whether this node has announced a pause that has not ended, or has just ended. */
    default boolean isPausing(long now) {
        return false;
    }

    NodeMetrics metrics();

    /** Returns whether the previous build may have to read this node's data. Thread-safe. */
    PreviousBuild previousBuild();

    /** Returns whether this node may store what the previous release of Muster cannot read. Thread-safe. */
    default boolean isUpgraded() {
        return peerAdmission().olderMember() == null && !previousBuild().mayReturn();
    }

    /** Returns the clients that are connected to this member. */
    default ConnectedClients clients() {
        return new ConnectedClients();
    }

    /**
     * Returns the nanoseconds that are added to the timeout after which a silent peer counts as unreachable. A node
     * with very many groups waits longer, because notifying every group of an unreachable peer is costly.
     */
    default long toleranceNanos() {
        return 0;
    }
}
