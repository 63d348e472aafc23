package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Services;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.process.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * The node whose shard holds what only command level 5 can store: a failure that has outlasted its retention, and the
 * record of one that was dropped.
 */
final class ReleasedLevel5 implements AutoCloseable {
    private final ReleasedCluster cluster;
    private final Services node;

    record Invoice(boolean fails) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) throws IOException {
            if (fails) {
                throw new IOException("declined");
            }
            return "paid " + input;
        }
    }

    ReleasedLevel5(Path root, boolean recording) {
        cluster = new ReleasedCluster(root.resolve("failures"), 1, Map.of("muster.shards", "1"));
        node = cluster.first();
        node.workflowRegistry().register(Invoice.class, WorkflowOptions.named("invoice"), () -> new Invoice(recording));
        cluster.awaitLeaders();
    }

    /** Lets one execution fail 15 days before a time, and another two days before it. */
    static void record(Path root, Instant end, boolean snapshots) throws InterruptedException {
        ShiftedClock.set(end.minus(Duration.ofDays(15)));
        try (ReleasedLevel5 shard = new ReleasedLevel5(root, true)) {
            ReleasedLevel4.awaitLevel(shard.cluster);
            shard.node.workflows().start(Invoice.class, "dropped", "dropped").await(TIMEOUT);
        }
        ShiftedClock.set(end.minus(Duration.ofDays(2)));
        try (ReleasedLevel5 shard = new ReleasedLevel5(root, true)) {
            shard.node.workflows().start(Invoice.class, "kept", "kept").await(TIMEOUT);
        }
        ShiftedClock.set(end);
        try (ReleasedLevel5 shard = new ReleasedLevel5(root, true)) {
            shard.awaitLoss();
            if (snapshots) {
                ServicesRecorder.snapshot(shard.node.node());
            }
        }
    }

    private void awaitLoss() {
        Await.until(
                "the dropped failure is listed",
                TIMEOUT,
                () -> node.unwrap(ProblemMonitor.class).view().problems().stream()
                        .anyMatch(problem -> problem.is(ProblemKind.FAILURE_DROPPED)
                                && problem.count() == 1
                                && problem.example().startsWith("dropped at 2026-01-01T00:10")));
    }

    /** Checks that the kept failure stays listed for 14 days from its end, and is then listed as dropped. */
    void expire() {
        ReleasedLevel4.awaitLevel(cluster);
        WorkflowHandle<String> kept = node.workflows().handle(Invoice.class, "kept");
        Instant ended = kept.describe().updated();
        assertEquals("2025-12-30T00:10", ended.toString().substring(0, 16));
        ShiftedClock.set(ended.plus(Duration.ofDays(14)).minusSeconds(600));
        Await.until(
                "only the kept failure is listed",
                TIMEOUT,
                () -> !lists(ProblemKind.FAILURE_DROPPED) && lists(ProblemKind.FAILED_WORK));
        ShiftedClock.set(ended.plus(Duration.ofDays(14)));
        Await.until(
                "it is dropped",
                TIMEOUT,
                () -> lists(ProblemKind.FAILURE_DROPPED) && kept.find().isEmpty());
    }

    private boolean lists(ProblemKind kind) {
        return node.unwrap(ProblemMonitor.class).view().problems().stream().anyMatch(problem -> problem.is(kind));
    }

    /** Checks the dropped failure, and repairs the kept one. */
    void finish() throws Exception {
        awaitLoss();
        WorkflowHandle<String> kept = node.workflows().handle(Invoice.class, "kept");
        assertEquals(WorkflowState.FAILED, kept.describe().state());
        kept.retry();
        assertEquals("paid kept", kept.join(TIMEOUT));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
