package io.muster.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.Member;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.WithCluster;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class JoiningTest extends WithCluster {
    private void startThree(int places) {
        cluster = Cluster.of(directory, places).initialVoters(3);
        startFounders();
    }

    /** The founders are ready once the catalog decides, and only then does a removed one return by itself. */
    private void startFounders() {
        cluster.startFirst(3);
        cluster.leader().write("before");
        Await.until(
                "they are ready",
                () -> cluster.running().stream().allMatch(each -> each.status().ready()));
    }

    private static Member.Role role(Cluster.Member seenBy, String id) {
        return seenBy.status().members().stream()
                .filter(member -> member.id().equals(id))
                .map(Member::role)
                .findFirst()
                .orElse(Member.Role.LEAVING);
    }

    private void awaitRole(String id, Member.Role wanted) {
        Await.until(id + " is " + wanted, () -> cluster.running().stream().allMatch(m -> role(m, id) == wanted));
    }

    @Test
    void nodeThatJoinsThroughAMembersAddressCatchesUpAndBecomesAVoter() {
        startThree(4);
        Cluster.Member fourth = cluster.start(3);
        awaitRole("n4", Member.Role.VOTER);
        Await.until("it is ready", () -> fourth.status().ready());
        assertEquals(List.of("before"), fourth.read());
        assertEquals(2, fourth.write("from n4"));
        cluster.converge();

        cluster.stop(3);
        Cluster.Member again = cluster.start(3);
        Await.until("it is ready after a restart", () -> again.status().ready());
        assertEquals(3, again.write("again"));
        // With one initial voter stopped, the majority of three needs the new node's vote.
        cluster.stop(cluster.indexOf(cluster.leader()));
        assertEquals(4, cluster.running().get(0).write("three of four"));
    }

    /** In Kubernetes all pods share one configuration, and the manual advises this setting once the cluster exists. */
    @Test
    void existingMembersRestartNormallyEvenIfConfiguredToJoinACluster() {
        cluster = Cluster.of(directory, 4).initialVoters(3);
        cluster.startFirst(3);
        cluster.leader().write("before");
        cluster.with("muster.bootstrap.join", "true")
                .with(
                        "muster.peers",
                        IntStream.range(0, 3)
                                .mapToObj(i -> "n" + (i + 1) + "=" + cluster.address(i))
                                .collect(Collectors.joining(",")));
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
            Cluster.Member again = cluster.start(i);
            Await.until("ready again", () -> again.status().ready());
        }
        cluster.start(3);
        cluster.awaitVoters(4);
        cluster.kill(0);
        Directories.wipe(cluster.data(0));
        cluster.start(0);
        cluster.awaitVoters(4);
        for (int i = 0; i < 4; i++) {
            cluster.stop(i);
        }
        cluster.startFirst(4);
        cluster.leader().write("after");
        assertEquals(List.of("before", "after"), cluster.get(0).read());
    }

    /** The log has the old addresses, and the configuration has the new ones. */
    @Test
    void clusterAcceptsWritesAfterEveryNodeRestartsAtANewAddress() {
        startThree(3);
        cluster.converge();
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        cluster.moveAll();
        cluster.startFirst(3);
        assertEquals(2, cluster.leader().write("after"));
        cluster.converge();
    }

    /** A node must accept a leader that its own log does not list yet (Raft thesis, section 4.1). */
    @Test
    void returningNodeFollowsALeaderThatJoinedInItsAbsence() {
        cluster = Cluster.of(directory, 4).initialVoters(3).with("muster.autopilot.dead-after", "never");
        startFounders();
        int away = cluster.indexOf(cluster.others(cluster.leader()).get(0));
        cluster.stop(away);
        Cluster.Member fourth = cluster.start(3);
        awaitRole("n4", Member.Role.LEARNER);
        cluster.leader().node().administration().promote("n4", Cluster.TIMEOUT);
        cluster.leader().node().administration().transfer(Cluster.GROUP, "n4", Cluster.TIMEOUT);
        Await.until("n4 leads", () -> fourth.leadingTerm() > 0);
        fourth.write("by n4");

        Cluster.Member back = cluster.start(away);
        Await.until("it follows", () -> back.status().ready());
        assertEquals(List.of("before", "by n4"), back.read());
    }

    @Test
    void deadVoterIsRemovedOnlyAfterAReplacementHasJoined() {
        cluster = Cluster.of(directory, 4).initialVoters(3).with("muster.autopilot.dead-after", "1s");
        startFounders();
        Cluster.Member leader = cluster.leader();
        int dead = cluster.indexOf(cluster.others(leader).get(0));
        cluster.stop(dead);
        cluster.start(3);
        awaitRole("n4", Member.Role.VOTER);
        Await.until(
                "the dead one is gone",
                () -> cluster.running().stream()
                        .allMatch(m -> m.status().members().size() == 3));
        assertEquals(Member.Role.LEAVING, role(leader, "n" + (dead + 1)), "it is no member any more");
        cluster.converge();
    }

    /** The join must complete without any further write. */
    @Test
    void nodeJoinsAClusterWithACompactedLog() {
        cluster = Cluster.of(directory, 4)
                .initialVoters(3)
                .with("muster.snapshot.entries", "40")
                .with("muster.compaction.retain-entries", "5");
        cluster.startFirst(3);
        Cluster.Member leader = cluster.leader();
        for (int i = 0; i < 100; i++) {
            leader.write("line " + i);
        }
        Await.until(
                "there is a snapshot",
                () -> cluster.running().stream().allMatch(m -> m.status().snapshotIndex() > 60));
        Cluster.Member fourth = cluster.start(3);
        awaitRole("n4", Member.Role.VOTER);
        Await.until("it is ready", () -> fourth.status().ready());
        assertEquals(100, fourth.read().size());
    }

    @Test
    void aLearnerReceivesTheLogAndNeverVotes() {
        startThree(4);
        cluster.with("muster.role", "learner");
        Cluster.Member fourth = cluster.start(3);
        Await.until("it is ready", () -> fourth.status().ready());
        awaitRole("n4", Member.Role.LEARNER);
        cluster.leader().write("more");
        cluster.converge();
        assertEquals(List.of("before", "more"), fourth.read());
        assertEquals("LEARNER", fourth.status().role());
    }

    @Test
    void operatorAddsOneNodeAndReplacesAnother() {
        startThree(5);
        Cluster.Member leader = cluster.leader();
        Administration administration = cluster.others(leader).get(0).node().administration();
        administration.add("n4", cluster.address(3), Cluster.TIMEOUT);
        assertEquals(Member.Role.LEARNER, role(leader, "n4"));
        cluster.start(3);
        awaitRole("n4", Member.Role.VOTER);

        cluster.with("muster.role", "learner");
        cluster.start(4);
        administration.replace(leader.id(), "n5", cluster.address(4), Cluster.TIMEOUT);
        cluster.stop(cluster.indexOf(leader));
        awaitRole("n5", Member.Role.VOTER);
        assertEquals(4, cluster.get(4).status().members().size());
        assertEquals(2, cluster.get(4).write("after"));
        cluster.converge();
        assertTrue(cluster.leader().read().contains("before"));
    }
}
