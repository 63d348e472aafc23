package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides what a retry does with each step of an execution. The retry and its dry run use the same plan. */
public final class RetryPlan {
    /** The pseudo-position that makes a retry continue from the failed step. */
    static final int FROM_FAILURE = -1;

    /** Why a child cannot continue. */
    public static final String CHILD_GONE =
            "was deleted or has lost its journal, so it is not known which of its steps have run:"
                    + " check its effects, and retry its parent anew from the slot of this child";

    private final JournalTables.Copy copy;
    private final Execution run;
    private final int chosen;
    private final boolean anew;
    private final Extras.RetryPoint point;
    private final Map<Integer, Integer> seenAt;
    private final @Nullable BitSet undone;
    private final int undoneFrom;
    private final int cutAt;

    /**
     * Creates a plan.
     *
     * @param chosen the position from which steps run again although they have succeeded, or {@link #FROM_FAILURE}
     * @param anew whether the steps from that position get new keys even if they have not succeeded
     */
    public RetryPlan(JournalTables.Copy copy, int chosen, boolean anew) {
        this(copy, chosen, anew, Integer.MAX_VALUE);
    }

    private RetryPlan(JournalTables.Copy copy, int chosen, boolean anew, int latestCut) {
        this.copy = copy;
        this.run = copy.execution();
        this.chosen = chosen;
        this.anew = anew;
        this.point = Objects.requireNonNullElseGet(run.extras().retryPoint(), this::guess);
        this.seenAt = point.seenAt();
        Extras.Compensations compensations = run.extras().compensations();
        this.undone = compensations == null ? new BitSet() : compensations.undoneSlots();
        this.undoneFrom = compensations == null ? run.length() : compensations.undoneFrom();
        this.cutAt = Math.min(latestCut, Math.min(chosen >= 0 ? chosen : point.calls(), undoneFrom));
    }

    /** Returns the plan for continuing a child. With {@code otherInput}, all its steps leave the journal. */
    public static RetryPlan ofChild(JournalTables.Copy copy, boolean otherInput) {
        Execution.Cut cut = copy.execution().cut();
        return new RetryPlan(copy, FROM_FAILURE, false, otherInput ? 0 : cut == null ? Integer.MAX_VALUE : cut.from());
    }

    /** Returns why an execution cannot be retried from a position or from its failed step, or null. */
    public static @Nullable String refusal(JournalTables.Copy copy, int slot) {
        Execution run = copy.execution();
        if (run.state() != WorkflowState.FAILED && run.state() != WorkflowState.PARKED) {
            return "is " + run.state() + ", and only a failed or parked execution can be retried"
                    + (run.state().closed() ? ": restart it instead" : "");
        }
        if (lacksJournal(copy)) {
            return "no longer has its input or its journal, because it closed at command level 1 or its shard became"
                    + " full: delete it, and start it again";
        }
        if (run.state() == WorkflowState.PARKED && run.undoes() && slot >= 0) {
            return "is parked in its compensations: retry it without a step to finish them, and then choose a step";
        }
        int steps = run.ownSteps();
        return slot >= steps
                ? "has " + steps + " steps before its compensations, so it cannot be retried from slot " + slot
                : null;
    }

    /** Returns whether an execution no longer has what a replay needs. */
    public static boolean lacksJournal(JournalTables.Copy copy) {
        return copy.execution().runInput() == null
                || (copy.execution().length() > 0 && copy.slots().isEmpty());
    }

    private @Nullable Slot row(int slot) {
        return copy.slots().get(slot);
    }

    /**
     * Infers a retry point if none was recorded. Only the last step can then count as the cause, because the code may
     * have acted on any earlier failure.
     */
    private Extras.RetryPoint guess() {
        int steps = run.ownSteps();
        Slot last = row(steps - 1);
        boolean failed = run.state() == WorkflowState.FAILED && last != null && last.phase() == Slot.Phase.FAILED;
        boolean stopped = run.state() == WorkflowState.CANCELLED || run.state() == WorkflowState.TERMINATED;
        int calls = steps;
        List<Extras.Seen> seen = new ArrayList<>();
        for (int slot = 0; slot < steps; slot++) {
            Slot row = row(slot);
            if (row != null && row.phase() == Slot.Phase.FAILED) {
                seen.add(new Extras.Seen(slot, slot + 1));
            } else if (stopped
                    && row != null
                    && row.phase() == Slot.Phase.CANCELLED
                    && row.mark() != Slot.Mark.WITHDRAWN) {
                calls = Math.min(calls, row.hasEffect() ? slot + 1 : slot);
            }
        }
        return new Extras.RetryPoint(failed ? steps - 1 : -1, calls, seen, null);
    }

    /** Returns whether the retry only resumes a parked execution. */
    public boolean resumes() {
        return run.state() == WorkflowState.PARKED && chosen < 0 && (run.undoes() || point.failedSlot() < 0);
    }

    int chosen() {
        return chosen;
    }

    /** Returns the position from which all steps leave the journal. */
    int cutAt() {
        return cutAt;
    }

    /** Returns the positions of the steps that leave the journal, in ascending order. */
    List<Integer> takenOut() {
        List<Integer> again = new ArrayList<>();
        for (int slot = 0; slot < run.length(); slot++) {
            Slot row = row(slot);
            Integer seen = seenAt.get(slot);
            boolean withdrawn = seen != null && withdrawn(row);
            // A withdrawn step stays only if the replay withdraws it again. A handled failure always stays.
            boolean actedOn = seen != null && seen < (withdrawn ? cutAt : Math.max(point.calls(), cutAt));
            if (slot >= cutAt || (!actedOn && (slot == point.failedSlot() || withdrawn || failed(row)))) {
                again.add(slot);
            }
        }
        return again;
    }

    private static boolean withdrawn(@Nullable Slot row) {
        return row != null
                && row.phase() != Slot.Phase.OK
                && (row.mark() == Slot.Mark.WITHDRAWN || row.mark() == Slot.Mark.CANCEL_SENT);
    }

    /** Returns whether a step has failed, or was cancelled other than by the code, for example when the run ended. */
    private static boolean failed(@Nullable Slot row) {
        if (row == null || row.kind() == HistoryEntry.Kind.CANCEL || row.kind() == HistoryEntry.Kind.SIGNAL) {
            return false;
        }
        return row.phase() == Slot.Phase.FAILED
                || (row.phase() == Slot.Phase.CANCELLED && row.mark() != Slot.Mark.WITHDRAWN);
    }

    /** Returns the activities and children that leave the journal. A compensation is never made again. */
    public List<FormerSteps.Step> effectsTakenOut() {
        List<FormerSteps.Step> steps = new ArrayList<>();
        for (int slot : takenOut()) {
            Slot row = row(slot);
            if (row != null && row.hasEffect() && slot < run.ownSteps()) {
                steps.add(former(slot, row, use(slot, row)));
            }
        }
        return steps;
    }

    private FormerSteps.Step former(int slot, Slot row, FormerSteps.Use use) {
        boolean stands = use == FormerSteps.Use.OUTCOME;
        Slot kept = row.moved(row.phase(), stands ? row.value() : Bytes.EMPTY, stands ? row.fault() : null, 0, 0);
        return new FormerSteps.Step(
                slot,
                kept.abridged(),
                run.stepKey(slot, row),
                use,
                slot < point.calls(),
                !stands && row.kind() == HistoryEntry.Kind.CHILD && row.phase() != Slot.Phase.OK,
                use == FormerSteps.Use.KEY
                        ? copy.kept().forRetry().checkpoints().get(slot)
                        : null);
    }

    private FormerSteps.Use use(int slot, Slot row) {
        boolean succeeded = row.phase() == Slot.Phase.OK;
        if (wasUndone(slot, succeeded) || askedAnew(slot, succeeded)) {
            return FormerSteps.Use.NONE;
        }
        // A failure that the code has handled keeps its outcome, so that the steps that followed it stay valid.
        boolean handled = row.phase() == Slot.Phase.FAILED
                && !row.lackedRoom()
                && !withdrawn(row)
                && seenAt.getOrDefault(slot, Integer.MAX_VALUE) < point.calls()
                && !isChosen(slot);
        return succeeded || handled ? FormerSteps.Use.OUTCOME : FormerSteps.Use.KEY;
    }

    private boolean wasUndone(int slot, boolean succeeded) {
        return undone != null ? undone.get(slot) : slot == undoneFrom || (slot > undoneFrom && succeeded);
    }

    private boolean isChosen(int slot) {
        return chosen >= 0 && slot >= chosen;
    }

    private boolean askedAnew(int slot, boolean succeeded) {
        return isChosen(slot) && (anew || succeeded);
    }

    /** Returns the former steps of earlier retries that the code has not reached since, and that this retry keeps. */
    public List<FormerSteps.Step> unreached() {
        return copy.kept().forRetry().former().stream()
                .filter(step -> step.awaited()
                        || (step.use() != FormerSteps.Use.NONE
                                && !askedAnew(step.slot(), step.use() == FormerSteps.Use.OUTCOME)))
                .toList();
    }

    /** Returns whether the former steps would exceed the limits of two full journals. */
    boolean keepsTooMuch() {
        List<FormerSteps.Step> all = new ArrayList<>(unreached());
        all.addAll(effectsTakenOut());
        return all.size() > 2 * JournalTables.SLOTS_MAX
                || all.stream().mapToLong(step -> step.row().weight()).sum() > 2 * JournalTables.COMPENSATIONS_MAX;
    }

    /** Returns whether the retry must know all undone steps, but command level 3 has recorded only the first. */
    public boolean lacksUndoneSteps() {
        return undone == null
                && !isChosen(undoneFrom)
                && effectsTakenOut().stream().anyMatch(step -> step.slot() > undoneFrom);
    }

    /**
     * Returns the round of each position without a row. An activity may have taken effect there, so it keeps the
     * idempotency key of that round.
     */
    SortedMap<Integer, Integer> inFlight(boolean atEvictionLevel) {
        int before = atEvictionLevel && !anew ? run.ownSteps() : chosen >= 0 ? chosen : point.calls();
        SortedMap<Integer, Integer> rounds = new TreeMap<>();
        for (int slot = 0; (atEvictionLevel || run.state() == WorkflowState.PARKED) && slot < before; slot++) {
            if (row(slot) == null) {
                rounds.put(slot, run.extras().roundOf(slot));
            }
        }
        return rounds;
    }

    /** Returns the round of the activities that may have been in flight beyond the end of the journal, or null. */
    public Extras.@Nullable Tail tail() {
        boolean cutOff =
                run.state() == WorkflowState.TERMINATED || (run.state() == WorkflowState.PARKED && chosen >= 0);
        return cutOff && !anew && !run.undoes()
                ? new Extras.Tail(run.length(), run.extras().roundOf(run.length()))
                : null;
    }
}
