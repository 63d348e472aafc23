package io.muster.service.workflow.internal.journal.worker;

import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What one read of the state tells a replay about its run and the step at one position. */
record RunView(Execution execution, int position, @Nullable Slot slot, Map<Integer, Slot> due, boolean checkpointed) {
    /** Returns null if the run is no longer open. */
    static @Nullable RunView of(JournalTables tables, long serial, int position) {
        Execution run = tables.run(serial);
        Slot.Key key = new Slot.Key(serial, position);
        return run == null
                ? null
                : new RunView(
                        run,
                        position,
                        tables.slots.find(key),
                        tables.due(serial),
                        tables.attachments.checkpoints.find(key) != null);
    }

    boolean showsDone(int wanted) {
        return position == wanted && slot != null && slot.done();
    }
}
