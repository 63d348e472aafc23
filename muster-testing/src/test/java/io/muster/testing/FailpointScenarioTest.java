package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.testing.load.Caller;
import io.muster.testing.sim.Failpoint;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Crashes nodes at failpoints that few seeds reach: during snapshot transfers and leadership transfers. The other nodes
 * must continue, and the interrupted operation must complete.
 */
@Tag("slow")
class FailpointScenarioTest {
    private static final SimOptions THREE = SimOptions.THREE_NODES.withSnapshots(5);

    /** A node's role in a snapshot transfer. */
    enum Part {
        LEADER,
        GIVER,
        RECEIVER
    }

    @ParameterizedTest
    @CsvSource({
        "SEND_SNAPSHOT_OFFER, LEADER",
        "SEND_SNAPSHOT_ASK, RECEIVER",
        "SEND_SNAPSHOT_HELD, GIVER",
        "SEND_SNAPSHOT_PIECE, GIVER",
        "WRITE_INSTALL, RECEIVER",
        "FORCE_INSTALL, RECEIVER",
        "RENAME_INSTALL, RECEIVER"
    })
    void aSnapshotTransferCompletesAlthoughAParticipatingNodeCrashes(Failpoint place, Part part) {
        for (SimDisk.Loss loss : SimDisk.Loss.values()) {
            SimCluster cluster = SimCluster.start(83, THREE);
            Caller caller = cluster.caller();
            SimNode leader = cluster.leader();
            SimNode receiver = cluster.otherThan(leader);
            SimNode giver = cluster.otherThan(leader, receiver);
            SimNode stops = switch (part) {
                case LEADER -> leader;
                case GIVER -> giver;
                case RECEIVER -> receiver;
            };
            SimNode stays = stops == leader ? giver : leader;
            cluster.isolate(receiver);
            write(cluster, caller, leader, 40);
            assertEquals(0, installed(cluster));
            stops.crashAt(place, 0, loss);
            cluster.world().network().heal();
            cluster.await("the stop of " + stops.name(), 5_000, () -> stopped(cluster, place));
            // With one node down, this write needs the snapshot's receiver unless that is the crashed node.
            cluster.insist(caller.write(stays, 1), stays);
            stops.start();
            cluster.run(1_000);
            cluster.converge();
            assertTrue(installed(cluster) > 0, "no snapshot has come");
            assertEquals(
                    3, cluster.world().nodes().stream().filter(SimNode::running).count());
        }
    }

    private static boolean stopped(SimCluster cluster, Failpoint place) {
        return cluster.world().counts().of(place.crashes()) == 1;
    }

    /** Returns the number of snapshots installed. */
    private static long installed(SimCluster cluster) {
        return cluster.world().counts().of("snapshots installed");
    }

    private static void write(SimCluster cluster, Caller caller, SimNode node, int writes) {
        for (int i = 0; i < writes; i++) {
            cluster.insist(caller.write(node, i % 7), node);
        }
    }

    private static void transfer(SimNode from, SimNode to) {
        from.call(running -> {
            running.administration().transfer(MusterNode.DEFAULT_GROUP, to.name(), Duration.ofSeconds(1));
            return true;
        });
    }

    @Test
    @Tag("E5")
    void aLeadershipTransferSucceedsAfterTheLeaderCrashedDuringThePreviousOne() {
        SimCluster cluster = SimCluster.start(82, THREE);
        Caller caller = cluster.caller();
        SimNode old = cluster.leader();
        SimNode next = cluster.otherThan(old);
        old.crashAt(Failpoint.SEND_TIMEOUT_NOW, 0, SimDisk.Loss.ALL);
        transfer(old, next);
        cluster.await("its stop", 1_000, () -> stopped(cluster, Failpoint.SEND_TIMEOUT_NOW));
        SimNode elected = cluster.leaderOtherThan(old, 5_000);
        write(cluster, caller, elected, 3);
        old.start();
        cluster.converge();
        assertNotEquals(old, elected);
        transfer(elected, old);
        cluster.awaitLeading(old);
        write(cluster, caller, old, 3);
        cluster.converge();
    }
}
