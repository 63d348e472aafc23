package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.MembershipException;
import io.muster.MembershipException.Reason;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Message;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests overlapping membership changes. */
class MembershipScenarioTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final SimCluster cluster = SimCluster.start(92, SimOptions.THREE_NODES);

    /** Returns why a call was refused, or empty if it succeeded. */
    private static Optional<Reason> refusal(SimNode asked, Consumer<Administration> call) {
        Optional<Reason> refusal = asked.call(running -> {
            try {
                call.accept(running.administration());
                return Optional.empty();
            } catch (MembershipException refused) {
                return Optional.of(refused.reason());
            }
        });
        return Objects.requireNonNull(refusal, "the node was down");
    }

    /** Starts promoting a third voter while replies to the leader are dropped, and returns the other existing voter. */
    private SimNode beginAPromotion() {
        SimNode leader = cluster.leader();
        SimNode other = cluster.otherThan(leader);
        String third = cluster.otherThan(leader, other).name();
        assertEquals(Optional.empty(), refusal(leader, admin -> admin.demote(third, TIMEOUT)));
        cluster.run(500);
        cluster.drop(message -> message instanceof Message.AppendReply);
        assertEquals(
                Optional.of(Reason.UNFINISHED), refusal(leader, admin -> admin.promote(third, Duration.ofMillis(200))));
        assertTrue(other.status().membership().electorate().joint());
        cluster.world().scheduler().after(100_000, cluster.world().network()::clearFilters);
        return other;
    }

    /** Guards against: a stop while two voters become three leaves the group without a leader. */
    @Test
    void aGracefulNodeStopLetsAPendingVoterChangeComplete() {
        beginAPromotion().stop();
        cluster.run(5_000);
        assertFalse(cluster.leader().status().committed().electorate().joint());
    }

    @Test
    void anUnreadyNodeReportsThatTheOldVotersLackAQuorumDuringJointConsensus() {
        SimNode lost = beginAPromotion();
        lost.crash(SimDisk.Loss.NONE);
        cluster.run(5_000);
        String reason = cluster.otherThan(lost)
                .call(running -> String.valueOf(running.status("default").reason()));
        assertTrue(String.valueOf(reason).endsWith("of the previous voters with 1 of 2 voters, 2 are needed"), reason);
    }

    /** Guards against: a pending removal undoes a change that was just confirmed. */
    @Test
    void aNodePromotedWhileItsDemotionIsUncommittedEndsUpAsAVoter() {
        SimNode leader = cluster.leader();
        SimNode asked = cluster.otherThan(leader);
        SimNode third = cluster.otherThan(leader, asked);
        // Heartbeats arrive, but entries do not.
        cluster.drop(message -> message instanceof Message.Append);
        assertEquals(
                Optional.of(Reason.UNFINISHED),
                refusal(leader, admin -> admin.demote(third.name(), Duration.ofMillis(300))));
        cluster.world().scheduler().after(500_000, cluster.world().network()::clearFilters);
        assertEquals(Optional.empty(), refusal(asked, admin -> admin.promote(third.name(), TIMEOUT)));
        cluster.run(3_000);
        assertEquals(
                Standing.VOTER,
                Objects.requireNonNull(cluster.leader().status().membership().member(third.key()))
                        .standing());
        cluster.converge();
    }
}
