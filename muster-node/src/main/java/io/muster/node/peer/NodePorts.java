package io.muster.node.peer;

import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.node.env.NodeMetrics;
import io.muster.wire.Call;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The services of the node that the components of a group may use, on the event loop only. */
public interface NodePorts {
    /** Node key of this node. */
    long self();

    /** Id of the cluster. */
    UUID cluster();

    /** Configuration in force. */
    MusterConfig config();

    /** Sends on the bulk lane; false if there is no connection or too much is waiting. */
    boolean send(long peer, Call call);

    /** Whether there is a connection to a node. */
    boolean connected(long peer);

    /** How long nothing has come from a peer; {@link Long#MAX_VALUE} without a connection. */
    long silenceNanos(long peer);

    /** Whether a peer was heard within two heartbeat intervals. */
    boolean responsive(long peer);

    /** Id of a node, null if it is none of ours. */
    @Nullable
    String nameOf(long key);

    /** Where a node listens, null if that is not known. */
    @Nullable
    String addressOf(long key);

    /** The newest configuration of a group is another one than before. */
    void membersChanged();

    /** Whom this node has met. */
    PeerAdmission peerAdmission();

    /** A voter has lost what it had acknowledged: lets go of it until it was taken in again. */
    void distrust(long key);

    /** Whether this node is about to stop and takes nothing new for others. */
    boolean stopping();

    /** Whether this node is stopping or about to; on any thread. */
    default boolean stopAnnounced() {
        return stopping();
    }

    /** Whether a node is this one, or was in contact at the last tick; on any thread. */
    default boolean alive(long key) {
        return key == self() || connected(key);
    }

    /**
     * Why no command may be appended here for want of room on the disk, null if it may.
     *
     * @param id of the command
     * @param underway bytes that are on their way into the log; only asked for when the log can have no more room
     */
    @Nullable
    MusterException full(@Nullable CommandId id, LongSupplier underway);

    /** Counters of this node. */
    NodeMetrics metrics();

    /** Returns how much longer than configured this node may take for a step, because it has very many groups. */
    default long toleranceNanos() {
        return 0;
    }
}
