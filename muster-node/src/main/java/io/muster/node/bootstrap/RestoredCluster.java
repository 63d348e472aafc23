package io.muster.node.bootstrap;

import io.muster.BackupException;
import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.node.storage.InitialVoters;
import io.muster.node.storage.StagedBackup;
import io.muster.node.telemetry.NodeLogger;
import io.muster.wire.ClusterId;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The rules by which the nodes of one peer list agree on a cluster that is restored from a backup.
 *
 * <p>The high half of the restored cluster's id is that of the id that the same peers compute for an empty cluster. An
 * empty node therefore recognizes the restored cluster in a handshake and joins it. The members of the restored cluster
 * reject the empty cluster as abandoned, which makes the empty cluster's nodes unready. The low half of the id has 32
 * bits of the backup's checksum and 32 random bits.
 *
 * @param voters the ids in {@code muster.peers}, and this node's
 */
public record RestoredCluster(MusterConfig config, InitialVoters voters) {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private ClusterId empty() {
        return voters.clusterId(config.node().clusterName());
    }

    /**
     * Returns whether {@code cluster} is the id of a cluster that was restored from a backup by nodes with the same
     * configured peers as this node.
     */
    public boolean matches(ClusterId cluster) {
        return cluster.high() == empty().high() && cluster.low() != empty().low();
    }

    /**
     * Returns the ids of the obsolete clusters whose nodes this node must reject in a handshake. The result contains
     * {@code others}, the ids already known to be obsolete.
     *
     * <p>If this node's cluster, {@code own}, was restored from a backup, the result also contains the id that the
     * configured peers would get by bootstrapping an empty cluster.
     */
    public List<ClusterId> abandoned(ClusterId own, List<ClusterId> others) {
        return matches(own) ? Stream.concat(others.stream(), Stream.of(empty())).toList() : others;
    }

    /**
     * Restores a backup during startup if this node can decide that alone, for example because it is the only voter or
     * its earlier restore was interrupted.
     *
     * @param own the cluster id stored in the data directory, or {@link ClusterId#UNKNOWN}
     * @param survey asks the peers which cluster they belong to, and returns the answers by node id
     * @return true if the backup is restored, now or earlier; false if the nodes must first agree on which of them
     *     restores it, using a {@link RestoreFormation}
     * @throws BackupException if a restore could make a second cluster
     */
    public boolean restoreAtOnce(
            StagedBackup backup, ClusterId own, Supplier<Map<String, ClusterId>> survey, RandomGenerator random) {
        if (own.known() && !backup.isInterrupted()) {
            // Data and backup may coexist after a crash between joining the restored cluster and deleting the file.
            if (!isFrom(backup, own)) {
                throw refused(
                        backup,
                        "the directory also holds the data of a node. Delete the file to keep the data, or restore"
                                + " into an empty directory");
            }
            return true;
        }
        if (own.known() && backup.isConfigured() && !isFrom(backup, own)) {
            throw refused(backup, "the directory holds a part of another backup. Empty it");
        }
        boolean first = allNamed()
                && voters.ids().values().iterator().next().equals(config.node().id());
        boolean restores = backup.isInterrupted()
                || (allNamed() && voters.ids().size() == 1)
                || (first && mayRestore() && !backup.isConfigured());
        if (restores || !backup.isConfigured()) {
            List<String> running = survey.get().entrySet().stream()
                    .filter(peer -> peer.getValue().known() && (restores || !isFrom(backup, peer.getValue())))
                    .map(Map.Entry::getKey)
                    .toList();
            if (!running.isEmpty()) {
                throw secondCluster(backup, running.toString());
            }
        }
        if (restores) {
            if (!mayRestore()) {
                throw refused(backup, "this node is no voter with state (muster.role): restore on a voter");
            }
            backup.unpack(newCluster(backup, random), () -> {});
        }
        return restores;
    }

    boolean allNamed() {
        return InitialVoters.allNamed(config);
    }

    boolean mayRestore() {
        return config.membership().votes() && !config.membership().witness();
    }

    ClusterId newCluster(StagedBackup backup, RandomGenerator random) {
        long unique = Integer.toUnsignedLong(random.nextInt() | 1);
        return new ClusterId(empty().high(), ((long) fingerprint(backup) << Integer.SIZE) | unique);
    }

    /** Returns the value of {@code muster.restore.resume} for a cluster. Its prefix makes it text in YAML. */
    public static String resumeCode(ClusterId cluster) {
        return "r" + HexFormat.of().toHexDigits((int) cluster.low());
    }

    private static int fingerprint(StagedBackup backup) {
        return HexFormat.fromHexDigits(backup.description().sha256(), 0, 8);
    }

    private static boolean isFrom(StagedBackup backup, ClusterId cluster) {
        return (int) (cluster.low() >>> Integer.SIZE) == fingerprint(backup);
    }

    /**
     * Checks that this node, which holds a backup, may join a running cluster instead of restoring the backup. Throws
     * {@link BackupException} if the running cluster was not restored from the same backup.
     *
     * <p>If the backup is configured with {@code muster.restore.from}, a mismatch only logs a warning, because the
     * setting may be left over from an earlier restore.
     */
    void checkJoin(StagedBackup backup, ClusterId running) {
        if (isFrom(backup, running)) {
            LOG.log(
                    Level.INFO,
                    () -> "node " + config.node().id() + " joins the cluster that was restored from the "
                            + backup.description());
        } else if (backup.isConfigured()) {
            LOG.log(
                    Level.WARNING,
                    () -> NodeCodes.BACKUP_NOT_RESTORED + " muster.restore.from: " + backup.file()
                            + " is not restored, because the peers run"
                            + " a cluster that did not begin with this backup. This node joins it. To restore, stop all"
                            + " nodes and empty their data directories; otherwise remove the key");
        } else {
            throw secondCluster(backup, "the peers");
        }
    }

    private static BackupException secondCluster(StagedBackup backup, String peers) {
        return refused(
                backup,
                peers + " already run a cluster, which may come from another backup. To replace it, stop them, empty"
                        + " their data directories and restore this backup there too. To keep it, empty this node's"
                        + " data directory");
    }

    private static BackupException refused(StagedBackup backup, String why) {
        return new BackupException(
                BackupException.Reason.REFUSED, "the backup " + backup.file() + " is not restored: " + why, null);
    }
}
