package io.muster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.transport.LoopbackTransports.Member;
import io.muster.wire.Call;
import io.muster.wire.FrameCodec;
import io.muster.wire.FrameKind;
import io.muster.wire.Hello;
import io.muster.wire.LinkFrames;
import io.muster.wire.NodeKey;
import io.muster.wire.WireVersion;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that port scans, floods and broken peers are disconnected and counted without affecting other connections. */
@ScaledTimeout(seconds = 120)
@Tag("slow")
class HostileConnectionsTest {
    private static final long N2 = NodeKey.of("n2");

    private final LoopbackTransports transports = new LoopbackTransports();
    private final Member n1 = transports.start("n1", b -> new LinkBounds(1 << 20, 1 << 10, 1 << 20, 40, 12, 8));
    private final Member n3 = transports.start("n3");

    @BeforeEach
    void connect() {
        n3.transport.peers(List.of(n1.address()));
        n1.transport.peers(List.of(n3.address(), PeerAddress.of("n2", "127.0.0.1", 1)));
        transports.until(() -> n1.sees(n3) && n3.sees(n1) && n1.stats().open() == 2, "the two good ones connected");
    }

    @AfterEach
    void theGoodConnectionIsUnharmed() {
        int before = n3.messages.size();
        assertTrue(n1.transport.send(new Message.ReadIndex(1, n1.key(), n3.key(), 1, 1, false)));
        transports.until(() -> n3.messages.size() > before, "the good peer served");
        assertEquals(
                2,
                n1.facts.stream().filter(fact -> fact.endsWith("connected n3")).count(),
                n1.facts.toString());
        transports.close();
    }

    private void assertClosed(RawClient client, DisconnectReason reason, boolean established) {
        transports.until(client::isEnded, "closed for " + reason);
        TransportStats stats = n1.stats();
        assertEquals(1, established ? stats.disconnects(reason) : stats.refusals(reason), reason.name());
        client.close();
    }

    private RawClient joined(int lane) {
        RawClient client = RawClient.join(n1, RawClient.hello("n2", lane, 1));
        transports.until(() -> client.heard(FrameKind.HELLO_OK), "joined");
        return client;
    }

    @Test
    void anHttpClientIsDisconnectedAtItsFirstByte() {
        assertClosed(RawClient.connect(n1).say("GET / HTTP/1.1\r\n\r\n"), DisconnectReason.BAD_MAGIC, false);
    }

    @Test
    void aConnectionIsClosedIfItsMagicPrefixHasAnUnknownVersion() {
        assertClosed(RawClient.connect(n1).say("MUSTER\0\2"), DisconnectReason.BAD_MAGIC, false);
    }

    @Test
    void randomBytesAfterTheProtocolPrefixCloseTheConnection() {
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 300; i++) {
            byte[] bytes = new byte[random.nextInt(12, 300)];
            random.nextBytes(bytes);
            // Use a plausible length, so that the checks after it run too.
            ByteBuffer.wrap(bytes).putInt(0, bytes.length - 4);
            try (RawClient client = RawClient.connect(n1).magic().say(ByteBuffer.wrap(bytes))) {
                transports.until(client::isEnded, "closed");
            }
        }
        assertEquals(300, n1.stats().refusals(DisconnectReason.BAD_HELLO));
    }

    @Test
    void aSilentConnectionIsClosedAfterTheHandshakeTimeout() {
        RawClient silent = RawClient.connect(n1);
        transports.until(() -> n1.stats().open() == 3, "accepted");
        transports.pass(Duration.ofSeconds(2));
        assertClosed(silent, DisconnectReason.HANDSHAKE_TIMEOUT, false);
    }

    @Test
    void aSlowHandshakeDoesNotExtendItsDeadline() {
        RawClient slow = RawClient.connect(n1);
        byte[] magic = ByteBuffer.allocate(8).putLong(WireVersion.MAGIC).array();
        for (int i = 0; i < 7; i++) {
            slow.say(ByteBuffer.wrap(magic, i, 1));
            transports.pass(Duration.ofMillis(300));
            transports.turns(2);
        }
        assertClosed(slow, DisconnectReason.HANDSHAKE_TIMEOUT, false);
    }

    @Test
    void theNumberOfConnectionsAwaitingAHandshakeIsLimited() {
        List<RawClient> crowd = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            crowd.add(RawClient.connect(n1));
        }
        transports.until(() -> n1.stats().refusals(DisconnectReason.TOO_MANY) == 22, "all beyond 8 refused");
        assertEquals(8, crowd.stream().filter(each -> !each.isEnded()).count());
        assertEquals(10, n1.stats().open());
        transports.pass(Duration.ofSeconds(2));
        transports.until(() -> n1.stats().open() == 2, "the rest closed at the deadline");
        crowd.forEach(RawClient::close);
    }

    @Test
    void aMemberCanConnectEvenIfSilentClientsHaveFilledTheConnectionLimit() {
        List<RawClient> silent = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            silent.add(RawClient.connect(n1));
        }
        transports.until(() -> n1.stats().open() == 10, "all places are taken");
        try (RawClient n2 = joined(Hello.CONTROL)) {
            assertTrue(n1.transport.connected(N2));
            assertEquals(1, n1.stats().refusals(DisconnectReason.TOO_MANY));
            assertTrue(silent.getFirst().isEnded(), "the one that was silent longest made room");
            assertFalse(n2.isEnded());
        }
        silent.forEach(RawClient::close);
    }

    @Test
    void aLargeFrameThatNeverCompletesTimesOut() {
        RawClient n2 = joined(Hello.CONTROL);
        byte[] content = new byte[900_000];
        Message large = new Message.Append(
                1,
                N2,
                n1.key(),
                1,
                1,
                EntryId.ZERO,
                0,
                List.of(new Entry(1, 1, EntryKind.COMMAND, Payload.wrap(content))));
        ByteBuffer frame = ByteBuffer.allocate(FrameCodec.sizeOf(large));
        FrameCodec.encode(large, frame);
        n2.say(frame.slice(0, 1000));
        // An occasional byte keeps the connection active while it holds memory that others wait for.
        for (int i = 0; i < 20 && !n2.isEnded(); i++) {
            transports.pass(Duration.ofMillis(500));
            n2.say(ByteBuffer.allocate(1));
            transports.turns(3);
        }
        assertClosed(n2, DisconnectReason.IDLE, true);
        assertTrue(n1.messages.isEmpty());
    }

    @Test
    void anOversizedCommandIsRejectedBeforeItsBodyArrives() {
        RawClient n2 = joined(Hello.BULK);
        Call call = new Call.Propose(1, 1, 1, 1, Payload.wrap(new byte[100_000]));
        ByteBuffer frame = ByteBuffer.allocate(FrameCodec.sizeOf(call));
        FrameCodec.encode(call, frame);
        n2.say(frame.slice(0, FrameKind.HEADER_BYTES_MAX));
        assertClosed(n2, DisconnectReason.TOO_LARGE, true);
    }

    @Test
    void framesAreIgnoredAfterThePeerAnnouncesThatItIsClosing() {
        RawClient n2 = joined(Hello.CONTROL);
        ByteBuffer goodbye = ByteBuffer.allocate(LinkFrames.GOODBYE_BYTES_MAX);
        LinkFrames.putGoodbye(new LinkFrames.Goodbye(DisconnectReason.STOPPING.code(), "stops"), goodbye);
        ByteBuffer both = ByteBuffer.allocate(1000).put(goodbye.flip());
        FrameCodec.encode(new Message.ReadIndex(1, N2, n1.key(), 1, 1, false), both);
        n2.say(both.flip());
        assertClosed(n2, DisconnectReason.STOPPING, true);
        assertTrue(n1.messages.isEmpty());
    }

    @Test
    void anOversizedHandshakeClosesTheConnection() {
        RawClient large =
                RawClient.connect(n1).magic().say(ByteBuffer.allocate(12).putInt(0, 5000));
        assertClosed(large, DisconnectReason.TOO_LARGE, false);
    }

    @Test
    void aNegativeFrameLengthClosesTheConnection() {
        RawClient negative =
                RawClient.connect(n1).magic().say(ByteBuffer.allocate(12).putInt(0, -1));
        assertClosed(negative, DisconnectReason.TOO_LARGE, false);
    }

    @Test
    void aMessageBeforeTheHandshakeClosesTheConnection() {
        RawClient early = RawClient.connect(n1).magic().say(new Message.ReadIndex(1, N2, n1.key(), 1, 1, false));
        assertClosed(early, DisconnectReason.BAD_HELLO, false);
        assertTrue(n1.messages.isEmpty());
    }

    @Test
    void anOversizedFrameClosesTheConnection() {
        RawClient n2 = joined(Hello.CONTROL).say(ByteBuffer.allocate(12).putInt(0, 1 << 20));
        assertClosed(n2, DisconnectReason.TOO_LARGE, true);
        assertTrue(n1.facts.contains("disconnected n2 TOO_LARGE"), n1.facts.toString());
    }

    @Test
    void anImplausiblyHighTermClosesTheConnection() {
        RawClient n2 = joined(Hello.CONTROL);
        n2.say(new Message.Vote(1, N2, n1.key(), Long.MAX_VALUE, false, 1, EntryId.ZERO, false));
        assertClosed(n2, DisconnectReason.ABSURD_TERM, true);
        assertTrue(n1.messages.isEmpty());
    }

    @Test
    void aDamagedFrameClosesTheConnection() {
        RawClient n2 = joined(Hello.CONTROL);
        n2.say(ByteBuffer.allocate(40).putInt(0, 36));
        assertClosed(n2, DisconnectReason.BAD_FRAME, true);
    }

    @Test
    void aFrameOnTheWrongKindOfConnectionClosesIt() {
        RawClient control = joined(Hello.CONTROL);
        control.say(new Call.Propose(1, 1, 1, 1, Payload.EMPTY));
        assertClosed(control, DisconnectReason.BAD_FRAME, true);
        RawClient bulk = joined(Hello.BULK);
        bulk.say(new Message.ReadIndex(1, N2, n1.key(), 1, 1, false));
        transports.until(bulk::isEnded, "closed");
        assertEquals(2, n1.stats().disconnects(DisconnectReason.BAD_FRAME));
        assertTrue(n1.messages.isEmpty() && n1.calls.isEmpty());
        bulk.close();
    }

    @Test
    void pingRepliesAreDroppedWhenThePeerDoesNotReadThem() {
        try (RawClient n2 = joined(Hello.CONTROL)) {
            ByteBuffer pings = ByteBuffer.allocate(LinkFrames.PING_BYTES * 1000);
            for (int i = 0; i < 1000; i++) {
                LinkFrames.putPing(i, pings);
            }
            // The replies must exceed the socket buffers, also on a host that allows large ones.
            int rounds = 2000;
            for (int i = 0; i < rounds; i++) {
                n2.say(pings.duplicate().flip());
                transports.turn();
            }
            long received = 0;
            while (n2.bytesReceived() > received) {
                received = n2.bytesReceived();
                transports.turns(10);
            }
            // A reply is as long as a ping, so an unbounded send buffer would return as many bytes as were sent.
            long sent = (long) rounds * pings.capacity();
            assertTrue(received > pings.capacity() && received < sent / 2, "received " + received + " of " + sent);
            assertFalse(n2.isEnded());
            assertTrue(n1.sees(n3));
        }
    }

    @Test
    void aPartialFrameBeforeTheCloseIsNotDelivered() {
        RawClient n2 = joined(Hello.CONTROL);
        ByteBuffer frame = ByteBuffer.allocate(100);
        FrameCodec.encode(new Message.ReadIndex(1, N2, n1.key(), 1, 1, false), frame);
        frame.flip().limit(frame.limit() - 1);
        n2.say(frame);
        transports.turns(3);
        n2.close();
        transports.until(() -> n1.facts.contains("disconnected n2 CLOSED_BY_PEER"), "end seen");
        assertTrue(n1.messages.isEmpty());
    }
}
