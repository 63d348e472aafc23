package io.muster.transport;

import static io.muster.transport.RawClient.greeting;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.ScaledTimeout;
import io.muster.transport.LoopbackTransports.Member;
import io.muster.wire.ClusterId;
import io.muster.wire.FrameKind;
import io.muster.wire.Hello;
import io.muster.wire.HelloCodec;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which peers are admitted, what rejected peers are told, and that other connections are unaffected. */
@ScaledTimeout(seconds = 60)
@Tag("slow")
class HandshakeTest {
    private final LoopbackTransports transports = new LoopbackTransports();
    private Member n1 = transports.start(config(0), Resolver.SYSTEM);
    private Member n3 = transports.start("n3");

    private static TransportConfig config(long schema) {
        return LoopbackTransports.config(new LocalNode("n1", LoopbackTransports.CLUSTER, List.of(), "test", 1, schema));
    }

    @BeforeEach
    void connect() {
        n3.transport.peers(List.of(n1.address()));
        n1.transport.peers(List.of(n3.address(), PeerAddress.of("n2", "127.0.0.1", 1)));
        transports.until(() -> n1.sees(n3) && n3.sees(n1), "the two good ones connected");
    }

    @AfterEach
    void close() {
        transports.close();
    }

    private static Hello hello() {
        return greeting("n2").hello();
    }

    private void assertRefused(Hello hello, DisconnectReason reason, String... words) {
        long before = n1.stats().refusals(reason);
        try (RawClient client = RawClient.join(n1, hello)) {
            transports.until(client::isEnded, "refused");
            assertEquals(
                    reason.code(), client.goodbye().code(), client.goodbye().text());
            for (String word : words) {
                assertTrue(
                        client.goodbye().text().contains(word), client.goodbye().text());
            }
        }
        assertEquals(before + 1, n1.stats().refusals(reason));
        assertTrue(n1.sees(n3) && n3.sees(n1), "the good connection is unharmed");
    }

    @Test
    void aPeerWithACompatibleHandshakeMessageIsAccepted() {
        try (RawClient client = RawClient.join(n1, hello())) {
            transports.until(() -> client.heard(FrameKind.HELLO_OK), "answered");
            assertTrue(n1.transport.connected(NodeKey.of("n2")));
        }
    }

    @Test
    void aPeerWithADifferentClusterNameIsRefused() {
        Hello other = greeting("n2").clusterName("other").hello();
        assertRefused(other, DisconnectReason.WRONG_CLUSTER, "'test'", "'other'", "muster.cluster.name");
    }

    @Test
    void aPeerWithADifferentClusterIdIsRefused() {
        Hello other = greeting("n2").cluster(new ClusterId(3, 4)).hello();
        assertRefused(
                other,
                DisconnectReason.WRONG_CLUSTER,
                LoopbackTransports.CLUSTER.toString(),
                new ClusterId(3, 4).toString());
        Hello unknown = greeting("n2").cluster(ClusterId.UNKNOWN).hello();
        assertRefused(unknown, DisconnectReason.STARTING, "'n2' has not joined");
    }

    @Test
    void anIncompatibleWireVersionIsRefused() {
        Hello newer = greeting("n2").versions(2, 3).hello();
        assertRefused(newer, DisconnectReason.NO_COMMON_VERSION, "1-1", "2-3");
        Hello both = greeting("n2").versions(1, 3).hello();
        try (RawClient client = RawClient.join(n1, both)) {
            transports.until(() -> client.heard(FrameKind.HELLO_OK), "answered");
        }
    }

    @Test
    void aNodeThatIsNotInThePeerListIsRefused() {
        assertRefused(greeting("n5").hello(), DisconnectReason.UNKNOWN_MEMBER, "'n5'");
    }

    @Test
    void aConnectionOpenedByTheNodeWithTheLargerIdHashIsRefused() {
        assertTrue(NodeKey.of("n7") > NodeKey.of("n1"), "chosen so");
        assertRefused(greeting("n7").hello(), DisconnectReason.WRONG_DIRECTION, "'n7'");
    }

    @Test
    void aPeerWithTheLocalNodeIdIsRefused() {
        assertRefused(greeting("n1").incarnation(9).hello(), DisconnectReason.DUPLICATE_ID, "muster.node.id 'n1'");
    }

    @Test
    void aPeerWithAnotherCommandSchemaIsRefusedWithAMessageNamingBothSchemaHashes() {
        transports.stop(n1);
        n1 = transports.start(config(0xABCD), Resolver.SYSTEM);
        n1.transport.peers(List.of(n3.address(), PeerAddress.of("n2", "127.0.0.1", 1)));
        n3.transport.peers(List.of(n1.address()));
        transports.until(() -> n1.sees(n3) && n3.sees(n1), "no schema on one side is not compared");
        Hello other = greeting("n2").schema(0x1234).hello();
        assertRefused(other, DisconnectReason.WRONG_SCHEMA, "abcd", "1234");
    }

    @Test
    void aHandshakeAddressedToAnotherNodeIsRefused() {
        Hello other = greeting("n2").expects("n7").hello();
        assertRefused(other, DisconnectReason.WRONG_NODE, "'n7'", "'n1'");
    }

    @Test
    void diallingFailsIfAnUnexpectedNodeListensAtTheAddress() {
        Member n2 = transports.start("n2");
        // Where n2 expects n1, n3 listens.
        n2.transport.peers(List.of(PeerAddress.of("n1", "127.0.0.1", n3.transport.port())));
        transports.until(() -> n2.stats().refusals(DisconnectReason.WRONG_NODE) > 0, "found out");
        assertTrue(n2.facts.isEmpty(), n2.facts.toString());
    }

    @Test
    void aNodeThatDialsItselfDoesNotReportADuplicateId() {
        Member n2 = transports.start("n2");
        n2.transport.peers(List.of(PeerAddress.of("n1", "127.0.0.1", n2.transport.port())));
        transports.until(() -> n2.stats().refusals(DisconnectReason.WRONG_NODE) > 1, "found out on both sides");
        assertEquals(0, n2.stats().refusals(DisconnectReason.DUPLICATE_ID));
        assertTrue(n2.facts.isEmpty(), n2.facts.toString());
    }

    @Test
    void anOldProcessCannotReconnectWhileANewerOneWithTheSameNodeIdIsConnected() {
        try (RawClient first = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 11))) {
            transports.until(() -> first.heard(FrameKind.HELLO_OK), "the first one is in");
            RawClient second = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 22));
            transports.until(() -> second.heard(FrameKind.HELLO_OK) && first.isEnded(), "the second took its place");
            assertRefused(
                    RawClient.hello("n2", Hello.CONTROL, 11), DisconnectReason.DUPLICATE_ID, "muster.node.id 'n2'");
            assertFalse(second.isEnded());
            second.close();
            transports.until(() -> !n1.transport.connected(NodeKey.of("n2")), "the second one was stopped");
        }
        try (RawClient back = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 11))) {
            transports.until(() -> back.heard(FrameKind.HELLO_OK), "the first one is in again");
        }
    }

    @Test
    void aSecondHandshakeMessageOnAnEstablishedConnectionClosesIt() {
        try (RawClient client = RawClient.join(n1, hello())) {
            transports.until(() -> client.heard(FrameKind.HELLO_OK), "answered");
            client.say(HelloCodec.encode(hello(), FrameKind.HELLO));
            transports.until(client::isEnded, "closed");
            assertEquals(DisconnectReason.BAD_FRAME.code(), client.goodbye().code());
        }
    }

    @Test
    void aConnectionThatOpensWithAHandshakeResponseIsRefused() {
        try (RawClient client = RawClient.connect(n1).magic()) {
            client.say(HelloCodec.encode(hello(), FrameKind.HELLO_OK));
            transports.until(client::isEnded, "closed");
            assertEquals(DisconnectReason.BAD_HELLO.code(), client.goodbye().code());
        }
    }

    @Test
    void peersWithDifferentTimeoutsStillConnect() {
        TransportConfig usual = LoopbackTransports.config(LoopbackTransports.node("n2"));
        LinkTiming slower = LinkTiming.of(Duration.ofMillis(500), Duration.ofSeconds(5), Duration.ofSeconds(2));
        Member n2 = transports.start(
                new TransportConfig(
                        "127.0.0.1", 0, usual.node(), slower, usual.bounds(), HandshakePolicy.OPEN, null, null),
                Resolver.SYSTEM);
        n2.transport.peers(List.of(n1.address()));
        n1.transport.peers(List.of(n3.address(), n2.address()));
        transports.until(() -> n1.sees(n2) && n2.sees(n1), "connected all the same");
        Hello theirs = RawClient.hello("n2", 0, 1);
        TransportConfig mine =
                new TransportConfig("h", 1, usual.node(), slower, usual.bounds(), HandshakePolicy.OPEN, null, null);
        assertEquals(
                "heartbeat interval in ms is 500 here and 300 there,"
                        + " election timeout in ms is 5000 here and 3000 there",
                HandshakeRules.differences(mine, theirs));
    }
}
