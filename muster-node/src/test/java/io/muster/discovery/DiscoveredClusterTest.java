package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Refused;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.testing.scale.Timeouts;
import io.muster.transport.PeerAddress;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes form a cluster through each kind of discovery, and again after all have moved to other ports. */
@Tag("deep")
@ScaledTimeout(seconds = 120)
class DiscoveredClusterTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);

    @TempDir
    Path directory;

    private final List<MusterNode> nodes = new ArrayList<>();
    private volatile List<String> addresses = List.of();

    @AfterEach
    void stop() {
        nodes.forEach(MusterNode::close);
        nodes.clear();
    }

    private List<Integer> ports() {
        return addresses.stream()
                .map(address -> PeerAddress.parse("", address).port())
                .toList();
    }

    private MusterNode.Builder node(int index) {
        AtomicInteger count = new AtomicInteger();
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n" + index)
                .host("127.0.0.1")
                .port(ports().get(index))
                .dataDirectory(directory.resolve("n" + index))
                .electionTimeout(Duration.ofSeconds(1))
                .property("muster.log.segment-size", "2MiB")
                .property("muster.limits.command-size", "256KiB")
                .property("muster.disk.low-watermark", "0%")
                .property("muster.bootstrap.expect", "3")
                .property("muster.tls.mode", "off")
                .property("muster.discovery.poll-interval", "200ms")
                .handler("default", (command, context) -> new byte[] {(byte) count.incrementAndGet()});
    }

    private void chooseAddresses() {
        addresses = IntStream.range(0, 3)
                .mapToObj(Cluster.of(directory, 3)::address)
                .toList();
    }

    private static int increment(MusterNode node) {
        node.awaitLeader(TIMEOUT);
        return node.group("default").call(new byte[1], WriteOptions.of(TIMEOUT)).bytes()[0];
    }

    private void formAndMove(UnaryOperator<MusterNode.Builder> discovery, Executable publish) throws Throwable {
        int writes = 0;
        for (int round = 0; round < 2; round++) {
            List<String> before = addresses;
            chooseAddresses();
            assertTrue(Collections.disjoint(before, addresses));
            IntStream.range(0, 3)
                    .forEach(index -> nodes.add(discovery.apply(node(index)).start()));
            publish.execute();
            for (MusterNode node : nodes) {
                assertEquals(++writes, increment(node));
                Await.until("it counts the addresses", () -> node.metrics().get("muster_discovery_addresses") == 3);
            }
            stop();
        }
    }

    @Test
    void aClusterFormsThroughSrvRecords() throws Throwable {
        try (NameServer server = new NameServer()) {
            formAndMove(
                    node -> node.property("muster.discovery.srv", "_muster._tcp.test")
                            .property("muster.discovery.srv-server", server.address()),
                    () -> server.ports = ports());
        }
    }

    @Test
    void nodesFormAClusterFromAddressesListedInAFile() throws Throwable {
        Path file = directory.resolve("peers");
        formAndMove(
                node -> node.property("muster.discovery.file", file.toString()), () -> Files.write(file, addresses));
    }

    @Test
    void aClusterFormsThroughMulticast() throws Throwable {
        InetSocketAddress group = MulticastDiscoveryTest.group();
        formAndMove(
                node -> node.property("muster.discovery.multicast", group.getHostString() + ":" + group.getPort())
                        .property("muster.discovery.multicast-interface", "lo"),
                () -> {});
        // This bind fails while a node still has its socket.
        new DatagramSocket(group).close();
    }

    @Test
    void aClusterFormsThroughACustomDiscoveryThatFailsIntermittently() throws Throwable {
        formAndMove(
                node -> {
                    AtomicInteger calls = new AtomicInteger();
                    return node.discovery(self -> {
                        if (calls.getAndIncrement() % 2 == 0) {
                            throw new AssertionError("registry down");
                        }
                        return addresses;
                    });
                },
                () -> {});
    }

    @Test
    void aThreeNodeClusterElectsNoFirstLeaderUntilAllNodesAreAuthenticated() {
        AtomicBoolean admitted = new AtomicBoolean();
        chooseAddresses();
        for (int index = 0; index < 3; index++) {
            nodes.add(node(index)
                    .discovery(self -> addresses)
                    .property("muster.tls.mode", "auto")
                    .property("muster.auth.secret", "0123456789abcdef".repeat(2))
                    .authenticator(peer -> admitted.get() || !peer.nodeId().equals("n2")
                            ? new Accepted(Instant.MAX, Map.of("id", List.of(peer.nodeId())))
                            : new Refused("not enrolled"))
                    .start());
        }
        for (MusterNode node : nodes) {
            Await.until("it names the refusal", () -> node.status().reason().matches(".*MUSTER-0728.*not enrolled.*"));
            assertEquals(Optional.empty(), node.leader());
        }
        admitted.set(true);
        assertEquals(1, increment(nodes.getLast()));
        Await.until("it has the claims", () -> nodes.getFirst().claims("n2").equals(Map.of("id", List.of("n2"))));
    }
}
