package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.job.JobType;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A handle from a start follows its work, and never reaches an unrelated start. */
@Tag("slow")
class BoundHandlesTest extends WorkFixture {
    private static final StartOptions AGAIN = StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    record Loop() implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer rounds, WorkflowContext wf) {
            return rounds > 0 ? wf.continueAsNew(rounds - 1) : wf.receive("approval", String.class);
        }
    }

    private static void assertGone(Executable call) {
        ServiceException gone = assertThrows(ServiceException.class, call);
        assertTrue(gone.getMessage().matches("MUSTER-0880.* is gone.*"), gone::getMessage);
    }

    private JobType<Integer> job() {
        return node().jobs().of(Work::call);
    }

    @Test
    void noCallReachesTheNextStartWithTheKey() throws Exception {
        start(8);
        WorkflowHandle<String> first = node().workflows().start(Order.class, "k", "declined");
        WorkflowHandle<String> byKey = node().workflows().handle(Order.class, "k");
        run(2);
        WorkflowHandle<String> next = cluster.on("n2").workflows().start(Order.class, "k", "waits", AGAIN);
        List<Executable> calls = List.of(
                () -> first.join(LIMIT),
                () -> first.await(LIMIT),
                first::poll,
                first::describe,
                first::history,
                first::details,
                first::export,
                () -> first.published("value", String.class),
                () -> first.signal("approval", "stale"),
                () -> first.signal("approval", "stale", "once"),
                () -> first.request("approval", "stale", String.class, null, LIMIT),
                first::cancel,
                () -> first.terminate("stale"),
                first::resume,
                first::retry,
                first::previewRetry,
                first::restart,
                first::delete);
        calls.forEach(BoundHandlesTest::assertGone);
        assertEquals(Optional.empty(), first.find());

        byKey.signal("approval", "fresh", "once");
        next.signal("approval", "fresh", "once");
        assertEquals("fresh", next.join(LIMIT));
        assertEquals("fresh", byKey.join(LIMIT));
        calls.forEach(BoundHandlesTest::assertGone);
    }

    @Test
    void aHandleFollowsContinueAsNewAndARestart() throws Exception {
        start(8);
        cluster.sim()
                .ids()
                .forEach(id -> cluster.on(id)
                        .workflowRegistry()
                        .register(Loop.class, WorkflowOptions.named("loop"), Loop::new));
        WorkflowHandle<String> first = node().workflows().start(Loop.class, "k", 2);
        run(2);
        first.terminate("again");
        node().workflows().execution("loop", "k").restart();
        WorkflowHandle<String> repeated = node().workflows().start(Loop.class, "k", 2);
        run(2);
        assertNotEquals(first.runId(), first.describe().runId());
        first.signal("approval", "done");
        assertEquals("done", first.join(LIMIT));
        assertEquals("done", repeated.join(LIMIT));
    }

    @Test
    void aHandleFollowsTheMovesOfAnOpenJobOnly() throws Exception {
        start(8);
        WorkflowHandle<Void> first = job().enqueue("k", 1, StartOptions.DEFAULT.withDelay(LIMIT));
        job().reschedule("k", 5, StartOptions.DEFAULT);
        run(2);
        WorkflowHandle<Void> last = job().reschedule("k", -1, StartOptions.DEFAULT);
        run(10);
        assertEquals(2, begun.size());
        assertThrows(WorkflowFailedException.class, first::poll);
        assertThrows(WorkflowFailedException.class, last::poll);

        WorkflowHandle<Void> unrelated = job().reschedule("k", 5, StartOptions.DEFAULT);
        assertGone(first::cancel);
        assertThrows(WorkflowFailedException.class, () -> first.join(LIMIT));
        unrelated.join(LIMIT);
        assertGone(() -> first.join(LIMIT));
    }

    @Test
    void aHandleFollowsAMergedRefresh() throws Exception {
        start(8);
        WorkflowHandle<Void> first = job().enqueue("k", 5, AGAIN);
        run(2);
        WorkflowHandle<Void> merged = job().enqueue("k", 5, AGAIN);
        run(5);
        assertEquals(2, begun.size());
        first.cancel();
        assertEquals(WorkflowState.CANCELLED, merged.await(LIMIT).state());
    }

    @Test
    void aRefreshHasAnOutcomeHoweverOftenItIsReplaced() throws Exception {
        start(8);
        WorkflowHandle<Void> first = job().enqueue("k", 0, AGAIN);
        for (int later = 0; later < 3; later++) {
            run(1);
            job().enqueue("k", 0, AGAIN);
        }
        run(1);
        first.join(Duration.ZERO);

        WorkflowHandle<Void> delayed = job().enqueue("k", 0, AGAIN.withDelay(Duration.ofDays(1)));
        first.join(Duration.ofSeconds(1));
        assertEquals(WorkflowState.COMPLETED, first.describe().state());
        assertGone(first::cancel);
        assertEquals(WorkflowState.WAITING, delayed.describe().state());
    }
}
