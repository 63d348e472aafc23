package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Outcome;
import io.muster.StorageException;
import io.muster.testing.load.Caller;
import io.muster.testing.sim.DiskFaults;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a cluster whose disks are all full, so that leadership keeps moving. */
@Tag("slow")
class FullDisksScenarioTest {
    /** Guards against: the write reports a missing quorum instead of full disks. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void timedOutWritesReportDiskFullWhileLeadershipMovesAmongNodesWithFullDisks(long seed) {
        SimCluster cluster = SimCluster.start(seed, SimOptions.THREE_NODES);
        Caller caller = cluster.caller();
        SimNode node = cluster.leader();
        cluster.world().nodes().forEach(each -> each.disk().full(true));
        while (acknowledged(cluster, caller.write(node, 0, Duration.ofMillis(500)))) {
            assertTrue(node.status().last() < 10_000, "there is room without end");
        }
        cluster.world().nodes().forEach(each -> each.slowness().disk(10_000));
        long term = cluster.term();
        List<Caller.Write> writes = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            // One write times out in each tick.
            writes.add(caller.write(node, i, Duration.ofSeconds(1)));
            cluster.run(10);
        }
        cluster.run(2_000);
        assertTrue(cluster.term() > term + 3, "the leadership went round");
        writes.removeIf(write -> write.failed() != Outcome.DEFINITE);
        assertTrue(writes.size() > 800, "only what is under way at its deadline may end unknown");
        for (Caller.Write write : writes) {
            assertEquals(
                    StorageException.Reason.DISK_FULL,
                    assertInstanceOf(StorageException.class, write.failure()).reason());
        }
    }

    /** Guards against: writes report a missing quorum instead of full disks. */
    @Test
    void aWriteFailsWithDiskFullWhenDisksAreTooFullToElectALeader() {
        SimCluster cluster = SimCluster.start(1, SimOptions.THREE_NODES);
        Caller caller = cluster.caller();
        SimNode node = cluster.leader();
        cluster.world().nodes().forEach(each -> each.disk().full(true));
        // With slow disks, the writes are accepted before the lack of space is noticed.
        cluster.world().nodes().forEach(each -> each.slowness().disk(200_000));
        for (int i = 0; i < 3_000; i++) {
            caller.write(node, i, Duration.ofSeconds(1));
        }
        cluster.run(20_000);
        assertTrue(cluster.world().nodes().stream().noneMatch(SimNode::leads), "nobody can be elected");

        Caller.Write late = caller.write(node, 0, Duration.ofMillis(500));
        assertFalse(acknowledged(cluster, late));
        assertEquals(
                StorageException.Reason.DISK_FULL,
                assertInstanceOf(StorageException.class, late.failure()).reason());
        cluster.world().nodes().forEach(each -> each.disk().full(false));
        cluster.world().nodes().forEach(each -> each.slowness().disk(0));
        cluster.converge();
    }

    /** Guards against: a node that accepts no writes never notices the failure and waits for space forever. */
    @Test
    void aFailedFsyncWhileRecoveringFromAFullDiskStopsTheNode() {
        SimCluster cluster = SimCluster.start(1, SimOptions.THREE_NODES.withNodes(1));
        Caller caller = cluster.caller();
        SimNode node = cluster.leader();
        node.disk().full(true);
        while (acknowledged(cluster, caller.write(node, 0, Duration.ofMillis(500)))) {
            assertTrue(node.status().last() < 10_000, "there is room without end");
        }
        cluster.run(3_000);
        node.disk().faults().failNextForce(DiskFaults.ForceFailure.PAGES_WRITTEN);
        node.disk().full(false);
        cluster.await("its end", 2_000, () -> !node.running());
        assertTrue(node.trouble().contains("cannot fsync a new segment"), node.trouble());
        node.start();
        cluster.insist(caller.write(node, 0), node);
        cluster.converge();
    }

    private static boolean acknowledged(SimCluster cluster, Caller.Write write) {
        cluster.await("an answer", 1_000, () -> write.answers() > 0);
        return write.acknowledged();
    }
}
