package io.muster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Payload;
import io.muster.transport.LoopbackTransports.Member;
import io.muster.wire.Call;
import io.muster.wire.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connections of clients to a member, on loopback sockets. */
@Tag("slow")
class ClientLinksTest {
    private static final LinkBounds USUAL = LinkBounds.DEFAULT;

    private final LoopbackTransports all = new LoopbackTransports();
    private final List<String> refusals = new ArrayList<>();
    private final HandshakePolicy policy = new HandshakePolicy() {
        @Override
        public boolean admitsClients() {
            return true;
        }

        @Override
        public void onRefusal(PeerAddress address, DisconnectReason reason, String text) {
            refusals.add(text);
        }
    };

    @AfterEach
    void close() {
        all.close();
    }

    private TransportConfig config(LocalNode node, LinkBounds bounds) {
        // No connection may end for its silence.
        LinkTiming timing = LinkTiming.of(
                LinkTiming.DEFAULT.heartbeat(), LoopbackTransports.TIMEOUT.multipliedBy(3), LoopbackTransports.TIMEOUT);
        return new TransportConfig("127.0.0.1", 0, node, timing, bounds, policy, null, null);
    }

    private Member member(int connections, int clients) {
        LinkBounds bounds = new LinkBounds(
                USUAL.frameBytes(), USUAL.entryBytes(), USUAL.outboxBytes(), connections, 64, 16, clients);
        return all.start(config(LoopbackTransports.node("n1"), bounds), Resolver.SYSTEM);
    }

    private TransportConfig client(int number) {
        return config(new LocalNode("client~" + number, ClusterId.UNKNOWN, List.of(), "test", 1, 0), USUAL);
    }

    private Member connect(int number, Member member) {
        Member client = all.start(client(number), Resolver.SYSTEM);
        client.transport.peers(List.of(member.address()));
        all.until(() -> client.sees(member) || !refusals.isEmpty(), "an answer");
        return client;
    }

    private static Call.Reply reply(int bytes) {
        return new Call.Reply(1, 1, Call.Reply.APPLIED, 1, Payload.wrap(new byte[bytes]));
    }

    @Test
    void clientsHaveTheirOwnBoundAndLeaveTheConnectionsOfMembersFree() {
        Member n1 = member(2, 3);
        List<Member> clients = List.of(connect(1, n1), connect(2, n1), connect(3, n1));
        assertTrue(clients.stream().allMatch(client -> client.sees(n1) && client.transport.port() == 0));

        Member fourth = connect(4, n1);
        assertFalse(fourth.sees(n1));
        assertTrue(refusals.getFirst().contains("at most 3 clients: raise muster.clients.max"), refusals::toString);

        all.stop(clients.getFirst());
        all.until(() -> fourth.sees(n1), "the free place is taken");

        Member n2 = all.start("n2");
        List.of(n1, n2).forEach(each -> each.transport.peers(List.of(n1.address(), n2.address())));
        all.until(() -> n1.facts.contains("calls connected n2") && n1.sees(n2), "both lanes of a member");
    }

    @Test
    void framesOfEverySizePassInBothDirections() {
        Member n1 = member(10, 10);
        Member client = connect(1, n1);
        for (int bytes : new int[] {0, 5_000, 70_000, 3 << 20, 10}) {
            assertTrue(client.transport.send(n1.key(), reply(bytes)));
            assertTrue(n1.transport.send(client.key(), reply(bytes)));
            all.until(() -> !n1.calls.isEmpty() && !client.calls.isEmpty(), "the frames");
            assertEquals(reply(bytes), n1.calls.removeFirst());
            assertEquals(reply(bytes), client.calls.removeFirst());
            // The member releases the buffers that have grown.
            all.pass(LinkTiming.DEFAULT.heartbeat().multipliedBy(2));
            all.turns(5);
        }
    }

    @Test
    void clientsThatDoNotReadAreDisconnectedAndDelayNoOther() {
        Member n1 = member(10, 100);
        Member reader = connect(0, n1);
        List<Member> stalled = new ArrayList<>();
        for (int i = 1; i <= 12; i++) {
            TransportConfig config = client(i);
            // Nothing polls this transport once it is connected.
            Member client =
                    new Member(config.node().nodeId(), NioTransport.open(config, all::now, new SplittableRandom(i)));
            client.transport.peers(List.of(n1.address()));
            all.until(
                    () -> {
                        client.transport.poll(0, client);
                        return client.sees(n1);
                    },
                    "a connection");
            stalled.add(client);
        }
        try {
            for (int round = 1; round <= 24; round++) {
                stalled.forEach(client -> n1.transport.send(client.key(), reply(1 << 20)));
                assertTrue(n1.transport.send(reader.key(), reply(1 << 20)));
                all.until(() -> !reader.calls.isEmpty(), "the answer of the client that reads");
                reader.calls.clear();
            }

            // Each would hold a buffer of 16 MiB.
            int left = n1.stats().open() - 1;
            assertTrue(left <= ClientLinks.BUFFER_BYTES_MAX / USUAL.outboxBytes(), () -> left + " are left");
            assertEquals(List.of("calls connected n1"), reader.facts);
        } finally {
            stalled.forEach(client -> client.transport.close());
        }
    }
}
