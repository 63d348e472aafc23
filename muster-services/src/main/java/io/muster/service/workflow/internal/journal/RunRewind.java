package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A retry or a restart of one execution, during apply. A closed execution must have been reopened. */
final class RunRewind extends RunEdit {
    private static final int REPLACED_MAX = 200;
    private static final long REPLACED_BYTES_MAX = 1 << 20;
    private static final int REPLACED_VALUE_MAX = 4 << 10;

    RunRewind(JournalTables tables, PartContext<JournalCommand> context, RunKey key, Execution before) {
        super(tables, context, key, before);
    }

    /** Returns why an execution cannot be retried from a slot or, for -1, from its failed step; or null. */
    static @Nullable String refusesRetry(JournalTables.Copy copy, int slot) {
        Execution run = copy.execution();
        if (run.state() != WorkflowState.FAILED && run.state() != WorkflowState.PARKED) {
            return "is " + run.state() + ", and only a failed or parked execution can be retried"
                    + (run.state().closed() ? ": restart it instead" : "");
        }
        if (run.runInput() == null || (run.length() > 0 && copy.slots().isEmpty())) {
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

    static @Nullable String refusesRestart(Execution run) {
        if (!run.state().closed() && run.state() != WorkflowState.PARKED) {
            return "is " + run.state() + ": cancel or terminate it before you restart it";
        }
        return run.startedWith() == null ? "no longer has its first input: delete it, and start it again" : null;
    }

    /** Takes out the steps that must run again. Returns false, and changes nothing, if a resumption does the same. */
    boolean retry(int chosen) {
        Execution run = row();
        Extras.RetryPoint point = Objects.requireNonNullElseGet(extras.retryPoint(), () -> guess(run));
        if (state == WorkflowState.PARKED && chosen < 0 && (run.undoes() || point.failedSlot() < 0)) {
            return false;
        }
        Extras.Compensations undone = extras.compensations();
        int cutAt = Math.min(chosen >= 0 ? chosen : point.calls(), undone == null ? length : undone.undoneFrom());
        int actedUntil = Math.max(point.calls(), cutAt);
        Set<Integer> actedOn = new HashSet<>();
        point.seen().stream().filter(seen -> seen.calls() < actedUntil).forEach(seen -> actedOn.add(seen.slot()));
        List<Integer> again = IntStream.range(0, length)
                .filter(slot -> slot >= cutAt
                        || (!actedOn.contains(slot) && (slot == point.failedSlot() || failed(slot(slot)))))
                .boxed()
                .toList();
        SignalBuffer signals = new SignalBuffer(tables, key);
        for (int slot : again.reversed()) {
            Slot row = slot(slot);
            if (row != null
                    && row.kind() == HistoryEntry.Kind.SIGNAL
                    && row.phase() == Slot.Phase.OK
                    && slot != chosen) {
                signals.putBack(row.name(), row.value());
            }
        }
        replace(again, run);
        origin = origin.withInput(Objects.requireNonNull(run.runInput()), origin.parent());
        firstInput = origin.generation() == 0 ? null : firstInput;
        begin();
        return true;
    }

    /** Without a record of what the code has seen, only a failure of the last step certainly had no consequences. */
    private Extras.RetryPoint guess(Execution run) {
        int steps = run.ownSteps();
        Slot last = slot(steps - 1);
        boolean failed = state == WorkflowState.FAILED && last != null && last.phase() == Slot.Phase.FAILED;
        List<Extras.Seen> seen = IntStream.range(0, steps)
                .filter(slot ->
                        slot(slot) != null && tables.slots.require(at(slot)).phase() == Slot.Phase.FAILED)
                .mapToObj(slot -> new Extras.Seen(slot, slot + 1))
                .toList();
        return new Extras.RetryPoint(failed ? steps - 1 : -1, steps, seen);
    }

    /** Returns whether a step has failed or was given up at the end, and not by a decision of the code. */
    private static boolean failed(@Nullable Slot row) {
        if (row == null || row.kind() == HistoryEntry.Kind.CANCEL || row.kind() == HistoryEntry.Kind.SIGNAL) {
            return false;
        }
        return row.phase() == Slot.Phase.FAILED
                || (row.phase() == Slot.Phase.CANCELLED && row.mark() != Slot.Mark.WITHDRAWN);
    }

    /** Begins a new run with the first input; {@code version} is 0 to keep that of the execution. */
    void restart(int version) {
        Execution run = row();
        replace(IntStream.range(0, length).boxed().toList(), run);
        Attachments.Annex annex = tables.attachments.annex(key);
        if (state.closed()) {
            new SignalBuffer(tables, key).clear();
            tables.attachments.remove(key);
        }
        tables.attachments.annexes.put(key, new Attachments.Annex(Collections.emptySortedMap(), annex.replaced()));
        tables.timers.cancel(at(JournalTables.DEADLINE));
        Origin.Spec spec = new Origin.Spec(
                version == 0 ? origin.spec().version() : version,
                origin.spec().retention(),
                Objects.requireNonNull(run.startedWith()));
        // A parent recognizes its child by the id, and the round keeps the keys of the steps apart.
        UUID runId = origin.parent() == null ? context.entry().nextUuid() : origin.runId();
        origin = new Origin(
                tables.serials.next(), runId, 0, spec, origin.inputHash(), now, now, context.token(), origin.parent());
        firstInput = null;
        status = "";
        begin();
    }

    /** Moves steps from the journal to the history of replaced ones. */
    private void replace(List<Integer> slots, Execution run) {
        Attachments.Annex annex = tables.attachments.annex(key);
        List<Attachments.ReplacedStep> replaced = new ArrayList<>(annex.replaced());
        for (int slot : slots) {
            Slot row = slot(slot);
            tables.attachments.checkpoints.remove(at(slot));
            if (row != null) {
                if (row.mark() != Slot.Mark.CANCEL_SENT) {
                    cancelChild(slot, row);
                }
                remove(slot);
                Slot shown = row.moved(
                        row.done() ? row.phase() : Slot.Phase.CANCELLED,
                        row.value().size() > REPLACED_VALUE_MAX ? Bytes.EMPTY : row.value(),
                        row.fault(),
                        row.time(),
                        0);
                replaced.add(new Attachments.ReplacedStep(slot, shown, run.stepKey(slot, row), slot >= run.ownSteps()));
            }
        }
        while (length > 0 && slot(length - 1) == null) {
            length--;
        }
        int first = replaced.size();
        for (long size = 0; first > 0 && replaced.size() - first < REPLACED_MAX && size < REPLACED_BYTES_MAX; ) {
            size += replaced.get(--first).weight();
        }
        tables.attachments.annexes.put(
                key, new Attachments.Annex(annex.published(), List.copyOf(replaced.subList(first, replaced.size()))));
    }

    private void begin() {
        long deadline = extras.given().deadline();
        extras = new Extras(extras.given().withDeadline(deadline > now ? deadline : 0), extras.round() + 1, null, null);
        scheduleDeadline();
        cancel = Execution.Cancel.NONE;
        state = WorkflowState.RUNNING;
        token = context.token();
        await = null;
        cut = null;
        fault = null;
        compensating = false;
        failure = "";
        stall = "";
        result = Bytes.EMPTY;
        retry = -1;
        lastWait = 0;
        wake = true;
    }
}
