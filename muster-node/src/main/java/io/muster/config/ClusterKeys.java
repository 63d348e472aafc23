package io.muster.config;

import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The configuration keys for identity, discovery, membership, elections and replication. */
public final class ClusterKeys {
    static final KeyDeclarations KEYS = new KeyDeclarations();

    public static final ConfigKey<Preset> PRESET = KEYS.choice("muster.preset", "development", "testing", "production")
            .component(MusterConfig::preset)
            .byDefault("production")
            .describe("Selects the defaults of unset keys, and some behavior; see the top of this page. Under"
                    + " `@QuarkusTest`, `@HelidonTest` and Weld's JUnit extensions the default is `testing`.");

    public static final ConfigKey<String> NODE_ID = KEYS.text("muster.node.id")
            .component(config -> config.node().id())
            .computedDefault("the stored id, or else the host name")
            .describe("Stable identity of this node, not an address: letters, digits, `.`, `_`, `-`.");

    public static final ConfigKey<String> NODE_HOST = KEYS.text("muster.node.host")
            .component(config -> config.node().host())
            .computedDefault("loopback; under production with credentials or `muster.tls.mode=off`, 0.0.0.0")
            .describe("Address to bind.");

    public static final ConfigKey<Integer> NODE_PORT = KEYS.integer("muster.node.port", 0, 65_535)
            .component(config -> config.node().port())
            .byDefault("9993")
            .describe("Cluster port to bind; 0 selects a free port.");

    public static final ConfigKey<String> NODE_ADVERTISE = KEYS.address("muster.node.advertise")
            .component(config -> config.node().advertise())
            .computedDefault("own entry in `muster.peers`, else bound host or host name, and port")
            .describe("Address that other nodes connect to. Host names are resolved on every reconnect.");

    public static final ConfigKey<List<String>> NODE_LABELS = KEYS.text("muster.node.labels")
            .component(config -> config.node().labels())
            .computedDefault("none")
            .describe("Labels of this node, such as `zone-a,gpu`. All members see them and can wait for nodes that"
                    + " have them.");

    public static final ConfigKey<String> CLUSTER_NAME = KEYS.text("muster.cluster.name")
            .component(config -> config.node().clusterName())
            .byDefault("muster")
            .describe("Checked in the handshake: nodes with another cluster name are rejected."
                    + " A new cluster with a database, Temporal or discovery must set it.");

    public static final ConfigKey<List<MusterConfig.Peer>> PEERS = KEYS.peers("muster.peers")
            .component(config -> config.peers().list())
            .computedDefault("none: a single node")
            .describe("All nodes, including this one: `n1=h1:9993,n2=h2:9993`, or bare `host:port`. A node without"
                    + " data joins their cluster, or forms one when all have answered.");

    public static final ConfigKey<Optional<String>> DISCOVERY_DNS = KEYS.text("muster.discovery.dns")
            .component(config -> Optional.ofNullable(config.peers().discoveryDns()))
            .computedDefault("none")
            .describe("DNS name that resolves to the peers; this node's port is assumed. Supplies addresses, never"
                    + " voters.");

    public static final ConfigKey<Optional<Path>> DISCOVERY_FILE = KEYS.path("muster.discovery.file")
            .component(config -> Optional.ofNullable(config.peers().discoveryFile()))
            .computedDefault("none")
            .describe("File with one peer `host:port` per line, reread periodically. Supplies addresses, never"
                    + " voters.");

    public static final ConfigKey<Duration> DISCOVERY_POLL_INTERVAL = KEYS.duration("muster.discovery.poll-interval")
            .component(config -> config.peers().pollInterval())
            .byDefault("5s")
            .describe("Time between discovery lookups; at most a second for a file and for multicast.");

    public static final ConfigKey<Optional<String>> DISCOVERY_SRV = KEYS.text("muster.discovery.srv")
            .optional()
            .describe("Fully qualified DNS name whose SRV records list the peers; see [Discovery](discovery.md).");

    public static final ConfigKey<Optional<String>> DISCOVERY_SRV_SERVER = KEYS.text("muster.discovery.srv-server")
            .optional()
            .describe("Name server for the SRV records, as `host` or `host:port`, in place of the system's.");

    public static final ConfigKey<Optional<String>> DISCOVERY_MULTICAST = KEYS.text("muster.discovery.multicast")
            .optional()
            .describe("Multicast group in which nodes announce themselves, such as `239.255.77.77:9993`.");

    public static final ConfigKey<Optional<String>> DISCOVERY_MULTICAST_INTERFACE = KEYS.text(
                    "muster.discovery.multicast-interface")
            .optional()
            .describe("Network interface for multicast. Without it, that of `muster.node.host`, or else the"
                    + " system's choice.");

    public static final ConfigKey<Optional<Boolean>> DISCOVERY_CUSTOM = KEYS.flag("muster.discovery.custom")
            .optional()
            .describe("Whether the application's `PeerDiscovery` bean is used. Required if there is one.");

    public static final ConfigKey<Integer> BOOTSTRAP_EXPECT = KEYS.integer("muster.bootstrap.expect", 1, 1000)
            .component(config -> config.peers().bootstrapExpect())
            .computedDefault("nodes in `muster.peers`; none with discovery")
            .describe("Number of initial voters, including this node. With discovery, the cluster forms only when"
                    + " exactly this many nodes have answered.");

    public static final ConfigKey<Boolean> BOOTSTRAP_JOIN = KEYS.choice("muster.bootstrap.join", "auto", "true")
            .component(config -> config.membership().join())
            .byDefault("auto")
            .describe("`true`: join the cluster of `muster.peers` and never form one. `auto`: join if a peer has a"
                    + " cluster, and otherwise form one.");

    public static final ConfigKey<String> ROLE = KEYS.choice("muster.role", "voter", "learner", "witness", "client")
            .component(config -> config.client() ? "client" : role(config.membership()))
            .byDefault("voter")
            .describe("Role of a joining node. A `voter` is promoted once it has caught up; a `learner` is not. A"
                    + " `witness` votes and stores the log, but no state. A `client` is no member: it calls the"
                    + " members, and needs no data directory or id.");

    public static final ConfigKey<Integer> CLIENTS_MAX = KEYS.integer("muster.clients.max", 0, 65_536)
            .byDefault("1000")
            .describe("Maximum clients connected to this member; 0 refuses all. They do not count towards"
                    + " `muster.limits.connections`.");

    public static final ConfigKey<Boolean> AUTOPILOT_READMIT = KEYS.flag("muster.autopilot.readmit")
            .component(config -> config.membership().autopilot().readmit())
            .byDefault("true")
            .describe("Whether the leader automatically readmits a member that returns without its data.");

    public static final ConfigKey<Boolean> AUTOPILOT_REPAIR = KEYS.flag("muster.autopilot.repair")
            .component(config -> config.membership().autopilot().repair())
            .byDefault("true")
            .describe("Whether this node automatically replaces damaged data from its peers once a majority runs"
                    + " without it. With `false`, it does not start.");

    public static final ConfigKey<Duration> AUTOPILOT_DEAD_AFTER = KEYS.duration("muster.autopilot.dead-after")
            .component(config -> config.membership().autopilot().deadAfter())
            .computedDefault("20 election timeouts")
            .describe(
                    "How long a surplus voter, a learner or a temporary member may be silent before the leader removes"
                            + " it, or `never`. It joins again by itself.");

    public static final ConfigKey<Integer> AUTOPILOT_MIN_VOTERS = KEYS.integer("muster.autopilot.min-voters", 1, 99)
            .component(config -> config.membership().autopilot().minVoters())
            .computedDefault("the stored size of the cluster")
            .describe(
                    "The number of voters that the cluster keeps. Any further one leaves when it stops or is silent.");

    public static final ConfigKey<MusterConfig.Preference> LEADERSHIP_PREFERENCE = KEYS.choice(
                    "muster.leadership.preference", "normal", "reluctant", "never", "observer")
            .component(config -> config.leadership().preference())
            .byDefault("normal")
            .describe("`reluctant`: leads only if no other node does. `observer` or `never`: votes but never leads.");

    public static final ConfigKey<Integer> LEADERSHIP_PRIORITY = KEYS.integer("muster.leadership.priority", 0, 1000)
            .component(config -> config.leadership().priority())
            .byDefault("0")
            .describe("Leader priority among `normal` nodes. A node with a higher priority takes over after it has"
                    + " been reachable and caught up for five election timeouts.");

    public static final ConfigKey<Integer> LEADERSHIP_FACTOR = KEYS.integer("muster.leadership.factor", 2, 100)
            .component(config -> config.leadership().factor())
            .byDefault("3")
            .describe("Factor by which a `reluctant` node waits longer than others before it campaigns.");

    public static final ConfigKey<Boolean> LEADERSHIP_TRANSFER_ON_STOP = KEYS.flag("muster.leadership.transfer-on-stop")
            .component(config -> config.leadership().transferOnStop())
            .byDefault("true")
            .describe("Whether a graceful shutdown first transfers leadership, which avoids waiting for an"
                    + " election.");

    public static final ConfigKey<Boolean> LEADERSHIP_BALANCE = KEYS.flag("muster.leadership.balance")
            .byDefault("true")
            .describe("Whether a node transfers groups to a peer of equal priority that leads at least five fewer"
                    + " (and 5% fewer). Shards are spread by weight instead.");

    public static final ConfigKey<Duration> HEARTBEAT_INTERVAL = KEYS.duration("muster.heartbeat-interval")
            .component(config -> config.timing().heartbeatInterval())
            .byDefault("250ms", "100ms", "300ms")
            .describe("Time between a leader's heartbeats. Use at most a third of the election timeout.");

    public static final ConfigKey<Duration> ELECTION_TIMEOUT = KEYS.duration("muster.election-timeout")
            .component(config -> config.timing().electionTimeout())
            .byDefault("1s", "500ms", "3s")
            .describe("T: how long a follower waits for the leader before it campaigns. A connection reset is"
                    + " detected sooner.");

    public static final ConfigKey<Double> ELECTION_JITTER = KEYS.factor("muster.election-jitter", 0, 2)
            .component(config -> config.timing().electionJitter())
            .byDefault("0.5")
            .describe("Each election round picks a random timeout in [T, T (1 + jitter)].");

    public static final ConfigKey<Integer> REPLICATION_MAX_INFLIGHT = KEYS.integer(
                    "muster.replication.max-inflight", 1, 65_536)
            .component(config -> config.replication().maxInflight())
            .byDefault("256")
            .describe("Maximum appends in flight per follower.");

    public static final ConfigKey<Long> REPLICATION_MAX_BYTES = KEYS.size(
                    "muster.replication.max-bytes", "64KiB", "1GiB")
            .component(config -> config.replication().maxBytes())
            .byDefault("8MiB")
            .describe("Maximum bytes in flight per follower.");

    public static final ConfigKey<Duration> CLOCK_MAX_DRIFT = KEYS.duration("muster.clock.max-drift")
            .component(config -> config.timing().clockDrift())
            .byDefault("50ms")
            .describe("Maximum drift between two members' clocks within 250 ms that `lease` reads tolerate. 250ms"
                    + " or more disables leases, so each such read contacts a quorum.");

    public static final ConfigKey<Duration> CLOCK_MAX_SKEW = KEYS.duration("muster.clock.max-skew")
            .byDefault("30s")
            .describe("How far log time may be ahead of the median clock of the voters. A leader whose clock is"
                    + " further ahead stamps this bound instead, and warns.");

    public static final ConfigKey<Duration> CLOCK_STEP_WAIT = KEYS.duration("muster.clock.step-wait")
            .byDefault("20s", "20s", "5m")
            .describe("How long a forward jump of a running node's clock must last before log time follows it.");

    public static final ConfigKey<String> DIVERGENCE = KEYS.choice("muster.divergence", "repair", "report")
            .byDefault("repair")
            .describe("What a replica does when its state differs from the majority's: `repair` reinstalls the"
                    + " majority's snapshot, `report` only reports the difference.");

    public static final ConfigKey<Duration> MEMBERS_PROBE_INTERVAL = KEYS.duration(
                    "muster.members.probe-interval", "0s", "1h")
            .byDefault("2s")
            .describe("Time between measurements of the round-trip time to each member. `0s` turns them off.");

    public static final ConfigKey<Optional<String>> MEMBERS_PERMANENT = KEYS.text("muster.members.permanent")
            .optional("all members")
            .describe("Ids of the members that stay in the cluster when they stop, such as `n1,n2,n3`. Every other"
                    + " node joins when it starts and leaves when it stops.");

    public static final ConfigKey<Duration> MEMBERS_LEAVE_TIMEOUT = KEYS.duration(
                    "muster.members.leave-timeout", "0s", "24h")
            .byDefault("5m")
            .describe("How long a stopping member that is not permanent waits for its placed shards to move away.");

    public static final ConfigKey<Boolean> PLACEMENT_ENABLED = KEYS.flag("muster.placement.enabled")
            .byDefault("false")
            .describe("Whether each shard lives on some nodes only. Takes effect when all members have it.");

    private ClusterKeys() {}

    private static String role(MusterConfig.Membership membership) {
        return membership.witness() ? "witness" : membership.votes() ? "voter" : "learner";
    }
}
