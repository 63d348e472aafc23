package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A retry or a restart of one execution, during apply. A closed execution must have been reopened. */
final class RunRewind {
    private static final int REPLACED_MAX = 200;
    private static final long REPLACED_BYTES_MAX = 1 << 20;
    private static final int REPLACED_VALUE_MAX = 4 << 10;

    private final RunEdit run;

    RunRewind(RunEdit run) {
        this.run = run;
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
        Execution was = run.row();
        Extras.RetryPoint point = Objects.requireNonNullElseGet(run.extras.retryPoint(), () -> guess(was));
        if (run.state == WorkflowState.PARKED && chosen < 0 && (was.undoes() || point.failedSlot() < 0)) {
            return false;
        }
        Extras.Compensations undone = run.extras.compensations();
        int cutAt = Math.min(chosen >= 0 ? chosen : point.calls(), undone == null ? run.length : undone.undoneFrom());
        List<Integer> again = stepsToRepeat(point, cutAt);
        for (int slot : again.reversed()) {
            Slot row = run.slot(slot);
            if (row != null
                    && row.kind() == HistoryEntry.Kind.SIGNAL
                    && row.phase() == Slot.Phase.OK
                    && slot != chosen) {
                run.signals.putBack(row.name(), row.value());
            }
        }
        SortedMap<Integer, Slot> children = new TreeMap<>();
        for (int slot : again) {
            Slot row = run.slot(slot);
            if (slot < cutAt && row != null && row.kind() == HistoryEntry.Kind.CHILD) {
                children.put(slot, row);
            }
        }
        SortedMap<Integer, Integer> inFlight = inFlight(chosen >= 0 ? chosen : point.calls());
        replace(again, was);
        run.origin = run.origin.withInput(Objects.requireNonNull(was.runInput()), run.origin.parent());
        run.firstInput = run.origin.generation() == 0 ? null : run.firstInput;
        begin(inFlight);
        children.forEach(this::recall);
        return true;
    }

    /** A parked execution's activity without a row may have had its effect, so it keeps its key. */
    private SortedMap<Integer, Integer> inFlight(int before) {
        SortedMap<Integer, Integer> rounds = new TreeMap<>();
        for (int slot = 0; run.state == WorkflowState.PARKED && slot < before; slot++) {
            if (run.slot(slot) == null) {
                rounds.put(slot, run.extras.roundOf(slot));
            }
        }
        return rounds;
    }

    private List<Integer> stepsToRepeat(Extras.RetryPoint point, int cutAt) {
        Map<Integer, Integer> seenAt = new HashMap<>();
        point.seen().forEach(seen -> seenAt.put(seen.slot(), seen.calls()));
        List<Integer> again = new ArrayList<>();
        for (int slot = 0; slot < run.length; slot++) {
            Slot row = run.slot(slot);
            Integer seen = seenAt.get(slot);
            boolean withdrawn = seen != null && withdrawn(row);
            // A cancellation stands only if the replay repeats it, and a handled failure always does.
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

    /**
     * Asks how a child has ended, because it may have completed after its parent gave it up. The code continues when
     * all such children have answered.
     */
    private void recall(int slot, Slot row) {
        run.move(slot, row.marked(Slot.Mark.RECALLED), Slot.Phase.PENDING, Bytes.EMPTY, null);
        RunKey child = run.childKey(slot, row);
        Origin.Parent parent = new Origin.Parent(run.context.shard(), run.origin.serial(), slot, row.round());
        run.context.send(
                run.context.locate(child.type(), child.key()),
                new JournalCommand.FindChild(child, parent, row.inputHash(), false));
        run.state = WorkflowState.WAITING;
        run.stall = "the end of the children that it had before the retry";
    }

    /** Without a record of what the code has seen, only a failure of the last step certainly had no consequences. */
    private Extras.RetryPoint guess(Execution was) {
        int steps = was.ownSteps();
        Slot last = run.slot(steps - 1);
        boolean failed = run.state == WorkflowState.FAILED && last != null && last.phase() == Slot.Phase.FAILED;
        List<Extras.Seen> seen = IntStream.range(0, steps)
                .filter(slot -> run.slot(slot) != null
                        && run.tables.slots.require(run.at(slot)).phase() == Slot.Phase.FAILED)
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
        Execution was = run.row();
        replace(IntStream.range(0, run.length).boxed().toList(), was);
        Attachments.Annex annex = run.tables.attachments.annex(run.key);
        if (run.state.closed()) {
            run.signals.clear();
            run.tables.attachments.remove(run.key);
        }
        run.tables.attachments.annexes.put(
                run.key, new Attachments.Annex(Collections.emptySortedMap(), annex.replaced()));
        run.tables.timers.cancel(run.at(JournalTables.DEADLINE));
        Origin.Spec spec = new Origin.Spec(
                version == 0 ? run.origin.spec().version() : version,
                run.origin.spec().retention(),
                Objects.requireNonNull(was.startedWith()));
        // A parent recognizes its child by the id, and the round keeps the keys of the steps apart.
        UUID runId = run.origin.parent() == null ? run.context.entry().nextUuid() : run.origin.runId();
        run.origin = new Origin(
                run.tables.serials.next(),
                runId,
                0,
                spec,
                run.origin.inputHash(),
                run.now,
                run.now,
                run.context.token(),
                run.origin.parent());
        run.firstInput = null;
        Extras.Given given = run.extras.given();
        // The key of a signal belongs to the run that has received it.
        run.extras = Extras.of(
                new Extras.Given(
                        given.attributes(),
                        given.context(),
                        given.deadline(),
                        "",
                        run.tickets().forRestart(),
                        given.schedule()),
                run.extras.round());
        run.status = "";
        begin(Collections.emptySortedMap());
    }

    /** Moves steps from the journal to the history of replaced ones. */
    private void replace(List<Integer> slots, Execution was) {
        Attachments.Annex annex = run.tables.attachments.annex(run.key);
        List<Attachments.ReplacedStep> replaced = new ArrayList<>(annex.replaced());
        for (int slot : slots) {
            Slot row = run.slot(slot);
            run.tables.attachments.checkpoints.remove(run.at(slot));
            if (row != null) {
                if (row.mark() != Slot.Mark.CANCEL_SENT) {
                    run.cancelChild(slot, row);
                }
                run.remove(slot);
                Slot shown = row.moved(
                        row.done() ? row.phase() : Slot.Phase.CANCELLED,
                        row.value().size() > REPLACED_VALUE_MAX ? Bytes.EMPTY : row.value(),
                        row.fault(),
                        row.time(),
                        0);
                replaced.add(new Attachments.ReplacedStep(slot, shown, was.stepKey(slot, row), slot >= was.ownSteps()));
            }
        }
        run.trimLength();
        int first = replaced.size();
        for (long size = 0; first > 0 && replaced.size() - first < REPLACED_MAX && size < REPLACED_BYTES_MAX; ) {
            size += replaced.get(--first).weight();
        }
        run.tables.attachments.annexes.put(
                run.key,
                new Attachments.Annex(annex.published(), List.copyOf(replaced.subList(first, replaced.size()))));
    }

    private void begin(SortedMap<Integer, Integer> earlierRounds) {
        long deadline = run.extras.given().deadline();
        run.extras = new Extras(
                run.extras.given().withDeadline(deadline > run.now ? deadline : 0),
                run.extras.round() + 1,
                earlierRounds,
                null,
                null);
        run.scheduleDeadline();
        run.cancel = Execution.Cancel.NONE;
        run.state = WorkflowState.RUNNING;
        run.token = run.context.token();
        run.await = null;
        run.cut = null;
        run.fault = null;
        run.compensating = false;
        run.failure = "";
        run.stall = "";
        run.result = Bytes.EMPTY;
        run.retry = -1;
        run.lastWait = 0;
        run.wake = true;
    }
}
