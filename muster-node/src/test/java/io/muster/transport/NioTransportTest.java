package io.muster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.testing.scale.Timeouts;
import io.muster.transport.LoopbackTransports.Member;
import io.muster.wire.Call;
import io.muster.wire.FrameKind;
import io.muster.wire.Hello;
import io.muster.wire.HelloCodec;
import io.muster.wire.NodeKey;
import io.muster.wire.Samples;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the delivery, ordering, limits and closing of connections between members. */
@ScaledTimeout(seconds = 60)
@Tag("slow")
class NioTransportTest {
    private final LoopbackTransports transports = new LoopbackTransports();

    @AfterEach
    void close() {
        transports.close();
    }

    private static Message beat(Member from, Member to, long round) {
        return new Message.Heartbeat(1, from.key(), to.key(), 1, round, 0, 0, false, false);
    }

    private static Message append(Member from, Member to, int bytes) {
        byte[] content = new byte[bytes];
        Arrays.fill(content, (byte) 7);
        Entry entry = new Entry(1, 1, EntryKind.COMMAND, Payload.wrap(content));
        return new Message.Append(1, from.key(), to.key(), 1, 1, EntryId.ZERO, 0, List.of(entry));
    }

    @Test
    void theTransportDeliversEveryKindOfRaftAndNonRaftMessage() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        Samples.messages().values().forEach(message -> assertTrue(n1.transport.send(message)));
        Samples.calls().values().forEach(call -> assertTrue(n1.transport.send(n2.key(), call)));
        transports.until(
                () -> n2.messages.size() == Samples.messages().size()
                        && n2.calls.size() == Samples.calls().size(),
                "everything delivered");
        assertEquals(List.copyOf(Samples.messages().values()), n2.messages);
        assertEquals(List.copyOf(Samples.calls().values()), n2.calls);
    }

    @Test
    void aConnectionKeepsTheMessageOrderAndBatchesItsWrites() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        long writes = n1.stats().count(TransportStats.Counter.WRITES);
        List<Message> sent = new ArrayList<>();
        for (int round = 0; round < 1000; round++) {
            sent.add(beat(n1, n2, round));
            assertTrue(n1.transport.send(sent.getLast()));
        }
        n1.transport.flush();
        assertEquals(writes + 1, n1.stats().count(TransportStats.Counter.WRITES));
        transports.until(() -> n2.messages.size() == sent.size(), "all delivered");
        assertEquals(sent, n2.messages);
    }

    @Test
    void largeFramesAreDeliveredInBothDirections() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        List<Message> sent = new ArrayList<>();
        for (int bytes : new int[] {65_000, 65_536, 65_537, 1 << 20, 8 << 20, 3}) {
            sent.add(append(n1, n2, bytes));
        }
        sent.forEach(message -> assertTrue(n1.transport.send(message)));
        n2.transport.send(append(n2, n1, 8 << 20));
        transports.until(() -> n2.messages.size() == sent.size() && n1.messages.size() == 1, "all delivered");
        assertEquals(sent, n2.messages);
        assertEquals(append(n2, n1, 8 << 20), n1.messages.getFirst());
    }

    @Test
    void opensTwoConnectionsBetweenEachPairOfMembers() {
        List<Member> all = List.of(transports.start("n1"), transports.start("n2"), transports.start("n3"));
        transports.connectAll();
        for (Member member : all) {
            assertEquals(4, member.stats().open(), member.nodeId);
            assertEquals(4, member.facts.size(), member.nodeId + member.facts);
        }
    }

    @Test
    void dropsMessagesToUnconnectedPeers() {
        Member n1 = transports.start("n1");
        assertFalse(n1.transport.send(new Message.ReadIndex(1, n1.key(), NodeKey.of("n2"), 1, 1, false)));
        assertFalse(n1.transport.send(NodeKey.of("n2"), new Call.Propose(1, 1, 1, 1, Payload.EMPTY)));
        assertEquals(2, n1.stats().count(TransportStats.Counter.DROPPED_UNCONNECTED));
        assertEquals(Long.MAX_VALUE, n1.transport.silenceNanos(NodeKey.of("n2")));
    }

    @Test
    void aMessageLargerThanThePeersFrameLimitIsDroppedByTheSender() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2", b -> new LinkBounds(1 << 20, 1 << 10, 1 << 20, 10, 10, 10));
        transports.connectAll();
        assertFalse(n1.transport.send(append(n1, n2, 1 << 20)));
        assertEquals(1, n1.stats().count(TransportStats.Counter.DROPPED_TOO_LARGE));
        assertTrue(n1.transport.send(append(n1, n2, 1 << 10)));
        transports.until(() -> n2.messages.size() == 1, "the smaller one delivered");
    }

    @Test
    void pingsKeepIdleConnectionsOpen() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        for (int i = 0; i < 100; i++) {
            transports.pass(Duration.ofMillis(301));
            transports.turns(3);
        }
        transports.until(() -> n1.transport.silenceNanos(n2.key()) < 3_000_000_000L, "heard again");
        assertEquals(2, n1.facts.size(), n1.facts.toString());
        assertEquals(2, n2.facts.size(), n2.facts.toString());
    }

    @Test
    void aSilentPeerIsDisconnectedAsIdle() {
        Member n1 = transports.start("n1");
        n1.transport.peers(List.of(PeerAddress.of("n2", "127.0.0.1", 1)));
        try (RawClient n2 = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 1))) {
            transports.until(() -> n1.transport.connected(NodeKey.of("n2")), "connected");
            transports.until(
                    () -> {
                        transports.pass(Duration.ofMillis(400));
                        return n1.facts.contains("disconnected n2 IDLE");
                    },
                    "the silent peer dropped");
            assertTrue(n2.heard(FrameKind.PING));
            assertEquals(1, n1.stats().disconnects(DisconnectReason.IDLE));
        }
    }

    @Test
    void aPeerThatHasAnnouncedAPauseStaysConnectedUntilItsEnd() {
        Member n1 = transports.start("n1");
        n1.transport.peers(List.of(PeerAddress.of("n2", "127.0.0.1", 1)));
        try (RawClient _ = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 1))) {
            transports.until(() -> n1.transport.connected(NodeKey.of("n2")), "connected");
            n1.transport.expectSilence(NodeKey.of("n2"), transports.now() + 20_000_000_000L);
            for (int step = 1; step <= 55; step++) {
                transports.pass(Duration.ofMillis(400));
                transports.turns(3);
                assertTrue(step >= 45 || n1.transport.connected(NodeKey.of("n2")), "step " + step);
            }
            assertEquals(1, n1.stats().disconnects(DisconnectReason.IDLE));
        }
    }

    /** A quiescent group relies on this time, so repeated pauses must not keep an isolated node ready. */
    @Test
    void aSilentPeerIsDetectedEvenIfTheLocalProcessPausesRepeatedly() {
        Member n1 = transports.start("n1");
        n1.transport.peers(List.of(PeerAddress.of("n2", "127.0.0.1", 1)));
        try (RawClient n2 = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 1))) {
            transports.until(() -> n1.transport.connected(NodeKey.of("n2")), "connected");
            transports.pass(Duration.ofMinutes(1));
            transports.until(() -> n2.heard(FrameKind.PING), "a ping");
            assertTrue(n1.transport.silenceNanos(NodeKey.of("n2"))
                    < Duration.ofMinutes(1).toNanos());
            transports.pass(Duration.ofMinutes(1));
            transports.turns(3);
            assertTrue(n1.transport.connected(NodeKey.of("n2")));
            assertTrue(n1.transport.silenceNanos(NodeKey.of("n2"))
                    >= Duration.ofMinutes(1).toNanos());
        }
    }

    @Test
    void aLongPauseOfTheLocalProcessDoesNotDisconnectItsPeers() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        transports.pass(Duration.ofMinutes(1));
        transports.turns(50);
        assertTrue(n1.sees(n2) && n2.sees(n1));
        assertEquals(2, n1.facts.size(), n1.facts.toString());
    }

    @Test
    void aPeerThatStopsReadingDoesNotBlockMessagesToOtherPeers() {
        Member n1 = transports.start("n1", b -> new LinkBounds(64 << 20, 8 << 20, 1 << 20, 100, 100, 100));
        Member n3 = transports.start("n3");
        n3.transport.peers(List.of(n1.address()));
        n1.transport.peers(List.of(n3.address(), PeerAddress.of("n2", "127.0.0.1", 1)));
        try (RawClient n2 = RawClient.connect(n1, 4096).magic()) {
            n2.say(HelloCodec.encode(RawClient.hello("n2", Hello.CONTROL, 1), FrameKind.HELLO));
            transports.until(() -> n1.transport.connected(NodeKey.of("n2")) && n1.sees(n3), "both connected");
            int taken = 0;
            Message big = new Message.Append(
                    1,
                    n1.key(),
                    NodeKey.of("n2"),
                    1,
                    1,
                    EntryId.ZERO,
                    0,
                    ((Message.Append) append(n1, n3, 100_000)).entries());
            while (taken < 1000 && n1.transport.send(big)) {
                taken++;
                n1.transport.poll(0, n1);
            }
            assertTrue(taken < 1000, "the outbox of a peer that does not read is bounded");
            assertEquals(1, n1.stats().count(TransportStats.Counter.DROPPED_FULL));
            for (int round = 0; round < 100; round++) {
                assertTrue(n1.transport.send(beat(n1, n3, round)));
            }
            transports.until(() -> n3.messages.size() == 100, "the other peer served");
            assertTrue(n1.transport.connected(NodeKey.of("n2")));
        }
    }

    @Test
    void aCloseOrResetByThePeerIsReportedAtOnce() {
        Member n1 = transports.start("n1");
        n1.transport.peers(List.of(PeerAddress.of("n2", "127.0.0.1", 1)));
        RawClient first = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 1));
        transports.until(() -> n1.transport.connected(NodeKey.of("n2")), "connected");
        // A socket that closes with unread bytes would send a reset.
        transports.until(() -> first.heard(FrameKind.HELLO_OK), "answer read");
        first.close();
        transports.until(() -> n1.facts.contains("disconnected n2 CLOSED_BY_PEER"), "end seen");
        RawClient second = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 2));
        transports.until(() -> n1.transport.connected(NodeKey.of("n2")), "connected");
        second.reset();
        transports.until(() -> n1.facts.contains("disconnected n2 RESET"), "reset seen");
    }

    @Test
    void aStoppingMemberTellsItsPeersTheReason() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        transports.stop(n1);
        transports.until(() -> n2.facts.contains("disconnected n1 STOPPING"), "goodbye heard");
        assertThrows(IllegalStateException.class, () -> n1.transport.poll(0, n1));
        n1.transport.close();
    }

    @Test
    void aPeerReconnectsAfterEachOfFiftyRestartsWithoutLeakingFileDescriptors() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        long before = descriptors();
        for (int i = 0; i < 50; i++) {
            Member gone = n2;
            transports.stop(gone);
            transports.until(() -> !n1.sees(gone), "end seen");
            Member reborn = transports.start("n2");
            transports.introduce();
            transports.until(
                    () -> n1.sees(reborn) && reborn.sees(n1) && reborn.facts.size() >= 2, "both lanes up again");
            n2 = reborn;
        }
        long after = descriptors();
        assertTrue(after < before + 25, () -> before + " open before 50 restarts of a peer, " + after + " after them");
    }

    private static long descriptors() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getOpenFileDescriptorCount()
                : 0;
    }

    @Test
    void aPeersOldConnectionsAreClosedWhenItRestartsAndReconnects() {
        Member n1 = transports.start("n1");
        n1.transport.peers(List.of(PeerAddress.of("n2", "127.0.0.1", 1)));
        long n2 = NodeKey.of("n2");
        try (RawClient old = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 1));
                RawClient oldBulk = RawClient.join(n1, RawClient.hello("n2", Hello.BULK, 1))) {
            transports.until(() -> n1.facts.size() == 2, "both lanes up");
            old.say(new Message.ReadIndex(1, n2, n1.key(), 1, 1, false));
            transports.until(() -> n1.messages.size() == 1, "the old incarnation heard");
            try (RawClient reborn = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 2))) {
                transports.until(() -> reborn.heard(FrameKind.HELLO_OK), "the new incarnation connected");
                old.say(new Message.ReadIndex(1, n2, n1.key(), 1, 2, false));
                reborn.say(new Message.ReadIndex(1, n2, n1.key(), 1, 3, false));
                transports.until(() -> n1.messages.size() == 2, "the new incarnation heard");
                transports.until(() -> old.isEnded() && oldBulk.isEnded(), "the old incarnation closed");
                assertEquals(new Message.ReadIndex(1, n2, n1.key(), 1, 3, false), n1.messages.getLast());
                assertEquals(
                        List.of("disconnected n2 REPLACED", "calls disconnected n2 REPLACED", "connected n2"),
                        n1.facts.subList(2, n1.facts.size()));
            }
        }
    }

    @Test
    void aRunningPeerThatReplacesItsRaftConnectionKeepsItsBulkTransferConnection() {
        Member n1 = transports.start("n1");
        n1.transport.peers(List.of(PeerAddress.of("n2", "127.0.0.1", 1)));
        try (RawClient old = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 1));
                RawClient bulk = RawClient.join(n1, RawClient.hello("n2", Hello.BULK, 1))) {
            transports.until(() -> n1.facts.size() == 2, "both lanes up");
            try (RawClient next = RawClient.join(n1, RawClient.hello("n2", Hello.CONTROL, 1))) {
                transports.until(() -> next.heard(FrameKind.HELLO_OK) && old.isEnded(), "replaced");
                assertFalse(bulk.isEnded());
                transports.until(() -> n1.facts.size() == 4, "told");
                assertEquals(List.of("disconnected n2 REPLACED", "connected n2"), n1.facts.subList(2, 4));
            }
        }
    }

    @Test
    void removedPeerLosesItsConnections() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        n1.transport.peers(List.of());
        transports.until(() -> n1.facts.contains("disconnected n2 REMOVED") && !n2.sees(n1), "both sides closed");
        transports.until(() -> n2.stats().refusals(DisconnectReason.UNKNOWN_MEMBER) > 0, "and not let in again");
    }

    @Test
    void aWakeupFromAnotherThreadEndsABlockingPoll() throws InterruptedException {
        Member n1 = transports.start("n1");
        for (int i = 0; i < 20; i++) {
            Thread other = Thread.ofVirtual().start(n1.transport::wakeup);
            assertTimeout(
                    Timeouts.seconds(20),
                    () -> n1.transport.poll(Timeouts.seconds(25).toNanos(), n1),
                    "the wakeup ends the poll before its timeout");
            other.join();
        }
        n1.transport.poll(0, n1);
    }

    @Test
    void listeningOnAPortInUseFailsWithAMessageNamingThePortSetting() {
        Member n1 = transports.start("n1");
        int port = n1.transport.port();
        TransportConfig same = TransportConfig.of("127.0.0.1", port, LoopbackTransports.node("n2"));
        String message = String.valueOf(assertThrows(
                        CannotListenException.class, () -> NioTransport.open(same, System::nanoTime, new Random(1)))
                .getMessage());
        assertTrue(message.contains("127.0.0.1:" + port) && message.contains("muster.node.port"), message);
        TransportConfig nowhere = TransportConfig.of("no-such-host.invalid", port, LoopbackTransports.node("n2"));
        assertThrows(CannotListenException.class, () -> NioTransport.open(nowhere, System::nanoTime, new Random(1)));
    }

    @Test
    void portIsFreeAfterClose() {
        Member n1 = transports.start("n1");
        Member n2 = transports.start("n2");
        transports.connectAll();
        int port = n1.transport.port();
        transports.stop(n1);
        Member again =
                transports.start(TransportConfig.of("127.0.0.1", port, LoopbackTransports.node("n1")), Resolver.SYSTEM);
        assertEquals(port, again.transport.port());
        assertTrue(n2.stats().open() > 0);
    }
}
