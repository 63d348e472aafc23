package io.muster.node.bootstrap;

import io.muster.MusterConfig;
import io.muster.node.threads.NodeEnvironment;
import io.muster.transport.DisconnectReason;
import io.muster.transport.NioTransport;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.wire.ClusterId;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks the configured peers once for their cluster and its groups, before this node listens on its port. */
public final class PeerSurvey implements ProbeReceiver {
    private static final long POLL_NANOS = 1_000_000;

    private final Map<String, ClusterId> clusters = new TreeMap<>();
    private final ClusterId own;
    private @Nullable Map<Integer, Long> established;

    private PeerSurvey(ClusterId own) {
        this.own = own;
    }

    /**
     * Connects to each configured peer and asks which cluster the peer belongs to. Blocks until every peer has answered
     * or failed to connect, or until the handshake timeout expires.
     *
     * @param transports opens a new transport on a free port. A failed connection is detected from the statistics of
     *     the whole transport, so a separate transport is opened for each peer
     * @return the cluster ids by node id. A peer that is waiting to restore a backup maps to {@link ClusterId#UNKNOWN}.
     *     Other peers without a cluster are omitted
     */
    public static Map<String, ClusterId> run(
            MusterConfig config, NodeEnvironment environment, Supplier<Transport> transports) {
        PeerSurvey survey = new PeerSurvey(ClusterId.UNKNOWN);
        survey.ask(config, environment, transports);
        return survey.clusters;
    }

    /**
     * Returns the {@link HandshakeInfo#groupTerms} of the first member of a cluster that answers, or an empty map if
     * none does. Blocks like {@link #run}, but only until that answer.
     */
    public static Map<Integer, Long> established(
            ClusterId cluster, MusterConfig config, NodeEnvironment environment, Supplier<Transport> transports) {
        PeerSurvey survey = new PeerSurvey(cluster);
        survey.ask(config, environment, transports);
        return Objects.requireNonNullElse(survey.established, Map.of());
    }

    private void ask(MusterConfig config, NodeEnvironment environment, Supplier<Transport> transports) {
        List<Transport> all = new ArrayList<>();
        try {
            for (MusterConfig.Peer peer : config.peers().list()) {
                if (!config.node().id().equals(peer.id())) {
                    all.add(transports.get());
                    all.getLast().peers(List.of(PeerAddress.unnamed(peer.host(), peer.port())));
                }
            }
            long deadline =
                    environment.nanoTime() + config.limits().handshakeTimeout().toNanos();
            List<Transport> open = new ArrayList<>(all);
            while (!open.isEmpty() && established == null && deadline - environment.nanoTime() > 0) {
                open.removeIf(this::hasEnded);
            }
        } finally {
            all.forEach(Transport::close);
        }
    }

    /**
     * Polls the transport, and returns whether the connection that asks a peer for its cluster has closed. The
     * connection closes when the peer has answered or the attempt has failed.
     */
    private boolean hasEnded(Transport transport) {
        transport.poll(POLL_NANOS, this);
        return transport instanceof NioTransport sockets
                && Stream.of(DisconnectReason.values())
                        .anyMatch(reason -> sockets.stats().disconnects(reason)
                                        + sockets.stats().refusals(reason)
                                > 0);
    }

    @Override
    public void onIdentified(PeerAddress address, Hello who) {
        if (who.cluster().known() || RestoreOffer.of(who) != null) {
            clusters.put(who.nodeId(), who.cluster());
        }
        if (own.known() && own.equals(who.cluster())) {
            established = who.info().groupTerms();
        }
    }
}
