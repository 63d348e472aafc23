package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.OldServicesTest.awaitEqual;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.OverloadedException;
import io.muster.cdi.compatibility.ReleasedFullShard.Page;
import io.muster.service.Services;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;

/**
 * The cluster whose limits have followed a member with a small heap. It has evicted results, trimmed a topic and
 * refused an entry, and only the limits in its log say why.
 */
final class ReleasedBudget implements AutoCloseable {
    private static final String HEAP = "muster.limits.heap";
    private static final int VALUES = 200;
    private static final int CHARS = 50_000;

    private final ReleasedCluster cluster;

    ReleasedBudget(Path root, String heap) {
        cluster = new ReleasedCluster(root, 3, properties(heap));
        cluster.nodes().forEach(ReleasedBudget::register);
        cluster.awaitLeaders();
    }

    private static Map<String, String> properties(String heap) {
        return Map.ofEntries(
                Map.entry(HEAP, heap),
                Map.entry("muster.shards", "1"),
                Map.entry("muster.placement.enabled", "false"),
                Map.entry("muster.shard.rebalance-delay", "1h"),
                Map.entry("muster.workflow.store", "heap"));
    }

    private static void register(Services node) {
        node.workflowRegistry().register(Page.class, WorkflowOptions.named("page"), Page::new);
    }

    /** Packs the directories of the idle nodes before and after their snapshots. */
    static void record(Path root, Path archives) throws IOException, InterruptedException {
        ShiftedClock.set(ServicesRecorder.START.minus(Duration.ofMinutes(2L * VALUES)));
        try (ReleasedBudget budget = new ReleasedBudget(root, "1GiB")) {
            budget.fill();
            Properties facts = budget.contents();
            Archives.pack(root, facts, archives.resolve("budget-log.zip"));
            budget.cluster.nodes().forEach(each -> ServicesRecorder.snapshot(each.node()));
            budget.cluster.nodes().forEach(each -> ServicesRecorder.awaitCompaction(each.node()));
            Archives.pack(root, facts, archives.resolve("budget-snapshots.zip"));
        }
    }

    private void fill() throws InterruptedException {
        ReleasedLevel4.awaitLevel(cluster);
        // The leader stays, so that it has to log the new limit.
        int follower = cluster.nodes().get(2).node().isLeader("muster-shard-0") ? 1 : 2;
        register(cluster.restart(follower, properties("16MiB")));
        cluster.awaitLeaders();
        for (int number = 0; number < VALUES; number++) {
            page(number).await(TIMEOUT);
            if (number % 20 == 19) {
                // A result can be evicted after a minute.
                ShiftedClock.set(ServicesRecorder.START.minus(Duration.ofMinutes(2L * (VALUES - 1 - number))));
            }
        }
        topic().retain(new Retention(Duration.ofDays(1), 32 << 20, Retention.Policy.TRIM));
        String text = "x".repeat(CHARS);
        IntStream.range(0, VALUES).forEach(i -> topic().publish(text));
        assertThrows(OverloadedException.class, () -> IntStream.range(0, VALUES).forEach(i -> map().put(i, text)));
        awaitEqual(
                true,
                () -> ReleasedLevel4.isReceipt(page(0)) && topic().status().firstOffset() > 0);
    }

    /** Returns what the cluster has kept. */
    Properties contents() {
        Properties kept = new Properties();
        for (int number = 0; number < VALUES; number++) {
            WorkflowHandle<String> page = page(number);
            int size = ReleasedLevel4.isReceipt(page)
                    ? 0
                    : page.poll().orElseThrow().length();
            kept.put("page." + number, page.runId() + " " + size);
        }
        kept.put(
                "offsets",
                topic().status().firstOffset() + " " + topic().status().nextOffset());
        kept.put("entries", Integer.toString(map().size()));
        return kept;
    }

    private WorkflowHandle<String> page(int number) {
        return cluster.first().workflows().start(Page.class, "p" + number, CHARS);
    }

    private DurableTopic<String> topic() {
        return cluster.first().topics().durable("news", String.class);
    }

    private Map<Integer, String> map() {
        return cluster.first().collections().map("texts", Integer.class, String.class);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
