package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Backup;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups on a node that does not hold every shard. */
@Tag("slow")
class PlacedBackupTest {
    private static final String SHARD = "muster-shard-0";

    @Test
    void aBackupRightAfterAStartHasTheShardsThatTheNodeHasNeverHeld() {
        try (PlacedCluster cluster = new PlacedCluster(
                1,
                4,
                3,
                "muster.shards",
                "1",
                "muster.autopilot.min-voters",
                "4",
                "muster.shard.rebalance-delay",
                "1h")) {
            cluster.settle();
            cluster.sim.restart("n4");
            cluster.sim.runFor(PlacedCluster.SECOND.multipliedBy(5));
            assertEquals(
                    List.of("n1", "n2", "n3"),
                    cluster.status().shards().getFirst().replicas());
            cluster.sim.restart("n4");
            Backup backup = cluster.sim
                    .node("n4")
                    .administration()
                    .backup(OutputStream.nullOutputStream(), PlacedCluster.TIMEOUT);
            assertTrue(backup.groups().stream().anyMatch(part -> part.name().equals(SHARD)), backup::toString);
        }
    }
}
