package io.muster.service.workflow.internal.journal;

import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** Recognizes journals in which an earlier release may have begun compensations without recording that. */
record UnrecordedCompensations(WorkflowType workflow, LongPredicate precedesLevel4) {
    /** Begins the reason of an execution that stays parked although it was cancelled. */
    static final String REFUSAL =
            "it is not cancelled, because an earlier release of Muster may have begun a compensation,"
                    + " which would run again under another key. Deploy code that matches the journal and"
                    + " resume it, or check its effects and terminate it. It is parked because ";

    /** Tests the journal of a replay that has stopped after some matching calls. */
    boolean mayExist(ReplaySteps steps, int matched) {
        // Command level 1 marks no compensation, so its unreached activities may be some.
        if (IntStream.range(matched, steps.length())
                .mapToObj(steps::recorded)
                .anyMatch(row -> row != null && row.kind() == HistoryEntry.Kind.ACTIVITY && row.arguments() == null)) {
            return true;
        }
        // Levels 2 and 3 mark the first compensation only with its outcome. The same code would reach it again.
        Slot last = steps.length() == 0 ? null : steps.recorded(steps.length() - 1);
        RecordedArguments made = last == null ? null : last.arguments();
        return last != null
                && last.phase() == Slot.Phase.FAILED
                && made != null
                && !made.madeBy(workflow)
                && precedesLevel4.test(last.time());
    }
}
