package io.muster.node;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.apply.entry.Envelope;
import io.muster.auth.JwtException;
import io.muster.auth.PeerAuthentication;
import io.muster.codes.NodeCodes;
import io.muster.config.ClosedPort;
import io.muster.config.ClusterKeys;
import io.muster.config.PermanentMembers;
import io.muster.discovery.Discovery;
import io.muster.discovery.DiscoverySource;
import io.muster.node.peer.MemberInfo;
import io.muster.node.storage.OfflineDataDirectory;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerExtensions;
import io.muster.spi.Storage;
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
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens the transports and the peer discovery of a node, both while it bootstraps and when it runs. */
final class NodeNetwork {
    private final MusterConfig config;
    private final long schema;
    private final NodeEnvironment environment;
    private final RandomGenerator random;
    private final @Nullable TransportSecurity security;
    private final @Nullable PeerAuthentication authentication;
    private final DiscoverySource source;
    private final boolean loopbackOnly;
    private @Nullable Discovery discovery;

    NodeNetwork(
            MusterConfig config,
            long schema,
            NodeEnvironment environment,
            RandomGenerator random,
            PeerExtensions peers,
            ContainerContext container) {
        this.config = config;
        this.schema = schema;
        this.environment = environment;
        this.random = random;
        // A simulated node has no real port.
        this.loopbackOnly = !environment.isSimulated() && ClosedPort.applies(config);
        if (loopbackOnly) {
            ClosedPort.check(config);
        }
        this.security = TransportSecurity.of(config);
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        Executor context = task -> {
            Thread.currentThread().setContextClassLoader(application);
            container.run(task);
        };
        this.source = new DiscoverySource(config, peers.discovery(), context);
        this.authentication = authentication(peers.authenticators(), context);
        String warning = warning();
        if (warning != null) {
            System.getLogger(NodeLogger.NAME).log(Level.WARNING, warning);
        }
        if (authentication != null) {
            authentication.awaitOwnClaims(environment::nanoTime);
        }
    }

    private @Nullable PeerAuthentication authentication(List<PeerAuthenticator> custom, Executor context) {
        if (!PeerAuthentication.isEnabled(config, custom)) {
            return null;
        }
        if (security == null) {
            throw new DeploymentRejectedException(
                    List.of(NodeCodes.TICKETS_UNUSABLE + " tickets are sent only inside TLS: set"
                            + " muster.auth.secret or a certificate, or muster.auth.tickets=off to"
                            + " run without tickets"));
        }
        security.announceTickets();
        try {
            return new PeerAuthentication(config, custom, InstantSource.system(), context, environment.nanoTime());
        } catch (JwtException e) {
            throw new DeploymentRejectedException(List.of(NodeCodes.TICKETS_UNUSABLE + " " + e.getMessage()));
        }
    }

    /**
     * Refuses the start of a node without credentials whose data directory lists members on other machines. It would
     * connect to them, but they could not reach it. The directory stays unchanged.
     */
    void checkStoredMembers(Storage storage) {
        Path directory = config.storage().dataDirectory();
        if (!loopbackOnly || directory == null) {
            return;
        }
        List<MemberInfo> members = new OfflineDataDirectory(directory, storage, environment).members();
        // Local nodes that listened on all interfaces have stored the name of their common machine.
        List<String> ownHosts = members.stream()
                .filter(member -> member.id().equals(config.node().id())
                        && !config.peers().single())
                .map(member -> ClosedPort.hostOf(member.address()))
                .toList();
        for (MemberInfo member : members) {
            String address = member.address();
            if (!member.id().equals(config.node().id())
                    && !address.isEmpty()
                    && ClosedPort.isRemote(address)
                    && !ownHosts.contains(ClosedPort.hostOf(address))) {
                throw ClosedPort.refusal(directory + " has the member '" + member.id() + "' at " + address);
            }
        }
    }

    Map<String, List<String>> claims(String nodeId) {
        return authentication == null ? Map.of() : authentication.claims(nodeId);
    }

    /** Returns a warning about the security of peer connections, or null if there is none. */
    @Nullable
    String warning() {
        String tls = tlsWarning();
        if (authentication == null) {
            return tls;
        }
        String all =
                Stream.concat(Stream.ofNullable(tls), authentication.warnings()).collect(Collectors.joining(". "));
        return all.isEmpty() ? null : all;
    }

    private @Nullable String tlsWarning() {
        if (security == null) {
            return null;
        }
        String credentials = security.warning();
        return !security.allowsPlain()
                ? credentials
                : NodeCodes.PORT_UNPROTECTED + " muster.tls.mode is optional, so the cluster port still accepts any"
                        + " process without authentication. Remove the key once all nodes have credentials"
                        + (credentials == null ? "" : ". " + credentials);
    }

    /** Returns the gauges for TLS, peer authentication and peer discovery, by metric name. */
    Map<String, LongSupplier> gauges() {
        TransportSecurity tls = security;
        Map<String, LongSupplier> gauges = new TreeMap<>();
        if (tls != null) {
            gauges.put("muster_tls_reloads_total", tls::generation);
            gauges.put("muster_tls_reload_failing", () -> tls.reloadFails() ? 1 : 0);
            if (tls.secondsUntilExpiry().isPresent()) {
                gauges.put(
                        "muster_tls_certificate_expiry_seconds",
                        () -> tls.secondsUntilExpiry().orElseThrow());
            }
        }
        if (authentication != null) {
            gauges.putAll(authentication.gauges());
        }
        if (discovery != null) {
            gauges.putAll(discovery.gauges());
        }
        return gauges;
    }

    /**
     * Opens a transport on the node's configured port. {@code storedIncarnation} is the number by which peers tell this
     * run of the node from other runs. It comes from the node's metadata; if it is 0, a random number is used.
     */
    Transport open(ClusterId cluster, List<ClusterId> givenUp, HandshakePolicy policy, long storedIncarnation) {
        return open(cluster, givenUp, policy, storedIncarnation, config.node().port());
    }

    /** Opens a transport on a free port, for outgoing connections only. */
    Transport openOnFreePort(HandshakePolicy policy) {
        return open(ClusterId.UNKNOWN, List.of(), policy, 0, 0);
    }

    private Transport open(
            ClusterId cluster, List<ClusterId> givenUp, HandshakePolicy policy, long storedIncarnation, int port) {
        MusterConfig.Node node = config.node();
        long incarnation = storedIncarnation == 0 ? random.nextLong() | 1 : storedIncarnation;
        LocalNode self = new LocalNode(node.id(), cluster, givenUp, node.clusterName(), incarnation, schema);
        MusterConfig.Limits limits = config.limits();
        LinkBounds bounds = new LinkBounds(
                limits.frameSize(),
                entryBytes(),
                LinkBounds.DEFAULT.outboxBytes(),
                limits.connections(),
                LinkBounds.DEFAULT.greeting(),
                LinkBounds.DEFAULT.greetingPerAddress(),
                config.get(ClusterKeys.CLIENTS_MAX));
        // Allows one extra handshake timeout for the authenticator on each side.
        Duration handshake = limits.handshakeTimeout().multipliedBy(authentication == null ? 1 : 3);
        LinkTiming timing = LinkTiming.of(
                config.timing().heartbeatInterval(), config.timing().electionTimeout(), handshake);
        try {
            return environment.transport(
                    new TransportConfig(node.host(), port, self, timing, bounds, policy, security, authentication));
        } catch (CannotListenException e) {
            DeploymentRejectedException said = new DeploymentRejectedException(List.of(String.valueOf(e.getMessage())));
            said.initCause(e);
            throw said;
        }
    }

    /**
     * Opens and returns the peer discovery, which looks up the addresses of other nodes, for example in DNS. Returns
     * null if no discovery is configured.
     */
    @Nullable
    Discovery discovery(Transport transport) {
        discovery = source.open(environment.resolver(), transport::wakeup);
        return discovery;
    }

    /**
     * Stops peer discovery. This method does not close the transports, because each transport is closed by the thread
     * that polls it.
     */
    void close() {
        source.close();
    }

    /**
     * Logs a warning if the node ids in {@code muster.peers} differ from the actual members of the cluster. Editing
     * the setting removes no member, and adds one only when that node starts.
     */
    void warnAboutPeers(List<String> memberIds) {
        TreeSet<String> named = new TreeSet<>();
        for (MusterConfig.Peer peer : config.peers().list()) {
            String id = peer.id();
            if (id != null) {
                named.add(id);
            }
        }
        named.add(config.node().id());
        TreeSet<String> members = new TreeSet<>(memberIds);
        // Temporary members are not meant to be listed.
        named.removeIf(PermanentMembers.of(config)::excludes);
        members.removeIf(PermanentMembers.of(config)::excludes);
        boolean names = config.peers().list().stream().anyMatch(peer -> peer.id() != null);
        if (names && !members.isEmpty() && !named.equals(members)) {
            System.getLogger(NodeLogger.NAME)
                    .log(
                            Level.WARNING,
                            () -> NodeCodes.PEER_LIST_DIFFERS + " muster.peers names " + named
                                    + ", but the members of this cluster are " + members
                                    + ": start the listed nodes, which then join, and list all members on every node");
        }
    }

    private int entryBytes() {
        return config.limits().commandSize() + Envelope.OVERHEAD_MAX;
    }
}
