package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.OldServicesTest.awaitEqual;
import static io.muster.cdi.compatibility.ReleasedCode.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The cluster that holds what only command level 9 can store: loaded values and recorded removals, counts with an
 * expiry, jobs with a failure job, and the first run of a replaced job.
 */
final class ReleasedLevel9 implements AutoCloseable {
    private static final Map<String, String> PROPERTIES = Map.of(
            "muster.shards", "1",
            "muster.placement.enabled", "false",
            "muster.shard.rebalance-delay", "1h",
            "muster.shutdown.grace", "1s");
    private static final StartOptions LATER = StartOptions.DEFAULT.withDelay(HOUR);

    private final List<String> notices = new CopyOnWriteArrayList<>();
    private final ReleasedCluster cluster;

    final class Hooks {
        @SuppressWarnings("DoNotCallSuggester") // the node calls it
        void deliver(String server) throws IOException {
            throw new IOException(server + " has answered 503");
        }

        void notice(String server) {
            notices.add(server);
        }
    }

    ReleasedLevel9(Path root) {
        cluster = new ReleasedCluster(root, 3, PROPERTIES);
        for (Services node : cluster.nodes()) {
            JobOptions once = JobOptions.DEFAULT.withAttempts(ActivityOptions.DEFAULT.withRetries(0));
            node.jobs().register(new Hooks(), "notice", once.withName("notice"));
            node.jobs()
                    .register(new Hooks(), "deliver", once.withName("deliver").withOnFailure("notice"));
        }
        cluster.awaitLeaders();
    }

    /** Packs the directories of the idle nodes before and after their snapshots, and after an orderly stop. */
    static void record(Path root, Path archives) throws IOException {
        ShiftedClock.set(ServicesRecorder.START);
        Properties facts = new Properties();
        try (ReleasedLevel9 data = new ReleasedLevel9(root)) {
            data.fill();
            Archives.pack(root, facts, archives.resolve("level9-log.zip"));
            data.cluster.nodes().forEach(each -> ServicesRecorder.snapshot(each.node()));
            data.cluster.nodes().forEach(each -> ServicesRecorder.awaitCompaction(each.node()));
            Archives.pack(root, facts, archives.resolve("level9-snapshots.zip"));
        }
        Archives.pack(root, facts, archives.resolve("level9-stopped.zip"));
    }

    private void fill() {
        deliver().enqueue("early", "early", StartOptions.DEFAULT);
        awaitEqual(List.of("early"), () -> notices);
        deliver().enqueue("late", "replaced", LATER);
        deliver().reschedule("late", "late", LATER);

        assertEquals("brief", cache().get("brief", key -> key, HOUR));
        assertEquals("kept", cache().computeIfAbsent("kept", key -> key));
        // The log holds this load, and its replay must not store the value.
        assertEquals("stale", cache().get("removed", key -> removeWhileLoading(key), HOUR.multipliedBy(9)));
        counts().increment("hits", 40, HOUR);
        counts().increment("hits", 2, HOUR.multipliedBy(9));
    }

    private String removeWhileLoading(String key) {
        cluster.nodes()
                .get(1)
                .collections()
                .map("cache", String.class, String.class)
                .remove(key);
        return "stale";
    }

    /** Checks the data, and finishes the open work. */
    void finish() {
        assertEquals(Map.of("brief", "brief", "kept", "kept"), Map.copyOf(cache()));
        assertEquals(43, counts().increment("hits", 1, HOUR.multipliedBy(9)));
        String failure = deliver().handle("early").describe().failure();
        assertTrue(failure.contains("early has answered 503"), failure);

        ShiftedClock.set(ServicesRecorder.START.plus(Duration.ofHours(2)));
        awaitEqual(List.of("late"), () -> notices);
        awaitEqual(Map.of("kept", "kept"), () -> Map.copyOf(cache()));
        assertNull(counts().get("hits"), "a count keeps its first expiry");
    }

    private JobType<String> deliver() {
        return cluster.first().jobs().of(Hooks::deliver);
    }

    private ReplicatedMap<String, String> cache() {
        return cluster.first().collections().map("cache", String.class, String.class);
    }

    private ReplicatedMap<String, Long> counts() {
        return cluster.first().collections().map("counts", String.class, Long.class);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
