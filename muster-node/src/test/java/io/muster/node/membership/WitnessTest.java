package io.muster.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.DataDirectory;
import io.muster.DeploymentRejectedException;
import io.muster.Member;
import io.muster.MemberChange;
import io.muster.MembershipException;
import io.muster.NotReadyException;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.WithCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two nodes with a state and a witness, which is {@code n3}. */
@Tag("deep")
class WitnessTest extends WithCluster {
    private void start() {
        cluster = Cluster.of(directory, 3)
                .with("muster.snapshot.entries", "40")
                .with("muster.compaction.retain-entries", "5");
        cluster.start(0);
        cluster.start(1);
        startWitness();
    }

    private Cluster.Member startWitness() {
        cluster.with("muster.role", "witness");
        Cluster.Member witness = cluster.start(2);
        cluster.with("muster.role", "voter");
        return witness;
    }

    /** Waits until all nodes have committed the witness's role and no other change is pending. */
    private void awaitRoles() {
        List<Member.Role> wanted = List.of(Member.Role.VOTER, Member.Role.VOTER, Member.Role.WITNESS);
        Await.until("all know the witness", () -> {
            List<ClusterStatus> all =
                    cluster.running().stream().map(Cluster.Member::status).toList();
            long last = all.getFirst().lastIndex();
            return all.stream()
                    .allMatch(seen -> seen.commitIndex() == last
                            && seen.lastIndex() == last
                            && seen.members().stream()
                                    .map(Member::role)
                                    .toList()
                                    .equals(wanted));
        });
    }

    @Test
    void witnessVotesAndReportsReadyAlthoughItHoldsNoApplicationState() {
        start();
        Cluster.Member witness = cluster.get(2);
        assertEquals(1, cluster.leader().write("one"));
        awaitRoles();
        Await.until("it is ready", () -> witness.status().ready());
        assertEquals("WITNESS", witness.status().role());
        assertEquals(0, witness.status().digest());
        assertEquals(List.of(), witness.journal().lines());
        for (Consistency level : List.of(Consistency.LINEARIZABLE, Consistency.LEASE, Consistency.LOCAL)) {
            assertThrows(
                    NotReadyException.class,
                    () -> witness.node().group(Cluster.GROUP).read(level, Cluster.TIMEOUT, () -> 1));
        }
        // A witness forwards calls to the leader like any other node.
        assertEquals(2, witness.write("two"));

        MembershipException refused = assertThrows(
                MembershipException.class,
                () -> witness.node()
                        .administration()
                        .change(List.of(MemberChange.remove("n1"), MemberChange.demote("n2")), Cluster.TIMEOUT));
        assertTrue(String.valueOf(refused.getMessage()).contains("no voter with a state would be left"));

        cluster.stop(2);
        DataDirectory data = DataDirectory.at(cluster.data(2));
        DeploymentRejectedException stateless =
                assertThrows(DeploymentRejectedException.class, () -> data.unsafeNewCluster("n3 goes on alone"));
        assertTrue(String.valueOf(stateless.getMessage()).contains("holds no state"), stateless::toString);
    }

    @Test
    void writesStoredOnlyOnTheLeaderAndTheWitnessSurviveTheLeadersCrash() {
        start();
        Cluster.Member leader = cluster.leader();
        leader.write("one");
        awaitRoles();
        Cluster.Member other = cluster.get(1 - cluster.indexOf(leader));
        Await.until("the other one has it", () -> other.journal().lines().size() == 1);
        Cluster.Member witness = cluster.get(2);
        List<ClusterEvent> events = new CopyOnWriteArrayList<>();
        witness.node().listen(events::add);
        other.gate().cut = true;
        for (int i = 2; i <= 50; i++) {
            leader.write("line " + i);
        }
        Await.until("the witness has a head", () -> witness.status().snapshotIndex() >= 40);
        cluster.kill(cluster.indexOf(leader));
        other.gate().cut = false;
        Await.until("the other one leads", () -> other.leadingTerm() > 0);
        assertEquals(50, other.read().size());
        assertEquals(51, other.write("more"));
        Await.until(
                "the witness was needed",
                () -> events.stream()
                        .anyMatch(event -> event instanceof ClusterEvent.LeaderElected elected
                                && elected.node().equals("n3")));
        assertTrue(events.stream().noneMatch(event -> event instanceof ClusterEvent.LeadershipAcquired), "as a leader");
    }

    /** Guards against: a witness without metadata mistakes its log for a state and never starts. */
    @Test
    void witnessCompactsItsLogAndRecoversFromDataLoss() throws IOException {
        start();
        Cluster.Member leader = cluster.leader();
        for (int i = 0; i < 200; i++) {
            leader.write("line " + i);
        }
        awaitRoles();
        Await.until("it has a head", () -> cluster.get(2).status().snapshotIndex() > 100);
        cluster.stop(2);
        assertEquals(201, leader.write("without it"));
        startWitness();
        Await.until("it is ready again", () -> cluster.get(2).status().ready());

        cluster.stop(2);
        Files.delete(cluster.data(2).resolve("node.diary"));
        startWitness();
        Await.until(
                "it is ready without its metadata file",
                () -> cluster.get(2).status().ready());

        cluster.stop(2);
        Directories.wipe(cluster.data(2));
        startWitness();
        Await.until("it is ready with new data", () -> cluster.get(2).status().ready());
        awaitRoles();
        cluster.stop(1 - cluster.indexOf(leader));
        assertEquals(202, leader.write("with its vote"));

        cluster.stop(2);
        DeploymentRejectedException refused = assertThrows(DeploymentRejectedException.class, () -> cluster.start(2));
        assertTrue(String.valueOf(refused.getMessage()).contains("was kept by a witness"));
    }
}
