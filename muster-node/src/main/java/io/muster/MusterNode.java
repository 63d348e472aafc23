package io.muster;

import io.muster.config.ClusterKeys;
import io.muster.config.ConfigPaths;
import io.muster.config.StorageKeys;
import io.muster.spi.CommandHandler;
import io.muster.spi.NodeFactory;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerDiscovery;
import io.muster.spi.PeerExtensions;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import io.muster.spi.Telemetry;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster member running in this process. This class offers everything that the annotations and configuration keys
 * do:
 *
 * <pre>{@code
 * try (MusterNode node = MusterNode.builder()
 *         .nodeId("n1")
 *         .peers("n1=h1:9993,n2=h2:9993,n3=h3:9993")
 *         .group("default", new Ledger())
 *         .start()) {
 *     Balance balance = node.group("default").write(new Post("x", 5), Duration.ofSeconds(2));
 * }
 * }</pre>
 *
 * <p>Starting a node does not wait for a leader; use {@link #awaitLeader} for that. A node without a state machine only
 * takes part in leader election. This class is thread-safe.
 */
public final class MusterNode implements AutoCloseable {
    /** The name of the group used when none is specified. */
    public static final String DEFAULT_GROUP = "default";

    /** The regular expression that group names must match. */
    public static final String GROUP_NAME = "[a-z][a-z0-9-]{0,62}";

    private static final Logger LOG = System.getLogger("io.muster");

    private final RunningNode running;
    private final MusterConfig config;

    private MusterNode(RunningNode running, MusterConfig config) {
        this.config = config;
        this.running = running;
    }

    /** {@return a new builder with nothing set} */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Starts a node from an existing configuration.
     *
     * @param config the validated configuration
     * @param groups the state machine of each Raft group, by group name; empty for leader election only
     * @param schema fingerprint of all commands that this build can apply, 0 if there is none
     * @param storage the storage of the node
     * @return the running node
     * @throws MusterException if the node cannot start
     */
    public static MusterNode start(
            MusterConfig config, Map<String, CommandHandler> groups, long schema, Storage storage) {
        return start(config, groups, schema, storage, PeerExtensions.NONE);
    }

    /**
     * Starts a node from an existing configuration, with the application's authenticators and discovery.
     *
     * @param config the validated configuration; a discovery needs {@code muster.discovery.custom=true} in it
     * @param groups the state machine of each Raft group, by group name; empty for leader election only
     * @param schema fingerprint of all commands that this build can apply, 0 if there is none
     * @param storage the storage of the node
     * @param peers the authenticators and the discovery
     * @return the running node
     * @throws MusterException if the node cannot start
     */
    public static MusterNode start(
            MusterConfig config,
            Map<String, CommandHandler> groups,
            long schema,
            Storage storage,
            PeerExtensions peers) {
        return start(config, groups, Map.of(), schema, storage, peers);
    }

    private static MusterNode start(
            MusterConfig config,
            Map<String, CommandHandler> groups,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            Storage storage,
            PeerExtensions peers) {
        Map<String, CommandHandler> all = new LinkedHashMap<>(groups);
        if (all.isEmpty()) {
            all.put(DEFAULT_GROUP, CommandHandler.NONE);
        }
        all.forEach(MusterNode::warnIfUnsavable);
        return new MusterNode(
                NodeFactory.installed().start(config, Collections.unmodifiableMap(all), kinds, schema, storage, peers),
                config);
    }

    static void warnIfUnsavable(String group, CommandHandler handler) {
        String reason = handler.unsavable();
        if (reason != null) {
            String text = "group {0} cannot be snapshotted, so its log grows without bound and is replayed in"
                    + " full at every start: {1}";
            LOG.log(Level.WARNING, text, group, reason);
        }
    }

    /** {@return the id of this node} */
    public String id() {
        return running.id();
    }

    /** {@return the configuration that this node was started with} */
    public MusterConfig config() {
        return config;
    }

    /** {@return the threads and clocks of this node, which the simulator replaces} */
    public Host host() {
        return running.host();
    }

    /**
     * {@return the names of this node's groups} Those declared at startup come first, in registration order, followed
     * by those created at run time.
     */
    public List<String> groups() {
        return running.groups();
    }

    /**
     * {@return the group with the given name, for writes and reads}
     *
     * @param name the group name
     * @throws IllegalArgumentException if this node has no such group
     * @throws GroupException in place of {@code IllegalArgumentException}, if this node supports creating groups at run
     *     time; see {@link Builder#kind}
     */
    public Group group(String name) {
        return running.group(name);
    }

    /** Returns the local status of this node's first registered Raft group; see {@link #status(String)}. */
    public ClusterStatus status() {
        return running.status(firstGroup());
    }

    /**
     * Returns the local status of a group. Computing its {@link ClusterStatus#digest()} may read the whole state.
     *
     * @param group the group name
     * @return the current status, without waiting for other nodes
     * @throws IllegalArgumentException if this node has no such group
     */
    public ClusterStatus status(String group) {
        return running.status(group);
    }

    /**
     * Returns a group's status like {@link #status(String)}, but skips computing the hash of the replicated state and
     * reports that digest as 0. Use this method for health probes and frequent polling.
     *
     * @param group the group name
     * @return the current status, at a cost independent of the size of the state
     */
    public ClusterStatus glance(String group) {
        return running.glance(group);
    }

    /**
     * Returns whether this node is the leader of its first group. This requires recent confirmed contact with a quorum:
     * a leader that has lost its majority returns false within one election timeout. A garbage collection that this
     * node has forced does not count if a majority waits for its end.
     *
     * @return true if this node is the leader
     */
    public boolean isLeader() {
        return isLeader(firstGroup());
    }

    /**
     * Returns whether this node is the leader of a group; see {@link #isLeader()}.
     *
     * @param group the group name
     * @return true if this node is the leader
     */
    public boolean isLeader(String group) {
        return running.leadingTerm(group) > 0;
    }

    /**
     * Returns a token that increases with every new leader of a group. Send it with writes to external systems, and
     * have them reject smaller tokens. This is the only protection against a leader that does not yet know it was
     * replaced.
     *
     * @param group name of the group
     * @return the token, or 0 if this node is not the leader
     */
    public long fencingToken(String group) {
        return running.leadingTerm(group);
    }

    /** {@return the id of the leader of this node's first registered Raft group, or empty if no leader is known} */
    public Optional<String> leader() {
        return Optional.ofNullable(glance(firstGroup()).leaderId());
    }

    /**
     * Waits until this node knows the leader of its first registered Raft group.
     *
     * @param timeout the maximum time to wait
     * @return id of the leader
     * @throws NoQuorumException if none is known at the deadline, with the reason
     * @throws NotReadyException if the node stops meanwhile
     */
    public String awaitLeader(Duration timeout) {
        return running.awaitLeader(firstGroup(), timeout);
    }

    /**
     * Waits until this node knows a leader of a group.
     *
     * @param group name of the group
     * @param timeout the maximum time to wait
     * @return id of the leader
     * @throws NoQuorumException if none is known at the deadline, with the reason
     * @throws NotReadyException if the node stops meanwhile
     */
    public String awaitLeader(String group, Duration timeout) {
        return running.awaitLeader(group, timeout);
    }

    /**
     * {@return an object for waiting until a condition holds in this node's first registered group} For example, a
     * caller can wait until a leader is elected, a member is reachable or a log index is applied.
     */
    public Conditions when() {
        return running.when(firstGroup());
    }

    /**
     * {@return an object for waiting until a condition holds in the given group, such as that a leader is elected}
     *
     * @param group the group name
     * @throws IllegalArgumentException if this node has no such group
     */
    public Conditions when(String group) {
        return running.when(group);
    }

    /** {@return the interface for changing members, leaders and groups, which is usable until this node stops} */
    public Administration administration() {
        return running.administration();
    }

    /** {@return the interface for requests to other members, outside the log} */
    public Requests requests() {
        return running.requests();
    }

    /**
     * Returns the claims that this node has verified in the given node's current ticket. A ticket is the credential,
     * such as a JWT, that a node presents to its peers. The names of nested JWT claims are joined with dots. The result
     * differs between nodes and over time, so a state machine must not depend on it.
     *
     * @param nodeId the id of a connected peer or of this node
     * @return the values of each claim, empty without a valid ticket; the call does not block
     */
    public Map<String, List<String>> claims(String nodeId) {
        return running.claims(nodeId);
    }

    /**
     * Registers a listener for the events of all groups. Events are delivered in order, outside the event loop. The
     * first listener also receives up to 1024 events that occurred since startup.
     *
     * @param listener called by one thread at a time; exceptions from it are logged
     * @return a handle that unregisters the listener when closed
     */
    public AutoCloseable listen(Consumer<ClusterEvent> listener) {
        return running.listen(listener);
    }

    /**
     * Returns this node's counters and gauges under the names that the metrics endpoint uses, including any labels,
     * such as {@code muster_write_total{outcome="ok"}}.
     *
     * @return the current values, sorted by name; the call does not block
     */
    public SortedMap<String, Long> metrics() {
        return running.metrics();
    }

    /** {@return the interface for adding metrics and spans to those of this node} */
    public Telemetry telemetry() {
        return running.telemetry();
    }

    /**
     * Announces that {@link #close} follows when the application has finished its work. From now on, calls fail at once
     * while most voters of their group are unreachable, so that nodes that stop together do not wait for each other.
     * This cannot be undone.
     */
    public void prepareToClose() {
        running.prepareToClose();
    }

    /**
     * Stops this node within the shutdown timeout: rejects new calls, drains calls in flight, fsyncs the log and closes
     * it. Further calls have no effect.
     */
    @Override
    public void close() {
        running.close();
    }

    private String firstGroup() {
        return running.groups().get(0);
    }

    /** A builder for a node. The setters correspond to configuration keys; {@link #start()} validates them together. */
    public static final class Builder {
        private final Map<String, String> properties = new TreeMap<>();
        private final Map<String, Object> groups = new LinkedHashMap<>();
        private final Map<String, Supplier<? extends StateMachine<?, ?>>> kinds = new TreeMap<>();
        private Function<MusterConfig, Map<String, CommandHandler>> serviceGroups = _ -> Map.of();
        private final List<PeerAuthenticator> authenticators = new ArrayList<>();
        private @Nullable PeerDiscovery discovery;
        private long schema;
        private Storage storage = Storage.STANDARD;

        private Builder() {}

        /**
         * Sets the preset that supplies the defaults of unset keys.
         *
         * @param preset the preset; production by default
         * @return this builder
         */
        public Builder preset(Preset preset) {
            return property(ConfigKeys.PRESET.name(), preset.name().toLowerCase(Locale.ROOT));
        }

        /**
         * Sets the node id.
         *
         * @param id the stable identity of the node, not an address
         * @return this builder
         */
        public Builder nodeId(String id) {
            return property(ConfigKeys.NODE_ID.name(), id);
        }

        /**
         * Sets the address to bind. Any but a loopback address needs credentials, or {@code muster.tls.mode=off}.
         *
         * @param host name or address
         * @return this builder
         */
        public Builder host(String host) {
            return property(ConfigKeys.NODE_HOST.name(), host);
        }

        /**
         * Sets the cluster port to bind.
         *
         * @param port 0 for any free one
         * @return this builder
         */
        public Builder port(int port) {
            return property(ConfigKeys.NODE_PORT.name(), Integer.toString(port));
        }

        /**
         * Sets the address that other nodes connect to.
         *
         * @param address {@code host:port}
         * @return this builder
         */
        public Builder advertise(String address) {
            return property(ConfigKeys.NODE_ADVERTISE.name(), address);
        }

        /**
         * Sets the cluster name.
         *
         * @param name the same on all nodes
         * @return this builder
         */
        public Builder clusterName(String name) {
            return property(ConfigKeys.CLUSTER_NAME.name(), name);
        }

        /**
         * Sets the initial voters.
         *
         * @param peers such as {@code n1=h1:9993,n2=h2:9993,n3=h3:9993}
         * @return this builder
         */
        public Builder peers(String peers) {
            return property(ConfigKeys.PEERS.name(), peers);
        }

        /**
         * Sets the data directory.
         *
         * @param directory the directory; created if missing, and locked while the node runs
         * @return this builder
         */
        public Builder dataDirectory(Path directory) {
            return property(StorageKeys.DATA_DIR.name(), ConfigPaths.text(directory));
        }

        /**
         * Keeps all data in memory, so that it is lost when the node stops.
         *
         * @return this builder
         */
        public Builder memory() {
            return property(StorageKeys.DATA_DIR.name(), ConfigKeys.MEMORY);
        }

        /**
         * Sets the election timeout.
         *
         * @param timeout how long a follower waits for the leader before it campaigns
         * @return this builder
         */
        public Builder electionTimeout(Duration timeout) {
            return property(ConfigKeys.ELECTION_TIMEOUT.name(), timeout.toString());
        }

        /**
         * Sets the time between two heartbeats.
         *
         * @param interval well below the election timeout
         * @return this builder
         */
        public Builder heartbeatInterval(Duration interval) {
            return property(ConfigKeys.HEARTBEAT_INTERVAL.name(), interval.toString());
        }

        /**
         * Sets any configuration key.
         *
         * @param key such as {@code muster.limits.queue}
         * @param value its value as text
         * @return this builder
         */
        public Builder property(String key, String value) {
            properties.put(key, value);
            return this;
        }

        /**
         * Adds a Raft group that exists from startup. Its state machine takes commands as Java objects.
         *
         * @param name {@code [a-z][a-z0-9-]{0,62}}, the same on all nodes
         * @param machine this node's instance of the state machine
         * @return this builder
         */
        public Builder group(String name, StateMachine<?, ?> machine) {
            groups.put(name, machine);
            return this;
        }

        /**
         * Adds a Raft group that exists from startup. Its state machine, {@code handler}, takes commands as bytes.
         *
         * @param name {@code [a-z][a-z0-9-]{0,62}}, the same on all nodes
         * @param handler this node's instance of the handler
         * @return this builder
         */
        public Builder handler(String name, CommandHandler handler) {
            groups.put(name, handler);
            return this;
        }

        /**
         * Adds the Raft groups of Muster's built-in services, such as locks. They are registered after the
         * application's groups.
         *
         * @param handlers creates the state machine of each group from the validated configuration
         * @return this builder
         */
        public Builder serviceGroups(Function<MusterConfig, Map<String, CommandHandler>> handlers) {
            serviceGroups = handlers;
            return this;
        }

        /**
         * Registers a named state machine factory, which {@link Administration#createGroup} uses for new Raft groups.
         * Register the same factories on all nodes: a node does not run a group whose factory it lacks.
         *
         * @param name {@code [a-z][a-z0-9-]{0,62}}
         * @param machine creates the state machine of each group, on a thread of the node; also called once at startup
         *     for validation
         * @return this builder
         */
        public Builder kind(String name, Supplier<? extends StateMachine<?, ?>> machine) {
            kinds.put(name, machine);
            return this;
        }

        /**
         * Sets the fingerprint of the commands that this build can apply. Nodes with different fingerprints reject each
         * other.
         *
         * @param fingerprint 0 for none
         * @return this builder
         */
        public Builder schema(long fingerprint) {
            schema = fingerprint;
            return this;
        }

        /**
         * Sets a custom storage for the log, the snapshots or the files of the node.
         *
         * @param custom the storage that replaces all or part of the standard storage
         * @return this builder
         */
        public Builder storage(Storage custom) {
            storage = custom;
            return this;
        }

        /**
         * Adds an authenticator that must accept each peer before the peer may connect. The node must also be
         * configured with a shared secret or a TLS certificate.
         *
         * @param authenticator called after the built-in JWT check ({@code muster.auth.jwt.*}) and after the
         *     authenticators added earlier
         * @return this builder
         */
        public Builder authenticator(PeerAuthenticator authenticator) {
            authenticators.add(Objects.requireNonNull(authenticator, "authenticator"));
            return this;
        }

        /**
         * Sets the source of peer addresses. A new cluster also needs {@code muster.bootstrap.expect}.
         *
         * @param source the discovery
         * @return this builder
         */
        public Builder discovery(PeerDiscovery source) {
            discovery = Objects.requireNonNull(source, "source");
            return property(ClusterKeys.DISCOVERY_CUSTOM.name(), "true");
        }

        /**
         * Validates the settings and starts the node, without waiting for a leader.
         *
         * @return the running node
         * @throws DeploymentRejectedException if the settings are invalid; it lists all problems
         * @throws MusterException if the node cannot start
         */
        public MusterNode start() {
            MusterConfig.Reading reading = MusterConfig.read(properties::get, properties.keySet());
            reading.warnings().forEach(warning -> LOG.log(Level.WARNING, warning::toString));
            MusterConfig config = reading.orThrow();
            NodeFactory.installed().prepare(config);
            Machines machines = Machines.of(groups, kinds);
            return MusterNode.start(
                    config,
                    machines.with(serviceGroups.apply(config)),
                    machines.kinds(),
                    schema,
                    storage,
                    new PeerExtensions(authenticators, discovery));
        }
    }
}
