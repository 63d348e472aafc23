package io.muster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.ScaledTimeout;
import io.muster.testing.scale.Timeouts;
import io.muster.transport.LoopbackTransports.Member;
import io.muster.wire.ClusterId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests outgoing connections: reconnects, name resolution, and addresses without a node id. */
@ScaledTimeout(seconds = 60)
@Tag("slow")
class DialTest {
    private final LoopbackTransports transports = new LoopbackTransports();

    @AfterEach
    void close() {
        transports.close();
    }

    private static TransportConfig config(String nodeId, int port, long incarnation) {
        return TransportConfig.of(
                "127.0.0.1",
                port,
                new LocalNode(nodeId, LoopbackTransports.CLUSTER, List.of(), "test", incarnation, 0));
    }

    @Test
    void aNodeReconnectsAfterItsPeerRestarts() {
        // n2 has the smaller key and dials.
        Member n2 = transports.start("n2");
        Member n1 = transports.start("n1");
        transports.connectAll();
        int port = n1.transport.port();
        transports.stop(n1);
        transports.until(() -> n2.stats().refusals(DisconnectReason.UNREACHABLE) > 3, "tries while nobody listens");
        Member reborn = transports.start(config("n1", port, 2), Resolver.SYSTEM);
        reborn.transport.peers(List.of(n2.address()));
        transports.until(() -> n2.sees(reborn) && reborn.sees(n2), "connected again");
        List<String> control =
                n2.facts.stream().filter(fact -> !fact.startsWith("calls")).toList();
        assertEquals(List.of("connected n1", "disconnected n1 STOPPING", "connected n1"), control);
    }

    @Test
    void theDelayBetweenReconnectAttemptsGrowsUpToAMaximum() {
        Member n2 = transports.start("n2");
        n2.transport.peers(List.of(PeerAddress.of("n1", "127.0.0.1", 1)));
        for (int i = 0; i < 600; i++) {
            transports.pass(Duration.ofMillis(100));
            transports.turn();
        }
        // A minute, two lanes, refused at once: more often than every 2 s, less often than every 50 ms.
        long tries = n2.stats().refusals(DisconnectReason.UNREACHABLE);
        assertTrue(tries > 60 && tries < 1200, tries + " tries");
    }

    @Test
    void aPeersHostNameIsResolvedAgainForEachConnectionAttempt() throws UnknownHostException {
        Loopback.assume(3);
        AtomicReference<String> where = new AtomicReference<>("127.0.0.3");
        AtomicInteger asked = new AtomicInteger();
        Resolver resolver = host -> {
            asked.incrementAndGet();
            assertEquals("peer.example", host);
            return List.of(InetAddress.getByName(where.get()));
        };
        Member n1 = transports.start("n1");
        Member n2 = transports.start(config("n2", 0, 1), resolver);
        n1.transport.peers(List.of(n2.address()));
        n2.transport.peers(List.of(PeerAddress.of("n1", "peer.example", n1.transport.port())));
        // n1 listens on 127.0.0.1 only.
        transports.until(() -> n2.stats().refusals(DisconnectReason.UNREACHABLE) > 1, "nobody at the old address");
        where.set("127.0.0.1");
        transports.until(() -> n2.sees(n1), "found at the new address");
        assertTrue(asked.get() >= 3, asked.get() + " look-ups");
    }

    @Test
    void anUnresolvableHostNameIsRetried() {
        AtomicInteger asked = new AtomicInteger();
        Resolver resolver = host -> {
            if (asked.incrementAndGet() <= 4) {
                throw new UnknownHostException(host);
            }
            return List.of(InetAddress.getLoopbackAddress());
        };
        Member n1 = transports.start("n1");
        Member n2 = transports.start(config("n2", 0, 1), resolver);
        n1.transport.peers(List.of(n2.address()));
        n2.transport.peers(List.of(PeerAddress.of("n1", "peer.example", n1.transport.port())));
        transports.until(() -> n2.sees(n1), "connected once the name exists");
        assertTrue(n2.stats().refusals(DisconnectReason.UNRESOLVED) >= 4);
    }

    @Test
    void aHungResolverDoesNotBlockOtherPeers() {
        CountDownLatch hung = new CountDownLatch(1);
        AtomicInteger asked = new AtomicInteger();
        Resolver resolver = host -> {
            try {
                asked.incrementAndGet();
                assertTrue(hung.await(Timeouts.scale(1), TimeUnit.MINUTES));
            } catch (InterruptedException e) {
                throw new UnknownHostException("interrupted");
            }
            return List.of(InetAddress.getLoopbackAddress());
        };
        Member n1 = transports.start("n1");
        Member n3 = transports.start("n3");
        Member n2 = transports.start(config("n2", 0, 1), resolver);
        n1.transport.peers(List.of(n2.address()));
        n3.transport.peers(List.of(n2.address()));
        n2.transport.peers(List.of(PeerAddress.of("n1", "peer.example", n1.transport.port()), n3.address()));
        transports.until(() -> n2.sees(n3), "the peer with a literal address connected");
        transports.until(
                () -> {
                    transports.pass(Duration.ofMillis(200));
                    return n2.stats().refusals(DisconnectReason.UNRESOLVED) >= 6;
                },
                "gives up waiting, and waits again");
        assertEquals(2, asked.get(), "never a second look-up while one runs");
        hung.countDown();
        transports.until(() -> n2.sees(n1), "connected with the late answer");
    }

    @Test
    void aNodeTriesTheNextIpAddressOfAHostNameIfTheFirstIsUnreachable() {
        Loopback.assume(9);
        Resolver resolver =
                host -> List.of(InetAddress.getByAddress(new byte[] {127, 0, 0, 9}), InetAddress.getLoopbackAddress());
        Member n1 = transports.start("n1");
        Member n2 = transports.start(config("n2", 0, 1), resolver);
        n1.transport.peers(List.of(n2.address()));
        n2.transport.peers(List.of(PeerAddress.of("n1", "peer.example", n1.transport.port())));
        transports.until(() -> n2.sees(n1), "the second address used");
    }

    @Test
    void aNodeReconnectsToAPeerAtThePeersNewAddress() {
        Member n2 = transports.start("n2");
        Member n1 = transports.start("n1");
        transports.connectAll();
        transports.stop(n1);
        Member moved = transports.start(config("n1", 0, 2), Resolver.SYSTEM);
        moved.transport.peers(List.of(n2.address()));
        n2.transport.peers(List.of(moved.address()));
        transports.until(() -> n2.sees(moved), "connected at the new port");
    }

    @Test
    void anAddressWithTheWrongNodeIsRetriedUntilTheRightOneAnswers() {
        Member n2 = transports.start("n2");
        Member n3 = transports.start("n3");
        int port = n3.transport.port();
        n2.transport.peers(List.of(PeerAddress.of("n1", "127.0.0.1", port)));
        for (int i = 0; i < 200; i++) {
            transports.pass(Duration.ofMillis(100));
            transports.turns(5);
        }
        // 20 seconds, two lanes, 1 to 2 seconds between tries.
        long tries = n2.stats().refusals(DisconnectReason.WRONG_NODE);
        assertTrue(tries >= 10 && tries <= 42, tries + " tries");
        transports.stop(n3);
        Member n1 = transports.start(config("n1", port, 1), Resolver.SYSTEM);
        n1.transport.peers(List.of(n2.address()));
        transports.until(
                () -> {
                    transports.pass(Duration.ofMillis(50));
                    return n2.sees(n1) && n1.sees(n2);
                },
                "connected without any change at n2");
    }

    @Test
    void aNodeGivenOnlyAHostAndPortLearnsThePeersNodeIdByConnecting() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        List<PeerAddress> bare = List.of(
                PeerAddress.unnamed("127.0.0.1", n1.transport.port()),
                PeerAddress.unnamed("127.0.0.1", n2.transport.port()));
        n1.transport.peers(bare);
        n2.transport.peers(bare);
        String first = "identified 127.0.0.1:" + n1.transport.port() + " n1";
        String second = "identified 127.0.0.1:" + n2.transport.port() + " n2";
        transports.until(
                () -> n1.facts.containsAll(List.of(first, second)) && n2.facts.containsAll(List.of(first, second)),
                "both know both, themselves included");
        transports.turns(50);
        assertEquals(2, n1.facts.size(), n1.facts.toString());
        transports.introduce();
        transports.until(() -> n1.sees(n2) && n2.sees(n1), "connected once they are named");
    }

    /** A joining node probes until it is a member, so an unchanged list must cause another probe. */
    @Test
    void aPeerWithAnUnknownIdIsProbedEachTimeThePeerListIsSet() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        List<PeerAddress> bare = List.of(PeerAddress.unnamed("127.0.0.1", n2.transport.port()));
        n1.transport.peers(bare);
        transports.until(() -> n1.facts.size() == 1, "answered");
        n1.transport.peers(bare);
        transports.until(() -> n1.facts.size() == 2, "and again");
    }

    @Test
    void aNodeRefusesANodeIdQueryFromAnotherCluster() {
        Member n1 = transports.start("n1");
        Member other = transports.start(
                TransportConfig.of(
                        "127.0.0.1", 0, new LocalNode("n2", LoopbackTransports.CLUSTER, List.of(), "other", 1, 0)),
                Resolver.SYSTEM);
        n1.transport.peers(List.of(PeerAddress.unnamed("127.0.0.1", other.transport.port())));
        transports.until(() -> n1.stats().refusals(DisconnectReason.WRONG_CLUSTER) > 0, "refused");
        assertTrue(n1.facts.isEmpty(), n1.facts.toString());
    }

    @Test
    void aNodeWithoutAClusterIdLearnsAMembersNodeIdButIsRefusedAsAPeer() {
        Member n1 = transports.start("n1");
        Member fresh = transports.start(
                TransportConfig.of("127.0.0.1", 0, new LocalNode("n2", ClusterId.UNKNOWN, List.of(), "test", 1, 0)),
                Resolver.SYSTEM);
        n1.transport.peers(List.of(fresh.address()));
        fresh.transport.peers(List.of(PeerAddress.unnamed("127.0.0.1", n1.transport.port()), n1.address()));
        transports.until(() -> !fresh.facts.isEmpty(), "identified");
        transports.until(() -> fresh.stats().refusals(DisconnectReason.STARTING) > 0, "but not joined");
        assertEquals(List.of("identified 127.0.0.1:" + n1.transport.port() + " n1"), fresh.facts);
    }

    @Test
    void ipAddressLiteralsAreNotPassedToTheResolver() {
        assertNotNull(Dialler.literal("127.0.0.1"));
        assertNotNull(Dialler.literal("::1"));
        assertNotNull(Dialler.literal("255.249.199.0"));
        for (String name : List.of("localhost", "256.1.1.1", "1.2.3", "1.2.3.4.5", "1.2.3.4.", "a:b:c")) {
            assertNull(Dialler.literal(name), name);
        }
    }
}
