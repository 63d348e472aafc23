package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.load.Caller;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures how long writes are unavailable during leader faults, in simulated time. */
@Tag("slow")
class AvailabilityScenarioTest {
    private static final SimOptions THREE = SimOptions.THREE_NODES;
    private static final long LOOK_MICROS = 500;

    private final SimCluster cluster = SimCluster.start(91, THREE);

    /** Writes continuously through one node and measures the gaps between acknowledgements. */
    private final class Gaps {
        private final SimNode node;
        private final Caller caller;
        private Caller.Write write;
        private long acknowledgedAt;
        private long longest;
        private int count;
        private boolean ended;

        Gaps(SimNode node) {
            this.node = node;
            this.caller = cluster.callerAt(node);
            this.write = caller.write(node, 0);
            look();
        }

        private void look() {
            if (write.acknowledged()) {
                longest = count == 0 ? 0 : Math.max(longest, now() - acknowledgedAt);
                acknowledgedAt = now();
                count++;
                if (ended) {
                    return;
                }
                write = caller.write(node, 0);
            }
            cluster.world().scheduler().after(LOOK_MICROS, this::look);
        }

        /** Stops writing and returns the longest time between two acknowledged writes, in milliseconds. */
        long end() {
            ended = true;
            cluster.await("the last write", 10_000, write::acknowledged);
            cluster.run(5);
            assertTrue(count > 20, "there were only " + count + " writes");
            return longest / 1_000;
        }
    }

    private long now() {
        return cluster.world().scheduler().now();
    }

    @Test
    void eachLeaderStopInARollingRestartBlocksWritesForLessThan200Milliseconds() {
        for (int step = 1; step <= 3; step++) {
            SimNode leader = cluster.leader();
            Gaps gaps = new Gaps(cluster.otherThan(leader));
            cluster.run(100);
            leader.stop();
            cluster.run(1_000);
            leader.start();
            cluster.run(2_000);
            long longest = gaps.end();
            assertTrue(longest < 200, "step " + step + ": nobody could write for " + longest + " ms");
        }
        assertEquals(3, cluster.world().counts().of("stops in order"));
        cluster.converge();
    }

    @Test
    void aFullDiskOfTheLeaderStopsWritesForLessThanTwoElectionTimeouts() {
        SimNode leader = cluster.leader();
        Gaps gaps = new Gaps(cluster.otherThan(leader));
        leader.disk().full(true);
        cluster.await("another leader", 60_000, () -> !leader.leads());
        cluster.run(5_000);
        assertNotSame(leader, cluster.leader());
        long longest = gaps.end();
        assertTrue(longest < 2 * THREE.electionMicros() / 1_000, "nobody could write for " + longest + " ms");
        leader.disk().full(false);
        cluster.run(3_000);
        cluster.converge();
    }
}
