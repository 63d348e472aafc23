package io.muster.testing.release;

import static io.muster.testing.release.JournalCluster.GROUP;
import static io.muster.testing.release.JournalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.Member;
import io.muster.MemberChange;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Clients of a cluster of three members, in virtual time. */
@Tag("slow")
class ClientScenarioTest {
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    private static final String CLIENT = "n4";

    private static JournalCluster start(int padding, Map<String, String> properties) {
        JournalCluster cluster = new JournalCluster(1, 6, 3, padding, properties);
        cluster.awaitReady();
        cluster.startClient(CLIENT, Build.A);
        return cluster;
    }

    private static JournalCluster start() {
        return start(0, Map.of());
    }

    private static ClusterStatus status(JournalCluster cluster, String id) {
        return cluster.sim.node(id).glance(GROUP);
    }

    private static List<String> members(JournalCluster cluster, String id) {
        return status(cluster, id).members().stream().map(Member::id).toList();
    }

    @Test
    void aClientWritesAndReadsAtOnceAndIsNoMember() {
        try (JournalCluster cluster = start()) {
            assertEquals(1, cluster.sim.await(cluster.write(CLIENT)).length());
            for (Consistency level : List.of(Consistency.LINEARIZABLE, Consistency.LEASE, Consistency.LOCAL)) {
                assertEquals(
                        1, cluster.sim.await(cluster.read(CLIENT, level, true)).length());
                assertEquals(
                        1, cluster.sim.await(cluster.read(CLIENT, level, false)).length());
            }

            cluster.awaitReady();
            assertEquals("CLIENT", status(cluster, CLIENT).role());
            assertEquals(cluster.sim.leader(GROUP), status(cluster, CLIENT).leaderId());
            assertEquals(MEMBERS, members(cluster, CLIENT));
            assertEquals(MEMBERS, members(cluster, "n1"));
            assertEquals(0, status(cluster, CLIENT).lastIndex());
            cluster.sim.runFor(Duration.ofSeconds(1));
            assertEquals(1, cluster.sim.node("n1").metrics().get("muster_clients_connected"));
            cluster.verify(MEMBERS);
        }
    }

    @Test
    void aClientIsReadyOnlyWhileItReachesAQuorum() {
        try (JournalCluster cluster = start()) {
            cluster.awaitReady();
            String leader = cluster.sim.leader(GROUP);
            MEMBERS.stream().filter(id -> !id.equals(leader)).forEach(id -> {
                cluster.sim.cut(leader, id);
                cluster.sim.cut(id, leader);
                cluster.sim.pause(id, Duration.ofSeconds(8));
            });
            cluster.sim.runFor(Duration.ofMillis(1_600));

            assertTrue(status(cluster, CLIENT).reason().startsWith("MUSTER-0102"));
            assertNull(status(cluster, CLIENT).leaderId());
            assertThrows(
                    NoQuorumException.class,
                    () -> cluster.sim.await(cluster.read(CLIENT, Consistency.LINEARIZABLE, true)));

            cluster.sim.heal();
            cluster.awaitReady();
            cluster.sim.await(cluster.write(CLIENT));
            cluster.sim.partition(CLIENT);
            cluster.sim.runFor(Duration.ofMillis(1_600));
            assertFalse(cluster.isReady(CLIENT));
        }
    }

    @Test
    void anIdleClientStaysReadyAndWritesNothing() {
        try (JournalCluster cluster = start()) {
            cluster.awaitReady();
            cluster.sim.runFor(Duration.ofSeconds(5));
            long last = status(cluster, "n1").lastIndex();
            for (int i = 0; i < 1_200; i++) {
                cluster.sim.runFor(Duration.ofMillis(50));
                assertNull(status(cluster, CLIENT).reason());
            }
            assertEquals(last, status(cluster, "n1").lastIndex());
        }
    }

    @Test
    void aClientFollowsTheMembersWhenAllAreReplaced() {
        try (JournalCluster cluster = start()) {
            cluster.sim.await(cluster.write(CLIENT));
            cluster.sim.restart("n5");
            cluster.sim.restart("n6");
            cluster.await(
                    "five voters",
                    () -> status(cluster, "n5").members().stream()
                                    .filter(Member::voter)
                                    .count()
                            == 5);
            for (String id : MEMBERS) {
                cluster.administration("n5").change(List.of(MemberChange.remove(id)), Duration.ofSeconds(30));
                cluster.sim.stop(id);
            }

            cluster.await("the new members", () -> members(cluster, CLIENT).equals(List.of("n5", "n6")));
            cluster.awaitReady();
            assertEquals(2, cluster.sim.await(cluster.write(CLIENT)).length());
        }
    }

    @Test
    void aWriteThatTheActiveReleaseLacksIsRefusedUntilTheMembersHaveIt() {
        try (JournalCluster cluster = start()) {
            cluster.await("a release", () -> cluster.isActive("n1", Build.A));
            cluster.startClient(CLIENT, Build.C);
            cluster.sim.await(cluster.write(CLIENT));

            MusterException refused =
                    assertThrows(NotReadyException.class, () -> cluster.sim.await(cluster.newWrite(CLIENT)));
            assertEquals(Outcome.DEFINITE, refused.outcome());
            assertTrue(MEMBERS.stream().allMatch(id -> cluster.isActive(id, Build.A)));

            for (String id : MEMBERS) {
                cluster.deploy(id, Build.C);
                cluster.await(id, () -> cluster.isReady(id));
            }
            cluster.sim.await(cluster.newWrite(CLIENT));
            assertEquals(
                    List.of(Build.A, Build.C),
                    cluster.verify(MEMBERS).stream().map(Journal.Line::build).toList());
        }
    }

    @Test
    void aReadThatNeedsALargeCopyNamesTheRemedy() {
        try (JournalCluster cluster = start(5 << 20, Map.of("muster.release", ""))) {
            cluster.sim.await(cluster.read(CLIENT, Consistency.LINEARIZABLE, true));
            MusterException refused = assertThrows(
                    MusterException.class,
                    () -> cluster.sim.await(cluster.read(CLIENT, Consistency.LINEARIZABLE, false)));
            assertEquals("MUSTER-0652", refused.code());
        }
    }

    @Test
    void aClientRefusesToAdminister() {
        try (JournalCluster cluster = start()) {
            cluster.awaitReady();
            Administration administration = cluster.administration(CLIENT);
            List<Executable> calls = List.of(
                    () -> administration.change(List.of(MemberChange.remove("n1")), TIMEOUT),
                    () -> administration.replace("n1", "n5", "n5:9993", TIMEOUT),
                    () -> administration.stepDown(GROUP, TIMEOUT),
                    () -> administration.snapshot(GROUP, TIMEOUT),
                    () -> administration.backup(OutputStream.nullOutputStream(), TIMEOUT),
                    () -> administration.switchRelease(GROUP, TIMEOUT));
            for (Executable call : calls) {
                assertEquals(
                        "MUSTER-0654", assertThrows(MusterException.class, call).code());
            }
        }
    }
}
