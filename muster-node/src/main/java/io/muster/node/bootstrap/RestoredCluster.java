package io.muster.node.bootstrap;

import io.muster.BackupException;
import io.muster.MusterConfig;
import io.muster.node.storage.InitialVoters;
import io.muster.wire.ClusterId;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The rules by which the nodes of one peer list agree on a cluster that is restored from a backup.
 *
 * <p>Its id shares the high half with the id that the same peers compute for an empty cluster, and has a random low
 * half. An empty node therefore recognizes it in a handshake and joins it. Its members reject the empty cluster as
 * abandoned, which makes that cluster's nodes unready.
 *
 * @param voters the ids in {@code muster.peers}, and this node's
 */
public record RestoredCluster(MusterConfig config, InitialVoters voters) {
    private ClusterId empty() {
        return voters.clusterId(config.node().clusterName());
    }

    /** Returns whether a cluster was restored for this peer list. */
    public boolean matches(ClusterId cluster) {
        return cluster.high() == empty().high() && cluster.low() != empty().low();
    }

    /** Adds the empty cluster to those that a member of a restored one rejects. */
    public List<ClusterId> abandoned(ClusterId own, List<ClusterId> others) {
        return matches(own) ? Stream.concat(others.stream(), Stream.of(empty())).toList() : others;
    }

    /**
     * Returns the id of the cluster that this node bootstraps from its backup.
     *
     * @param running the clusters that peers belong to, by node id
     * @throws BackupException if that could make a second cluster
     */
    public ClusterId bootstrap(Map<String, ClusterId> running, RandomGenerator random) {
        String self = config.node().id();
        String first = voters.ids().values().iterator().next();
        if (!config.membership().votes() || config.membership().witness()) {
            throw refused("'" + self + "' is no voter with state (muster.role): restore on a voter");
        }
        if (!first.equals(self)) {
            throw refused("only '" + first
                    + "', the lowest id in muster.peers, may bootstrap from it: restore there,"
                    + " and empty the data directory of '"
                    + self + "'");
        }
        if (!running.isEmpty()) {
            throw refused(running.keySet() + " already run a cluster. To replace it, stop them, empty their data"
                    + " directories and start this node first. To keep it, empty this node's data directory");
        }
        return new ClusterId(empty().high(), random.nextLong() | 1);
    }

    private BackupException refused(String why) {
        return new BackupException(
                BackupException.Reason.REFUSED,
                "the backup in " + config.storage().dataDirectory() + " is not restored: " + why,
                null);
    }
}
