package io.muster.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.ClusterEvent;
import io.muster.Member;
import io.muster.MemberChange;
import io.muster.MembershipException;
import io.muster.MembershipException.Reason;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class AdministrationTest extends WithCluster {
    private Cluster.Member leader;
    private Cluster.Member follower;

    @BeforeEach
    void start() {
        cluster = Cluster.started(directory, 3);
        leader = cluster.leader();
        leader.write("before");
        cluster.converge();
        follower = cluster.others(leader).get(0);
    }

    private static Administration of(Cluster.Member member) {
        return member.node().administration();
    }

    private static Member.Role role(Cluster.Member seenBy, String id) {
        return seenBy.status().members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow()
                .role();
    }

    @Test
    void anyNodeCanTransferLeadershipToANamedVoter() {
        Cluster.Member other = cluster.others(leader).get(1);
        long term = leader.leadingTerm();
        of(follower).transfer(Cluster.GROUP, other.id(), Cluster.TIMEOUT);
        // The old leader may be the last to learn of the new one.
        Await.until("the other one leads", () -> cluster.leader().equals(other));
        assertEquals(term + 1, other.leadingTerm(), "no timeout, no second election");
        of(follower).transfer(Cluster.GROUP, other.id(), Cluster.TIMEOUT);
        assertEquals(term + 1, other.leadingTerm(), "it is so already");
        of(other).stepDown(Cluster.GROUP, Cluster.TIMEOUT);
        Await.until("another one leads", () -> !cluster.leader().equals(other));
        assertEquals(2, follower.write("after"));
    }

    @Test
    void stoppingLeaderTransfersLeadershipFirst() {
        BlockingQueue<ClusterEvent> events = new LinkedBlockingQueue<>();
        leader.node().listen(events::add);
        long term = leader.leadingTerm();
        cluster.stop(cluster.indexOf(leader));
        Cluster.Member next = cluster.leader();
        assertEquals(term + 1, next.leadingTerm());
        Await.until(
                "the transfer is told",
                () -> events.contains(new ClusterEvent.LeadershipTransferred(Cluster.GROUP, term + 1, next.id())));
    }

    /** The deadline may expire at any point. The failure is definite only before a request was sent. */
    @Test
    void membershipChangeReportedAsDefinitelyFailedNeverTakesEffect() {
        Cluster.Member third = cluster.others(leader).get(1);
        String id = third.id();
        String address = cluster.address(cluster.indexOf(third));
        for (int millis = 1; millis <= 50; millis += 2) {
            try {
                of(follower).demote(id, Duration.ofMillis(millis));
            } catch (MusterException e) {
                if (e.outcome() == Outcome.DEFINITE) {
                    // Adding an existing member waits until any change in progress is committed.
                    of(leader).add(id, address, Cluster.TIMEOUT);
                    assertEquals(Member.Role.VOTER, role(leader, id), millis + " ms: " + e);
                }
            }
            of(leader).promote(id, Cluster.TIMEOUT);
        }
    }

    /** The new node is already a member at the deadline, so the failure cannot be definite. */
    @Test
    void memberReplacementThatTimesOutHalfwayReportsAnUnknownOutcome() {
        String id = cluster.others(leader).get(1).id();
        MembershipException late = assertThrows(
                MembershipException.class, () -> of(follower).replace(id, "n9", "127.0.0.1:1", Duration.ofSeconds(2)));
        assertEquals(Outcome.UNKNOWN, late.outcome(), late::toString);
        assertEquals(Member.Role.LEARNER, role(leader, "n9"));
    }

    /** The node's configuration already shows the result, but may be stale. */
    @Test
    void isolatedNodeDoesNotReportAMembershipChangeAsComplete() {
        follower.gate().cut = true;
        String id = cluster.others(leader).get(1).id();
        Administration own = of(follower);
        assertThrows(MusterException.class, () -> own.promote(id, Duration.ofMillis(300)));
        follower.gate().cut = false;
        own.promote(id, Cluster.TIMEOUT);
    }

    @Test
    void voterCanBeDemotedAndPromotedAgain() {
        String id = cluster.others(leader).get(1).id();
        BlockingQueue<ClusterEvent> events = new LinkedBlockingQueue<>();
        follower.node().listen(events::add);
        of(follower).demote(id, Cluster.TIMEOUT);
        assertEquals(Member.Role.LEARNER, role(follower, id));
        assertEquals(Member.Role.LEARNER, role(cluster.leader(), id));
        leader.write("with two voters");
        of(follower).promote(id, Cluster.TIMEOUT);
        assertEquals(Member.Role.VOTER, role(follower, id));
        cluster.converge();
        long term = follower.status().term();
        Await.until(
                "the events have come",
                () -> events.contains(new ClusterEvent.MemberRoleChanged(Cluster.GROUP, term, id, Member.Role.VOTER)));
        assertTrue(events.contains(new ClusterEvent.MemberRoleChanged(Cluster.GROUP, term, id, Member.Role.LEARNER)));
        List<String> two = List.of("n1", "n2", "n3").stream()
                .filter(each -> !each.equals(id))
                .toList();
        assertTrue(events.contains(
                new ClusterEvent.ConfigurationChanged(Cluster.GROUP, term, follower.id(), two, List.of(id))));
    }

    @Test
    void clusterContinuesAfterTheLeaderRemovesItself() {
        of(leader).remove(leader.id(), Cluster.TIMEOUT);
        Await.until("another one leads", () -> cluster.others(leader).stream().anyMatch(m -> m.leadingTerm() > 0));
        assertEquals(2, follower.write("without the old leader"));
        assertEquals(2, follower.status().members().size());
        long term = follower.status().term();
        Await.until("it knows that it is out", () -> leader.reason().startsWith("MUSTER-0603"));
        assertEquals(0, leader.leadingTerm());
        assertEquals(term, follower.status().term(), "a removed node causes no election");
    }

    @Test
    void impossibleMembershipChangesAreRefusedWithAReason() {
        assertRefused(Reason.IMPOSSIBLE, "not a member", () -> of(follower).promote("n9", Cluster.TIMEOUT));
        assertRefused(
                Reason.IMPOSSIBLE, "does not vote", () -> of(follower).transfer(Cluster.GROUP, "n9", Cluster.TIMEOUT));
        assertRefused(
                Reason.IMPOSSIBLE,
                "twice",
                () -> of(follower)
                        .change(List.of(MemberChange.remove("n1"), MemberChange.demote("n1")), Cluster.TIMEOUT));
        assertRefused(
                Reason.IMPOSSIBLE,
                "no voter would be left",
                () -> of(follower)
                        .change(
                                List.of(
                                        MemberChange.remove("n1"),
                                        MemberChange.remove("n2"),
                                        MemberChange.demote("n3")),
                                Cluster.TIMEOUT));
        assertEquals(3, leader.status().members().size());
        of(follower).remove("n9", Cluster.TIMEOUT);
    }

    private static void assertRefused(Reason reason, String why, Runnable call) {
        MembershipException refused = assertThrows(MembershipException.class, call::run);
        assertEquals(reason, refused.reason());
        assertEquals(Outcome.DEFINITE, refused.outcome());
        assertTrue(refused.getMessage().contains(why), refused::getMessage);
    }

    @Test
    void removalThatWouldLoseTheQuorumIsRefused() {
        Cluster.Member dead = cluster.others(leader).get(1);
        cluster.stop(cluster.indexOf(dead));
        Await.until(
                "it is missed",
                () -> leader.status().members().stream()
                        .anyMatch(member -> member.state() == Member.State.UNREACHABLE));
        assertRefused(
                Reason.NO_MAJORITY,
                "Remove those first",
                () -> of(leader).remove(follower.id(), Duration.ofSeconds(2)));
        of(leader).remove(dead.id(), Cluster.TIMEOUT);
        assertEquals(2, follower.write("two are a cluster of two"));
    }
}
