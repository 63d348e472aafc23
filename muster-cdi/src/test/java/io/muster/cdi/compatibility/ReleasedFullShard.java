package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;

import io.muster.service.Services;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The node whose only shard has overflowed, and has evicted its oldest results. */
final class ReleasedFullShard implements AutoCloseable {
    private static final int PAGES = 12;
    private static final int PAGE_CHARS = 8_000;

    /** A result can be evicted after a minute. */
    private static final Duration BETWEEN_PAGES = Duration.ofMinutes(2);

    private final ReleasedCluster cluster;
    private final Services node;

    record Page() implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer number, WorkflowContext wf) {
            return "x".repeat(PAGE_CHARS + number);
        }
    }

    ReleasedFullShard(Path root) {
        cluster = new ReleasedCluster(
                root.resolve("full"),
                1,
                Map.of("muster.shards", "1", "muster.shard.max-bytes", "64KiB", "muster.workflow.store", "heap"));
        node = cluster.first();
        node.workflowRegistry().register(Page.class, WorkflowOptions.named("page"), Page::new);
        cluster.awaitLeaders();
    }

    /** Overflows the shard before a time, and returns the {@link #pages}. */
    static String record(Path root, Instant end, boolean snapshots) throws InterruptedException {
        ShiftedClock.set(end.minus(BETWEEN_PAGES.multipliedBy(PAGES)));
        try (ReleasedFullShard shard = new ReleasedFullShard(root)) {
            ReleasedLevel4.awaitLevel(shard.cluster);
            for (int number = 0; number < PAGES; number++) {
                shard.start(number).await(TIMEOUT);
                ShiftedClock.set(end.minus(BETWEEN_PAGES.multipliedBy(PAGES - 1 - number)));
            }
            String pages = shard.pages();
            if (snapshots) {
                ServicesRecorder.snapshot(shard.node.node());
            }
            return pages;
        }
    }

    private WorkflowHandle<String> start(int number) {
        return node.workflows().start(Page.class, "p" + number, number);
    }

    /** Repeats the start of each page, and returns its run id with the size of its result, or with "receipt". */
    String pages() {
        List<String> pages = IntStream.range(0, PAGES)
                .mapToObj(this::start)
                .map(page -> page.runId() + " "
                        + (ReleasedLevel4.isReceipt(page)
                                ? "receipt"
                                : page.poll().orElseThrow().length()))
                .toList();
        return String.join("\n", pages);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
