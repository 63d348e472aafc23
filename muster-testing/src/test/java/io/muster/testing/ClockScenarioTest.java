package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.raft.EntryKind;
import io.muster.raft.Message;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClockScenarioTest {
    private static final long DAY = Duration.ofDays(1).toMillis();

    @AfterEach
    void restoreTheBound() {
        System.clearProperty("muster.sim.max-skew");
    }

    private static SimCluster start() {
        System.setProperty("muster.sim.max-skew", "30s");
        return SimCluster.start(1, SimOptions.THREE_NODES);
    }

    /** Appends an entry, and returns how far its time is ahead of the true time. */
    private static long stampAhead(SimCluster cluster, SimNode leader) {
        AtomicLong stamp = new AtomicLong(-1);
        cluster.drop(message -> {
            if (message instanceof Message.Append append) {
                append.entries().stream()
                        .filter(entry -> entry.kind() == EntryKind.COMMAND)
                        .forEach(entry -> stamp.set(entry.payload().asBuffer().getLong()));
            }
            return false;
        });
        cluster.callerAt(leader).write(leader, 1);
        cluster.await("the entry is sent", 2_000, () -> stamp.get() >= 0);
        return stamp.get() - cluster.world().scheduler().millis();
    }

    @Test
    void aLeaderClockThatIsAYearFastSkewsEntryTimestampsByOnlyThirtySeconds() {
        SimCluster cluster = start();
        SimNode leader = cluster.leader();
        leader.clock().wall(365 * DAY);
        assertEquals(30_000, (double) stampAhead(cluster, leader), 1_000.0);
        cluster.run(60_000);
        assertEquals(30_000, (double) stampAhead(cluster, leader), 1_000.0);
        assertEquals(365.0 * DAY, (double) leader.node().metrics().get("muster_clock_skew_milliseconds"), 1_000.0);
    }

    @Test
    void entryTimestampsFollowAJumpOfAllClocksWithinASecond() {
        SimCluster cluster = start();
        SimNode leader = cluster.leader();
        cluster.run(1_000);
        cluster.world().nodes().forEach(node -> node.clock().wall(3 * DAY));
        cluster.run(500);
        assertEquals(3.0 * DAY, (double) stampAhead(cluster, leader), 1_000.0);
    }
}
