package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Group;
import io.muster.GroupException;
import io.muster.GroupException.Reason;
import io.muster.MusterException;
import io.muster.spi.RunningNode;
import io.muster.testing.nemesis.Tenants;
import io.muster.testing.scale.SeedRange;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Crashes and partitions while groups are created and deleted. */
@Tag("S21")
@Tag("slow")
class CreatedGroupsScenarioTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String ANN = "ann";

    private static SimCluster start(long seed, int nodes) {
        SimCluster cluster = SimCluster.start(seed, SimOptions.THREE_NODES.withNodes(nodes));
        cluster.world().kinds(Tenants.kinds());
        cluster.leader();
        return cluster;
    }

    private static RunningNode running(SimNode node) {
        return Objects.requireNonNull(node.node());
    }

    private static Group create(SimNode node) {
        return running(node).administration().createGroup(ANN, "ledger", TIMEOUT);
    }

    private static void delete(SimNode node, Duration timeout) {
        running(node).administration().deleteGroup(ANN, timeout);
    }

    private static List<Long> write(Group group, long value) {
        return group.write(value, TIMEOUT);
    }

    private static Group on(SimCluster cluster, SimNode node) {
        cluster.await(
                "the group on " + node.name(),
                20_000,
                () -> node.running() && running(node).groups().contains(ANN));
        return running(node).group(ANN);
    }

    /** After a power loss at any point, the group either exists or is created by repeating the call. */
    @Test
    void aPowerLossDuringCreationLeavesNoPartialGroup() {
        for (long seed : SeedRange.from(0, 2, 12).toArray()) {
            SimCluster cluster = start(seed, 3);
            Duration soon = Duration.ofMillis(2L + seed % 12 * 3L);
            try {
                running(cluster.node(1)).administration().createGroup(ANN, "ledger", soon);
            } catch (MusterException unfinished) {
                cluster.world().note("not finished: " + unfinished.code());
            }
            cluster.powerLoss(cluster.world().nodes());
            cluster.world().nodes().forEach(SimNode::start);
            cluster.leader();
            assertEquals(List.of(1L), write(create(cluster.node(2)), 1), "seed " + seed);
            assertEquals(List.of(1L, 2L), write(on(cluster, cluster.node(3)), 2));
        }
    }

    @Test
    void aPowerLossDuringDeletionDoesNotReviveTheGroup() {
        for (long seed : SeedRange.from(0, 2, 12).toArray()) {
            SimCluster cluster = start(100 + seed, 3);
            assertEquals(List.of(1L), write(create(cluster.node(1)), 1));
            try {
                delete(cluster.node(2), Duration.ofMillis(20L + seed % 12 * 40L));
            } catch (MusterException unfinished) {
                cluster.world().note("not finished: " + unfinished.code());
            }
            cluster.powerLoss(cluster.world().nodes());
            cluster.world().nodes().forEach(SimNode::start);
            cluster.leader();
            delete(cluster.node(3), TIMEOUT);
            assertEquals(List.of(2L), write(create(cluster.node(1)), 2), "seed " + seed);
        }
    }

    /** The partitioned node knows the old group, while the others have recreated it under the same name. */
    @Test
    void aPartitionedNodeDoesNotConfuseARecreatedGroupWithTheOldOne() {
        SimCluster cluster = start(201, 3);
        Group group = create(cluster.node(1));
        assertEquals(List.of(1L), write(group, 1));
        SimNode apart = cluster.otherThan(cluster.leader());
        Group old = on(cluster, apart);
        cluster.isolate(apart);
        SimNode other = cluster.otherThan(apart);
        delete(other, TIMEOUT);
        assertEquals(List.of(2L), write(create(other), 2));
        assertThrows(MusterException.class, () -> old.write(3L, Duration.ofMillis(500)));
        cluster.world().network().heal();
        cluster.await("the old group to be gone", 20_000, () -> {
            try {
                old.status();
                return false;
            } catch (GroupException gone) {
                return gone.reason() == Reason.GONE;
            }
        });
        cluster.run(1_000);
        assertEquals(List.of(2L, 4L), write(on(cluster, apart), 4));
    }

    /** Any majority that could still commit in the group must learn of the deletion first. */
    @Test
    void deletingAGroupSucceedsOnlyWhileAMajorityIsRunning() {
        SimCluster cluster = start(202, 3);
        write(create(cluster.node(1)), 1);
        cluster.node(2).crash(SimDisk.Loss.NONE);
        cluster.node(3).crash(SimDisk.Loss.NONE);
        assertThrows(MusterException.class, () -> delete(cluster.node(1), Duration.ofSeconds(2)));
        cluster.node(2).start();
        cluster.leader();
        delete(cluster.node(1), TIMEOUT);
        assertEquals(List.of(2L), write(create(cluster.node(2)), 2));
        cluster.node(3).start();
        assertEquals(List.of(2L, 3L), write(on(cluster, cluster.node(3)), 3));
    }
}
