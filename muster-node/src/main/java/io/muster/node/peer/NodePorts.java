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

    MusterConfig config();

    /** Sends on the bulk lane; false if there is no connection or too much is waiting. */
    boolean send(long peer, Call call);

    /** Whether there is a connection to a node. */
    boolean connected(long peer);

    /** How long nothing has come from a peer; {@link Long#MAX_VALUE} without a connection. */
    long silenceNanos(long peer);

    /** Whether a peer was heard within two heartbeat intervals. */
    boolean responsive(long peer);

    /** Returns the id of a member, or null if the key is unknown. */
    @Nullable
    String nameOf(long key);

    /** Where a node listens, null if that is not known. */
    @Nullable
    String addressOf(long key);

    /** Reports that a group's newest configuration has changed. */
    void membersChanged();

    PeerAdmission peerAdmission();

    /** Disconnects a voter that has lost acknowledged entries, and rejects it until it is readmitted. */
    void distrust(long key);

    /** Returns whether this node is stopping and refuses forwarded calls. */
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
     * Returns the refusal of a command for lack of disk space, or null if it may be appended.
     *
     * @param underway supplies the bytes in flight to the log; called only when no further segment can be allocated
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
