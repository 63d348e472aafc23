package io.muster.service.internal.config;

import io.muster.MusterConfig;
import io.muster.config.ConfigValues;
import io.muster.config.KeyDeclarations;
import io.muster.config.ModuleKeys;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The configuration keys of the services, the shards and the management API. */
public final class ServiceKeys implements ModuleKeys {
    private static final KeyDeclarations KEYS = new KeyDeclarations();

    public static final ConfigKey<Duration> SHUTDOWN_GRACE = KEYS.duration("muster.shutdown.grace", "0s", "1d")
            .byDefault("15s")
            .describe("Time that running activities, entity calls, singletons, scheduled runs and consumers get to"
                    + " finish at a graceful shutdown. `muster.shutdown.timeout` starts afterwards.");

    public static final ConfigKey<Optional<String>> EXTERNAL_NAME = KEYS.text("muster.cluster.external-name")
            .optional("`muster.cluster.name`")
            .describe(
                    "Name under which the cluster owns its rows in a database and its task queue in Temporal. A single"
                            + " node under a test runner adds `-test` to the default.");

    public static final ConfigKey<Duration> PROBLEMS_STUCK_AFTER = KEYS.duration(
                    "muster.problems.stuck-after", "1s", "30d")
            .byDefault("45s")
            .describe("Time after which work that is due and makes no progress is"
                    + " [listed as stuck](problems.md#stuck-work).");

    public static final ConfigKey<Optional<String>> MANAGEMENT_ADMIN_TOKEN = KEYS.text("muster.management.admin-token")
            .optional()
            .describe("Bearer token that allows every call of the [management API](management.md), at least 32"
                    + " characters. Separate several with commas.");

    public static final ConfigKey<Optional<String>> MANAGEMENT_MONITOR_TOKEN = KEYS.text(
                    "muster.management.monitor-token")
            .optional()
            .describe("The same for a token that allows only reading.");

    public static final ConfigKey<Integer> MANAGEMENT_CHANGES_PER_MINUTE = KEYS.integer(
                    "muster.management.changes-per-minute", 1, 100_000)
            .byDefault("120")
            .describe("Maximum rate of changes through the management API of one node.");

    public static final ConfigKey<Integer> MANAGEMENT_READS_PER_MINUTE = KEYS.integer(
                    "muster.management.reads-per-minute", 0, 1_000_000)
            .byDefault("0")
            .describe("Maximum rate of reads through the management API of one node; 0 for no limit.");

    public static final ConfigKey<Boolean> MANAGEMENT_ALLOW_WRITES = KEYS.flag("muster.management.allow-writes")
            .byDefault("false")
            .describe("Whether an administrator may [call writes and change maps](data.md#call-a-write) on this node.");

    public static final ConfigKey<Boolean> MANAGEMENT_ALLOW_UNMASKED = KEYS.flag("muster.management.allow-unmasked")
            .byDefault("false")
            .describe("Whether an administrator may [export](data.md#export) `@Sensitive` values from this node.");

    public static final ConfigKey<Optional<Path>> MANAGEMENT_TOKENS_FILE = KEYS.path("muster.management.tokens-file")
            .optional()
            .describe("File of [tokens and revocations](management.md#a-tokens-file), reloaded without a restart.");

    public static final ConfigKey<Optional<Path>> MANAGEMENT_JWT_KEYS = KEYS.path("muster.management.jwt.keys")
            .optional()
            .describe("PEM, JWKS or secrets file that verifies [management JWTs](management.md#json-web-tokens).");

    public static final ConfigKey<Optional<String>> MANAGEMENT_JWT_ISSUER = KEYS.text("muster.management.jwt.issuer")
            .optional()
            .describe("Accepted issuers of those tokens, separated by commas. Any if unset.");

    public static final ConfigKey<Optional<String>> MANAGEMENT_JWT_AUDIENCE = KEYS.text(
                    "muster.management.jwt.audience")
            .optional()
            .describe("Accepted audiences of those tokens, separated by commas. Required with the keys.");

    public static final ConfigKey<String> MANAGEMENT_JWT_ROLES_CLAIM = KEYS.text("muster.management.jwt.roles-claim")
            .byDefault("groups")
            .describe("Claim with the roles. Join the names of nested claims with dots.");

    public static final ConfigKey<Duration> MANAGEMENT_JWT_MAX_LIFETIME = KEYS.duration(
                    "muster.management.jwt.max-lifetime")
            .byDefault("24h")
            .describe("Longest accepted lifetime of those tokens.");

    public static final ConfigKey<Optional<String>> ALERTS_WEBHOOK_URL = KEYS.text("muster.alerts.webhook-url")
            .optional()
            .describe("HTTP or HTTPS address to which this node posts [alerts](operations.md#alerts).");

    public static final ConfigKey<Optional<String>> ALERTS_WEBHOOK_TOKEN =
            KEYS.text("muster.alerts.webhook-token").optional().describe("Bearer token for that address.");

    public static final ConfigKey<Optional<String>> ALERTS_EVENTS = KEYS.text("muster.alerts.events")
            .optional("failures")
            .describe("Types of the events that are alerts, separated by commas.");

    public static final ConfigKey<Integer> ALERTS_ATTEMPTS = KEYS.integer("muster.alerts.attempts", 1, 100_000)
            .byDefault("10")
            .describe("Attempts to post an alert before it is dropped.");

    public static final ConfigKey<Duration> BACKUP_TARGET_TIMEOUT = KEYS.duration("muster.backup.target-timeout")
            .byDefault("1h")
            .describe("Time for a `BackupTarget` to store one backup.");

    public static final ConfigKey<Optional<String>> BACKUP_CRON = KEYS.text("muster.backup.cron")
            .optional()
            .describe("Times of [scheduled backups](backup.md#scheduled-backups) in UTC, such as `0 2 * * *`. Set"
                    + " it on all nodes.");

    public static final ConfigKey<Optional<Path>> BACKUP_DIRECTORY = KEYS.path("muster.backup.directory")
            .optional()
            .describe("Directory of scheduled backups, preferably a volume that all nodes share.");

    public static final ConfigKey<Integer> BACKUP_KEEP = KEYS.integer("muster.backup.keep", 1, 100_000)
            .byDefault("7")
            .describe("Number of backups that remain in the directory.");

    public static final ConfigKey<Boolean> LOCKS_RELEASE_AT_CLOSE = KEYS.flag("muster.locks.release-at-close")
            .byDefault("false")
            .describe("Whether `close()` releases a lock at once, even inside a [transaction](locks.md#transactions).");

    public static final ConfigKey<Optional<Duration>> LEASE_TTL = KEYS.duration("muster.lease.ttl", "100ms", "366d")
            .optional("3 T")
            .describe("Time without a renewal after which a node loses its locks, singletons and schedules.");

    public static final ConfigKey<Long> COLLECTIONS_MAX_BYTES = KEYS.size(
                    "muster.collections.max-bytes", "1KiB", "1TiB")
            .byDefault("128MiB")
            .describe("Maximum size of all collections: their keys and values, plus 256 bytes for each entry.");

    public static final ConfigKey<Long> TOPICS_MAX_BYTES = KEYS.size("muster.topics.max-bytes", "1KiB", "1TiB")
            .byDefault("128MiB")
            .describe("Maximum size of all durable topics: their messages, plus 128 bytes for each.");

    public static final ConfigKey<String> SCHEDULING_AFTER_RECOVERY = KEYS.choice(
                    "muster.scheduling.after-recovery", "skip", "run")
            .byDefault("skip")
            .describe("What schedules do with occurrences from before a restore or a forced new cluster that have"
                    + " no record.");

    public static final ConfigKey<String> WORKFLOW_STORE = KEYS.choice("muster.workflow.store", "heap", "mvstore")
            .byDefault("heap")
            .describe("Where this node keeps closed workflow executions. `mvstore` needs the module"
                    + " `muster-mvstore`.");

    public static final ConfigKey<Optional<Long>> WORKFLOW_STORE_MAX_BYTES = KEYS.size(
                    "muster.workflow.store-max-bytes", "0", "1TiB")
            .optional("1GiB with a store, otherwise the shard's previous value")
            .describe("Size of the closed executions in one shard that does not count against"
                    + " `muster.shard.max-bytes`.");

    public static final ConfigKey<String> WORKFLOW_WHEN_FULL = KEYS.choice(
                    "muster.workflow.when-full", "evict", "refuse")
            .byDefault("evict")
            .describe("Whether a full shard evicts the results of finished executions, or keeps them and refuses new"
                    + " work.");

    public static final ConfigKey<Integer> WORKFLOW_MAX_ACTIVITIES = KEYS.integer(
                    "muster.workflow.max-activities", 1, 100_000)
            .byDefault("256")
            .describe("Activities that run on this node at once. One that waits for a Muster service does not"
                    + " count.");

    public static final ConfigKey<Integer> WORKFLOW_BURST_ACTIVITIES = KEYS.integer(
                    "muster.workflow.burst-activities", 1, 100_000)
            .byDefault("8")
            .describe("Attempts of one activity that begin at once on this node, and long database"
                    + " calls of all activities beyond which no more begin. Keep it below the size of"
                    + " the connection pool.");

    public static final ConfigKey<String> WORKFLOW_ENGINE = KEYS.choice("muster.workflow.engine", "muster", "temporal")
            .byDefault("muster")
            .describe("Where new workflow executions start. Existing ones stay where they began.");

    public static final ConfigKey<Optional<String>> TEMPORAL_TARGET = KEYS.text("muster.temporal.target")
            .optional()
            .describe("`host:port` of a Temporal server. Needs the module `muster-temporal`.");

    public static final ConfigKey<Integer> SHARDS = KEYS.integer("muster.shards", 1, 256)
            .byDefault("12")
            .describe("Number of shards for entities and workflows. It is fixed when the cluster first runs them.");

    public static final ConfigKey<Long> SHARD_MAX_BYTES = KEYS.size("muster.shard.max-bytes", "64KiB", "1TiB")
            .byDefault("32MiB")
            .describe("Estimated heap size of one shard beyond which new work is refused.");

    public static final ConfigKey<Integer> SHARD_WEIGHT = KEYS.integer("muster.shard.weight", 0, 1000)
            .byDefault("1")
            .describe("This node's share of the shard leaders, relative to the other nodes. 0 drains it.");

    public static final ConfigKey<Duration> SHARD_REBALANCE_DELAY = KEYS.duration(
                    "muster.shard.rebalance-delay", "1ms", "1h")
            .byDefault("10s")
            .describe("How long the nodes and their weights must be unchanged before shard leaders are spread"
                    + " again.");

    public static final ConfigKey<Duration> SHARD_REBALANCE_INTERVAL = KEYS.duration(
                    "muster.shard.rebalance-interval", "1ms", "1h")
            .byDefault("1s")
            .describe("Pause of a node after it has handed over a shard to spread the leaders.");

    public static final ConfigKey<Duration> SHARD_HANDOVER_TIMEOUT = KEYS.duration(
                    "muster.shard.handover-timeout", "1ms", "1h")
            .byDefault("2s")
            .describe("How long a shard that moves between running nodes waits for its running calls and activities."
                    + " Rebalancing then leaves the shard where it is; a drain interrupts them.");

    public static final ConfigKey<Integer> PLACEMENT_REPLICAS = KEYS.integer("muster.placement.replicas", 3, 99)
            .byDefault("3")
            .describe("Number of nodes that hold each shard. Set the same value on all nodes.");

    public static final ConfigKey<String> PLACEMENT_ZONE_PREFIX = KEYS.text("muster.placement.zone-prefix")
            .byDefault("zone")
            .describe("A label that starts with this text names the node's zone, such as `zone-a` or `zone=a`.");

    public static final ConfigKey<Duration> PLACEMENT_GRACE = KEYS.duration("muster.placement.grace", "1s", "366d")
            .byDefault("5m")
            .describe("How long a node may be unreachable before its shards are copied to other nodes.");

    public static final ConfigKey<Boolean> PLACEMENT_DRAIN = KEYS.flag("muster.placement.drain")
            .byDefault("false")
            .describe("Whether this node gives its shards to other nodes and takes none.");

    public static final ConfigKey<Boolean> SQL_CREATE_TABLES = KEYS.flag("muster.sql.create-tables")
            .byDefault("true")
            .describe("Whether Muster creates its missing tables and indexes in the application's database.");

    /** Returns the name by which a database or Temporal tells this cluster from others. */
    public static String externalName(MusterConfig config) {
        return config.get(EXTERNAL_NAME).orElse(config.node().clusterName());
    }

    @Override
    public List<ConfigKey<?>> keys() {
        return KEYS.all();
    }

    @Override
    public @Nullable ConfigKey<?> familyKey(String name) {
        return KeyFamilies.key(name);
    }

    @Override
    public void check(ConfigValues values) {
        ManagementRules.check(values);
    }
}
