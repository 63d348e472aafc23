package io.muster.cdi.compatibility;

import io.muster.cdi.compatibility.ReleasedFullShard.Page;
import io.muster.service.Services;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/**
 * The cluster whose limits have followed a member with a small heap. It has evicted results, trimmed a topic and
 * refused an entry, and only the limits in its log say why. Later releases measure the heap instead, so they cannot
 * write such data.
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
