package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Message;
import io.muster.testing.load.Caller;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node is never reported as ready while it lacks entries that were committed long ago. */
@Tag("slow")
class ReadinessScenarioTest {
    private final SimCluster cluster = SimCluster.start(5, SimOptions.THREE_NODES);
    private final Caller caller = cluster.caller();
    private final SimNode leader = cluster.leader();
    private final SimNode behind = cluster.otherThan(leader);

    private boolean ready() {
        return ready(behind);
    }

    private static boolean ready(SimNode node) {
        return Objects.requireNonNull(node.node()).status("default").ready();
    }

    /** Drops appends to the lagging node, which still learns the commit index from heartbeats. */
    private void leaveBehind() {
        cluster.await("it to be ready", 1_000, this::ready);
        cluster.drop(message -> message instanceof Message.Append && message.to() == behind.key());
    }

    private void writeAndWait() {
        Caller.Write write = caller.write(leader, 0);
        cluster.run(5_000);
        assertTrue(write.acknowledged());
    }

    private void demandNotReadyUntilItHasAll() {
        for (int millis = 0; millis < 3_000; millis++) {
            assertFalse(ready(), "after " + millis + " ms");
            cluster.run(1);
        }
        cluster.world().network().clearFilters();
        cluster.await("it to be ready again", 3_000, this::ready);
        cluster.converge();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeIsolatedRightAfterAWriteIsUnreadyWithinTwoElectionTimeouts(boolean leads) {
        SimNode alone = leads ? leader : behind;
        cluster.insist(caller.write(alone, 0), alone);
        assertTrue(ready(alone));
        cluster.isolate(alone);
        cluster.run(2 * cluster.world().options().electionMicros() / 1_000);
        assertFalse(ready(alone));
    }

    @Test
    void aLaggingNodeStaysUnreadyAcrossALeaderChangeUntilItCatchesUp() {
        leaveBehind();
        writeAndWait();
        SimNode next = cluster.otherThan(leader, behind);
        cluster.drop(message ->
                message.from() == next.key() && message.to() == behind.key() && !(message instanceof Message.Vote));
        leader.call(running -> {
            running.administration().transfer("default", next.name(), Duration.ofSeconds(1));
            return true;
        });
        demandNotReadyUntilItHasAll();
    }

    @Test
    void aLaggingNodeIsUnreadyAfterAPartition() {
        leaveBehind();
        cluster.isolate(behind);
        writeAndWait();
        cluster.world().network().heal();
        demandNotReadyUntilItHasAll();
    }

    @Test
    void aNodePausedInAnIdleGroupIsUnreadyOnResumingUntilItHasTheWritesItMissed() {
        cluster.run(5_000);
        leaveBehind();
        behind.pause(60_000_000);
        cluster.drop(message -> behind.still() && message.to() == behind.key());
        writeAndWait();
        behind.resume();
        demandNotReadyUntilItHasAll();
    }

    /** Pauses the node so that the first message it reads afterwards proposes to quiesce. */
    private void pauseAsTheGroupQuiesces() {
        // Demote it: a voter would campaign on resuming and so could not quiesce.
        leader.call(running -> {
            running.administration().demote(behind.name(), Duration.ofSeconds(1));
            return true;
        });
        cluster.await("it to be ready", 1_000, this::ready);
        cluster.drop(message -> {
            if (message instanceof Message.Heartbeat beat && beat.resting() && beat.to() == behind.key()) {
                behind.pause(60_000_000);
            }
            return false;
        });
        cluster.await("the call to rest", 5_000, behind::still);
        cluster.run(2_000);
        cluster.world().network().clearFilters();
    }

    @Test
    void aNodePausedJustAsItsGroupGoesIdleIsUnreadyUntilItHasTheWritesItMissed() {
        pauseAsTheGroupQuiesces();
        cluster.drop(message -> message.to() == behind.key() && (behind.still() || message instanceof Message.Append));
        writeAndWait();
        behind.resume();
        demandNotReadyUntilItHasAll();
    }

    @Test
    void aPausedNodeThatMissedNoWritesIsReadyWithinASecondOfResuming() {
        pauseAsTheGroupQuiesces();
        behind.resume();
        cluster.await("it to be ready", 1_000, this::ready);
    }

    @Test
    void anIdleNodeThatIsIsolatedWhilePausedReportsNoQuorumOnResuming() {
        cluster.run(5_000);
        behind.pause(60_000_000);
        cluster.isolate(behind);
        writeAndWait();
        behind.resume();
        cluster.run(50);
        String reason = String.valueOf(
                Objects.requireNonNull(behind.node()).status("default").reason());
        assertTrue(reason.startsWith("MUSTER-0102 "), reason);
    }

    @Test
    void aLaggingNodeIsUnreadyAfterAPause() {
        leaveBehind();
        behind.pause(60_000_000);
        writeAndWait();
        behind.resume();
        demandNotReadyUntilItHasAll();
    }
}
