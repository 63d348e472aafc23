package io.muster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The catalog of configuration keys, with the type, defaults and description of each. The table in the documentation is
 * generated from it. Muster reads no other keys.
 */
public final class ConfigKeys {
    /** Value of {@code muster.data.dir} that keeps everything in memory. */
    public static final String MEMORY = "memory:";

    /** Prefix of the keys for individual bean methods, such as {@code muster.bean.<bean>.<method>.timeout}. */
    public static final String BEAN_PREFIX = "muster.bean.";

    /** The syntax of a value. */
    public enum Type {
        /** Any text. */
        TEXT,
        /** A host and a port, {@code host:port}; IPv6 in brackets. */
        ADDRESS,
        /** A comma-separated list of {@code id=host:port} or {@code host:port}. */
        PEERS,
        /** A directory. */
        PATH,
        /** An integer. */
        INTEGER,
        /** A decimal number. */
        FACTOR,
        /** {@code 300ms}, {@code 2s}, {@code 5m}, {@code 1h}, {@code 7d}, or ISO such as {@code PT0.3S}. */
        DURATION,
        /** {@code 512}, {@code 64KiB}, {@code 8MiB}, {@code 1GiB}. */
        SIZE,
        /** A whole percentage, such as {@code 5%}. */
        PERCENT,
        /** One of a fixed set of words. */
        CHOICE
    }

    /**
     * The default value of a key under each preset.
     *
     * @param development value under {@link Preset#DEVELOPMENT}
     * @param testing value under {@link Preset#TESTING}
     * @param production value under {@link Preset#PRODUCTION}
     * @param computed true if the text describes a value that is computed from others
     */
    public record Default(String development, String testing, String production, boolean computed) {
        static Default of(String value) {
            return new Default(value, value, value, false);
        }

        static Default of(String development, String testing, String production) {
            return new Default(development, testing, production, false);
        }

        static Default computed(String description) {
            return new Default(description, description, description, true);
        }

        /**
         * Returns the default under a preset.
         *
         * @param preset the preset
         * @return a value, or its description if it is computed
         */
        public String under(Preset preset) {
            return switch (preset) {
                case DEVELOPMENT -> development;
                case TESTING -> testing;
                case PRODUCTION -> production;
            };
        }

        /**
         * Returns the default as the documentation shows it.
         *
         * @return one value, or three if the presets differ
         */
        public String shown() {
            return development.equals(testing) && testing.equals(production)
                    ? production
                    : development + " / " + testing + " / " + production;
        }
    }

    /**
     * A configuration key.
     *
     * @param name full name
     * @param type the syntax of the value
     * @param low the minimum, as a number, bytes or milliseconds; unused for other types
     * @param high the maximum, in the same unit
     * @param choices the allowed words for {@link Type#CHOICE}, otherwise empty
     * @param unset the default
     * @param meaning the description, in one or two sentences
     */
    public record Key(
            String name, Type type, long low, long high, List<String> choices, Default unset, String meaning) {
        /** Copies the choices. */
        public Key {
            choices = List.copyOf(choices);
        }

        /** {@return whether the value is a secret, password or token, which must be masked wherever it is shown} */
        public boolean secret() {
            return SecurityKeys.isSecret(name);
        }
    }

    /** {@code muster.preset}. */
    public static final Key PRESET = choice(
            "muster.preset",
            Default.of("production"),
            "Selects the defaults of unset keys. A preset changes only values, never behaviour."
                    + " Under `@QuarkusTest` and `@HelidonTest` the default is `testing`.",
            "development",
            "testing",
            "production");

    /** {@code muster.node.id}. */
    public static final Key NODE_ID = key(
            "muster.node.id",
            Type.TEXT,
            Default.computed("host name, in development the stored id; required with peers or discovery"),
            "Stable identity of this node, not an address: letters, digits, `.`, `_`, `-`.");

    /** {@code muster.node.host}. */
    public static final Key NODE_HOST =
            key("muster.node.host", Type.TEXT, Default.of("127.0.0.1", "127.0.0.1", "0.0.0.0"), "Address to bind.");

    /** {@code muster.node.port}. */
    public static final Key NODE_PORT =
            number("muster.node.port", 0, 65535, Default.of("9993"), "Cluster port to bind; 0 selects a free port.");

    /** {@code muster.node.advertise}. */
    public static final Key NODE_ADVERTISE = key(
            "muster.node.advertise",
            Type.ADDRESS,
            Default.computed("own entry in `muster.peers`, else bound host or host name, and port"),
            "Address that other nodes connect to. Host names are resolved on every reconnect.");

    /** {@code muster.node.labels}. */
    public static final Key NODE_LABELS = key(
            "muster.node.labels",
            Type.TEXT,
            Default.computed("none"),
            "Labels of this node, such as `zone-a,gpu`. All members see them and can wait for"
                    + " nodes that have them.");

    /** {@code muster.cluster.name}. */
    public static final Key CLUSTER_NAME = key(
            "muster.cluster.name",
            Type.TEXT,
            Default.of("muster"),
            "Checked in the handshake: nodes with another cluster name are rejected.");

    /** {@code muster.peers}. */
    public static final Key PEERS = key(
            "muster.peers",
            Type.PEERS,
            Default.computed("none: a single node"),
            "Initial voters, including this node: `n1=h1:9993,n2=h2:9993`, or bare `host:port`."
                    + " Once the cluster exists, only the addresses are used.");

    /** {@code muster.discovery.dns}. */
    public static final Key DISCOVERY_DNS = key(
            "muster.discovery.dns",
            Type.TEXT,
            Default.computed("none"),
            "DNS name that resolves to the peers; this node's port is assumed. Supplies" + " addresses, never voters.");

    /** {@code muster.discovery.file}. */
    public static final Key DISCOVERY_FILE = key(
            "muster.discovery.file",
            Type.PATH,
            Default.computed("none"),
            "File with one peer `host:port` per line, reread periodically. Supplies addresses," + " never voters.");

    /** {@code muster.discovery.poll-interval}. */
    public static final Key DISCOVERY_POLL = duration(
            "muster.discovery.poll-interval",
            Default.of("5s"),
            "Time between discovery lookups; at most a second for a file and for multicast.");

    /** {@code muster.bootstrap.expect}. */
    public static final Key BOOTSTRAP_EXPECT = number(
            "muster.bootstrap.expect",
            1,
            1000,
            Default.computed("nodes in `muster.peers`; none with discovery"),
            "Number of initial voters, including this node. With discovery, the cluster forms"
                    + " only when exactly this many nodes have answered.");

    /** {@code muster.heartbeat-interval}. */
    public static final Key HEARTBEAT_INTERVAL = duration(
            "muster.heartbeat-interval",
            Default.of("250ms", "100ms", "300ms"),
            "Time between a leader's heartbeats. Use at most a third of the election timeout.");

    /** {@code muster.election-timeout}. */
    public static final Key ELECTION_TIMEOUT = duration(
            "muster.election-timeout",
            Default.of("1s", "500ms", "3s"),
            "T: how long a follower waits for the leader before it campaigns. A connection reset"
                    + " is detected sooner.");

    /** {@code muster.election-jitter}. */
    public static final Key ELECTION_JITTER = new Key(
            "muster.election-jitter",
            Type.FACTOR,
            0,
            2,
            List.of(),
            Default.of("0.5"),
            "Each election round picks a random timeout in [T, T (1 + jitter)].");

    /** {@code muster.replication.max-inflight}. */
    public static final Key REPLICATION_INFLIGHT = number(
            "muster.replication.max-inflight",
            1,
            1 << 16,
            Default.of("256"),
            "Maximum appends in flight per follower.");

    /** {@code muster.replication.max-bytes}. */
    public static final Key REPLICATION_BYTES = size(
            "muster.replication.max-bytes",
            64L << 10,
            1L << 30,
            Default.of("8MiB"),
            "Maximum bytes in flight per follower.");

    /** {@code muster.limits.command-size}. */
    public static final Key COMMAND_SIZE = size(
            "muster.limits.command-size",
            1L << 10,
            (16L << 20) - (1L << 10),
            Default.of("8MiB"),
            "Maximum size of an encoded command. Larger ones are rejected before anything is" + " appended.");

    /** {@code muster.limits.frame-size}. */
    public static final Key FRAME_SIZE = size(
            "muster.limits.frame-size",
            128L << 10,
            64L << 20,
            Default.of("64MiB"),
            "Maximum size of a network frame, checked before allocation. At least 64 KiB more"
                    + " than the command size.");

    /** {@code muster.limits.inflight-bytes}. */
    public static final Key INFLIGHT_BYTES = size(
            "muster.limits.inflight-bytes",
            64L << 10,
            1L << 40,
            Default.computed("the smaller of 64MiB and a tenth of the heap"),
            "Maximum total size of the commands pending on this node.");

    /** {@code muster.limits.queue}. */
    public static final Key QUEUE =
            number("muster.limits.queue", 1, 1 << 20, Default.of("10000"), "Maximum commands pending on this node.");

    /** {@code muster.limits.when-full}. */
    public static final Key WHEN_FULL = choice(
            "muster.limits.when-full",
            Default.of("wait"),
            "What a blocking call does when this node or the leader is overloaded: `wait` until"
                    + " its deadline, or `refuse` immediately with a retry delay.",
            "wait",
            "refuse");

    /** {@code muster.limits.groups}. */
    public static final Key GROUPS = number(
            "muster.limits.groups",
            1,
            10_000,
            Default.of("1000"),
            "Maximum number of groups created at run time. The node that receives the request" + " applies its limit.");

    /** {@code muster.limits.connections}. */
    public static final Key CONNECTIONS =
            number("muster.limits.connections", 8, 1 << 16, Default.of("1000"), "Maximum inbound connections.");

    /** {@code muster.limits.handshake-timeout}. */
    public static final Key HANDSHAKE_TIMEOUT = duration(
            "muster.limits.handshake-timeout",
            Default.of("2s"),
            "Time in which a new connection must complete the handshake before it is closed.");

    /** {@code muster.write.timeout}. */
    public static final Key WRITE_TIMEOUT = duration(
            "muster.write.timeout",
            Default.computed("3 T"),
            "Default timeout of a write, including forwarding and retries. Long enough for a"
                    + " failover from a silent leader.");

    /** {@code muster.read.timeout}. */
    public static final Key READ_TIMEOUT =
            duration("muster.read.timeout", Default.computed("T"), "Default timeout of a read.");

    /** {@code muster.read.default}. */
    public static final Key READ_DEFAULT = choice(
            "muster.read.default",
            Default.of("linearizable"),
            "Default consistency level of reads. `bounded` is not allowed, because each bounded"
                    + " read needs its own bound.",
            "linearizable",
            "lease",
            "session",
            "local");

    /** {@code muster.clock.max-drift}. */
    public static final Key CLOCK_DRIFT = duration(
            "muster.clock.max-drift",
            Default.of("50ms"),
            "Maximum drift between two members' clocks within 250 ms that `lease` reads tolerate."
                    + " 250ms or more disables leases, so each such read contacts a quorum.");

    /** {@code muster.session.http}. */
    public static final Key SESSION_HTTP = choice(
            "muster.session.http",
            Default.of("header"),
            "How REST requests and responses carry the client session: in the `Muster-Session`"
                    + " header, in a cookie of that name, or not at all.",
            "header",
            "cookie",
            "off");

    /** {@code muster.session.timeout}. */
    public static final Key SESSION_TIMEOUT = duration(
            "muster.session.timeout",
            Default.of("10m"),
            "Idle time, in log time, after which a client session and its deduplication records" + " may expire.");

    /** {@code muster.idempotency.window}. */
    public static final Key IDEMPOTENCY_WINDOW = duration(
            "muster.idempotency.window",
            Default.of("24h"),
            "How long the result for an idempotency key is kept, in log time.");

    /** {@code muster.idempotency.max}. */
    public static final Key IDEMPOTENCY_MAX = number(
            "muster.idempotency.max",
            1,
            10_000_000,
            Default.of("1000000"),
            "Maximum idempotency keys kept; the oldest are evicted first.");

    /** {@code muster.health.readiness}. */
    public static final Key HEALTH_READINESS = choice(
            "muster.health.readiness",
            Default.of("caught-up"),
            "`member`: started and a member. `quorum`: also in contact with a leader that has a"
                    + " quorum. `caught-up`: also caught up with the leader's commit index.",
            "member",
            "quorum",
            "caught-up");

    /** {@code muster.health.max-lag}. */
    public static final Key HEALTH_MAX_LAG = duration(
            "muster.health.max-lag",
            Default.of("1s"),
            "How long the state may lag behind the leader's commit index under `caught-up`. A"
                    + " node that was partitioned or paused must first apply everything it missed.");

    /** {@code muster.health.stuck-after}. */
    public static final Key HEALTH_STUCK_AFTER = duration(
            "muster.health.stuck-after",
            Default.of("30s"),
            "Liveness fails when the event loop, log or applier makes no progress for this long.");

    /** {@code muster.shutdown.timeout}. */
    public static final Key SHUTDOWN_TIMEOUT =
            duration("muster.shutdown.timeout", Default.of("10s"), "Time limit of a graceful shutdown.");

    /** {@code muster.config.unknown}. */
    public static final Key CONFIG_UNKNOWN = choice(
            "muster.config.unknown",
            Default.of("error"),
            "Effect of an unknown `muster.*` key: `error` fails startup, `warn` logs it.",
            "error",
            "warn");

    /** {@code muster.tls.mode}. */
    public static final Key TLS_MODE = SecurityKeys.MODE;

    private static final List<Key> IN_COMPONENTS = List.of(
            PRESET,
            NODE_ID,
            NODE_HOST,
            NODE_PORT,
            NODE_ADVERTISE,
            NODE_LABELS,
            CLUSTER_NAME,
            PEERS,
            DISCOVERY_DNS,
            DISCOVERY_FILE,
            DISCOVERY_POLL,
            BOOTSTRAP_EXPECT,
            MembershipKeys.BOOTSTRAP_JOIN,
            MembershipKeys.ROLE,
            MembershipKeys.READMIT,
            MembershipKeys.REPAIR,
            MembershipKeys.DEAD_AFTER,
            MembershipKeys.MIN_VOTERS,
            MembershipKeys.LEADERSHIP_PREFERENCE,
            MembershipKeys.LEADERSHIP_PRIORITY,
            MembershipKeys.LEADERSHIP_FACTOR,
            MembershipKeys.LEADERSHIP_TRANSFER,
            HEARTBEAT_INTERVAL,
            ELECTION_TIMEOUT,
            ELECTION_JITTER,
            REPLICATION_INFLIGHT,
            REPLICATION_BYTES,
            SnapshotKeys.ENTRIES,
            SnapshotKeys.BYTES,
            SnapshotKeys.RATIO,
            SnapshotKeys.INTERVAL,
            SnapshotKeys.THROTTLE,
            SnapshotKeys.RETAIN,
            StorageKeys.DATA_DIR,
            StorageKeys.LOG_FSYNC,
            StorageKeys.LOG_SEGMENT,
            StorageKeys.LOW_WATERMARK,
            StorageKeys.RETIRED,
            COMMAND_SIZE,
            FRAME_SIZE,
            INFLIGHT_BYTES,
            QUEUE,
            WHEN_FULL,
            GROUPS,
            CONNECTIONS,
            HANDSHAKE_TIMEOUT,
            WRITE_TIMEOUT,
            READ_TIMEOUT,
            READ_DEFAULT,
            CLOCK_DRIFT,
            SESSION_HTTP,
            SESSION_TIMEOUT,
            IDEMPOTENCY_WINDOW,
            IDEMPOTENCY_MAX,
            HEALTH_READINESS,
            HEALTH_MAX_LAG,
            HEALTH_STUCK_AFTER,
            MembershipKeys.DIVERGENCE,
            SHUTDOWN_TIMEOUT,
            CONFIG_UNKNOWN,
            CheckKeys.DETERMINISM,
            CheckKeys.JSON_TYPES);

    private static final List<Key> ALL =
            Stream.concat(IN_COMPONENTS.stream(), extra().stream()).toList();

    private ConfigKeys() {}

    /** Returns the keys that have no component in {@link MusterConfig}, whose constructor must not change. */
    static List<Key> extra() {
        List<Key> keys = new ArrayList<>();
        keys.add(TelemetryKeys.SAMPLE_EVERY);
        keys.add(ClockKeys.MAX_SKEW);
        keys.add(ClockKeys.PROBE_INTERVAL);
        keys.add(LeaderKeys.BALANCE);
        keys.addAll(SecurityKeys.ALL);
        keys.addAll(ManagementKeys.ALL);
        keys.addAll(ServiceKeys.ALL);
        keys.addAll(WorkflowKeys.ALL);
        keys.addAll(ShardKeys.ALL);
        return keys;
    }

    /**
     * {@return the key with the given name}
     *
     * @param name full name
     * @throws IllegalArgumentException if the catalog has no such key
     */
    public static Key named(String name) {
        return ALL.stream()
                .filter(key -> key.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + name + "' is not a configuration key of Muster"));
    }

    /** {@return all keys with a fixed name, in the order of the documentation} */
    public static List<Key> all() {
        return ALL;
    }

    /**
     * Returns whether Muster reads a key.
     *
     * @param name full name
     * @return true for keys in the catalog and keys of bean methods
     */
    public static boolean known(String name) {
        return ALL.stream().anyMatch(key -> key.name().equals(name)) || beanKey(name) || ShardKeys.named(name) != null;
    }

    /**
     * Returns whether a key configures a bean method.
     *
     * @param name full name
     * @return true for {@code muster.bean.<bean>.<method>.consistency}, {@code .max-staleness} and {@code .timeout}
     */
    public static boolean beanKey(String name) {
        return name.startsWith(BEAN_PREFIX)
                && name.matches("muster\\.bean\\.[^.]+\\.[^.]+\\.(consistency|max-staleness|timeout)");
    }

    private static Key key(String name, Type type, Default unset, String meaning) {
        return new Key(name, type, 0, 0, List.of(), unset, meaning);
    }

    private static Key number(String name, long low, long high, Default unset, String meaning) {
        return new Key(name, Type.INTEGER, low, high, List.of(), unset, meaning);
    }

    private static Key size(String name, long low, long high, Default unset, String meaning) {
        return new Key(name, Type.SIZE, low, high, List.of(), unset, meaning);
    }

    /** Durations run from a millisecond to a year, so that their nanoseconds fit into a long. */
    private static Key duration(String name, Default unset, String meaning) {
        return new Key(name, Type.DURATION, 1, 366L * 24 * 3600 * 1000, List.of(), unset, meaning);
    }

    private static Key choice(String name, Default unset, String meaning, String... words) {
        return new Key(name, Type.CHOICE, 0, 0, Stream.of(words).toList(), unset, meaning);
    }
}
