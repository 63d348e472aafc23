package io.muster.node.bootstrap;

import io.muster.MusterConfig;
import io.muster.node.peer.RecentRejections;
import io.muster.node.threads.NodeEnvironment;
import io.muster.transport.DisconnectReason;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.PeerAddress;
import io.muster.wire.ClusterTraits;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The handshake policy of a node that has not opened its log.
 *
 * <p>It reports only whether the node may be an initial voter, may only join, or has damaged data.
 */
public final class BootstrapHandshake implements HandshakePolicy {
    private final HandshakeInfo.Admission admission;
    private volatile int known = 1;
    private volatile long groups;
    private volatile List<String> labels = List.of();
    private final NodeEnvironment environment;
    private final RecentRejections rejections = new RecentRejections();

    public BootstrapHandshake(boolean bootstraps, NodeEnvironment environment) {
        this(bootstraps ? HandshakeInfo.Admission.NOTHING : HandshakeInfo.Admission.LEARNER, environment);
    }

    private BootstrapHandshake(HandshakeInfo.Admission admission, NodeEnvironment environment) {
        this.admission = admission;
        this.environment = environment;
    }

    /** Returns the policy of a node with damaged data, which may be the last copy of a cluster. */
    public static BootstrapHandshake damaged(NodeEnvironment environment) {
        return new BootstrapHandshake(HandshakeInfo.Admission.AGAIN, environment);
    }

    /**
     * Returns whether the node may only join an existing cluster, and may not help to bootstrap a new one. This is
     * always true for a learner, because all initial members of a cluster are voters.
     */
    public static boolean joins(MusterConfig config) {
        return config.membership().join() || !config.membership().votes();
    }

    @Override
    public HandshakeInfo info(long peer, @Nullable Hello theirs) {
        int voters = bootstraps() ? known : 0;
        return new HandshakeInfo(
                0,
                0,
                "",
                1,
                admission,
                0,
                false,
                List.of(),
                voters,
                false,
                0,
                labels,
                List.of(),
                Set.of(),
                0,
                ClusterTraits.NONE,
                Map.of(),
                Map.of(),
                groups);
    }

    boolean bootstraps() {
        return admission == HandshakeInfo.Admission.NOTHING;
    }

    /** Sets {@link HandshakeInfo#groups}, and returns this policy. */
    public BootstrapHandshake withGroups(long hash) {
        groups = hash;
        return this;
    }

    long groups() {
        return groups;
    }

    /** Makes this node's later handshakes announce that it holds a backup from which the cluster can be restored. */
    void offer(RestoreOffer offer) {
        labels = offer.labels();
    }

    boolean offers() {
        return !labels.isEmpty();
    }

    /** Sets how many initial voters of the new cluster this node has found so far, including itself. */
    void counts(int initialVoters) {
        known = initialVoters;
    }

    @Override
    public void onRefusal(PeerAddress address, DisconnectReason reason, String text) {
        rejections.add(address, reason, text, environment.nanoTime());
    }

    /**
     * Describes why peers have recently rejected this node's handshakes, as text to append to a status message. Returns
     * an empty string if none has.
     */
    String rejections() {
        return rejections.text(environment.nanoTime());
    }
}
