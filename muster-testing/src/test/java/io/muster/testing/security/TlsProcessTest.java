package io.muster.testing.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS between three real processes with the production preset, connected through proxies. */
@Tag("deep")
class TlsProcessTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration TIMEOUT = Timeouts.seconds(60);
    private static final String PLANTED = "planted-value-4711";

    @TempDir
    Path directory;

    private ProcessCluster cluster;

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private void configure(String id, Map<String, String> keys) throws IOException {
        Files.write(
                directory.resolve(id + ".properties"),
                keys.entrySet().stream().map(Object::toString).toList());
    }

    private Path files(String id) {
        return directory.resolve(id + "-credentials");
    }

    private Traffic start() {
        cluster = ProcessCluster.start(
                3,
                directory,
                List.of(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Dmuster.node.id={id}",
                        "-Dmuster.node.port={port}",
                        "-Dmuster.peers={peers}",
                        "-Dmuster.node.advertise={advertise}",
                        "-Dmuster.data.dir={data}",
                        "-Dmuster.log.segment-size=2MiB",
                        "-Dmuster.limits.command-size=256KiB",
                        LastValueService.class.getName(),
                        "{http}",
                        "{data}.properties"));
        Traffic traffic = new Traffic(cluster.links());
        cluster.awaitReady();
        return traffic;
    }

    private long metric(NodeProcess node, String name) {
        Answer answer = node.http().get("/" + name);
        return answer.ok() ? Long.parseLong(answer.body()) : 0;
    }

    private void write(String id, String value) {
        Answer answer = cluster.node(id).http().put("/write", value);
        assertTrue(answer.ok(), answer::toString);
    }

    private void replicate(String value) {
        write("n1", value);
        cluster.nodes()
                .forEach(node -> Await.until(
                        node + " has the value",
                        TIMEOUT,
                        () -> node.http().get("/last").body().equals(value)));
    }

    /** Restarts the third node with other credentials, and checks that a later write does not reach it. */
    private void assertExcluded(String reason, Map<String, String> keys) throws IOException {
        NodeProcess third = cluster.node("n3");
        third.kill();
        configure("n3", keys);
        write("n1", "written without " + reason);
        LongSupplier rejections = () -> cluster.others(third).stream()
                .mapToLong(node -> metric(node, reason))
                .sum();
        long before = rejections.getAsLong();
        third.start();
        Await.until(
                "the node is rejected repeatedly: " + reason,
                TIMEOUT,
                () -> rejections.getAsLong() >= before + 4 && third.status().ok());
        assertEquals(0, metric(third, "muster_transport_established_total"));
        assertNotEquals("written without " + reason, third.http().get("/last").body());
    }

    private interface Step {
        void apply(String id) throws Exception;
    }

    /** Runs each credential rotation step on all nodes under write load, and asserts that no write fails. */
    private void rotateUnderLoad(Step... steps) throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        AtomicLong written = new AtomicLong();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Void>> writers = IDS.stream()
                    .map(id -> CompletableFuture.runAsync(
                            () -> {
                                while (running.get()) {
                                    write(id, PLANTED + written.incrementAndGet());
                                }
                            },
                            threads))
                    .toList();
            try {
                for (int i = 0; i < steps.length; i++) {
                    for (String id : IDS) {
                        steps[i].apply(id);
                    }
                    int reloads = i + 1;
                    cluster.nodes()
                            .forEach(node -> Await.until(
                                    node + " reloads",
                                    TIMEOUT,
                                    () -> metric(node, "muster_tls_reloads_total") >= reloads));
                }
                // The last step drops the credentials with which the first connections were made.
                cluster.nodes()
                        .forEach(node -> Await.until(
                                node + " reconnects",
                                TIMEOUT,
                                () -> metric(node, "muster_transport_established_total") >= 8));
                long before = written.get();
                Await.until(
                        "the writes go on",
                        TIMEOUT,
                        () -> written.get() > before + 20 || writers.stream().anyMatch(CompletableFuture::isDone));
            } finally {
                running.set(false);
            }
            writers.forEach(CompletableFuture::join);
        }
        replicate("after the rotation");
    }

    @Test
    void aClusterWithASharedSecretEncryptsTrafficSurvivesRotationAndRejectsOutsiders() throws Exception {
        for (String id : IDS) {
            configure(
                    id,
                    Map.of("muster.auth.secret-file", TestCa.replace(files(id).resolve("secret"), TlsTest.SECRET)));
        }
        Traffic traffic = start();
        replicate(PLANTED);
        rotateUnderLoad(
                id -> TestCa.replace(files(id).resolve("secret"), TlsTest.SECRET + "\n" + TlsTest.OTHER),
                id -> TestCa.replace(files(id).resolve("secret"), TlsTest.OTHER + "\n" + TlsTest.SECRET),
                id -> TestCa.replace(files(id).resolve("secret"), TlsTest.OTHER));
        assertExcluded(
                "untrusted",
                Map.of("muster.auth.secret", TlsTest.SECRET, "muster.auth.secondary-secret", TlsTest.OTHER));
        assertExcluded("tls_required", Map.of());
        assertTrue(traffic.bytes() > 10_000);
        assertFalse(traffic.contains(PLANTED));
        for (NodeProcess node : cluster.nodes()) {
            String shown = Files.readString(node.output()) + node.status().body();
            assertFalse(shown.contains(TlsTest.SECRET) || shown.contains(TlsTest.OTHER));
        }
    }

    @Test
    void aClusterWithCertificatesEncryptsTrafficSurvivesRotationAndRejectsOutsiders() throws Exception {
        TestCa old = new TestCa("old");
        TestCa ca = new TestCa("new");
        for (String id : IDS) {
            configure(id, old.issue(id, "RSA", TestCa.YEAR).write(files(id), old));
        }
        Traffic traffic = start();
        replicate(PLANTED);
        String root = TestCa.pem("CERTIFICATE", ca.root.getEncoded());
        rotateUnderLoad(
                id -> TestCa.replace(
                        files(id).resolve("ca.pem"), root + TestCa.pem("CERTIFICATE", old.root.getEncoded())),
                id -> TestCa.replace(
                        files(id).resolve("node.pem"),
                        Files.readString(
                                Path.of(ca.issue(id).write(files("next"), ca).get("muster.tls.key")))),
                id -> TestCa.replace(files(id).resolve("ca.pem"), root));
        assertExcluded("untrusted", old.issue("n3").write(files("wrong-ca"), old, ca));
        assertExcluded(
                "certificate_expired", ca.issue("n3", "EC", Duration.ofDays(-1)).write(files("expired"), ca));

        Map<String, String> ofSecond = ca.issue("n2").write(files("second"), ca);
        NodeProcess third = cluster.node("n3");
        third.kill();
        configure("n3", ofSecond);
        third.start();
        assertTrue(third.ended(TIMEOUT) && third.printed().contains("not for node 'n3'"), third::printed);
        assertFalse(Probe.answered(cluster.node("n1").clusterPort(), "n3", Probe.config("n2", ofSecond)));
        assertEquals(1, metric(cluster.node("n1"), "wrong_certificate"));
        assertFalse(traffic.contains(PLANTED));
    }

    @Test
    void withoutCredentialsWrittenValuesAreVisibleOnTheWire() throws IOException {
        for (String id : IDS) {
            configure(id, Map.of());
        }
        Traffic traffic = start();
        replicate(PLANTED);
        assertTrue(traffic.contains(PLANTED));
    }
}
