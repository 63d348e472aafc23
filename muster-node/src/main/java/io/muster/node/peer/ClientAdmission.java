package io.muster.node.peer;

import io.muster.duty.ConfinedTo;
import io.muster.transport.DisconnectReason;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.PeerAddress;
import io.muster.wire.ClusterId;
import io.muster.wire.Hello;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The handshake policy of a client. The client belongs to the cluster of the first member that it reaches, and refuses
 * the members of any other.
 */
@ConfinedTo("loop")
public final class ClientAdmission implements HandshakePolicy {
    private final PeerAdmission members;
    private volatile ClusterId cluster = ClusterId.UNKNOWN;
    private @Nullable String otherCluster;
    private Duration probePause = Duration.ZERO;

    ClientAdmission(PeerAdmission members) {
        this.members = members;
    }

    /** Returns the id of the cluster, which is unknown before the first connection. Thread-safe. */
    public ClusterId cluster() {
        return cluster;
    }

    /** Returns a description of the other cluster that has answered since the last call, or null if none has. */
    public @Nullable String takeOtherCluster() {
        String taken = otherCluster;
        otherCluster = null;
        return taken;
    }

    @Override
    public @Nullable Refusal admit(Hello theirs, boolean present) {
        if (cluster.known() && !cluster.equals(theirs.cluster())) {
            String text = "member '" + theirs.nodeId() + "' belongs to cluster " + theirs.cluster()
                    + ", and this client to " + cluster;
            otherCluster = text;
            return new Refusal(DisconnectReason.WRONG_CLUSTER, text);
        }
        cluster = theirs.cluster();
        members.peerRegistry().onHandshake(theirs.key(), theirs.format(), theirs.info());
        return null;
    }

    /**
     * Returns the pause before the next probes, which doubles while a leader is missing. Each probe costs a member a
     * handshake, and all clients miss a leader at the same time.
     *
     * @param usual the pause that a member would make
     * @param idle the pause when all groups have a leader, and the longest one
     */
    public Duration nextProbePause(Duration usual, Duration idle) {
        if (usual.compareTo(idle) >= 0) {
            probePause = Duration.ZERO;
            return usual;
        }
        probePause = Duration.ofNanos(Math.clamp(2 * probePause.toNanos(), usual.toNanos(), idle.toNanos()));
        return probePause;
    }

    /** Records a refusal if the node that has answered a probe accepts no clients. */
    public void onIdentified(PeerAddress address, Hello who) {
        if (!who.info().knowsPeer()) {
            onRefusal(
                    address,
                    DisconnectReason.UNKNOWN_MEMBER,
                    "node '" + who.nodeId()
                            + "' accepts no clients: it has not joined a cluster yet, or its Muster is too old");
        }
    }

    @Override
    public void onRefusal(PeerAddress address, DisconnectReason reason, String text) {
        members.onRefusal(address, reason, text);
    }
}
