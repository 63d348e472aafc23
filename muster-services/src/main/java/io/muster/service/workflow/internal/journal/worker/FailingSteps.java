package io.muster.service.workflow.internal.journal.worker;

import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.journal.state.Attachments;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the activities of one shard that keep failing. The journal tells since when, even after a leader change. */
final class FailingSteps {
    /** The most activities examined, which bounds the duration of the shard read. */
    private static final int EXAMINED_MAX = 1000;

    private FailingSteps() {}

    static List<Stall> find(JournalState state, long now) {
        JournalTables tables = state.tables();
        return tables.failing().stream()
                .limit(EXAMINED_MAX)
                .flatMap(step -> Stream.ofNullable(stall(tables, step, now - tables.clock.lead())))
                .toList();
    }

    private static @Nullable Stall stall(JournalTables tables, Slot.Key step, long now) {
        RunKey key = tables.keyOf(step.serial());
        Execution run = tables.run(step.serial());
        Slot row = tables.slots.require(step);
        Fault fault = row.fault();
        if (key == null || run == null || fault == null || run.state() == WorkflowState.PARKED) {
            return null;
        }
        Attachments.Checkpoint heartbeat =
                tables.attachments.checkpoints(step.serial()).get(step.slot());
        long since = Math.max(row.time() - row.elapsed().toMillis(), heartbeat == null ? 0 : heartbeat.time());
        return new Stall(
                kindOf(run),
                key.type(),
                "activity '" + row.name() + "' keeps failing: " + fault.type(),
                key.key() + " has failed " + row.attempts() + " times, last with " + fault.text(),
                Duration.ofMillis(now - since));
    }

    static WorkKind kindOf(Execution run) {
        return run.extras().given().isJob() ? WorkKind.JOB : WorkKind.STEP;
    }
}
