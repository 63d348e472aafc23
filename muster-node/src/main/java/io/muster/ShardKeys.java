package io.muster;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The part of {@link ConfigKeys} that configures the shards of entities and workflows, and their SQL steps. */
final class ShardKeys {
    private static final int SHARDS_MAX = 256;

    static final List<ConfigKeys.Key> ALL = List.of(
            new ConfigKeys.Key(
                    "muster.shards",
                    ConfigKeys.Type.INTEGER,
                    1,
                    SHARDS_MAX,
                    List.of(),
                    ConfigKeys.Default.of("12"),
                    "Number of shards for entities and workflows. It is fixed when the cluster first runs them."),
            new ConfigKeys.Key(
                    "muster.shard.max-bytes",
                    ConfigKeys.Type.SIZE,
                    64L << 10,
                    1L << 40,
                    List.of(),
                    ConfigKeys.Default.of("32MiB"),
                    "Estimated heap size of one shard beyond which new work is refused."),
            new ConfigKeys.Key(
                    "muster.shard.weight",
                    ConfigKeys.Type.INTEGER,
                    0,
                    1000,
                    List.of(),
                    ConfigKeys.Default.of("1"),
                    "This node's share of the shard leaders, relative to the other nodes. 0 drains it."),
            duration(
                    "muster.shard.rebalance-delay",
                    "10s",
                    "How long the nodes and their weights must be unchanged before shard leaders are spread again."),
            duration(
                    "muster.shard.rebalance-interval",
                    "1s",
                    "Pause of a node after it has handed over a shard to spread the leaders."),
            duration(
                    "muster.shard.handover-timeout",
                    "2s",
                    "How long running calls and activities may continue when their shard moves between running nodes."),
            new ConfigKeys.Key(
                    "muster.placement.enabled",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("true", "false"),
                    ConfigKeys.Default.of("false"),
                    "Whether each shard lives on some nodes only. Takes effect when all members have it."),
            new ConfigKeys.Key(
                    "muster.placement.replicas",
                    ConfigKeys.Type.INTEGER,
                    3,
                    99,
                    List.of(),
                    ConfigKeys.Default.of("3"),
                    "Number of nodes that hold each shard. Set the same value on all nodes."),
            new ConfigKeys.Key(
                    "muster.placement.zone-prefix",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.of("zone"),
                    "A label that starts with this text names the node's zone, such as `zone-a` or `zone=a`."),
            new ConfigKeys.Key(
                    "muster.placement.grace",
                    ConfigKeys.Type.DURATION,
                    1000,
                    366L * 24 * 3600 * 1000,
                    List.of(),
                    ConfigKeys.Default.of("5m"),
                    "How long a node may be unreachable before its shards are copied to other nodes."),
            new ConfigKeys.Key(
                    "muster.placement.drain",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("true", "false"),
                    ConfigKeys.Default.of("false"),
                    "Whether this node gives its shards to other nodes and takes none."),
            new ConfigKeys.Key(
                    "muster.sql.data-source",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("the runtime's default"),
                    "Bean name or JNDI name of the `DataSource` for the outbox and for methods with `sql = true`."),
            new ConfigKeys.Key(
                    "muster.sql.create-tables",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("true", "false"),
                    ConfigKeys.Default.of("true"),
                    "Whether Muster creates its missing tables and indexes in the application's database."));

    private static final Pattern GROUP_KEY =
            Pattern.compile("muster\\.shard-group\\.(?!default\\.)[a-z][a-z0-9-]{0,39}\\.(shards|label)");

    /** An environment variable has no hyphen, so {@code key.rate} stands for {@code key-rate}. */
    private static final Pattern QUEUE_KEY =
            Pattern.compile("muster\\.queue\\.[A-Za-z][A-Za-z0-9_-]{0,39}\\.((key[-.])?(concurrency|rate)|capacity)");

    private ShardKeys() {}

    private static ConfigKeys.Key duration(String name, String unset, String meaning) {
        return new ConfigKeys.Key(
                name, ConfigKeys.Type.DURATION, 1, 3_600_000, List.of(), ConfigKeys.Default.of(unset), meaning);
    }

    /** Returns the key of a named shard group or queue, such as {@code muster.shard-group.gpu.label}, or null. */
    static ConfigKeys.@Nullable Key named(String name) {
        boolean queue = QUEUE_KEY.matcher(name).matches();
        if (!queue && !GROUP_KEY.matcher(name).matches()) {
            return EntityKeys.named(name);
        }
        if (queue && !name.endsWith("rate")) {
            return new ConfigKeys.Key(
                    name,
                    ConfigKeys.Type.INTEGER,
                    1,
                    1_000_000_000,
                    List.of(),
                    ConfigKeys.Default.computed("none"),
                    "");
        }
        return name.endsWith(".shards")
                ? new ConfigKeys.Key(
                        name,
                        ConfigKeys.Type.INTEGER,
                        1,
                        SHARDS_MAX,
                        List.of(),
                        ConfigKeys.Default.computed("`muster.shards`"),
                        "")
                : new ConfigKeys.Key(
                        name, ConfigKeys.Type.TEXT, 0, 0, List.of(), ConfigKeys.Default.computed("none"), "");
    }
}
