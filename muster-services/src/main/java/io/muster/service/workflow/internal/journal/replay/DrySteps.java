package io.muster.service.workflow.internal.journal.replay;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.Extras;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.Slot;
import org.jspecify.annotations.Nullable;

/** Replays a copy of a journal without effects, up to the first step that would need one. */
public final class DrySteps extends ReplaySteps {
    private final JournalTables.Copy journal;

    private @Nullable String warning;
    private Extras.@Nullable Compensations compensations;
    private @Nullable String unreadablePart;

    /** Creates a replay, which {@link #replay} runs once. */
    public DrySteps(WorkflowType workflow, RunKey key, JournalTables.Copy journal) {
        super(workflow, key, journal.execution(), _ -> false);
        this.journal = journal;
    }

    /** Returns the first difference that does not park the run, or null. */
    public @Nullable String warning() {
        return warning;
    }

    /** Returns the stored data at which the replay has stopped because the code cannot read it whole, or null. */
    public @Nullable String unreadablePart() {
        return unreadablePart;
    }

    /**
     * Returns whether the code has repeated all recorded steps, and none of them is open. What it does from there says
     * nothing about a change of the code, because no code has come further.
     */
    public boolean isPastJournal() {
        return !mismatched()
                && calls() >= length()
                && journal.slots().values().stream().allMatch(Slot::done);
    }

    @Override
    protected Execution execution() {
        return journal.execution();
    }

    @Override
    protected @Nullable Slot repeat(int slot, HistoryEntry.Kind kind, String name, Bytes arguments, boolean checked) {
        return null;
    }

    @Override
    protected void warn(String difference) {
        warning = warning != null ? warning : difference;
    }

    @Override
    protected void setAside(int slot, String signal, String reason) {
        throw suspend();
    }

    @Override
    protected void cutAt(int calls) {
        throw suspend();
    }

    @Override
    protected void compensating(Extras.Compensations value) {
        compensations = value;
    }

    /** Returns what the compensations have undone during the replay, or null if they have not begun. */
    public Extras.@Nullable Compensations compensations() {
        return compensations;
    }

    @Override
    public boolean replaying() {
        return true;
    }

    @Override
    public void publish(String name, Bytes value) {
        check();
    }

    @Override
    public void answer(String request, WorkflowEngine.Answer answer) {
        check();
    }

    @Override
    public void withdraw(int slot) {
        check();
        withdrew(slot);
    }

    @Override
    protected @Nullable Slot recorded(int slot) {
        return journal.slots().get(slot);
    }

    @Override
    protected boolean cancelledAt(int slot, HistoryEntry.Kind kind) {
        if (slot >= length()) {
            throw suspend();
        }
        return false;
    }

    @Override
    protected void begin(int slot, ActivityType type, Bytes arguments, @Nullable Slot row) {}

    @Override
    protected void add(JournalCommand.Progress step) {
        throw suspend();
    }

    @Override
    protected Slot await(int slot) {
        Slot row = recorded(slot);
        boolean cutOff =
                execution().state() == WorkflowState.TERMINATED && row != null && row.phase() == Slot.Phase.CANCELLED;
        if (cutOff) {
            // The termination has cancelled this step. The code never saw that outcome, so the replay stops.
            throw suspend();
        }
        if (row != null && row.done()) {
            return row;
        }
        boolean resumed = row != null && mode(slot) == Execution.Mode.SHIELDED;
        throw calls() < length() && !resumed ? park(difference(firstUnreached(), "waits for slot " + slot)) : suspend();
    }

    @Override
    protected boolean busy() {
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

    /** Stops without parking: a run with unreadable data waits for a leader that can read it. */
    @Override
    public Error stall(Unreadable data) {
        unreadablePart = data.part();
        return suspend();
    }
}
