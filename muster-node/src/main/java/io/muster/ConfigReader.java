package io.muster;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds a {@link MusterConfig} from text values: parses every key, then checks the rules between keys. Single use. */
final class ConfigReader {
    /** What a command may weigh in log and frame besides its bytes. */
    private static final long ENVELOPE_BYTES = 1 << 10;

    private final Function<String, @Nullable String> source;
    private final Collection<String> names;
    private final ConfigValues values;

    ConfigReader(Function<String, @Nullable String> source, Collection<String> names) {
        this.source = source;
        this.names = names;
        this.values = new ConfigValues(source);
    }

    MusterConfig.Reading read() {
        new ConfigNames(values).check(names);
        Preset preset = Preset.valueOf(values.choice(ConfigKeys.PRESET).toUpperCase(Locale.ROOT));
        values.preset(preset);
        MusterConfig.Peers peers = peers();
        MusterConfig.Timing timing = timing();
        MusterConfig.Limits limits = limits();
        MusterConfig config = new MusterConfig(
                preset,
                node(peers),
                peers,
                new MusterConfig.Membership(
                        joins(), !values.choice(MembershipKeys.ROLE).equals("learner"), witness(), autopilot()),
                leadership(),
                timing,
                new MusterConfig.Replication(
                        (int) values.integer(ConfigKeys.REPLICATION_INFLIGHT),
                        values.size(ConfigKeys.REPLICATION_BYTES)),
                storage(),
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
                beans());
        checkTogether(config);
        List<MusterConfig.Problem> errors = values.errors();
        return new MusterConfig.Reading(
                errors.isEmpty() ? Optional.of(config) : Optional.empty(), errors, values.warnings());
    }

    private MusterConfig.Peers peers() {
        List<MusterConfig.Peer> list = new ArrayList<>();
        Map<String, String> seen = new HashMap<>();
        String text = values.set(ConfigKeys.PEERS);
        for (String part : text == null ? new String[0] : text.split(",", -1)) {
            try {
                MusterConfig.Peer peer = ConfigText.peer(part);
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
        String named = values.set(ConfigKeys.DISCOVERY_FILE);
        Path file = named == null ? null : path(ConfigKeys.DISCOVERY_FILE, named);
        if (dns != null && file != null) {
            values.error(1509, ConfigKeys.DISCOVERY_FILE, "muster.discovery.dns is also set: choose one of them");
        }
        boolean alone = dns == null && file == null;
        long expect = values.integer(ConfigKeys.BOOTSTRAP_EXPECT, list.isEmpty() ? (alone ? 1 : 0) : list.size());
        return new MusterConfig.Peers(list, dns, file, values.duration(ConfigKeys.DISCOVERY_POLL), (int) expect);
    }

    private MusterConfig.Node node(MusterConfig.Peers peers) {
        String host = values.text(ConfigKeys.NODE_HOST);
        if (!ConfigText.validHost(host)) {
            values.error(
                    1502,
                    ConfigKeys.NODE_HOST,
                    "'" + ConfigText.shown(host)
                            + "' is not a host: use a name or an address, without port or brackets");
        }
        int port = (int) values.integer(ConfigKeys.NODE_PORT);
        String id = nodeId(peers);
        return new MusterConfig.Node(
                id, host, port, advertise(peers, id, host, port), values.text(ConfigKeys.CLUSTER_NAME), labels());
    }

    private List<String> labels() {
        String text = values.set(ConfigKeys.NODE_LABELS);
        try {
            return text == null ? List.of() : ConfigText.labels(text);
        } catch (IllegalArgumentException e) {
            values.error(1502, ConfigKeys.NODE_LABELS, String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    private String nodeId(MusterConfig.Peers peers) {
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
            String name = hostName();
            return ConfigText.validId(name) ? name : "localhost";
        }
        String id = raw.strip();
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
                    "this node, '" + id + "', is not in the list: use the same complete list on all nodes");
        }
        return id;
    }

    private String advertise(MusterConfig.Peers peers, String id, String host, int port) {
        String text = values.set(ConfigKeys.NODE_ADVERTISE);
        if (text != null) {
            try {
                MusterConfig.Peer peer = ConfigText.peer(text);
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
                values.duration(MembershipKeys.DEAD_AFTER, Duration.ZERO),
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
        String text = values.text(StorageKeys.DATA_DIR);
        Path directory = text.equals(ConfigKeys.MEMORY) ? null : path(StorageKeys.DATA_DIR, text);
        return new MusterConfig.Storage(
                directory,
                MusterConfig.Fsync.valueOf(values.choice(StorageKeys.LOG_FSYNC).toUpperCase(Locale.ROOT)),
                values.size(StorageKeys.LOG_SEGMENT),
                (int) values.percent(StorageKeys.LOW_WATERMARK),
                Arrays.stream(values.text(StorageKeys.RETIRED).split(",", -1))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList());
    }

    private @Nullable Path path(ConfigKeys.Key key, String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            values.error(1502, key, "'" + ConfigText.shown(text) + "' is not a valid path: " + e.getReason());
            return null;
        }
    }

    private MusterConfig.Limits limits() {
        long command = values.size(ConfigKeys.COMMAND_SIZE);
        long tenth = Runtime.getRuntime().maxMemory() / 10;
        return new MusterConfig.Limits(
                (int) command,
                (int) values.size(ConfigKeys.FRAME_SIZE),
                values.size(ConfigKeys.INFLIGHT_BYTES, Math.max(Math.min(64L << 20, tenth), command + ENVELOPE_BYTES)),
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
                values.duration(ConfigKeys.HEALTH_STUCK_AFTER),
                MusterConfig.Divergence.valueOf(
                        values.choice(MembershipKeys.DIVERGENCE).toUpperCase(Locale.ROOT)));
    }

    private Map<String, String> beans() {
        Map<String, String> beans = new TreeMap<>();
        for (String name : names) {
            String value = ConfigKeys.beanKey(name) ? source.apply(name) : null;
            if (value != null) {
                beans.put(name, value);
            }
        }
        return beans;
    }

    private void checkTogether(MusterConfig config) {
        MusterConfig.Limits limits = config.limits();
        MusterConfig.Storage storage = config.storage();
        if (limits.frameSize() < limits.commandSize() + (64 << 10)) {
            values.error(1509, ConfigKeys.FRAME_SIZE, "must be at least 64 KiB more than muster.limits.command-size");
        }
        if (limits.inflightBytes() < limits.commandSize() + ENVELOPE_BYTES) {
            values.error(
                    1509, ConfigKeys.INFLIGHT_BYTES, "must be at least 1 KiB more than muster.limits.command-size");
        }
        if (storage.segmentSize() % 4096 != 0) {
            values.error(1502, StorageKeys.LOG_SEGMENT, storage.segmentSize() + " is not a multiple of 4 KiB");
        }
        if (storage.segmentSize() / 4 < limits.commandSize() + ENVELOPE_BYTES) {
            values.error(
                    1509,
                    StorageKeys.LOG_SEGMENT,
                    storage.segmentSize() + " bytes is too small for muster.limits.command-size of "
                            + limits.commandSize() + ": use at least four times the command size plus 4 KiB");
        }
        if (config.calls().writeTimeout().compareTo(config.sessions().timeout()) >= 0) {
            values.error(
                    1509,
                    ConfigKeys.SESSION_TIMEOUT,
                    "must be longer than muster.write.timeout, or a retry may outlive its session");
        }
        if (config.preset() == Preset.PRODUCTION && storage.fsync() != MusterConfig.Fsync.GROUP) {
            values.error(
                    1507,
                    StorageKeys.LOG_FSYNC,
                    "the production preset requires fsync before acknowledging: use group");
        }
        if (values.choice(ConfigKeys.TLS_MODE).equals("required")) {
            values.error(
                    1507,
                    ConfigKeys.TLS_MODE,
                    "'required' is not supported in this version: set off, and keep the cluster port on a"
                            + " trusted network");
        }
        checkLeadership(config);
        checkPeersTogether(config);
        if (!config.membership().votes()
                && config.peers().list().stream()
                        .anyMatch(peer -> config.node().id().equals(peer.id()))) {
            values.warning(
                    1510,
                    MembershipKeys.ROLE.name(),
                    "muster.peers lists this node: if the initial voters list it too, it will vote."
                            + " Remove it from their list");
        }
        if (joins() && config.peers().single()) {
            values.error(
                    1509,
                    MembershipKeys.BOOTSTRAP_JOIN,
                    "there is no node to join: list members in muster.peers, or set muster.discovery.dns"
                            + " or .file");
        }
    }

    private void checkLeadership(MusterConfig config) {
        MusterConfig.Leadership leadership = config.leadership();
        if (config.peers().single() && leadership.eagerness() == 0) {
            values.warning(
                    1510,
                    MembershipKeys.LEADERSHIP_PREFERENCE.name(),
                    "no node can lead: this is a single node and an observer, so it will never be ready");
        }
        if (leadership.priority() > 0 && leadership.preference() != MusterConfig.Preference.NORMAL) {
            values.warning(
                    1510,
                    MembershipKeys.LEADERSHIP_PRIORITY.name(),
                    "has no effect: only nodes with muster.leadership.preference=normal have a priority");
        }
    }

    /** The JVM keeps addresses for 30 seconds, and for 10 that there are none; some images keep them for ever. */
    private void checkNameCache() {
        for (String property : List.of("networkaddress.cache.ttl", "networkaddress.cache.negative.ttl")) {
            if ("-1".equals(Security.getProperty(property))) {
                values.warning(
                        1510,
                        property,
                        "this JVM caches host name lookups forever (-1 in its java.security), so it cannot"
                                + " find a peer whose address changes. Use 30 seconds or less");
            }
        }
    }

    private void checkPeersTogether(MusterConfig config) {
        MusterConfig.Peers peers = config.peers();
        if (!peers.single()) {
            checkNameCache();
        }
        if (peers.discovered()
                && peers.bootstrapExpect() == 0
                && config.storage().dataDirectory() == null) {
            values.error(
                    1506,
                    ConfigKeys.BOOTSTRAP_EXPECT,
                    "required with discovery, which supplies only addresses: set the number of initial" + " voters");
        }
        if (!peers.list().isEmpty() && peers.bootstrapExpect() > peers.list().size() && !peers.discovered()) {
            values.error(
                    1509,
                    ConfigKeys.BOOTSTRAP_EXPECT,
                    "expects " + peers.bootstrapExpect() + " nodes, but muster.peers lists "
                            + peers.list().size() + ": no cluster would ever form");
        }
        if (peers.bootstrapExpect() > 0
                && peers.bootstrapExpect() < peers.list().size()
                && !peers.discovered()) {
            values.warning(
                    1510,
                    ConfigKeys.BOOTSTRAP_EXPECT.name(),
                    "has no effect: muster.peers lists " + peers.list().size()
                            + " nodes, and all of them are initial voters. List only the initial voters, and let"
                            + " the others join with muster.bootstrap.join=true");
        }
        boolean counted = peers.bootstrapExpect() > 0 && !values.faulty(ConfigKeys.PEERS);
        if (counted && peers.bootstrapExpect() % 2 == 0) {
            values.warning(
                    1510,
                    ConfigKeys.PEERS.name(),
                    peers.bootstrapExpect() + " voters tolerate no more failures than " + (peers.bootstrapExpect() - 1)
                            + " do: use an odd number");
        }
    }
}
