package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One kind of job leaves room for the others. */
@Tag("slow")
class FairJobsTest extends WorkFixture {
    private void assertAnotherKindRunsBeside(int exports, int running) {
        node().jobs().of(Work::export).enqueueAll(Collections.nCopies(exports, 600));
        run(10);
        assertEquals(running, begun.size());
        WorkflowHandle<Void> call = node().jobs().enqueue(Work::call, 0);
        run(1);
        assertEquals(WorkflowState.COMPLETED, call.describe().state());
    }

    @Test
    void longJobsLeaveActivitySlots() {
        start(27);
        assertAnotherKindRunsBeside(40, 24);
    }

    @Test
    void aBacklogLeavesThreadsOfItsShard() {
        start(27);
        assertAnotherKindRunsBeside(600, 24);
    }

    @Test
    void aFreedSlotGoesToTheKindThatHoldsFewest() {
        start(2);
        node().jobs().of(Work::export).enqueueAll(List.of(5, 600));
        run(1);
        node().jobs().of(Work::export).enqueueAll(List.of(600, 600));
        run(1);
        WorkflowHandle<Void> call = node().jobs().enqueue(Work::call, 0);
        run(5);
        assertEquals(WorkflowState.COMPLETED, call.describe().state());
        assertEquals(4, begun.size());
    }
}
