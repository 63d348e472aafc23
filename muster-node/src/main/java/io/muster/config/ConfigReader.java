package io.muster.config;

import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.codes.ConfigCodes;
import io.muster.spi.ConfigKey;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds a {@link MusterConfig} from text values: parses every key, then checks the rules between keys. Single use. */
public final class ConfigReader {
    private static final Set<String> LIMIT_KEYS = Set.of(
            "muster.shard.max-bytes",
            "muster.idempotency.max-bytes",
            "muster.topics.max-bytes",
            "muster.collections.max-bytes");

    private static final String LOOPBACK = "127.0.0.1";
    private static final int SILENT_TIMEOUTS = 20;

    private final Function<String, @Nullable String> source;
    private final Collection<String> names;
    private final ConfigValues values;
    private final ConfigPaths paths;
    private final Function<Path, Optional<String>> storedNodeId;

    private ConfigReader(
            Function<String, @Nullable String> source,
            Collection<String> names,
            Function<Path, Optional<String>> storedNodeId) {
        this.storedNodeId = storedNodeId;
        this.source = source;
        this.names = names;
        this.values = new ConfigValues(source, names);
        this.paths = new ConfigPaths(values);
    }

    /**
     * Reads and validates a configuration; see {@link MusterConfig#read}.
     *
     * @param storedNodeId returns the id of the node that owns a data directory
     */
    public static MusterConfig.Reading read(
            Function<String, @Nullable String> source,
            Collection<String> names,
            Function<Path, Optional<String>> storedNodeId) {
        return new ConfigReader(source, names, storedNodeId).read();
    }

    private MusterConfig.Reading read() {
        new ConfigNames(values).check(names);
        Preset preset = Preset.valueOf(values.choice(ClusterKeys.PRESET).toUpperCase(Locale.ROOT));
        values.preset(preset);
        MusterConfig.Peers peers = peers();
        MusterConfig.Timing timing = timing();
        MusterConfig.Limits limits = limits();
        MusterConfig.Storage storage = storage();
        MusterConfig.Node node = node(preset, peers, storage.dataDirectory());
        MusterConfig config = new MusterConfig(
                preset,
                node,
                peers,
                new MusterConfig.Membership(
                        joins(node.id(), peers),
                        !hasRole("learner") && !hasRole("client"),
                        witness(),
                        autopilot(timing)),
                leadership(),
                timing,
                new MusterConfig.Replication(
                        (int) values.integer(ClusterKeys.REPLICATION_MAX_INFLIGHT),
                        values.size(ClusterKeys.REPLICATION_MAX_BYTES)),
                storage,
                new MusterConfig.Snapshots(
                        values.integer(StorageKeys.SNAPSHOT_ENTRIES),
                        values.size(StorageKeys.SNAPSHOT_BYTES),
                        (int) values.integer(StorageKeys.SNAPSHOT_LOG_RATIO),
                        values.duration(StorageKeys.SNAPSHOT_INTERVAL),
                        values.integer(StorageKeys.COMPACTION_RETAIN_ENTRIES),
                        values.size(StorageKeys.SNAPSHOT_THROTTLE)),
                limits,
                calls(timing),
                new MusterConfig.Sessions(
                        values.duration(RuntimeKeys.SESSION_TIMEOUT),
                        values.duration(RuntimeKeys.IDEMPOTENCY_WINDOW),
                        (int) values.integer(RuntimeKeys.IDEMPOTENCY_MAX),
                        MusterConfig.SessionText.valueOf(
                                values.choice(RuntimeKeys.SESSION_HTTP).toUpperCase(Locale.ROOT))),
                health(),
                values.duration(RuntimeKeys.SHUTDOWN_TIMEOUT),
                beans(preset));
        new ConfigRules(values).check(config);
        List<MusterConfig.Problem> errors = values.errors();
        return new MusterConfig.Reading(
                errors.isEmpty() ? Optional.of(config) : Optional.empty(), errors, values.warnings());
    }

    private MusterConfig.Peers peers() {
        List<MusterConfig.Peer> list = new ArrayList<>();
        Map<String, String> seen = new HashMap<>();
        int port = (int) values.integer(ClusterKeys.NODE_PORT);
        for (String part : values.list(ClusterKeys.PEERS)) {
            try {
                MusterConfig.Peer peer = ConfigText.peer(part, port == 0 ? ConfigText.DEFAULT_PORT : port);
                list.add(peer);
                if (peer.id() != null && seen.put("id " + peer.id(), part) != null) {
                    values.error(
                            ConfigCodes.BAD_PEERS,
                            ClusterKeys.PEERS,
                            "node id '" + peer.id() + "' is listed twice: ids must be unique");
                }
                if (seen.put("at " + peer.address(), part) != null) {
                    values.error(
                            ConfigCodes.BAD_PEERS, ClusterKeys.PEERS, "address " + peer.address() + " is listed twice");
                }
            } catch (IllegalArgumentException e) {
                values.error(ConfigCodes.BAD_PEERS, ClusterKeys.PEERS, String.valueOf(e.getMessage()));
            }
        }
        String dns = values.explicit(ClusterKeys.DISCOVERY_DNS);
        if (dns != null && !ConfigText.validHost(dns)) {
            values.error(
                    ConfigCodes.BAD_VALUE,
                    ClusterKeys.DISCOVERY_DNS,
                    "'" + ConfigText.shown(dns) + "' is not a DNS name: give one name");
        }
        Path file = paths.discoveryFile();
        boolean other = DiscoveryRules.check(values);
        boolean alone = dns == null && file == null && !other;
        long expect = values.integer(ClusterKeys.BOOTSTRAP_EXPECT, list.isEmpty() ? (alone ? 1 : 0) : list.size());
        return new MusterConfig.Peers(
                list, dns, file, values.duration(ClusterKeys.DISCOVERY_POLL_INTERVAL), (int) expect, other);
    }

    private MusterConfig.Node node(Preset preset, MusterConfig.Peers peers, @Nullable Path directory) {
        String id = hasRole("client") ? ClientIds.read(values) : nodeId(peers, directory);
        String host = Objects.requireNonNullElseGet(
                values.explicit(ClusterKeys.NODE_HOST), () -> defaultHost(preset, peers, id));
        if (!ConfigText.validHost(host)) {
            values.error(
                    ConfigCodes.BAD_VALUE,
                    ClusterKeys.NODE_HOST,
                    "'" + ConfigText.shown(host)
                            + "' is not a host: use a name or an address, without port or brackets");
        }
        int port = port(peers, id);
        return new MusterConfig.Node(
                id, host, port, advertise(peers, id, host, port), paths.clusterName(directory), labels());
    }

    /** Returns the address to bind if none is configured. Peers must reach it at this node's entry in their list. */
    private String defaultHost(Preset preset, MusterConfig.Peers peers, String id) {
        if (preset != Preset.PRODUCTION) {
            return LOOPBACK;
        }
        if (!SecurityRules.lacksTlsChoice(values)) {
            return "0.0.0.0";
        }
        return peers.list().stream()
                .filter(peer -> id.equals(peer.id()) && ConfigText.loopback(peer.host()))
                .map(MusterConfig.Peer::host)
                .findFirst()
                .orElse(LOOPBACK);
    }

    /**
     * Returns the port to listen on. If none is configured and the peer list gives this node a loopback address, the
     * port of that address is used. Other addresses are not used this way, because their port may be forwarded to a
     * different one.
     */
    private int port(MusterConfig.Peers peers, String id) {
        int port = (int) values.integer(ClusterKeys.NODE_PORT);
        MusterConfig.Peer own = peers.list().stream()
                .filter(peer -> id.equals(peer.id()))
                .findFirst()
                .orElse(null);
        if (own == null || own.port() == port) {
            return port;
        }
        if (values.explicit(ClusterKeys.NODE_PORT) == null && ConfigText.loopback(own.host())) {
            return own.port();
        }
        values.warning(
                ConfigCodes.QUESTIONABLE,
                ClusterKeys.NODE_PORT.name(),
                "this node binds port " + port + ", but muster.peers lists it at " + ConfigText.shown(own.address())
                        + ". Set muster.node.port=" + own.port() + ", unless that port is forwarded");
        return port;
    }

    private List<String> labels() {
        try {
            return ConfigText.labels(values.list(ClusterKeys.NODE_LABELS));
        } catch (IllegalArgumentException e) {
            values.error(ConfigCodes.BAD_VALUE, ClusterKeys.NODE_LABELS, String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    /**
     * Returns the configured node id, or else the id stored in {@code directory}, or else the host name. The stored id
     * is preferred because a host name can change.
     */
    private String nodeId(MusterConfig.Peers peers, @Nullable Path directory) {
        String raw = values.raw(ClusterKeys.NODE_ID);
        Optional<String> stored = Optional.ofNullable(raw == null ? directory : null)
                .filter(ConfigPaths::holdsData)
                .flatMap(storedNodeId);
        String id = raw != null ? PlainText.of(raw) : stored.orElseGet(ConfigReader::hostName);
        if (raw == null && peers.single()) {
            return ConfigText.validId(id) ? id : "localhost";
        }
        boolean unlisted = !joins(id, peers)
                && !peers.list().isEmpty()
                && peers.list().stream()
                        .allMatch(peer -> peer.id() != null && !peer.id().equals(id));
        boolean sharesHost =
                ConfigText.loopback(id) || peers.list().stream().anyMatch(peer -> ConfigText.loopback(peer.host()));
        if (raw == null && stored.isEmpty() && (unlisted || sharesHost || !ConfigText.validId(id))) {
            values.error(
                    ConfigCodes.NO_NODE_ID,
                    ClusterKeys.NODE_ID,
                    "not set, and the host name '" + ConfigText.shown(id) + "' "
                            + (unlisted ? "is no id in muster.peers" : "does not tell this node from the others")
                            + ": give each node its own stable id");
            return "unnamed";
        }
        if (!ConfigText.validId(id)) {
            values.error(
                    ConfigCodes.NO_NODE_ID,
                    ClusterKeys.NODE_ID,
                    (id.isEmpty() ? "is empty" : "'" + ConfigText.shown(id) + "' is not a valid node id")
                            + ": use 1 to 128 letters, digits, '.', '_' or '-'");
        } else if (unlisted) {
            values.error(
                    ConfigCodes.BAD_PEERS,
                    ClusterKeys.PEERS,
                    "this node, '" + id
                            + "', is not in the list: use the same complete list on all initial voters, or set"
                            + " muster.bootstrap.join=true to join a running cluster");
        }
        return id;
    }

    private String advertise(MusterConfig.Peers peers, String id, String host, int port) {
        String text = values.explicit(ClusterKeys.NODE_ADVERTISE);
        if (text != null) {
            try {
                MusterConfig.Peer peer = ConfigText.peer(text, port == 0 ? ConfigText.DEFAULT_PORT : port);
                if (peer.id() == null) {
                    return peer.address();
                }
                values.error(
                        ConfigCodes.BAD_VALUE,
                        ClusterKeys.NODE_ADVERTISE,
                        "'" + ConfigText.shown(text) + "': use host:port only");
            } catch (IllegalArgumentException e) {
                values.error(ConfigCodes.BAD_VALUE, ClusterKeys.NODE_ADVERTISE, String.valueOf(e.getMessage()));
            }
        }
        for (MusterConfig.Peer peer : peers.list()) {
            if (id.equals(peer.id())) {
                return peer.address();
            }
        }
        boolean wildcard = host.equals("0.0.0.0") || host.equals("::");
        return new MusterConfig.Peer(null, wildcard ? hostName() : host, port).address();
    }

    /** Returns the local host name, or {@code localhost} if it cannot be resolved. */
    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private MusterConfig.Timing timing() {
        Duration heartbeat = values.duration(ClusterKeys.HEARTBEAT_INTERVAL);
        Duration election = values.duration(ClusterKeys.ELECTION_TIMEOUT);
        if (heartbeat.compareTo(election) >= 0) {
            values.error(
                    ConfigCodes.SLOW_HEARTBEAT,
                    ClusterKeys.HEARTBEAT_INTERVAL,
                    heartbeat.toMillis() + "ms is not below " + ClusterKeys.ELECTION_TIMEOUT.name() + " of "
                            + election.toMillis() + "ms: followers would start elections between heartbeats;"
                            + " use a third of the election timeout");
        } else if (heartbeat.multipliedBy(3).compareTo(election) > 0) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    ClusterKeys.HEARTBEAT_INTERVAL.name(),
                    "more than a third of the election timeout: one lost heartbeat may cause an election");
        }
        return new MusterConfig.Timing(
                heartbeat,
                election,
                values.factor(ClusterKeys.ELECTION_JITTER),
                values.duration(ClusterKeys.CLOCK_MAX_DRIFT));
    }

    private boolean joins(String id, MusterConfig.Peers peers) {
        boolean temporary = !hasRole("client")
                && (values.raw(ClusterKeys.NODE_ID) != null || !peers.single())
                && PermanentMembers.parse(values.explicit(ClusterKeys.MEMBERS_PERMANENT))
                        .excludes(id);
        return temporary || values.choice(ClusterKeys.BOOTSTRAP_JOIN).equals("true");
    }

    private MusterConfig.Autopilot autopilot(MusterConfig.Timing timing) {
        return new MusterConfig.Autopilot(
                values.choice(ClusterKeys.AUTOPILOT_READMIT).equals("true"),
                values.choice(ClusterKeys.AUTOPILOT_REPAIR).equals("true"),
                values.durationOrNever(
                        ClusterKeys.AUTOPILOT_DEAD_AFTER,
                        timing.electionTimeout().multipliedBy(SILENT_TIMEOUTS)),
                (int) values.integer(ClusterKeys.AUTOPILOT_MIN_VOTERS, 0));
    }

    private boolean witness() {
        return hasRole("witness");
    }

    private boolean hasRole(String role) {
        return values.choice(ClusterKeys.ROLE).equals(role);
    }

    private MusterConfig.Leadership leadership() {
        String chosen = values.choice(ClusterKeys.LEADERSHIP_PREFERENCE);
        String preference = witness() || chosen.equals("never") ? "observer" : chosen;
        return new MusterConfig.Leadership(
                MusterConfig.Preference.valueOf(preference.toUpperCase(Locale.ROOT)),
                (int) values.integer(ClusterKeys.LEADERSHIP_PRIORITY),
                (int) values.integer(ClusterKeys.LEADERSHIP_FACTOR),
                values.choice(ClusterKeys.LEADERSHIP_TRANSFER_ON_STOP).equals("true"));
    }

    private MusterConfig.Storage storage() {
        return new MusterConfig.Storage(
                hasRole("client") ? null : paths.dataDirectory(),
                MusterConfig.Fsync.valueOf(values.choice(StorageKeys.LOG_FSYNC).toUpperCase(Locale.ROOT)),
                values.size(StorageKeys.LOG_SEGMENT_SIZE),
                (int) values.percent(StorageKeys.DISK_LOW_WATERMARK),
                values.list(StorageKeys.GROUPS_RETIRED));
    }

    private MusterConfig.Limits limits() {
        long command = values.size(RuntimeKeys.COMMAND_SIZE);
        long tenth = Runtime.getRuntime().maxMemory() / 10;
        return new MusterConfig.Limits(
                (int) command,
                (int) values.size(RuntimeKeys.FRAME_SIZE),
                values.size(
                        RuntimeKeys.INFLIGHT_BYTES,
                        Math.max(Math.min(64L << 20, tenth), command + ConfigRules.ENVELOPE_BYTES)),
                (int) values.integer(RuntimeKeys.QUEUE),
                values.choice(RuntimeKeys.WHEN_FULL).equals("wait"),
                (int) values.integer(RuntimeKeys.GROUPS),
                (int) values.integer(RuntimeKeys.CONNECTIONS),
                values.duration(RuntimeKeys.HANDSHAKE_TIMEOUT));
    }

    private MusterConfig.Calls calls(MusterConfig.Timing timing) {
        Consistency level =
                Consistency.valueOf(values.choice(RuntimeKeys.READ_DEFAULT).toUpperCase(Locale.ROOT));
        Duration timeout = timing.electionTimeout();
        return new MusterConfig.Calls(
                values.duration(RuntimeKeys.WRITE_TIMEOUT, timeout.multipliedBy(3)),
                values.duration(RuntimeKeys.READ_TIMEOUT, timeout),
                level);
    }

    private MusterConfig.Health health() {
        String word = values.choice(RuntimeKeys.HEALTH_READINESS);
        return new MusterConfig.Health(
                MusterConfig.Readiness.valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_')),
                values.duration(RuntimeKeys.HEALTH_MAX_LAG),
                values.duration(RuntimeKeys.HEALTH_STUCK_AFTER));
    }

    /**
     * Returns the content of {@link MusterConfig#beans()}: the values, by key name, for which {@code MusterConfig} has
     * no dedicated record component. A key with a fixed name is omitted if its value is the default.
     */
    private Map<String, String> beans(Preset preset) {
        Map<String, String> beans = new TreeMap<>();
        for (String name : names) {
            String value = KeyCatalog.isBeanKey(name) ? source.apply(name) : null;
            if (value != null) {
                beans.put(name, value);
            }
            ConfigKey<?> named = KeyCatalog.familyKey(name);
            if (named != null && values.explicit(named) != null) {
                beans.put(name, canonical(named));
            }
        }
        for (ConfigKey<?> key : KeyCatalog.withoutComponent()) {
            if (values.explicit(key) != null) {
                String value = canonical(key);
                // A limit that is set has no reserves, even at its default.
                // A retention of zero deletes the history only if it is set.
                if (key.definition().unset().computed()
                        || LIMIT_KEYS.contains(key.name())
                        || key.name().equals(StorageKeys.HISTORY_RETENTION.name())
                        || !value.equals(ConfigText.canonicalDefault(key.definition(), preset))) {
                    beans.put(key.name(), value);
                }
            }
        }
        if (hasRole("client")) {
            beans.put(ClusterKeys.ROLE.name(), "client");
        }
        String directory = StorageKeys.DATA_DIR.definition().unset().under(preset);
        if (preset == Preset.PRODUCTION && directory.equals(values.explicit(StorageKeys.DATA_DIR))) {
            beans.put(StorageKeys.DATA_DIR.name(), directory);
        }
        // Setting these keys to their default has a meaning, which their components cannot show.
        for (ConfigKey<?> key : List.of(
                RuntimeKeys.IDEMPOTENCY_MAX,
                ClusterKeys.CLUSTER_NAME,
                StorageKeys.SNAPSHOT_ENTRIES,
                StorageKeys.SNAPSHOT_BYTES)) {
            if (values.explicit(key) != null
                    && canonical(key).equals(ConfigText.canonicalDefault(key.definition(), preset))) {
                beans.put(key.name(), canonical(key));
            }
        }
        return beans;
    }

    /**
     * Validates a key's configured value and returns it in the normalized form that {@link MusterConfig} parses, such
     * as {@code PT10M} for {@code 10 minutes}.
     */
    private String canonical(ConfigKey<?> key) {
        return switch (key.definition().type()) {
            case INTEGER -> Long.toString(values.integer(key, key.definition().low()));
            case SIZE -> Long.toString(values.size(key, key.definition().low()));
            case PERCENT -> Long.toString(values.percent(key));
            case FACTOR -> Double.toString(values.factor(key));
            case DURATION ->
                values.duration(key, Duration.ofMillis(key.definition().low())).toString();
            case CHOICE -> values.choice(key);
            case PATH -> Objects.toString(paths.path(key, values.text(key)), "");
            case TEXT, ADDRESS, PEERS -> values.text(key);
        };
    }
}
