package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.ActivityType;
import org.jspecify.annotations.Nullable;

/** Replays a copy of a journal without effects, up to the first step that would need one. */
final class DrySteps extends ReplaySteps {
    private final JournalTables.Copy journal;

    DrySteps(RunKey key, JournalTables.Copy journal) {
        super(key, journal.execution().origin());
        this.journal = journal;
    }

    @Override
    int length() {
        return journal.execution().length();
    }

    @Override
    @Nullable
    Slot recorded(int slot) {
        return journal.slots().get(slot);
    }

    @Override
    boolean cancelledAt(int slot, HistoryEntry.Kind kind) {
        if (slot >= length()) {
            throw suspend();
        }
        return false;
    }

    @Override
    void begin(int slot, ActivityType type, Bytes arguments, @Nullable Slot row) {}

    @Override
    void add(JournalCommand.Progress step) {
        throw suspend();
    }

    @Override
    Slot await(int slot) {
        Slot row = recorded(slot);
        if (row != null && row.done()) {
            return row;
        }
        boolean resumed = row != null && mode(slot) == Execution.Mode.SHIELDED;
        throw calls() < length() && !resumed ? park(difference(firstUnreached(), "waits for slot " + slot)) : suspend();
    }

    @Override
    boolean busy() {
        return false;
    }

    @Override
    public void status(String text) {
        check();
    }

    @Override
    public Error stall(String lacking) {
        return park("the code needs " + lacking);
    }
}
