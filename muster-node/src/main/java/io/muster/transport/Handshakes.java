package io.muster.transport;

import io.muster.config.ClientIds;
import io.muster.tls.TlsFailure;
import io.muster.wire.FormatNumber;
import io.muster.wire.FrameException;
import io.muster.wire.FrameKind;
import io.muster.wire.Hello;
import io.muster.wire.HelloCodec;
import io.muster.wire.LinkFrames;
import io.muster.wire.NodeKey;
import io.muster.wire.WireVersion;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Performs the handshake that turns an open socket into a lane between two members.
 *
 * <pre>
 *   smaller key                       larger key
 *      magic, HELLO  ---------------->            checks, joins
 *      joins         &lt;----------------  magic, HELLO_OK      or: magic, GOODBYE
 * </pre>
 *
 * @param later queues a callback to the transport's receiver; the callbacks run later, in order
 */
record Handshakes(LinkTable table, PeerTable peers, LinkLog log, Consumer<Consumer<Transport.Receiver>> later) {

    /**
     * Sends the HELLO message that starts the handshake on a newly connected outbound socket. Does nothing for an
     * inbound connection.
     */
    void open(Link link) {
        Dial dial = link.dial();
        if (dial != null) {
            Hello hello = own(dial.lane(), dial.address().nodeId(), null);
            link.send(HelloCodec.encode(hello, FrameKind.HELLO));
        }
    }

    private Hello own(int lane, String expects, @Nullable Hello theirs) {
        LocalNode me = table.config.node();
        LinkTiming timing = table.config.timing();
        LinkBounds bounds = table.config.bounds();
        return new Hello(
                WireVersion.MIN,
                WireVersion.MAX,
                me.cluster(),
                me.clusterName(),
                me.nodeId(),
                me.key(),
                me.incarnation(),
                lane,
                expects,
                bounds.frameBytes(),
                bounds.entryBytes(),
                timing.heartbeat().toMillis(),
                timing.election().toMillis(),
                me.schema(),
                FormatNumber.CURRENT,
                table.config.policy().info(expects.isEmpty() ? 0 : NodeKey.of(expects), theirs));
    }

    /**
     * Validates the peer's HELLO or HELLO_OK message, and rejects or establishes the connection. A connection opened
     * only to learn a node's identity ends with the handshake instead of being established.
     */
    void hello(Link link, FrameKind kind, Hello theirs) {
        Dial dial = link.dial();
        if (kind != (dial == null ? FrameKind.HELLO : FrameKind.HELLO_OK)) {
            throw new FrameException(FrameException.Reason.MISPLACED_KIND, kind + " from the wrong side");
        }
        try {
            link.channel().checkNodeId(theirs.nodeId());
        } catch (TlsFailure failure) {
            link.refuse(DisconnectReason.of(failure), LinkFrames.printable(String.valueOf(failure.getMessage())));
            return;
        }
        LocalNode me = table.config.node();
        HandshakeRules.Refusal refusal =
                dial == null ? HandshakeRules.accept(me, theirs) : HandshakeRules.answer(me, theirs, dial);
        if (refusal != null) {
            link.refuse(refusal.reason(), refusal.text());
        } else if (theirs.lane() == Hello.PROBE) {
            identify(link, dial, theirs);
        } else if (dial == null && ClientIds.isClient(theirs.nodeId())) {
            joinClient(link, theirs);
        } else {
            join(link, theirs);
        }
    }

    private void identify(Link link, @Nullable Dial dial, Hello theirs) {
        if (dial == null) {
            table.config.policy().onProbe(theirs);
            link.send(HelloCodec.encode(own(Hello.PROBE, "", theirs), FrameKind.HELLO_OK));
            link.drain(DisconnectReason.IDENTIFIED, "probed by '" + theirs.nodeId() + "'");
        } else {
            PeerAddress address = dial.address();
            dial.finished = true;
            later.accept(receiver -> receiver.onIdentified(address, theirs));
            link.end(DisconnectReason.IDENTIFIED, "is '" + theirs.nodeId() + "'");
        }
    }

    private void joinClient(Link link, Hello theirs) {
        String me = table.config.node().nodeId();
        if (!table.config.policy().admitsClients()) {
            link.refuse(DisconnectReason.UNKNOWN_MEMBER, "node '" + me + "' has not joined a cluster yet");
            return;
        }
        long key = theirs.key();
        Link old = table.clients.get(key);
        if (old != null) {
            old.end(DisconnectReason.REPLACED, "the client has reconnected");
        }
        int max = table.config.bounds().clients();
        if (table.clients.size() >= max) {
            link.refuse(
                    DisconnectReason.TOO_MANY,
                    "member '" + me + "' takes at most " + max + " clients: raise muster.clients.max");
            return;
        }
        link.send(HelloCodec.encode(own(Hello.BULK, "", theirs), FrameKind.HELLO_OK));
        table.clients.add(key, link);

        link.establish(new Peer(theirs), Lane.BULK, theirs.frameBytes());
        table.stats.add(TransportStats.Counter.ESTABLISHED, 1);
        later.accept(receiver -> receiver.onClient(key, true));
    }

    private void join(Link link, Hello theirs) {
        Peer peer = peers.get(theirs.key());
        if (peer == null) {
            table.config.policy().onUnknownPeer(theirs);
            link.refuse(
                    DisconnectReason.UNKNOWN_MEMBER,
                    "node '" + theirs.nodeId() + "' is not among the peers of '"
                            + table.config.node().nodeId() + "'");
            return;
        }
        if (peer.isDuplicateProcess(theirs.incarnation())) {
            link.refuse(
                    DisconnectReason.DUPLICATE_ID,
                    "two processes have muster.node.id '" + theirs.nodeId() + "' and alternately connect to '"
                            + table.config.node().nodeId() + "'; give every node its own id");
            return;
        }
        HandshakePolicy.Refusal refusal =
                table.config.policy().admit(theirs, peer.isConnectedAsOther(theirs.incarnation()));
        if (refusal != null) {
            link.refuse(refusal.reason(), refusal.text());
            return;
        }
        Dial dial = link.dial();
        if (dial == null) {
            link.send(HelloCodec.encode(own(theirs.lane(), "", theirs), FrameKind.HELLO_OK));
        } else {
            dial.succeeded();
        }
        Lane lane = Lane.of(theirs.lane());
        replaceOlder(peer, lane, peer.recordIncarnation(theirs.incarnation()));
        peer.link(lane, link);
        link.establish(peer, lane, theirs.frameBytes());
        table.stats.add(TransportStats.Counter.ESTABLISHED, 1);
        long key = peer.key();
        later.accept(
                lane == Lane.CONTROL
                        ? receiver -> receiver.onConnected(key)
                        : receiver -> receiver.onCallsConnected(key));
        String differences = HandshakeRules.differences(table.config, theirs);
        if (!differences.isEmpty()) {
            log.differs(peer.nodeId(), differences, table.now);
        }
    }

    /**
     * Closes a peer's old connection of the given type, because a new one replaces it. If the peer has restarted,
     * closes all of its old connections.
     */
    private static void replaceOlder(Peer peer, Lane lane, boolean restarted) {
        for (Lane each : Lane.values()) {
            Link old = peer.link(each);
            if (old != null && (each == lane || restarted)) {
                old.end(DisconnectReason.REPLACED, restarted ? "the peer has restarted" : "the peer has reconnected");
            }
        }
    }
}
