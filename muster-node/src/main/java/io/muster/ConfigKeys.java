package io.muster;

import io.muster.config.ClusterKeys;
import io.muster.config.KeyCatalog;
import io.muster.config.MaskedValues;
import io.muster.config.RuntimeKeys;
import io.muster.config.SecurityKeys;
import io.muster.spi.ConfigKey;
import java.util.List;

/**
 * The catalog of configuration keys, with the type, defaults and description of each. The table in the documentation is
 * generated from it. Muster reads no other keys. The keys of a module that is not on the class path are listed with
 * their defaults and the type {@link Type#TEXT}.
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
            return MaskedValues.isSecret(name);
        }
    }

    /** The key {@code muster.preset}: the set of defaults for unset keys. */
    public static final Key PRESET = ClusterKeys.PRESET.definition();

    /** The key {@code muster.node.id}: stable identity of this node, not an address. */
    public static final Key NODE_ID = ClusterKeys.NODE_ID.definition();

    /** The key {@code muster.node.host}: address to bind. */
    public static final Key NODE_HOST = ClusterKeys.NODE_HOST.definition();

    /** The key {@code muster.node.port}: cluster port to bind. */
    public static final Key NODE_PORT = ClusterKeys.NODE_PORT.definition();

    /** The key {@code muster.node.advertise}: address that other nodes connect to. */
    public static final Key NODE_ADVERTISE = ClusterKeys.NODE_ADVERTISE.definition();

    /** The key {@code muster.node.labels}: labels of this node, such as {@code zone-a,gpu}. */
    public static final Key NODE_LABELS = ClusterKeys.NODE_LABELS.definition();

    /** The key {@code muster.cluster.name}: the name that all nodes of one cluster must share. */
    public static final Key CLUSTER_NAME = ClusterKeys.CLUSTER_NAME.definition();

    /** The key {@code muster.peers}: initial voters, including this node. */
    public static final Key PEERS = ClusterKeys.PEERS.definition();

    /** The key {@code muster.discovery.dns}: DNS name that resolves to the peers. */
    public static final Key DISCOVERY_DNS = ClusterKeys.DISCOVERY_DNS.definition();

    /** The key {@code muster.discovery.file}: file with one peer {@code host:port} per line, reread periodically. */
    public static final Key DISCOVERY_FILE = ClusterKeys.DISCOVERY_FILE.definition();

    /** The key {@code muster.discovery.poll-interval}: time between discovery lookups. */
    public static final Key DISCOVERY_POLL = ClusterKeys.DISCOVERY_POLL_INTERVAL.definition();

    /** The key {@code muster.bootstrap.expect}: number of initial voters, including this node. */
    public static final Key BOOTSTRAP_EXPECT = ClusterKeys.BOOTSTRAP_EXPECT.definition();

    /** The key {@code muster.heartbeat-interval}: time between a leader's heartbeats. */
    public static final Key HEARTBEAT_INTERVAL = ClusterKeys.HEARTBEAT_INTERVAL.definition();

    /** The key {@code muster.election-timeout}: how long a follower waits for the leader before it campaigns. */
    public static final Key ELECTION_TIMEOUT = ClusterKeys.ELECTION_TIMEOUT.definition();

    /** The key {@code muster.election-jitter}: the largest random share by which an election timeout is extended. */
    public static final Key ELECTION_JITTER = ClusterKeys.ELECTION_JITTER.definition();

    /** The key {@code muster.replication.max-inflight}: maximum appends in flight per follower. */
    public static final Key REPLICATION_INFLIGHT = ClusterKeys.REPLICATION_MAX_INFLIGHT.definition();

    /** The key {@code muster.replication.max-bytes}: maximum bytes in flight per follower. */
    public static final Key REPLICATION_BYTES = ClusterKeys.REPLICATION_MAX_BYTES.definition();

    /** The key {@code muster.limits.command-size}: maximum size of an encoded command. */
    public static final Key COMMAND_SIZE = RuntimeKeys.COMMAND_SIZE.definition();

    /** The key {@code muster.limits.frame-size}: maximum size of a network frame, checked before allocation. */
    public static final Key FRAME_SIZE = RuntimeKeys.FRAME_SIZE.definition();

    /** The key {@code muster.limits.inflight-bytes}: maximum total size of the commands pending on this node. */
    public static final Key INFLIGHT_BYTES = RuntimeKeys.INFLIGHT_BYTES.definition();

    /** The key {@code muster.limits.queue}: maximum commands pending on this node. */
    public static final Key QUEUE = RuntimeKeys.QUEUE.definition();

    /**
     * The key {@code muster.limits.when-full}: what a blocking call does when this node or the leader is overloaded.
     */
    public static final Key WHEN_FULL = RuntimeKeys.WHEN_FULL.definition();

    /** The key {@code muster.limits.groups}: maximum number of groups created at run time. */
    public static final Key GROUPS = RuntimeKeys.GROUPS.definition();

    /** The key {@code muster.limits.connections}: maximum inbound connections. */
    public static final Key CONNECTIONS = RuntimeKeys.CONNECTIONS.definition();

    /**
     * The key {@code muster.limits.handshake-timeout}: time in which a new connection must complete the handshake
     * before it is closed.
     */
    public static final Key HANDSHAKE_TIMEOUT = RuntimeKeys.HANDSHAKE_TIMEOUT.definition();

    /** The key {@code muster.write.timeout}: default timeout of a write, including forwarding and retries. */
    public static final Key WRITE_TIMEOUT = RuntimeKeys.WRITE_TIMEOUT.definition();

    /** The key {@code muster.read.timeout}: default timeout of a read. */
    public static final Key READ_TIMEOUT = RuntimeKeys.READ_TIMEOUT.definition();

    /** The key {@code muster.read.default}: default consistency level of reads. */
    public static final Key READ_DEFAULT = RuntimeKeys.READ_DEFAULT.definition();

    /**
     * The key {@code muster.clock.max-drift}: how far two members' clocks may drift apart during any period of 250 ms.
     * The safety of {@code lease} reads depends on this bound.
     */
    public static final Key CLOCK_DRIFT = ClusterKeys.CLOCK_MAX_DRIFT.definition();

    /** The key {@code muster.session.http}: how REST requests and responses carry the client session. */
    public static final Key SESSION_HTTP = RuntimeKeys.SESSION_HTTP.definition();

    /**
     * The key {@code muster.session.timeout}: idle time, in log time, after which a client session and its
     * deduplication records may expire.
     */
    public static final Key SESSION_TIMEOUT = RuntimeKeys.SESSION_TIMEOUT.definition();

    /** The key {@code muster.idempotency.window}: how long the result for an idempotency key is kept, in log time. */
    public static final Key IDEMPOTENCY_WINDOW = RuntimeKeys.IDEMPOTENCY_WINDOW.definition();

    /** The key {@code muster.idempotency.max}: if set, the number of keys beyond which the oldest are evicted. */
    public static final Key IDEMPOTENCY_MAX = RuntimeKeys.IDEMPOTENCY_MAX.definition();

    /** The key {@code muster.health.readiness}: the conditions under which a node reports that it is ready. */
    public static final Key HEALTH_READINESS = RuntimeKeys.HEALTH_READINESS.definition();

    /**
     * The key {@code muster.health.max-lag}: how long the applied state may lag behind the leader before the node is
     * unready, if readiness is {@code caught-up}.
     */
    public static final Key HEALTH_MAX_LAG = RuntimeKeys.HEALTH_MAX_LAG.definition();

    /** The key {@code muster.health.stuck-after}: how long a node thread may make no progress before liveness fails. */
    public static final Key HEALTH_STUCK_AFTER = RuntimeKeys.HEALTH_STUCK_AFTER.definition();

    /** The key {@code muster.shutdown.timeout}: time limit of a graceful shutdown. */
    public static final Key SHUTDOWN_TIMEOUT = RuntimeKeys.SHUTDOWN_TIMEOUT.definition();

    /** The key {@code muster.config.unknown}: effect of an unknown {@code muster.*} key. */
    public static final Key CONFIG_UNKNOWN = RuntimeKeys.CONFIG_UNKNOWN.definition();

    /** The key {@code muster.tls.mode}: whether connections between nodes must, may or do not use TLS. */
    public static final Key TLS_MODE = SecurityKeys.TLS_MODE.definition();

    private ConfigKeys() {}

    /**
     * {@return the key with the given name}
     *
     * @param name full name
     * @throws IllegalArgumentException if the catalog has no such key
     */
    public static Key named(String name) {
        return KeyCatalog.find(name)
                .map(ConfigKey::definition)
                .orElseThrow(() -> new IllegalArgumentException("'" + name + "' is not a configuration key of Muster"));
    }

    /** {@return all keys with a fixed name, in the order of the documentation} */
    public static List<Key> all() {
        return KeyCatalog.all().stream().map(ConfigKey::definition).toList();
    }

    /**
     * Returns whether Muster reads a key.
     *
     * @param name full name
     * @return true for keys in the catalog and keys of bean methods
     */
    public static boolean known(String name) {
        return KeyCatalog.known(name);
    }

    /**
     * Returns whether a key configures a bean method.
     *
     * @param name full name
     * @return true for {@code muster.bean.<bean>.<method>.consistency}, {@code .max-staleness} and {@code .timeout}
     */
    public static boolean beanKey(String name) {
        return KeyCatalog.isBeanKey(name);
    }
}
