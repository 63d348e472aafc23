package io.muster.testing.sim;

import io.muster.log.IdentityFile;
import io.muster.node.storage.ForcedRecovery;
import io.muster.spi.Storage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Replaces the cluster of a simulation with one that is recovered from a backup or from one node's data. The checkers
 * of each group start again from the log that the recovered node finds.
 */
public final class SimRecovery {
    private final SimWorld world;
    private Map<String, String> keys = Map.of();
    private boolean forced;

    /** Creates a helper that simulates disaster recovery of the cluster, from a backup or from one surviving node. */
    public SimRecovery(SimWorld world) {
        this.world = world;
    }

    /**
     * {@return the configuration properties that every node must be started with after the last disaster recovery, such
     * as the path of the backup}
     */
    public Map<String, String> keys() {
        return keys;
    }

    /**
     * Returns whether the current cluster was rebuilt from one surviving node by {@link #forceNewCluster}. If so, the
     * other nodes must join the survivor instead of bootstrapping a cluster.
     */
    public boolean isForced() {
        return forced;
    }

    /**
     * Simulates disaster recovery from a backup. Crashes all nodes, erases their data, and configures them to restore
     * the backup when they next start.
     *
     * @param backup a backup of the present cluster
     */
    public void restore(Path backup) {
        world.nodes().forEach(SimRecovery::lose);
        world.rewind();
        keys = Map.of("muster.restore.from", backup.toString());
        forced = false;
    }

    /**
     * Simulates disaster recovery from one surviving node. Crashes all nodes, turns the survivor's data into a new
     * cluster, and erases the data of the other nodes.
     *
     * @param survivor the node that keeps its data
     */
    public void forceNewCluster(SimNode survivor) {
        world.nodes().forEach(node -> node.crash(SimDisk.Loss.RANDOM));
        var identity = IdentityFile.peek(survivor.disk())
                .orElseThrow(() -> new IllegalStateException(survivor.name() + " has no data: choose another node"));
        new ForcedRecovery(survivor.disk(), identity, new SimRun(survivor, List.of()))
                .recover(Storage.STANDARD, Path.of(survivor.name()));
        world.nodes().stream().filter(node -> node.index() != survivor.index()).forEach(SimRecovery::lose);
        world.rewind();
        keys = Map.of();
        forced = true;
    }

    private static void lose(SimNode node) {
        node.crash(SimDisk.Loss.NONE);
        node.data().wipe();
    }
}
