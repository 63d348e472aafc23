package io.muster;

import io.muster.config.ClusterKeys;
import io.muster.config.ConfigReader;
import io.muster.config.ConfigText;
import io.muster.config.MaskedValues;
import io.muster.spi.ConfigKey;
import io.muster.spi.NodeFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration of a node, grouped by subsystem. {@link #read} creates it from any source of text values.
 * {@link ConfigKeys} lists the keys with their defaults and descriptions.
 *
 * @param preset the source of defaults for unset keys
 * @param node the identity and address of this node
 * @param peers the initial voters and discovery
 * @param membership joining and automatic membership management
 * @param leadership the leadership preference
 * @param timing heartbeats and elections
 * @param replication flow control per follower
 * @param storage where and how the log is kept
 * @param snapshots when snapshots are taken and the log is compacted
 * @param limits limits on sizes and queues
 * @param calls defaults of writes and reads
 * @param sessions deduplication of retries
 * @param health readiness and liveness criteria
 * @param shutdownTimeout the time limit of a graceful shutdown
 * @param beans the {@code muster.bean.*} values, and the non-default values of keys that have no component, by full
 *     key; read the latter with {@link #get} or {@link #text}
 */
public record MusterConfig(
        Preset preset,
        Node node,
        Peers peers,
        Membership membership,
        Leadership leadership,
        Timing timing,
        Replication replication,
        Storage storage,
        Snapshots snapshots,
        Limits limits,
        Calls calls,
        Sessions sessions,
        Health health,
        Duration shutdownTimeout,
        Map<String, String> beans) {

    /**
     * Creates a configuration with a sorted copy of {@code beans}, the map of settings that have no dedicated accessor.
     */
    public MusterConfig {
        beans = new MaskedValues(beans);
    }

    /**
     * Reads and validates the configuration, reporting all problems at once.
     *
     * @param source returns the value of a key, or null if it is not set
     * @param names all names in the source, used to detect unknown keys; names outside {@code muster.*} are ignored
     * @return the configuration or its errors, and any warnings
     */
    public static Reading read(Function<String, @Nullable String> source, Collection<String> names) {
        return ConfigReader.read(source, names, data -> NodeFactory.installed().storedNodeId(data));
    }

    /**
     * {@return the value of a key, or its default}
     *
     * @param <T> the type of the value
     * @param key the key
     */
    public <T> T get(ConfigKey<T> key) {
        return key.valueIn(this);
    }

    /** {@return whether this node is a client: it calls the members, and has no storage, replica or vote} */
    public boolean client() {
        return "client".equals(beans.get("muster.role"));
    }

    /**
     * Parses a duration in the syntax of configuration values, which annotations share.
     *
     * @param text such as {@code 300ms}, {@code 2s} or {@code PT0.3S}
     * @return the duration
     * @throws IllegalArgumentException if the text is not a duration; the message lists the accepted formats
     */
    public static Duration duration(String text) {
        return ConfigText.duration(text);
    }

    /**
     * Returns the value of a duration setting for which this class has no dedicated accessor.
     *
     * @param key from {@link ConfigKeys#named}
     * @return the value or the default; empty if the key is not set and its default depends on other values
     */
    public Optional<Duration> duration(ConfigKeys.Key key) {
        return text(key).map(ConfigText::duration);
    }

    /**
     * Returns the value of a number, size or percentage setting for which this class has no dedicated accessor.
     *
     * @param key from {@link ConfigKeys#named}
     * @return the value or the default; empty if the key is not set and its default depends on other values
     */
    public Optional<Long> number(ConfigKeys.Key key) {
        return text(key).map(ConfigText::size);
    }

    /**
     * Returns the text of a setting for which this class has no dedicated accessor, such as a setting of one of
     * Muster's services.
     *
     * @param key from {@link ConfigKeys#named}
     * @return the value or the default; empty if the key is not set and its default depends on other values
     */
    public Optional<String> text(ConfigKeys.Key key) {
        String value = beans.get(key.name());
        return value != null || key.unset().computed()
                ? Optional.ofNullable(value)
                : Optional.of(ConfigText.canonicalDefault(key, preset));
    }

    /**
     * The result of reading a configuration.
     *
     * @param config the configuration, empty if there are errors
     * @param errors the problems that prevent startup, ordered by code and key
     * @param warnings the problems that are only logged
     */
    public record Reading(Optional<MusterConfig> config, List<Problem> errors, List<Problem> warnings) {
        /** Creates a result with unmodifiable copies of {@code errors} and {@code warnings}. */
        public Reading {
            errors = List.copyOf(errors);
            warnings = List.copyOf(warnings);
        }

        /**
         * {@return the configuration, never null}
         *
         * @throws DeploymentRejectedException if there are errors; it lists all of them
         */
        public MusterConfig orThrow() {
            return config.orElseThrow(() -> new DeploymentRejectedException(
                    errors.stream().map(Problem::toString).toList()));
        }
    }

    /**
     * A problem in the configuration.
     *
     * @param code such as {@code MUSTER-1502}
     * @param key the affected key
     * @param text the problem and its remedy
     */
    public record Problem(String code, String key, String text) {
        @Override
        public String toString() {
            return code + " " + key + ": " + text;
        }
    }

    /**
     * The identity and address of this node.
     *
     * @param id the stable identity of the node, not an address
     * @param host address to bind
     * @param port cluster port to bind, 0 for any free one
     * @param advertise the {@code host:port} that other nodes connect to; names are resolved on every reconnect
     * @param clusterName checked in the handshake
     * @param labels the labels of this node, visible to all members
     */
    public record Node(String id, String host, int port, String advertise, String clusterName, List<String> labels) {
        /** Creates an instance with an unmodifiable copy of {@code labels}. */
        public Node {
            labels = List.copyOf(labels);
        }
    }

    /**
     * The initial voters and discovery settings. Addresses only let nodes find each other. The quorum is defined by the
     * committed configuration, for which these settings supply only the initial value.
     *
     * @param list the configured peers, including this node if it is listed; empty for a single node
     * @param discoveryDns the DNS name that resolves to the peers, or null
     * @param discoveryFile the file with peer addresses, or null
     * @param pollInterval the time between discovery lookups
     * @param bootstrapExpect number of nodes to wait for before a cluster is formed, this node included; 0 if not known
     * @param otherDiscovery whether SRV records, multicast or a {@link io.muster.spi.PeerDiscovery} supply addresses
     */
    public record Peers(
            List<Peer> list,
            @Nullable String discoveryDns,
            @Nullable Path discoveryFile,
            Duration pollInterval,
            int bootstrapExpect,
            boolean otherDiscovery) {
        /** Creates the settings with an unmodifiable copy of the peer list. */
        public Peers {
            list = List.copyOf(list);
        }

        /**
         * Creates settings with no other discovery than a DNS name or a file.
         *
         * @param list the configured peers
         * @param discoveryDns the DNS name that resolves to the peers, or null
         * @param discoveryFile the file with peer addresses, or null
         * @param pollInterval the time between discovery lookups
         * @param bootstrapExpect number of nodes to wait for before a cluster is formed
         */
        public Peers(
                List<Peer> list,
                @Nullable String discoveryDns,
                @Nullable Path discoveryFile,
                Duration pollInterval,
                int bootstrapExpect) {
            this(list, discoveryDns, discoveryFile, pollInterval, bootstrapExpect, false);
        }

        /**
         * Returns whether this node is configured as a single node.
         *
         * @return true without peers and without discovery
         */
        public boolean single() {
            return list.isEmpty() && !discovered();
        }

        /**
         * Returns whether discovery is enabled.
         *
         * @return true if any kind of discovery is configured
         */
        public boolean discovered() {
            return discoveryDns != null || discoveryFile != null || otherDiscovery;
        }
    }

    /**
     * A configured peer.
     *
     * @param id the node id, or null if only the address is configured and the handshake supplies the id
     * @param host name or address, resolved again at every reconnect
     * @param port cluster port
     */
    public record Peer(@Nullable String id, String host, int port) {
        /**
         * Returns the address to connect to.
         *
         * @return {@code host:port}, with an IPv6 address in brackets
         */
        public String address() {
            return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
        }
    }

    /**
     * How this node joins a cluster, and how membership is managed automatically.
     *
     * @param join true to join an existing cluster and never form one
     * @param votes whether the node becomes a voter once it has caught up; false for a learner
     * @param witness whether the node stores the log but no state; its preference is then {@link Preference#OBSERVER}
     * @param autopilot the automatic actions
     */
    public record Membership(boolean join, boolean votes, boolean witness, Autopilot autopilot) {}

    /**
     * The membership actions that a node takes automatically.
     *
     * @param readmit whether this node, as leader, lets members that have lost their data rejoin the cluster
     * @param repair whether this node replaces its damaged data with a copy from its peers
     * @param deadAfter how long a surplus member may be silent before this node, as leader, removes it; zero for never
     * @param minVoters the number of voters that such removals keep, or 0 for the size that the cluster has stored
     */
    public record Autopilot(boolean readmit, boolean repair, Duration deadAfter, int minVoters) {}

    /** A node's preference for becoming leader. */
    public enum Preference {
        /** The node starts an election after the usual election timeout, and can become leader. */
        NORMAL,
        /**
         * The node avoids being leader. It waits longer than other nodes before it starts an election, and transfers
         * leadership to a {@code NORMAL} node when it can.
         */
        RELUCTANT,
        /** Votes but never leads. */
        OBSERVER
    }

    /**
     * The leadership settings of this node.
     *
     * @param preference how willing this node is to become leader
     * @param priority this node's priority among the nodes with the preference {@code NORMAL}; the node with the
     *     highest priority is preferred as leader
     * @param factor how many times longer than other nodes this node waits before it starts an election, if its
     *     preference is {@code RELUCTANT}
     * @param transferOnStop whether a graceful shutdown first transfers leadership
     */
    public record Leadership(Preference preference, int priority, int factor, boolean transferOnStop) {
        /**
         * Returns the factor by which this node waits longer than others before it campaigns.
         *
         * @return 1 for a normal node, 0 for a node that never campaigns
         */
        public int patience() {
            return switch (preference) {
                case NORMAL -> 1;
                case RELUCTANT -> factor;
                case OBSERVER -> 0;
            };
        }

        /**
         * Returns this node's rank as a leader. A leader transfers leadership to a node with a higher rank.
         *
         * @return 0 for a node that never leads, 1 for a reluctant node, 2 plus the priority for a normal node
         */
        public int eagerness() {
            return switch (preference) {
                case NORMAL -> 2 + priority;
                case RELUCTANT -> 1;
                case OBSERVER -> 0;
            };
        }
    }

    /**
     * The timing of heartbeats and elections.
     *
     * @param heartbeatInterval time between two heartbeats of a leader
     * @param electionTimeout T: how long a follower waits for the leader before it campaigns
     * @param electionJitter each round picks a random timeout in [T, T (1 + jitter)]
     * @param clockDrift the maximum drift between two clocks during a leader's lease
     */
    public record Timing(
            Duration heartbeatInterval, Duration electionTimeout, double electionJitter, Duration clockDrift) {}

    /**
     * The flow-control window of each follower.
     *
     * @param maxInflight the maximum number of appends in flight
     * @param maxBytes the maximum number of bytes in flight
     */
    public record Replication(int maxInflight, long maxBytes) {}

    /** When an append counts as durable. */
    public enum Fsync {
        /** A write is acknowledged after an fsync. One fsync covers all pending appends (group commit). */
        GROUP,
        /**
         * A write is acknowledged once the operating system has it, without an fsync. A power failure may lose
         * acknowledged writes.
         */
        OS
    }

    /**
     * Where and how the log is stored.
     *
     * @param dataDirectory directory of this node, null to keep everything in memory
     * @param fsync when an append counts as durable
     * @param segmentSize bytes of one log file, fixed at the first start
     * @param lowWatermark the percentage of free disk space below which the node warns; 0 disables the warning
     * @param retired the names of permanently removed groups, whose data is deleted at startup
     */
    public record Storage(
            @Nullable Path dataDirectory, Fsync fsync, long segmentSize, int lowWatermark, List<String> retired) {
        /**
         * Creates the storage settings with an unmodifiable copy of {@code retired}, the names of permanently removed
         * Raft groups.
         */
        public Storage {
            retired = List.copyOf(retired);
        }
    }

    /**
     * Snapshot and compaction settings. A snapshot is taken when any of the first four thresholds is reached.
     *
     * @param entries the number of entries since the last snapshot
     * @param bytes the size of those entries
     * @param logRatio the size of those entries as a multiple of the size of the last snapshot
     * @param interval the time since the last snapshot, if there are new entries
     * @param retain the number of entries kept after compaction for followers that lag slightly
     * @param throttle the maximum bytes per second at which a node fetches a snapshot
     */
    public record Snapshots(long entries, long bytes, int logRatio, Duration interval, long retain, long throttle) {}

    /**
     * Limits on sizes and queues.
     *
     * @param commandSize largest encoded command
     * @param frameSize largest frame on the wire
     * @param inflightBytes the maximum total size of the commands pending on this node
     * @param queue the maximum number of commands pending on this node
     * @param waits whether blocking calls wait when one of these two limits is reached, instead of being rejected
     * @param groups the maximum number of groups created at run time
     * @param connections the maximum number of inbound connections
     * @param handshakeTimeout the time in which a new connection must complete the handshake
     */
    public record Limits(
            int commandSize,
            int frameSize,
            long inflightBytes,
            int queue,
            boolean waits,
            int groups,
            int connections,
            Duration handshakeTimeout) {}

    /**
     * Defaults for writes and reads.
     *
     * @param writeTimeout the default timeout of a write
     * @param readTimeout the default timeout of a read
     * @param readDefault the default consistency level
     */
    public record Calls(Duration writeTimeout, Duration readTimeout, Consistency readDefault) {}

    /**
     * The settings for detecting retried writes. Durations are measured by the timestamps of log entries. The values
     * are written to the log with each use, so replicas agree even if their configurations differ.
     *
     * @param timeout the idle time after which a client session may expire
     * @param idempotencyWindow how long the result of an idempotency key is kept
     * @param idempotencyMax the maximum number of keys in a group; the oldest are evicted only if the key is set
     * @param http how REST requests and responses carry the client session
     */
    public record Sessions(Duration timeout, Duration idempotencyWindow, int idempotencyMax, SessionText http) {}

    /** How REST requests and responses carry a {@link io.muster.read.ClientSession}. */
    public enum SessionText {
        /** The client session is sent in the HTTP header {@code Muster-Session}. */
        HEADER,
        /** The client session is sent in the cookie {@code Muster-Session}. */
        COOKIE,
        /** The client session is not sent, so each REST request starts a new one. */
        OFF
    }

    /** The readiness criteria. Each level includes the previous ones. */
    public enum Readiness {
        /** The node has started, is in the committed configuration, and is neither halted nor stopping. */
        MEMBER,
        /**
         * The node is ready if it satisfies {@code MEMBER} and, within the last 1.5 election timeouts, has heard from a
         * leader that has a quorum.
         */
        QUORUM,
        /**
         * The node is ready if it satisfies {@code QUORUM} and its applied state trails the leader's commit index by at
         * most {@code max-lag}.
         */
        CAUGHT_UP
    }

    /**
     * The criteria of the health probes.
     *
     * @param readiness the readiness criteria
     * @param maxLag how long the applied state may lag behind the leader's commit index
     * @param stuckAfter how long the event loop, the log or the state machine may make no progress before the liveness
     *     probe fails
     */
    public record Health(Readiness readiness, Duration maxLag, Duration stuckAfter) {}

    /**
     * Returns the value of {@code muster.divergence}.
     *
     * @return what a replica does when its state differs from the majority's
     */
    public Divergence divergence() {
        return get(ClusterKeys.DIVERGENCE).equals("report") ? Divergence.REPORT : Divergence.REPAIR;
    }

    /** What a replica does when its state differs from the majority's. */
    public enum Divergence {
        /** The diverged replica becomes unready, serves no reads and reinstalls the majority's snapshot. */
        REPAIR,
        /**
         * A replica whose state differs from the majority's only reports the difference, and does not repair itself.
         */
        REPORT
    }
}
