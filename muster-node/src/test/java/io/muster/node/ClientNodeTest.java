package io.muster.node;

import static io.muster.node.fixture.Cluster.GROUP;
import static io.muster.node.fixture.Cluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.DataDirectory;
import io.muster.DeploymentRejectedException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Journal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients in plain Java, on loopback sockets. */
@Tag("slow")
class ClientNodeTest {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    @TempDir
    Path directory;

    private final Journal copy = new Journal();

    private MusterNode.Builder client(String peers) {
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .property("muster.role", "client")
                .peers(peers)
                .handler(GROUP, copy);
    }

    private static String write(MusterNode node, String line) {
        byte[] result = node.group(GROUP)
                .call(line.getBytes(StandardCharsets.UTF_8), WriteOptions.of(TIMEOUT))
                .bytes();
        return new String(result, StandardCharsets.UTF_8);
    }

    private static void awaitReason(MusterNode node, String part) {
        Await.until(part, () -> String.valueOf(node.glance(GROUP).reason()).contains(part));
    }

    @Test
    void oneAddressAndTheSecretAreEnough() {
        try (Cluster cluster = Cluster.of(directory, 3).with("muster.auth.secret", SECRET)) {
            cluster.startFirst(3);
            Path unused = directory.resolve("client");
            try (MusterNode client = client(cluster.address(0))
                    .dataDirectory(unused)
                    .property("muster.auth.secret", SECRET)
                    .start()) {
                assertEquals("1", write(client, "a"));
                Await.until("readiness", () -> client.glance(GROUP).ready());
                cluster.stop(0);

                assertEquals("2", write(client, "b"));
                assertEquals(
                        List.of("a", "b"), client.group(GROUP).read(Consistency.LINEARIZABLE, TIMEOUT, copy::lines));
                assertFalse(Files.exists(unused));
            }
            Await.until(
                    "the member to forget it",
                    () -> cluster.get(1).node().metrics().get("muster_clients_connected") == 0);
        }
    }

    @Test
    void readinessSaysWhyTheMembersRefuseAClient() {
        try (Cluster cluster =
                Cluster.of(directory, 1).with("muster.auth.secret", SECRET).with("muster.clients.max", "0")) {
            cluster.start(0);
            String member = cluster.address(0);
            try (MusterNode plain = client(member).start();
                    MusterNode stranger = client(member)
                            .property("muster.auth.secret", SECRET)
                            .clusterName("other")
                            .start();
                    MusterNode surplus = client(member)
                            .property("muster.auth.secret", SECRET)
                            .start()) {
                awaitReason(plain, "TLS is required");
                awaitReason(stranger, "muster.cluster.name is");
                awaitReason(surplus, "raise muster.clients.max");
            }
        }
    }

    @Test
    void eachProcessHasItsOwnIdAndNeedsPeers() {
        try (MusterNode one = client("127.0.0.1:1").nodeId("web").start();
                MusterNode two = client("127.0.0.1:1").nodeId("web").start()) {
            assertTrue(one.id().startsWith("web~"), one.id());
            assertNotEquals(one.id(), two.id());
        }
        String message = assertThrows(
                        DeploymentRejectedException.class,
                        () -> MusterNode.builder()
                                .property("muster.role", "client")
                                .start())
                .getMessage();
        assertTrue(message.contains("a client needs members to call"), message);
    }

    @Test
    void aClientHaltsWhenItsMemberStartsAgainWithoutItsData() {
        try (Cluster cluster = Cluster.of(directory, 1)) {
            cluster.start(0);
            assertHalts(
                    cluster,
                    () -> cluster.with(
                            "muster.data.dir", directory.resolve("empty").toString()),
                    "is shorter");
        }
    }

    @Test
    void aClientHaltsWhenAnotherClusterTakesItsAddresses() {
        try (Cluster cluster = Cluster.of(directory, 1)) {
            cluster.start(0);
            assertHalts(
                    cluster,
                    () -> {
                        DataDirectory.at(cluster.data(0)).unsafeNewCluster("n1 goes on alone");
                    },
                    "belongs to cluster");
        }
    }

    @Test
    void aClientHaltsWhenAnEmptyClusterHasALaterTerm() {
        try (Cluster cluster = Cluster.of(directory, 1)) {
            // The second directory has a short log, and a later term than the first will have.
            cluster.with("muster.data.dir", directory.resolve("short").toString());
            for (int i = 0; i < 4; i++) {
                cluster.start(0).write("a");
                cluster.stop(0);
            }
            cluster.with("muster.data.dir", directory.resolve("long").toString());
            Cluster.Member member = cluster.start(0);
            for (int i = 0; i < 30; i++) {
                member.write("b");
            }
            try (MusterNode client = client(cluster.address(0)).start()) {
                Await.until("readiness", () -> client.glance(GROUP).ready());
                cluster.stop(0);
                cluster.with("muster.data.dir", directory.resolve("short").toString());
                cluster.start(0);
                Await.until("the halt", () -> client.glance(GROUP).failure() != null);
                assertTrue(client.glance(GROUP).failure().startsWith("MUSTER-0653"));
            }
        }
    }

    @Test
    void aClientProbesAClusterWithoutALeaderLessAndLessOften() {
        try (Cluster cluster = Cluster.of(directory, 3).formed(3);
                MusterNode alone =
                        MusterNode.start(cluster.config(0), Map.of(GROUP, new Journal()), 0, cluster.storage)) {
            long began = System.nanoTime();
            try (MusterNode client = client(cluster.address(0)).start()) {
                // One connection stays, and six probes have five pauses between them.
                Await.until("the probes", () -> alone.metrics().get("muster_transport_accepted_total") >= 7);
                long first = client.config().timing().heartbeatInterval().toNanos();
                assertTrue(System.nanoTime() - began >= (1 + 2 + 4 + 8 + 16) * first);
            }
        }
    }

    @Test
    void copiesForClientsAreSavedOnTheThreadThatAppliesCommands() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        Journal state = new Journal() {
            @Override
            public byte[] apply(byte[] command, ApplyContext context) {
                threads.add(Thread.currentThread());
                return super.apply(command, context);
            }

            @Override
            public void save(OutputStream out) throws IOException {
                if (applied() > 0) {
                    threads.add(Thread.currentThread());
                }
                super.save(out);
            }
        };
        try (Cluster ports = Cluster.of(directory, 1);
                MusterNode member = MusterNode.builder()
                        .preset(Preset.TESTING)
                        .nodeId("n1")
                        .port(ports.config(0).node().port())
                        .property("muster.data.dir", "memory:")
                        .handler(GROUP, state)
                        .start();
                MusterNode client = client(ports.address(0)).start()) {
            for (int i = 1; i <= 20; i++) {
                write(member, "a");
                assertEquals(
                        i,
                        client.group(GROUP)
                                .read(Consistency.LINEARIZABLE, TIMEOUT, copy::lines)
                                .size());
            }
            assertEquals(1, threads.size(), threads::toString);
        }
    }

    private void assertHalts(Cluster cluster, Runnable whileStopped, String evidence) {
        try (MusterNode client = client(cluster.address(0)).start()) {
            // A restart raises the term, and the client carries on.
            for (int i = 0; i < 2; i++) {
                cluster.stop(0);
                cluster.start(0);
                write(client, "a");
            }
            // A write can return before the leader's first report, from which the client learns the log's length.
            long term = cluster.leader().status().term();
            Await.until("the report", () -> client.glance(GROUP).term() == term);
            cluster.stop(0);
            whileStopped.run();
            cluster.start(0);

            Await.until("the halt", () -> client.glance(GROUP).failure() != null);
            String failure = client.glance(GROUP).failure();
            assertTrue(failure.startsWith("MUSTER-0653") && failure.contains(evidence), failure);
        }
    }
}
