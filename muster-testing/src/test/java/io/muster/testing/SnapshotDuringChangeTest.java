package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.raft.Membership;
import io.muster.testing.load.Caller;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import io.muster.testing.sim.SimScheduler;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Installs a snapshot at every stage of a membership change. The leader crashes at varying times after the request, and
 * the survivors need the vote of a node whose missing entries have been compacted.
 */
@Tag("deep")
class SnapshotDuringChangeTest {
    private static final SimOptions FOUR = SimOptions.THREE_NODES.withNodes(4).withSnapshots(1);
    private static final long LATEST_MICROS = 8_000;
    private static final long STEP_MICROS = 400;

    /** The stage of the change when the snapshot arrived, according to the snapshot and the leader's log. */
    private enum Stage {
        NOT_BEGUN,
        JOINT_APPENDED,
        /** The joint configuration is committed, and the final configuration was appended in the same step. */
        JOINT_COMMITTED,
        ENDED;

        static Stage of(Membership snapshot, Membership log) {
            boolean old = snapshot.electorate().voters().size() == 4;
            if (snapshot.equals(log)) {
                return old ? NOT_BEGUN : ENDED;
            }
            return old ? JOINT_APPENDED : JOINT_COMMITTED;
        }
    }

    @Test
    void aSnapshotFromAnyStageOfAMembershipChangeInstallsTheMembersOfThatStage() {
        Map<Stage, Integer> seen = new EnumMap<>(Stage.class);
        for (long micros = 0; micros < LATEST_MICROS; micros += STEP_MICROS) {
            seen.merge(installedAfter(micros), 1, Integer::sum);
        }
        assertEquals(EnumSet.allOf(Stage.class), EnumSet.copyOf(seen.keySet()), "stages that were met: " + seen);
    }

    private static Stage installedAfter(long micros) {
        SimCluster cluster = SimCluster.start(7, FOUR);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode behind = cluster.otherThan(leader);
        SimNode demoted = cluster.otherThan(leader, behind);
        cluster.converge();
        cluster.isolate(behind);
        for (int key = 0; key < 3; key++) {
            cluster.insist(caller.write(leader, key), leader);
        }
        long last = behind.status().last();
        cluster.world().scheduler().after(micros, () -> {
            leader.crash(SimDisk.Loss.ALL);
            cluster.world().network().heal();
        });
        leader.call(node -> {
            try {
                node.administration().demote(demoted.name(), Duration.ofSeconds(1));
                return true;
            } catch (MusterException unfinished) {
                return false;
            }
        });
        SimScheduler scheduler = cluster.world().scheduler();
        long latest = scheduler.now() + 20_000_000;
        while (behind.status().snapshot() <= last) {
            assertTrue(scheduler.now() < latest, micros + " us: no snapshot on " + behind);
            // Use small steps, because the node soon catches up and takes a newer snapshot.
            scheduler.runUntil(scheduler.now() + 20);
        }
        SimNode next = cluster.leaderOtherThan(leader, 1);
        Stage stage = Stage.of(behind.status().membership(), next.status().membership());
        leader.start();
        cluster.leader();
        cluster.insist(caller.write(behind, 3), behind);
        cluster.converge();
        for (SimNode node : cluster.world().nodes()) {
            Membership members = node.status().membership();
            assertFalse(members.electorate().joint(), micros + " us: " + node);
            assertEquals(cluster.leader().status().membership(), members, micros + " us: " + node);
        }
        return stage;
    }
}
