package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.Consistency;
import io.muster.service.internal.Waits;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.job.JobOptions;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs with one key and {@code IfClosed.REPLACE} merge, and a run begins after each enqueue. */
@Tag("slow")
class MergedJobsTest extends WorkFixture {
    private static final StartOptions REFRESH = StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE);

    record Product(int id) {}

    record RankedProduct(int id, int rank) {}

    /** One job before and after its argument has gained a field. */
    public record Index(Work work) {
        public void before(Product product) throws Exception {
            work.call(5);
        }

        public void after(RankedProduct product) throws Exception {
            work.call(5);
        }
    }

    private void burst(int argument, StartOptions options, int seconds) {
        for (int i = 0; i < 3; i++) {
            node().jobs().of(Work::call).enqueue("k", argument, options);
        }
        run(seconds);
    }

    @Test
    void waitingJobsMergeAndARunningOneGetsOneFollowUp() {
        start(8);
        StartOptions delayed = REFRESH.withDelay(Duration.ofSeconds(3));
        burst(5, delayed, 20);
        assertEquals(1, begun.size());

        burst(5, delayed, 4);
        burst(5, delayed, 25);
        assertEquals(3, begun.size());
        assertEquals(5, begun.get(2).minus(begun.get(1)).toSeconds());
    }

    @Test
    void aFollowUpOutlastsAFailureButNotACancellationAndNeedsTheOption() {
        start(8);
        burst(-2, StartOptions.DEFAULT, 10);
        assertEquals(1, begun.size());
        burst(-2, REFRESH, 10);
        assertEquals(3, begun.size());

        burst(5, REFRESH, 1);
        node().jobs().of(Work::call).cancel("k");
        run(10);
        assertEquals(4, begun.size());
    }

    @Test
    void aRunFollowsAlsoIfTheArgumentHasGainedAField() {
        start(8);
        for (String id : cluster.sim().ids()) {
            Services on = cluster.on(id);
            on.jobs()
                    .register(
                            new Index(new Work(on)),
                            id.equals("n1") ? "before" : "after",
                            JobOptions.DEFAULT.withName("index"));
        }
        node().jobs().of(Index::before).enqueue("k", new Product(1), REFRESH);
        run(2);
        cluster.on("n2").jobs().of(Index::after).enqueue("k", new RankedProduct(1, 0), REFRESH);
        run(15);
        assertEquals(2, begun.size());
    }

    @Test
    void joinWaitsForTheStoredFollowUpButNotForLaterRefreshes() throws Exception {
        start(8);
        burst(5, REFRESH, 1);
        var host = node().node().host();
        host.start("refreshes", () -> {
            for (int i = 0; i < 25; i++) {
                node().jobs().of(Work::call).enqueue("k", 5, REFRESH);
                Waits.doneUninterruptibly(host, new CompletableFuture<>(), Duration.ofSeconds(1));
            }
        });
        node().jobs().of(Work::call).enqueue("k", 5, REFRESH).join(Duration.ofSeconds(20));
        assertEquals(5, cluster.sim().now().minus(begun.get(1)).toSeconds());
        run(20);
    }

    @Test
    void aFailureThatAFollowUpReplacesIsListedAsDropped() {
        start(8);
        burst(1, REFRESH, 10);
        assertEquals(0, listed(ProblemKind.FAILURE_DROPPED).size());
        burst(-2, REFRESH, 10);
        assertEquals(1, listed(ProblemKind.FAILURE_DROPPED).size());
    }

    @Test
    void aSnapshotKeepsTheReplacedJobAndTheFollowUp() throws Exception {
        start(8);
        String replaced = node().jobs().of(Work::call).enqueue("k", 20, REFRESH).runId();
        run(25);
        burst(20, REFRESH, 1);
        assertEquals(2, begun.size());
        var sim = cluster.sim();
        sim.ids().forEach(id -> sim.node(id).administration().snapshot("muster-shard-0", Duration.ofSeconds(5)));
        sim.ids().forEach(sim::crash);
        sim.ids().forEach(sim::restart);
        run(10);
        // Sends the query of a caller that has been waiting for the first job since before the crash.
        var first = new JournalQueries.OutcomeOf(new RunKey("job:call", "k"), 0);
        var outcome =
                journal().read(new ShardId("default", 0), Consistency.LINEARIZABLE, JournalQueries.OUTCOME, first);
        assertEquals(replaced, outcome.info().runId());
        run(60);
        // The crash has interrupted the second job, so it begins again before its follow-up.
        assertEquals(4, begun.size());
    }

    private PartClient<?, ?, ?> journal() throws ReflectiveOperationException {
        Object at = node().unwrap(WorkflowModule.class);
        for (String name : List.of("started", "engine", "client")) {
            Field field = at.getClass().getDeclaredField(name);
            field.setAccessible(true);
            at = field.get(at);
        }
        return (PartClient<?, ?, ?>) at;
    }
}
