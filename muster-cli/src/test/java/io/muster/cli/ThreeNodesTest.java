package io.muster.cli;

import static io.muster.cli.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.service.management.ManagementClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verbs that move members and leaders, checked in every group. */
@Tag("deep")
class ThreeNodesTest {
    @TempDir
    Path directory;

    private static void assertRole(TestCluster cluster, String id, Member.Role role) {
        MusterNode node = cluster.on("n1").node();
        for (String group : node.groups()) {
            assertEquals(
                    Optional.ofNullable(role),
                    node.glance(group).members().stream()
                            .filter(member -> member.id().equals(id))
                            .map(Member::role)
                            .findFirst(),
                    group);
        }
    }

    @Test
    void membersLeadersAndRestarts() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3").startAll();
                ManagementClient client =
                        new ManagementClient(List.of(cluster.urls().split(",", -1)), TestNode.ADMIN)) {
            MusterNode first = cluster.on("n1").node();
            cluster.muster("transfer", "n2");
            cluster.muster("transfer", "n2", "--group", "muster-locks");
            assertEquals(
                    List.of("n2", "n2"),
                    List.of(
                            first.glance("default").leaderId(),
                            first.glance("muster-locks").leaderId()));
            until(
                    "a follower shows the lag",
                    () -> client.members(null).stream().allMatch(member -> member.lag() == 0));
            cluster.on("n3").add("tea", 1);
            until(
                    "the load of all",
                    () -> client.load().size() == 3 && client.load().getLast().writes() > 0);
            cluster.muster("drain", "n2");
            MusterNode second = cluster.on("n2").node();
            assertEquals(
                    List.of(), second.groups().stream().filter(second::isLeader).toList());

            addPromoteAndRemove(cluster);

            String leader = first.glance("default").leaderId();
            List<String> restarted = new ArrayList<>();
            Path request = directory.resolve("restart");
            String command = "printf {node} > '%1$s.tmp' && mv '%1$s.tmp' '%1$s'".formatted(request);
            CompletableFuture<String> run =
                    CompletableFuture.supplyAsync(() -> cluster.muster("rolling-restart", "--exec", command));
            while (restarted.size() < 3) {
                until("a request", () -> Files.exists(request) || run.isDone());
                assertFalse(run.isDone(), run::join);
                String id = Files.readString(request);
                Files.delete(request);
                MusterNode node = cluster.on(id).node();
                assertEquals(
                        List.of(), node.groups().stream().filter(node::isLeader).toList());
                cluster.stop(id);
                restarted.add(id);
                cluster.start(id);
            }
            assertTrue(run.join().contains("all members have restarted"));
            assertEquals(List.of(3, leader), List.of(Set.copyOf(restarted).size(), restarted.getLast()));
            assertTrue(cluster.muster(MusterCli.FAILED, "rolling-restart", "--exec", "exit 9")
                    .err()
                    .contains("exited with 9"));
            assertEquals(2, cluster.on("n1").add("tea", 1));
        }
    }

    @Test
    void repairAndForcedRecovery() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3").startAll()) {
            cluster.on("n1").add("tea", 5);
            cluster.stop("n3");
            String data = cluster.data("n3").toString();
            try (Stream<Path> segments = Files.list(cluster.data("n3").resolve("log"))) {
                for (Path segment : segments.toList()) {
                    Files.delete(segment);
                }
            }
            assertTrue(cluster.muster(MusterCli.UNHEALTHY, "verify", data).out().contains("LOST"));
            assertEquals(
                    true,
                    ((Map<?, ?>) cluster.muster(0, "repair", data, "--json").json()).get("rejoins"));
            cluster.start("n3");
            cluster.awaitReady();
            assertEquals(6, cluster.on("n1").add("tea", 1));

            cluster.stop("n3");
            cluster.stop("n2");
            until(
                    "the quorum is lost",
                    () -> !cluster.on("n1").node().glance("default").ready());
            cluster.muster(MusterCli.UNHEALTHY, "status");
            cluster.stop("n1");
            cluster.muster("unsafe-new-cluster", cluster.data("n1").toString(), "n1 goes on alone");
            cluster.start("n1", "muster.peers", "n1=127.0.0.1:" + cluster.port("n1"));
            cluster.awaitReady();
            assertEquals(7, cluster.on("n1").add("tea", 1));
        }
    }

    private static void addPromoteAndRemove(TestCluster cluster) {
        cluster.muster("members", "add", "n4", "127.0.0.1:" + cluster.port("n4"), "--learner");
        assertRole(cluster, "n4", Member.Role.LEARNER);
        cluster.start("n4", "muster.bootstrap.join", "true", "muster.role", "learner");
        cluster.muster("members", "promote", "n4");
        assertRole(cluster, "n4", Member.Role.VOTER);
        assertTrue(cluster.muster(MusterCli.FAILED, "rolling-restart", "--exec", "true")
                .err()
                .contains("n4 answers at none"));
        cluster.muster("members", "demote", "n4");
        assertRole(cluster, "n4", Member.Role.LEARNER);
        cluster.muster("members", "remove", "n4");
        assertRole(cluster, "n4", null);
        cluster.stop("n4");
    }
}
