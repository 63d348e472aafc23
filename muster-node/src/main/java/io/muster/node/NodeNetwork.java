package io.muster.node;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.apply.Envelope;
import io.muster.discovery.Discovery;
import io.muster.node.env.NodeEnvironment;
import io.muster.node.env.NodeLogger;
import io.muster.tls.TransportSecurity;
import io.muster.transport.CannotListenException;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.LinkBounds;
import io.muster.transport.LinkTiming;
import io.muster.transport.LocalNode;
import io.muster.transport.Transport;
import io.muster.transport.TransportConfig;
import io.muster.wire.ClusterId;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Opens the transports and the peer discovery of a node, both while it bootstraps and when it runs. */
final class NodeNetwork {
    private final MusterConfig config;
    private final long schema;
    private final NodeEnvironment environment;
    private final RandomGenerator random;
    private final @Nullable TransportSecurity security;

    NodeNetwork(MusterConfig config, long schema, NodeEnvironment environment, RandomGenerator random) {
        this.config = config;
        this.schema = schema;
        this.environment = environment;
        this.random = random;
        this.security = TransportSecurity.of(config);
        String warning = warning();
        if (warning != null) {
            System.getLogger(NodeLogger.NAME).log(Level.WARNING, warning);
        }
    }

    /** Returns what an operator should know about the security of connections, or null if there is nothing. */
    @Nullable
    String warning() {
        if (security == null) {
            return config.preset() != Preset.PRODUCTION
                    ? null
                    : "MUSTER-0720 the cluster port has no authentication or encryption, so any process"
                            + " that reaches it can join and read all state. Set muster.auth.secret on all nodes;"
                            + " 'openssl rand -hex 32' creates one";
        }
        String credentials = security.warning();
        return !security.allowsPlain()
                ? credentials
                : "MUSTER-0720 muster.tls.mode is optional, so the cluster port still accepts any"
                        + " process without authentication. Remove the key once all nodes have credentials"
                        + (credentials == null ? "" : ". " + credentials);
    }

    /** Returns the metrics of the credentials, by name. */
    Map<String, LongSupplier> gauges() {
        TransportSecurity tls = security;
        Map<String, LongSupplier> gauges = new TreeMap<>();
        if (tls != null) {
            gauges.put("muster_tls_reloads_total", tls::generation);
            gauges.put("muster_tls_reload_failing", () -> tls.reloadFails() ? 1 : 0);
            if (tls.secondsUntilExpiry().isPresent()) {
                gauges.put("muster_tls_certificate_expiry_seconds", () -> tls.secondsUntilExpiry()
                        .orElseThrow());
            }
        }
        return gauges;
    }

    /** Opens a transport; {@code life} is the incarnation in the node metadata, or 0 if there is none. */
    Transport open(ClusterId cluster, List<ClusterId> givenUp, HandshakePolicy door, long life) {
        return open(cluster, givenUp, door, life, config.node().port());
    }

    /** Opens a transport that only dials: no peer knows its port. */
    Transport openOnFreePort(HandshakePolicy door) {
        return open(ClusterId.UNKNOWN, List.of(), door, 0, 0);
    }

    private Transport open(ClusterId cluster, List<ClusterId> givenUp, HandshakePolicy door, long life, int port) {
        MusterConfig.Node node = config.node();
        long incarnation = life == 0 ? random.nextLong() | 1 : life;
        LocalNode self = new LocalNode(node.id(), cluster, givenUp, node.clusterName(), incarnation, schema);
        MusterConfig.Limits limits = config.limits();
        LinkBounds bounds = new LinkBounds(
                limits.frameSize(),
                entryBytes(),
                LinkBounds.DEFAULT.outboxBytes(),
                limits.connections(),
                LinkBounds.DEFAULT.greeting(),
                LinkBounds.DEFAULT.greetingPerAddress());
        LinkTiming timing = LinkTiming.of(
                config.timing().heartbeatInterval(), config.timing().electionTimeout(), limits.handshakeTimeout());
        try {
            return environment.transport(new TransportConfig(node.host(), port, self, timing, bounds, door, security));
        } catch (CannotListenException e) {
            DeploymentRejectedException said = new DeploymentRejectedException(List.of(String.valueOf(e.getMessage())));
            said.initCause(e);
            throw said;
        }
    }

    /** Returns the source of further peer addresses, or null if none is configured. */
    @Nullable
    Discovery discovery(Transport transport) {
        MusterConfig.Peers peers = config.peers();
        String name = peers.discoveryDns();
        Path file = peers.discoveryFile();
        int port = config.node().port();
        if (file != null) {
            return Discovery.inFile(file, peers.pollInterval(), transport::wakeup);
        }
        // A port that the system chose says nothing about the ports of peers.
        return name == null || port == 0
                ? null
                : Discovery.byName(name, port, peers.pollInterval(), environment.resolver(), transport::wakeup);
    }

    private int entryBytes() {
        return config.limits().commandSize() + Envelope.OVERHEAD_MAX;
    }
}
