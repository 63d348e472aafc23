package io.muster.testing.security;

import io.muster.MusterConfig;
import io.muster.raft.Message;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import io.muster.tls.TransportSecurity;
import io.muster.transport.DisconnectReason;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.LinkBounds;
import io.muster.transport.LinkTiming;
import io.muster.transport.LocalNode;
import io.muster.transport.NioTransport;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.transport.TransportConfig;
import io.muster.wire.Call;
import io.muster.wire.ClusterId;
import io.muster.wire.Hello;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Asks a node on loopback for its identity, as a joining node does, with any credentials and any node id. */
final class Probe implements Transport.Receiver {
    static final Duration TIMEOUT = Timeouts.seconds(30);

    private boolean identified;

    static MusterConfig config(String id, Map<String, String> credentials) {
        Map<String, String> keys = new TreeMap<>(credentials);
        keys.put("muster.node.id", id);
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    /** Returns whether the node answered; false if it closed the connection first. */
    static boolean answered(int port, String claimedId, MusterConfig credentials) {
        LocalNode self = new LocalNode(
                claimedId, ClusterId.UNKNOWN, List.of(), credentials.node().clusterName(), 1, 0);
        LinkTiming timing = LinkTiming.of(Duration.ofSeconds(1), TIMEOUT, TIMEOUT);
        TransportConfig config = new TransportConfig(
                "127.0.0.1",
                0,
                self,
                timing,
                LinkBounds.DEFAULT,
                HandshakePolicy.OPEN,
                TransportSecurity.of(credentials),
                null);
        boolean fallsBack = config.security() != null && config.security().allowsPlain();
        DisconnectReason retried = fallsBack ? DisconnectReason.TLS_REQUIRED : DisconnectReason.UNREACHABLE;
        Probe probe = new Probe();
        try (NioTransport transport = NioTransport.open(config, System::nanoTime, new Random(1))) {
            transport.peers(List.of(PeerAddress.unnamed("127.0.0.1", port)));
            Await.until("the probe ends", TIMEOUT, () -> {
                transport.poll(10_000_000, probe);
                return Arrays.stream(DisconnectReason.values())
                        .anyMatch(
                                reason -> reason != retried && transport.stats().refusals(reason) > 0);
            });
        }
        return probe.identified;
    }

    @Override
    public void onIdentified(PeerAddress address, Hello who) {
        identified = true;
    }

    @Override
    public void onMessage(Message message) {}

    @Override
    public void onCall(long peer, Call call) {}

    @Override
    public void onConnected(long peer) {}

    @Override
    public void onDisconnected(long peer, DisconnectReason reason) {}
}
