package io.muster.testing.host;

import io.muster.Backup;
import io.muster.release.OpenWork;
import io.muster.spi.CommandHandler;
import io.muster.testing.sim.SimOptions;
import io.muster.testing.sim.SimWorld;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An application on one of three simulated nodes, whose peers never start. Activities, jobs, entities, consumers,
 * singletons, schedules and the outbox all need a leader, so none of them can run. Nothing is ever applied, which
 * leaves the handlers free for the snapshots of a backup.
 */
public final class IdleApplication implements AutoCloseable {
    private static final Pattern SHARD = Pattern.compile("muster-shard-(?:(.+)-)?\\d+");
    private static final long START_MICROS = 100_000;

    private final SimWorld world;
    private final Machine machine;
    private final Settings settings;

    private IdleApplication(Beans beans, Map<String, String> keys) {
        world = new SimWorld(1, SimOptions.THREE_NODES.withGroups(0), (_, _) -> {
            throw new IllegalStateException("in this simulation, a node is started only by its application");
        });
        machine = new Machine(world, 0, new ClusterMonitor(), beans, keys);
        settings = Settings.ofTest(keys);
    }

    /** Starts the application with the services and shards that a backup needs. */
    public static IdleApplication start(Beans beans, Map<String, String> ofTest, Backup backup) {
        IdleApplication application = new IdleApplication(beans, keys(ofTest, backup));
        try {
            application.machine.boot(new ObserverVeto());
            if (application.machine.handlers().isEmpty()) {
                throw new IllegalStateException("the application has started no simulated node: put muster-cdi on"
                        + " the class path, and no NodeFactory that outranks the test kit's");
            }
            application.world.scheduler().runUntil(application.world.scheduler().now() + START_MICROS);
            return application;
        } catch (RuntimeException | Error e) {
            application.close();
            throw e;
        }
    }

    private static Map<String, String> keys(Map<String, String> ofTest, Backup backup) {
        Map<String, String> keys = new TreeMap<>();
        keys.put("muster.release", "auto");
        // Also those that the build no longer uses, so that the work which it abandons is reported.
        keys.put("muster.services", "collections,locks,topics,entities,workflows");
        keys.putAll(shardCounts(backup));
        keys.putAll(ofTest);
        // These would reach the outside, or need files of production, even without a leader.
        for (String name : List.of(
                "alerts.webhook-url",
                "alerts.webhook-token",
                "backup.cron",
                "backup.directory",
                "backup.key-file",
                "restore.from")) {
            keys.put("muster." + name, "");
        }
        keys.put("muster.sql.create-tables", "false");
        keys.put("muster.placement.enabled", "false");
        keys.put("muster.role", "voter");
        return keys;
    }

    private static Map<String, String> shardCounts(Backup backup) {
        Map<String, String> counts = new TreeMap<>();
        for (Backup.Part part : backup.groups()) {
            Matcher shard = SHARD.matcher(part.name());
            if (shard.matches()) {
                counts.merge(
                        shard.group(1) == null ? "muster.shards" : "muster.shard-group." + shard.group(1) + ".shards",
                        "1",
                        (count, _) -> Integer.toString(Integer.parseInt(count) + 1));
            }
        }
        return counts;
    }

    /** Returns the handler of a group, or null if the application has no such group. */
    public @Nullable CommandHandler handler(String group) {
        return machine.handlers().get(group);
    }

    /** Returns the executions that the handlers hold. */
    public OpenWork openWork() {
        return machine.bean(OpenWork.class);
    }

    @Override
    public void close() {
        try {
            machine.crash();
        } finally {
            settings.close();
        }
    }
}
