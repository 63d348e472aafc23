package io.muster;

import io.muster.spi.NodeFactory;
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
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link MusterConfig} from text values: parses every key, then checks the rules between keys. Single use. */
final class ConfigReader {
    private final Function<String, @Nullable String> source;
    private final Collection<String> names;
    private final ConfigValues values;
    private final ConfigPaths paths;

    ConfigReader(Function<String, @Nullable String> source, Collection<String> names) {
        this.source = source;
        this.names = names;
        this.values = new ConfigValues(source, names);
        this.paths = new ConfigPaths(values);
    }

    MusterConfig.Reading read() {
        new ConfigNames(values).check(names);
        Preset preset = Preset.valueOf(values.choice(ConfigKeys.PRESET).toUpperCase(Locale.ROOT));
        values.preset(preset);
        MusterConfig.Peers peers = peers();
        MusterConfig.Timing timing = timing();
        MusterConfig.Limits limits = limits();
        MusterConfig.Storage storage = storage();
        MusterConfig config = new MusterConfig(
                preset,
                node(preset, peers, storage.dataDirectory()),
                peers,
                new MusterConfig.Membership(
                        joins(), !values.choice(MembershipKeys.ROLE).equals("learner"), witness(), autopilot()),
                leadership(),
                timing,
                new MusterConfig.Replication(
                        (int) values.integer(ConfigKeys.REPLICATION_INFLIGHT),
                        values.size(ConfigKeys.REPLICATION_BYTES)),
                storage,
                new MusterConfig.Snapshots(
                        values.integer(SnapshotKeys.ENTRIES),
                        values.size(SnapshotKeys.BYTES),
                        (int) values.integer(SnapshotKeys.RATIO),
                        values.duration(SnapshotKeys.INTERVAL),
                        values.integer(SnapshotKeys.RETAIN),
                        values.size(SnapshotKeys.THROTTLE)),
                limits,
                calls(timing),
                new MusterConfig.Sessions(
                        values.duration(ConfigKeys.SESSION_TIMEOUT),
                        values.duration(ConfigKeys.IDEMPOTENCY_WINDOW),
                        (int) values.integer(ConfigKeys.IDEMPOTENCY_MAX),
                        MusterConfig.SessionText.valueOf(
                                values.choice(ConfigKeys.SESSION_HTTP).toUpperCase(Locale.ROOT))),
                health(),
                values.duration(ConfigKeys.SHUTDOWN_TIMEOUT),
                beans(preset));
        new ConfigRules(values).check(config);
        List<MusterConfig.Problem> errors = values.errors();
        return new MusterConfig.Reading(
                errors.isEmpty() ? Optional.of(config) : Optional.empty(), errors, values.warnings());
    }

    private MusterConfig.Peers peers() {
        List<MusterConfig.Peer> list = new ArrayList<>();
        Map<String, String> seen = new HashMap<>();
        int port = (int) values.integer(ConfigKeys.NODE_PORT);
        for (String part : values.list(ConfigKeys.PEERS)) {
            try {
                MusterConfig.Peer peer = ConfigText.peer(part, port == 0 ? ConfigText.DEFAULT_PORT : port);
                list.add(peer);
                if (peer.id() != null && seen.put("id " + peer.id(), part) != null) {
                    values.error(
                            1505, ConfigKeys.PEERS, "node id '" + peer.id() + "' is listed twice: ids must be unique");
                }
                if (seen.put("at " + peer.address(), part) != null) {
                    values.error(1505, ConfigKeys.PEERS, "address " + peer.address() + " is listed twice");
                }
            } catch (IllegalArgumentException e) {
                values.error(1505, ConfigKeys.PEERS, String.valueOf(e.getMessage()));
            }
        }
        String dns = values.set(ConfigKeys.DISCOVERY_DNS);
        if (dns != null && !ConfigText.validHost(dns)) {
            values.error(
                    1502, ConfigKeys.DISCOVERY_DNS, "'" + ConfigText.shown(dns) + "' is not a DNS name: give one name");
        }
        Path file = paths.discoveryFile();
        boolean other = DiscoveryKeys.read(values);
        boolean alone = dns == null && file == null && !other;
        long expect = values.integer(ConfigKeys.BOOTSTRAP_EXPECT, list.isEmpty() ? (alone ? 1 : 0) : list.size());
        return new MusterConfig.Peers(list, dns, file, values.duration(ConfigKeys.DISCOVERY_POLL), (int) expect, other);
    }

    private MusterConfig.Node node(Preset preset, MusterConfig.Peers peers, @Nullable Path directory) {
        String host = values.text(ConfigKeys.NODE_HOST);
        if (!ConfigText.validHost(host)) {
            values.error(
                    1502,
                    ConfigKeys.NODE_HOST,
                    "'" + ConfigText.shown(host)
                            + "' is not a host: use a name or an address, without port or brackets");
        }
        String id = nodeId(peers, preset == Preset.DEVELOPMENT ? directory : null);
        int port = port(peers, id);
        return new MusterConfig.Node(
                id, host, port, advertise(peers, id, host, port), paths.clusterName(directory), labels());
    }

    /** No port mapping stands before a loopback address, so such a peer entry tells which port to bind. */
    private int port(MusterConfig.Peers peers, String id) {
        int port = (int) values.integer(ConfigKeys.NODE_PORT);
        MusterConfig.Peer own = peers.list().stream()
                .filter(peer -> id.equals(peer.id()))
                .findFirst()
                .orElse(null);
        if (own == null || own.port() == port) {
            return port;
        }
        if (values.set(ConfigKeys.NODE_PORT) == null && ConfigText.loopback(own.host())) {
            return own.port();
        }
        values.warning(
                1510,
                ConfigKeys.NODE_PORT.name(),
                "this node binds port " + port + ", but muster.peers lists it at " + ConfigText.shown(own.address())
                        + ". Set muster.node.port=" + own.port() + ", unless that port is forwarded");
        return port;
    }

    private List<String> labels() {
        try {
            return ConfigText.labels(values.list(ConfigKeys.NODE_LABELS));
        } catch (IllegalArgumentException e) {
            values.error(1502, ConfigKeys.NODE_LABELS, String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    /** A laptop's host name changes with its network, so the id stored in {@code directory} is the better default. */
    private String nodeId(MusterConfig.Peers peers, @Nullable Path directory) {
        String raw = values.raw(ConfigKeys.NODE_ID);
        if (raw == null) {
            if (!peers.single()) {
                values.error(
                        1504,
                        ConfigKeys.NODE_ID,
                        "not set: with " + (peers.list().isEmpty() ? "discovery" : "peers")
                                + ", each node needs its own stable id");
                return "unnamed";
            }
            Optional<String> stored = Optional.ofNullable(directory)
                    .filter(ConfigPaths::holdsData)
                    .flatMap(data -> NodeFactory.installed().storedNodeId(data));
            String name = stored.orElseGet(ConfigReader::hostName);
            return ConfigText.validId(name) ? name : "localhost";
        }
        String id = PlainText.of(raw);
        if (!ConfigText.validId(id)) {
            values.error(
                    1504,
                    ConfigKeys.NODE_ID,
                    (id.isEmpty() ? "is empty" : "'" + ConfigText.shown(id) + "' is not a valid node id")
                            + ": use 1 to 128 letters, digits, '.', '_' or '-'");
        } else if (!joins()
                && !peers.list().isEmpty()
                && peers.list().stream().allMatch(peer -> peer.id() != null)
                && peers.list().stream().noneMatch(peer -> Objects.equals(peer.id(), id))) {
            values.error(
                    1505,
                    ConfigKeys.PEERS,
                    "this node, '" + id
                            + "', is not in the list: use the same complete list on all initial voters, or set"
                            + " muster.bootstrap.join=true to join a running cluster");
        }
        return id;
    }

    private String advertise(MusterConfig.Peers peers, String id, String host, int port) {
        String text = values.set(ConfigKeys.NODE_ADVERTISE);
        if (text != null) {
            try {
                MusterConfig.Peer peer = ConfigText.peer(text, port == 0 ? ConfigText.DEFAULT_PORT : port);
                if (peer.id() == null) {
                    return peer.address();
                }
                values.error(1502, ConfigKeys.NODE_ADVERTISE, "'" + ConfigText.shown(text) + "': use host:port only");
            } catch (IllegalArgumentException e) {
                values.error(1502, ConfigKeys.NODE_ADVERTISE, String.valueOf(e.getMessage()));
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

    /** The name that this machine gives itself; asks no other machine but the resolver. */
    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private MusterConfig.Timing timing() {
        Duration heartbeat = values.duration(ConfigKeys.HEARTBEAT_INTERVAL);
        Duration election = values.duration(ConfigKeys.ELECTION_TIMEOUT);
        if (heartbeat.compareTo(election) >= 0) {
            values.error(
                    1503,
                    ConfigKeys.HEARTBEAT_INTERVAL,
                    heartbeat.toMillis() + "ms is not below " + ConfigKeys.ELECTION_TIMEOUT.name() + " of "
                            + election.toMillis() + "ms: followers would start elections between heartbeats;"
                            + " use a third of the election timeout");
        } else if (heartbeat.multipliedBy(3).compareTo(election) > 0) {
            values.warning(
                    1510,
                    ConfigKeys.HEARTBEAT_INTERVAL.name(),
                    "more than a third of the election timeout: one lost heartbeat may cause an election");
        }
        return new MusterConfig.Timing(
                heartbeat,
                election,
                values.factor(ConfigKeys.ELECTION_JITTER),
                values.duration(ConfigKeys.CLOCK_DRIFT));
    }

    private boolean joins() {
        return values.choice(MembershipKeys.BOOTSTRAP_JOIN).equals("true");
    }

    private MusterConfig.Autopilot autopilot() {
        return new MusterConfig.Autopilot(
                values.choice(MembershipKeys.READMIT).equals("true"),
                values.choice(MembershipKeys.REPAIR).equals("true"),
                values.durationOrNever(MembershipKeys.DEAD_AFTER),
                (int) values.integer(MembershipKeys.MIN_VOTERS));
    }

    private boolean witness() {
        return values.choice(MembershipKeys.ROLE).equals("witness");
    }

    private MusterConfig.Leadership leadership() {
        String chosen = values.choice(MembershipKeys.LEADERSHIP_PREFERENCE);
        String preference = witness() || chosen.equals("never") ? "observer" : chosen;
        return new MusterConfig.Leadership(
                MusterConfig.Preference.valueOf(preference.toUpperCase(Locale.ROOT)),
                (int) values.integer(MembershipKeys.LEADERSHIP_PRIORITY),
                (int) values.integer(MembershipKeys.LEADERSHIP_FACTOR),
                values.choice(MembershipKeys.LEADERSHIP_TRANSFER).equals("true"));
    }

    private MusterConfig.Storage storage() {
        return new MusterConfig.Storage(
                paths.dataDirectory(),
                MusterConfig.Fsync.valueOf(values.choice(StorageKeys.LOG_FSYNC).toUpperCase(Locale.ROOT)),
                values.size(StorageKeys.LOG_SEGMENT),
                (int) values.percent(StorageKeys.LOW_WATERMARK),
                values.list(StorageKeys.RETIRED));
    }

    private MusterConfig.Limits limits() {
        long command = values.size(ConfigKeys.COMMAND_SIZE);
        long tenth = Runtime.getRuntime().maxMemory() / 10;
        return new MusterConfig.Limits(
                (int) command,
                (int) values.size(ConfigKeys.FRAME_SIZE),
                values.size(
                        ConfigKeys.INFLIGHT_BYTES,
                        Math.max(Math.min(64L << 20, tenth), command + ConfigRules.ENVELOPE_BYTES)),
                (int) values.integer(ConfigKeys.QUEUE),
                values.choice(ConfigKeys.WHEN_FULL).equals("wait"),
                (int) values.integer(ConfigKeys.GROUPS),
                (int) values.integer(ConfigKeys.CONNECTIONS),
                values.duration(ConfigKeys.HANDSHAKE_TIMEOUT));
    }

    private MusterConfig.Calls calls(MusterConfig.Timing timing) {
        Consistency level =
                Consistency.valueOf(values.choice(ConfigKeys.READ_DEFAULT).toUpperCase(Locale.ROOT));
        Duration timeout = timing.electionTimeout();
        return new MusterConfig.Calls(
                values.duration(ConfigKeys.WRITE_TIMEOUT, timeout.multipliedBy(3)),
                values.duration(ConfigKeys.READ_TIMEOUT, timeout),
                level);
    }

    private MusterConfig.Health health() {
        String word = values.choice(ConfigKeys.HEALTH_READINESS);
        return new MusterConfig.Health(
                MusterConfig.Readiness.valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_')),
                values.duration(ConfigKeys.HEALTH_MAX_LAG),
                values.duration(ConfigKeys.HEALTH_STUCK_AFTER));
    }

    /** Returns the default of a key, which must not be computed, in the spelling of {@link #canonical}. */
    static String canonicalDefault(ConfigKeys.Key key, Preset preset) {
        String text = key.unset().under(preset);
        return switch (key.type()) {
            case INTEGER -> Long.toString(ConfigText.integer(text));
            case SIZE -> Long.toString(ConfigText.size(text));
            case PERCENT -> Long.toString(ConfigText.percent(text));
            case FACTOR -> Double.toString(ConfigText.factor(text));
            case DURATION -> ConfigText.duration(text).toString();
            case CHOICE, PATH, TEXT, ADDRESS, PEERS -> text;
        };
    }

    private Map<String, String> beans(Preset preset) {
        Map<String, String> beans = new TreeMap<>();
        for (String name : names) {
            String value = ConfigKeys.beanKey(name) ? source.apply(name) : null;
            if (value != null) {
                beans.put(name, value);
            }
            ConfigKeys.Key named = ShardKeys.named(name);
            if (named != null && values.set(named) != null) {
                beans.put(name, canonical(named));
            }
        }
        if (values.choice(MembershipKeys.DIVERGENCE).equals("report")) {
            beans.put(MembershipKeys.DIVERGENCE.name(), "report");
        }
        if (values.choice(CheckKeys.DETERMINISM).equals("warn")) {
            beans.put(CheckKeys.DETERMINISM.name(), "warn");
        }
        String jsonTypes = values.set(CheckKeys.JSON_TYPES);
        if (jsonTypes != null) {
            beans.put(CheckKeys.JSON_TYPES.name(), jsonTypes);
            if (!Stream.of(jsonTypes.split(",", -1))
                    .allMatch(name -> name.strip().matches("[\\p{L}\\d_$.]+"))) {
                values.error(
                        1502,
                        CheckKeys.JSON_TYPES,
                        "is not a list of classes. Give full class names, separated by commas");
            }
        }
        for (ConfigKeys.Key key : ConfigKeys.extra()) {
            if (values.set(key) != null) {
                String value = canonical(key);
                if (key.unset().computed() || !value.equals(canonicalDefault(key, preset))) {
                    beans.put(key.name(), value);
                }
            }
        }
        return beans;
    }

    /** Checks a value that is set, and returns it in the one spelling that {@link MusterConfig} parses. */
    private String canonical(ConfigKeys.Key key) {
        return switch (key.type()) {
            case INTEGER -> Long.toString(values.integer(key, key.low()));
            case SIZE -> Long.toString(values.size(key, key.low()));
            case PERCENT -> Long.toString(values.percent(key));
            case FACTOR -> Double.toString(values.factor(key));
            case DURATION -> values.duration(key, Duration.ofMillis(key.low())).toString();
            case CHOICE -> values.choice(key);
            case PATH -> Objects.toString(paths.path(key, values.text(key)), "");
            case TEXT, ADDRESS, PEERS -> values.text(key);
        };
    }
}
