package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which failures are problems, how long they stay, and how an operator removes them. */
@Tag("slow")
class FailureLifeTest extends WorkFixture {
    private void skipDays(int days) {
        cluster.sim().jump(Duration.ofDays(days));
        run(15);
    }

    private long total(String metric) {
        return cluster.sim().ids().stream()
                .mapToLong(id -> cluster.sim().node(id).metrics().getOrDefault(metric, 0L))
                .sum();
    }

    private long count(ProblemKind kind) {
        run(2);
        return problems().stream()
                .filter(problem -> problem.is(kind))
                .mapToLong(Problem::count)
                .sum();
    }

    private int failed() {
        return node().workflows()
                .search(WorkflowSearch.ALL.withState(WorkflowState.FAILED))
                .executions()
                .size();
    }

    @Test
    void aRejectionIsCountedAndFoundButOnlyAnUnhandledFailureIsAProblem() {
        start(8);
        node().workflows().start(Order.class, "own", "declined");
        node().workflows().start(Order.class, "parent", "child declined");
        assertEquals(1, count(ProblemKind.FAILED_WORK));
        assertEquals(3, failed());
        assertEquals(2, total("muster_workflows_rejected_total{type=\"order\"}"));
        assertEquals(1, total("muster_work_failures_total"));

        skipDays(2);
        assertEquals(2, failed(), "a retry of the parent needs its child");
        assertEquals(0, count(ProblemKind.FAILURE_DROPPED));
        skipDays(13);
        assertEquals(0, failed());
        assertEquals(1, count(ProblemKind.FAILURE_DROPPED));
    }

    @Test
    void theEndOfASetRetentionIsReportedAndABulkDeleteEmptiesTheList() {
        start(200);
        node().jobs().of(Work::call).enqueueAll(Collections.nCopies(110, -1));
        run(5);
        skipDays(3);
        assertEquals(110, count(ProblemKind.FAILURE_DROPPED));
        assertEquals(110, total("muster_workflow_failures_dropped_total"));
        node().jobs().of(Work::call).enqueue(-1);
        var open = node().jobs().of(Work::call).enqueue(30);
        WorkflowModule module = node().unwrap(WorkflowModule.class);
        WorkflowSearch calls = WorkflowSearch.ALL.withType("job:call");

        module.deletePage(calls, true);
        module.deletePage(calls.withType("order"), false);
        module.deletePage(calls.withState(WorkflowState.COMPLETED), false);
        assertEquals(111, count(ProblemKind.FAILURE_DROPPED) + count(ProblemKind.FAILED_WORK));

        assertEquals(0, module.deletePage(calls, false).progress().refused());
        assertEquals(0, count(ProblemKind.FAILURE_DROPPED) + count(ProblemKind.FAILED_WORK));
        assertTrue(open.find().isPresent());
    }

    @Test
    void deletingTheFailuresKeepsRejections() {
        start(8);
        var rejected = node().workflows().start(Order.class, "own", "declined");
        node().workflows().start(Order.class, "parent", "child declined");
        assertEquals(1, count(ProblemKind.FAILED_WORK));
        WorkflowModule module = node().unwrap(WorkflowModule.class);

        module.deletePage(WorkflowSearch.ALL.withState(WorkflowState.FAILED), false);
        assertEquals(0, count(ProblemKind.FAILED_WORK));
        assertTrue(rejected.find().isPresent());

        module.deletePage(WorkflowSearch.ALL.withType("order"), false);
        assertEquals(0, failed());
    }
}
