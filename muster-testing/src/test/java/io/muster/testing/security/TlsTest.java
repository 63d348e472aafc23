package io.muster.testing.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.WriteOptions;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.proxy.Links;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS between in-process nodes on loopback sockets. */
@Tag("slow")
class TlsTest {
    static final String SECRET = "first-0123456789abcdef0123456789abcdef";
    static final String OTHER = "other-0123456789abcdef0123456789abcdef";
    private static final Map<String, String> SECURED = Map.of("muster.auth.secret", SECRET);
    private static final String PLANTED = "planted-value-4711";

    @TempDir
    Path directory;

    private final List<FreePort> ports =
            Stream.generate(FreePort::lease).limit(3).toList();
    private final Map<Integer, MusterNode> nodes = new TreeMap<>();

    @AfterEach
    void stop() {
        nodes.values().forEach(MusterNode::close);
        ports.forEach(FreePort::close);
    }

    private int port(int node) {
        return ports.get(node - 1).number();
    }

    private MusterNode start(int number, Map<String, String> keys, String peers) {
        MusterNode.Builder builder = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n" + number)
                .host("127.0.0.1")
                .port(port(number))
                .dataDirectory(directory.resolve("n" + number))
                .property("muster.log.segment-size", "2MiB")
                .property("muster.limits.command-size", "256KiB")
                .property("muster.disk.low-watermark", "0%")
                .property("muster.limits.handshake-timeout", "20s")
                .handler("default", (command, context) -> command);
        if (!peers.isEmpty()) {
            builder.peers(peers);
        }
        keys.forEach(builder::property);
        nodes.put(number, builder.start());
        return nodes.get(number);
    }

    private static void write(MusterNode node, String text) {
        node.awaitLeader(Probe.TIMEOUT);
        byte[] command = text.getBytes(StandardCharsets.UTF_8);
        assertArrayEquals(
                command,
                node.group("default")
                        .call(command, WriteOptions.of(Probe.TIMEOUT))
                        .bytes());
    }

    private void assertRejected(String reason, String claimedId, MusterConfig credentials) {
        String counter = "muster_handshake_refused_total{reason=\"" + reason + "\"}";
        long before = nodes.get(1).metrics().get(counter);
        assertFalse(Probe.answered(port(1), claimedId, credentials), reason);
        Await.until(
                "the node counts " + reason,
                Probe.TIMEOUT,
                () -> nodes.get(1).metrics().get(counter) > before);
    }

    @Test
    void aNodeAcceptsOnlyPeersThatKnowTheSharedSecret() {
        MusterNode node = start(1, SECURED, "");
        assertTrue(Probe.answered(port(1), "x", Probe.config("x", SECURED)));
        assertRejected("tls_required", "x", Probe.config("x", Map.of()));
        // The probe accepts the node, so the rejection is the node's.
        assertRejected(
                "untrusted",
                "x",
                Probe.config("x", Map.of("muster.auth.secret", OTHER, "muster.auth.secondary-secret", SECRET)));
        assertNull(node.status().warning());
    }

    @Test
    void aNodeWithoutTlsCannotTalkToOneThatRequiresTls() {
        MusterNode plain = start(1, Map.of("muster.preset", "production"), "");
        assertNull(plain.status().warning());
        assertRejected("bad_magic", "x", Probe.config("x", SECURED));
        assertTrue(Probe.answered(
                port(1), "x", Probe.config("x", Map.of("muster.auth.secret", SECRET, "muster.tls.mode", "optional"))));
    }

    @Test
    void clientsShareTheCertificateOfTheirName() throws Exception {
        TestCa ca = new TestCa("cluster");
        start(1, ca.issue("n1").write(directory.resolve("own"), ca), "");
        Map<String, String> keys = new TreeMap<>(ca.issue("web").write(directory.resolve("web"), ca));
        keys.putAll(Map.of("muster.role", "client", "muster.node.id", "web"));

        write(start(2, keys, "127.0.0.1:" + port(1)), "first");
        write(start(3, keys, "127.0.0.1:" + port(1)), "second");

        assertRejected(
                "wrong_certificate",
                "other~1",
                Probe.config("web", ca.issue("web").write(directory.resolve("probe"), ca)));
    }

    @Test
    void aNodeAcceptsAPeerOnlyIfItsCertificateIsValidForItsNodeId() throws Exception {
        TestCa ca = new TestCa("cluster");
        MusterNode node = start(1, ca.issue("n1", "EC", Duration.ofDays(10)).write(directory.resolve("own"), ca), "");
        Path files = directory.resolve("probe");
        assertTrue(
                Probe.answered(port(1), "n2", Probe.config("n2", ca.issue("n2").write(files, ca))));
        assertRejected(
                "wrong_certificate", "n3", Probe.config("n2", ca.issue("n2").write(files, ca)));
        assertRejected(
                "untrusted",
                "n2",
                Probe.config("n2", new TestCa("cluster").issue("n2").write(files, ca)));
        assertRejected(
                "certificate_expired",
                "n2",
                Probe.config("n2", ca.issue("n2", "EC", Duration.ofDays(-1)).write(files, ca)));
        assertTrue(node.status().warning().startsWith("MUSTER-0723"));
        assertEquals(9, (node.metrics().get("muster_tls_certificate_expiry_seconds") - 1) / 86_400);
    }

    @Test
    void aNodeKeepsServingAfterReceivingMalformedTlsRecords() throws IOException {
        MusterNode node = start(1, SECURED, "");
        Random random = new Random(1);
        for (int length : new int[] {0, 1, 300, 16_384, 20_000, 65_535}) {
            byte[] record = new byte[5 + length];
            random.nextBytes(record);
            ByteBuffer.wrap(record).put(new byte[] {0x16, 3, 3}).putShort((short) length);
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(1))) {
                socket.getOutputStream().write(record);
            } catch (SocketException closedEarly) {
                assertTrue(length > 16_384, closedEarly::toString);
            }
        }
        assertTrue(Probe.answered(port(1), "x", Probe.config("x", SECURED)));
        Await.until(
                "all connections are closed",
                Probe.TIMEOUT,
                () -> node.metrics().get("muster_transport_connections") == 0);
        write(node, "still running");
    }

    @Test
    @Tag("deep")
    void aClusterFormedFromPeerAddressesWithASharedSecretSendsNoPlaintext() {
        LinkedHashMap<String, Integer> targets = new LinkedHashMap<>();
        List.of(1, 2).forEach(i -> targets.put("n" + i, port(i)));
        try (Links links = new Links(targets)) {
            Traffic traffic = new Traffic(links);
            for (int i : List.of(1, 2)) {
                Map<String, String> keys = Map.of(
                        "muster.auth.secret",
                        SECRET,
                        "muster.node.advertise",
                        "127.0.0.1:" + links.port("n" + (3 - i), "n" + i));
                start(i, keys, "127.0.0.1:" + links.port("n1", "n2") + ",127.0.0.1:" + links.port("n2", "n1"));
            }
            nodes.values().forEach(node -> write(node, PLANTED));
            byte[] large = PLANTED.repeat(50_000).getBytes(StandardCharsets.UTF_8);
            var _ = nodes.get(2).requests().serve("echo", CompletableFuture::completedFuture);
            List<CompletableFuture<byte[]>> echoes = Stream.generate(
                            () -> nodes.get(1).requests().send("n2", "echo", large, Probe.TIMEOUT))
                    .limit(4)
                    .toList();
            echoes.forEach(echo -> assertArrayEquals(large, echo.join()));
            assertTrue(traffic.bytes() > 8L * large.length);
            assertFalse(traffic.contains(PLANTED) || traffic.contains(SECRET) || traffic.contains("MUSTER"));
            nodes.values().forEach(MusterNode::close);
        }
    }

    @Test
    @Tag("deep")
    void anUnencryptedClusterMovesToTlsInTwoRollingRestarts() {
        String peers = "n1=127.0.0.1:" + port(1) + ",n2=127.0.0.1:" + port(2) + ",n3=127.0.0.1:" + port(3);
        List.of(1, 2, 3).forEach(i -> start(i, Map.of(), peers));
        for (String mode : List.of("optional", "auto")) {
            for (int i = 1; i <= 3; i++) {
                nodes.values().forEach(node -> write(node, "before a restart"));
                nodes.get(i).close();
                MusterNode restarted = start(i, Map.of("muster.auth.secret", SECRET, "muster.tls.mode", mode), peers);
                Await.until(
                        "all are connected",
                        Probe.TIMEOUT,
                        () -> nodes.values().stream()
                                .allMatch(node -> node.metrics().get("muster_members_healthy") == 3));
                assertEquals(mode.equals("optional"), restarted.status().warning() != null);
            }
        }
        nodes.values().forEach(node -> write(node, "afterwards"));
        assertRejected("tls_required", "x", Probe.config("x", Map.of()));
    }

    @Test
    @Tag("deep")
    void aNodeIgnoresAnInvalidSecretFileButDropsPeersOnceTheSecretChanges() throws IOException {
        Path file = directory.resolve("secrets/secret");
        String peers = "n1=127.0.0.1:" + port(1) + ",n2=127.0.0.1:" + port(2);
        MusterNode node = start(1, Map.of("muster.auth.secret-file", TestCa.replace(file, SECRET + "\r\n")), peers);
        start(2, SECURED, peers);
        write(node, "both have the secret");
        TestCa.replace(file, "truncated");
        Await.until(
                "the node reports the file",
                Probe.TIMEOUT,
                () -> String.valueOf(node.status().warning()).startsWith("MUSTER-0722"));
        assertFalse(node.status().warning().contains("truncated"));
        write(node, "the old secret still holds");
        TestCa.replace(file, OTHER);
        Await.until(
                "the peer is disconnected", Probe.TIMEOUT, () -> node.metrics().get("muster_members_healthy") == 1);
        Await.until("the warning ends", Probe.TIMEOUT, () -> node.status().warning() == null);
    }
}
