package io.muster.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.MembershipException;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class PreferenceTest extends WithCluster {
    @Test
    void nodeConfiguredNeverToLeadStillVotesButCannotBeMadeLeader() {
        cluster = Cluster.of(directory, 3).with("muster.leadership.preference", "observer");
        cluster.start(0);
        cluster.start(1);
        cluster.with("muster.leadership.preference", "reluctant");
        Cluster.Member only = cluster.start(2);
        assertEquals(only.id(), cluster.leader().id(), "nobody else wants to");
        only.write("by two observers and a reluctant one");
        cluster.converge();
        Administration administration = only.node().administration();
        long term = only.leadingTerm();
        assertImpossible("'n1' never leads", () -> administration.transfer(Cluster.GROUP, "n1", Cluster.TIMEOUT));
        assertImpossible("no other voter that may lead", () -> administration.stepDown(Cluster.GROUP, Cluster.TIMEOUT));
        assertImpossible("no node could lead any more", () -> administration.demote("n3", Cluster.TIMEOUT));
        assertEquals(term, only.leadingTerm(), "nobody has had to wait");
    }

    private static void assertImpossible(String why, Runnable call) {
        MembershipException refused = assertThrows(MembershipException.class, call::run);
        assertEquals(MembershipException.Reason.IMPOSSIBLE, refused.reason());
        assertTrue(refused.getMessage().contains(why), refused::getMessage);
    }

    @Test
    void nodeWithTheHighestLeadershipPriorityEventuallyBecomesLeader() {
        cluster = Cluster.of(directory, 3).formed(3);
        cluster.start(0);
        cluster.start(1);
        cluster.leader().write("before the preferred one has come");
        Cluster.Member preferred =
                cluster.with("muster.leadership.priority", "10").start(2);
        Await.until("it leads", () -> preferred.leadingTerm() > 0);
        preferred.write("after");
        cluster.converge();
    }

    @Test
    void nodesReportWhyTheyAreNotReadyIfAllAreConfiguredNeverToLead() {
        cluster = Cluster.of(directory, 3).with("muster.leadership.preference", "observer");
        cluster.startFirst(3);
        Await.until(
                "it is noticed",
                () -> cluster.running().stream().allMatch(m -> m.reason().startsWith("MUSTER-0605")));
    }
}
