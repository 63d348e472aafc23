package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.queue.internal.Admission;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Fault;
import org.jspecify.annotations.Nullable;

/**
 * The replicated row of an execution.
 *
 * @param origin the current run
 * @param state the state
 * @param cancel how far a cancellation has come
 * @param await what the code waits for, or null
 * @param length the highest recorded position, plus one
 * @param bytes the estimated size of the journal
 * @param token the shard's token at the latest progress; under another token the run is inherited
 * @param updated the time of day of the latest change
 * @param status the code's status text
 * @param stall why a running execution makes no progress, or which signals a closed one never read; or empty
 * @param failure the latest failure, or empty
 * @param retry the step that a resumption tries again, or -1
 * @param result the result of a completed execution
 * @param details the estimated size of the journal's arguments and stack traces
 * @param compensating whether the journal has a step of a compensation
 * @param cut where a cancellation has cut off the code of a parked run, or null
 * @param fault the exception that has failed or parked the execution, or null
 * @param firstInput the input that the execution was started with, once {@code origin} no longer has it; or null
 * @param lastWait the position that the code has waited for since its latest step, plus one; or 0
 * @param storedExtras the data that few executions have, or null
 */
public record Execution(
        Origin origin,
        WorkflowState state,
        Cancel cancel,
        @Nullable Await await,
        int length,
        long bytes,
        long token,
        long updated,
        String status,
        String stall,
        String failure,
        int retry,
        Bytes result,
        @Added(level = Levels.JOBS_AND_RETRIES) long details,
        @Added(level = Levels.JOBS_AND_RETRIES) boolean compensating,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Cut cut,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Fault fault,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Bytes firstInput,
        @Added(level = Levels.JOBS_AND_RETRIES) int lastWait,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Extras storedExtras) {
    /** How far a cancellation has come. */
    public enum Cancel {
        NONE,
        REQUESTED,
        DELIVERED,
        /** Requested while the run was parked: if the code stops again, it compensates from there. */
        FORCED;

        /** Returns whether the code has yet to get the cancellation. */
        public boolean pending() {
            return this == REQUESTED || this == FORCED;
        }
    }

    /**
     * The end of the code's own steps in a run that was cancelled while parked.
     *
     * @param from the number of calls that the code had made
     * @param slot the position of the cancellation, which the compensations follow
     */
    public record Cut(int from, int slot) {
        /** Returns the failure text of the cancelled execution. */
        public String describe() {
            return from == slot
                    ? "cancelled"
                    : "cancelled; the code no longer reaches slots " + from + " to " + (slot - 1)
                            + ", so their effects were not compensated";
        }
    }

    /** What a cancellation does to a wait. */
    public enum Mode {
        /** It ends the wait, unless it was delivered before. */
        CANCELLABLE,
        /** The wait is for an activity from before the compensations. A cancellation ends only its back-off. */
        DRAINING,
        /** The cancellation has no effect on the wait. */
        SHIELDED;

        /** Returns the mode of a wait for a step, given the first position of the compensations or -1. */
        public static Mode of(int slot, int shieldedAt) {
            return shieldedAt < 0 ? CANCELLABLE : slot < shieldedAt ? DRAINING : SHIELDED;
        }
    }

    /** The step that the code waits for. */
    public record Await(int slot, Mode mode) {}

    static Execution started(Origin origin, Extras extras) {
        return new Execution(
                origin,
                WorkflowState.RUNNING,
                Cancel.NONE,
                null,
                0,
                0,
                origin.token(),
                origin.started(),
                "",
                "",
                "",
                -1,
                Bytes.EMPTY,
                0,
                false,
                null,
                null,
                null,
                0,
                extras.stored());
    }

    /** Returns whether this row has a fault or an input, which a full shard drops from a closed execution. */
    boolean hasDetails() {
        return fault != null || firstInput != null || origin.spec().input().size() > 0;
    }

    Execution withExtras(Extras next) {
        return with(origin, fault, firstInput, next);
    }

    Execution withoutDetails() {
        Extras kept = extras().retryPoint() == null ? extras() : extras().with(extras().compensations(), null);
        return with(origin.withInput(Bytes.EMPTY, null), null, null, kept);
    }

    private Execution with(Origin nextOrigin, @Nullable Fault nextFault, @Nullable Bytes nextInput, Extras nextExtras) {
        return new Execution(
                nextOrigin,
                state,
                cancel,
                await,
                length,
                bytes,
                token,
                updated,
                status,
                stall,
                failure,
                retry,
                result,
                details,
                compensating,
                cut,
                nextFault,
                nextInput,
                lastWait,
                nextExtras.stored());
    }

    /** Returns the input that the execution was started with, or null if it is no longer kept. */
    public @Nullable Bytes startedWith() {
        return origin.generation() == 0 && !state.closed() ? origin.spec().input() : firstInput;
    }

    /** Returns the command that reports the end of this closed execution to its parent. */
    JournalCommand.ChildEnded endFor(Origin.Parent parent, RunKey key, boolean identified) {
        Fault why = state == WorkflowState.COMPLETED ? null : new Fault(state.name(), failure).causedBy(fault);
        JournalCommand.Child child =
                identified ? new JournalCommand.Child(key.type(), origin.inputHash(), parent.round()) : null;
        return new JournalCommand.ChildEnded(parent.serial(), parent.slot(), result, why, child);
    }

    /** Returns the data that few executions have, or {@link Extras#NONE}. */
    public Extras extras() {
        return storedExtras == null ? Extras.NONE : storedExtras;
    }

    /**
     * Returns the input of the current run, or null if it is no longer kept. An empty input in {@code origin} marks one
     * that was removed, because no encoded value is empty.
     */
    public @Nullable Bytes runInput() {
        Bytes input = origin.spec().input();
        return input.size() > 0 ? input : origin.generation() == 0 ? firstInput : null;
    }

    /** Returns whether the code has begun to compensate. */
    public boolean undoes() {
        return compensating || retry >= 0 || cut != null;
    }

    /** Returns whether the run was cancelled while parked in its compensations, and must now continue them. */
    public boolean forcedToCompensate() {
        return cancel == Cancel.FORCED && compensating && cut == null;
    }

    /** Returns whether the run was cancelled while parked, and the step is at or before that cancellation. */
    public boolean beforeCut(int slot) {
        return cut != null && slot <= cut.slot();
    }

    /**
     * Returns why the journal has no room for a step, or null. Compensations get twice the step limit, because they do
     * not outnumber the steps that they undo.
     */
    public @Nullable String lackOfRoom(int slot, boolean undoing) {
        boolean full = slot >= (undoing ? 2 : 1) * JournalTables.SLOTS_MAX
                || bytes >= (undoing ? JournalTables.COMPENSATIONS_MAX : JournalTables.BYTES_MAX);
        return full
                ? "the journal is full, with " + slot + " steps and " + bytes + " bytes; call continueAsNew before "
                        + JournalTables.SLOTS_MAX + " steps or " + JournalTables.BYTES_MAX + " bytes"
                : null;
    }

    /** Returns the number of steps before those of the compensations. */
    int ownSteps() {
        Extras.Compensations compensations = extras().compensations();
        return compensations == null ? length : Math.min(length, compensations.firstSlot());
    }

    /** Returns an activity's idempotency key or a child's execution key. {@code row} is the step's row, or null. */
    public String stepKey(int slot, @Nullable Slot row) {
        String kept = row == null ? null : row.keptKey();
        if (kept != null) {
            return kept;
        }
        String key = origin.stepKey(slot, row == null ? extras().roundOf(slot) : row.round());
        boolean child = row != null && row.kind() == HistoryEntry.Kind.CHILD;
        // Steps after a cut get a suffix, because an unrecorded activity may have used the key of that position.
        return cut != null && slot > cut.slot() && !child ? key + "c" : key;
    }

    /** Returns the queue in which an attempt at an activity needs a permit, or the empty string. */
    public String queueOf(ActivityType activity) {
        Admission admission = extras().given().admission();
        String declared = activity.options().queue();
        if (admission != null && admission.scope() == Admission.Scope.JOB) {
            return admission.claim().queue();
        }
        return admission != null && admission.covers(declared) ? "" : declared;
    }

    SearchIndex.Item item(RunKey key) {
        return new SearchIndex.Item(origin.started(), key, extras().given().attributes());
    }

    /** Returns the number of the current run in its shard. */
    public long serial() {
        return origin.serial();
    }

    /** Returns the estimated heap bytes of this row, including its index entries. */
    long weight(RunKey key) {
        return 600L
                + key.key().length()
                + origin.spec().input().size()
                + (origin.secret() == null ? 0 : 50)
                + status.length()
                + stall.length()
                + failure.length()
                + result.size()
                + (firstInput == null ? 0 : firstInput.size())
                + (fault == null ? 0 : fault.detailWeight())
                + (storedExtras == null ? 0 : storedExtras.weight());
    }
}
