package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.OldServicesTest.awaitEqual;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOptions.IfClosed;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The node whose shard holds what only command level 6 can store: a rejection, and the follow-up of a running job. */
final class ReleasedLevel6 implements AutoCloseable {
    private final List<String> runs = new CopyOnWriteArrayList<>();
    private final boolean recording;
    private final ReleasedCluster cluster;
    private final Services node;

    record Claim() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            throw new WorkflowFailure("not covered");
        }
    }

    final class Index {
        void refresh(String table) throws InterruptedException {
            runs.add(table);
            if (recording) {
                new CountDownLatch(1).await(1, TimeUnit.HOURS);
            }
        }
    }

    ReleasedLevel6(Path root, boolean recording) {
        this.recording = recording;
        cluster = new ReleasedCluster(root.resolve("follow-ups"), 1, Map.of("muster.shards", "1"));
        node = cluster.first();
        node.workflowRegistry().register(Claim.class, WorkflowOptions.named("claim"), Claim::new);
        node.jobs().register(new Index(), "refresh", JobOptions.DEFAULT.withName("refresh"));
        cluster.awaitLeaders();
    }

    /** Leaves the job running, so the caller halts the JVM instead of closing the node. */
    void record(boolean snapshots) throws InterruptedException {
        ReleasedLevel4.awaitLevel(cluster);
        node.workflows().start(Claim.class, "rejected", "rejected").await(TIMEOUT);
        JobType<String> refresh = node.jobs().of(Index::refresh);
        StartOptions replace = StartOptions.DEFAULT.withIfClosed(IfClosed.REPLACE);
        refresh.enqueue("index", "prices", replace);
        awaitEqual(List.of("prices"), () -> runs);
        refresh.enqueue("index", "prices", replace);
        if (snapshots) {
            ServicesRecorder.snapshot(node.node());
        }
    }

    /** Checks that the follow-up runs, and that the rejection does not stay for the 14 days of a failure. */
    void finish() {
        awaitEqual(List.of("prices", "prices"), () -> runs);
        WorkflowHandle<String> rejected = node.workflows().handle(Claim.class, "rejected");
        assertEquals(WorkflowState.FAILED, rejected.describe().state());
        ShiftedClock.set(ServicesRecorder.START.plus(Duration.ofDays(2)));
        awaitEqual(true, () -> rejected.find().isEmpty());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
