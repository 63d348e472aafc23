package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A retry or a restart of one execution, during apply. A closed execution must have been reopened. */
record RunRewind(RunEdit run) {
    private static final int REPLACED_MAX = 200;
    private static final long REPLACED_BYTES_MAX = 1 << 20;
    private static final int REPLACED_VALUE_MAX = 4 << 10;

    private static final String FORMER_CHILDREN = "the end of the children that it had before the retry";

    static @Nullable String refusesRestart(Execution run) {
        if (!run.state().closed() && run.state() != WorkflowState.PARKED) {
            return "is " + run.state() + ": cancel or terminate it before you restart it";
        }
        return run.startedWith() == null ? "no longer has its first input: delete it, and start it again" : null;
    }

    /** Removes from the journal the steps that the code must make again, and begins the next round. */
    void retry(RetryPlan plan) {
        Execution was = run.row();
        List<Integer> again = plan.takenOut();
        for (int slot : again.reversed()) {
            Slot row = run.slot(slot);
            if (row != null
                    && row.kind() == HistoryEntry.Kind.SIGNAL
                    && row.phase() == Slot.Phase.OK
                    && slot != plan.chosen()) {
                run.signals.putBack(row.name(), row.value());
            }
        }
        SortedMap<Integer, Slot> children = new TreeMap<>();
        for (int slot : again) {
            Slot row = run.slot(slot);
            if (!run.hasLevel(Levels.EVICTION)
                    && slot < plan.cutAt()
                    && row != null
                    && row.kind() == HistoryEntry.Kind.CHILD) {
                children.put(slot, row);
            }
        }
        if (run.hasLevel(Levels.EVICTION)) {
            keep(plan.unreached());
            plan.effectsTakenOut().forEach(step -> run.tables.attachments.former.put(run.key, step));
        }
        replace(again, was);
        run.origin = run.origin.withInput(Objects.requireNonNull(was.runInput()), run.origin.parent());
        run.firstInput = run.origin.generation() == 0 ? null : run.firstInput;
        begin(plan.inFlight(run.hasLevel(Levels.EVICTION)), run.hasLevel(Levels.EVICTION) ? plan.tail() : null);
        children.forEach(this::recall);
    }

    /** Lets a closed child continue for a retried parent, which may pass another input. */
    void continueChild(JournalTables.Copy copy, JournalCommand.ContinueChild call, boolean otherInput) {
        run.origin = run.origin.withParent(call.parent());
        if (otherInput && run.origin.generation() > 0) {
            // Restarts the child: it has continued as new, so the steps of its first run are no longer known.
            restart(0);
        } else {
            retry(RetryPlan.ofChild(copy, otherInput));
        }
        if (otherInput) {
            run.origin = run.origin.withOtherInput(call.input(), call.inputHash());
        }
    }

    private void keep(List<FormerSteps.Step> former) {
        run.tables.attachments.former.clear(run.key);
        former.forEach(step -> run.tables.attachments.former.put(run.key, step));
    }

    /** Below command level 4, asks how a child has ended. It may have completed after its parent gave it up. */
    private void recall(int slot, Slot row) {
        run.move(slot, row.marked(Slot.Mark.RECALLED), Slot.Phase.PENDING, Bytes.EMPTY, null);
        RunKey child = run.childKey(slot, row);
        run.sendTo(child, new JournalCommand.FindChild(child, run.asParent(slot, row), row.inputHash(), false));
        holdBack(FORMER_CHILDREN);
    }

    private void holdBack(String reason) {
        run.state = WorkflowState.WAITING;
        run.stall = reason;
    }

    /** Begins a new run with the first input; {@code version} is 0 to keep that of the execution. */
    void restart(int version) {
        Execution was = run.row();
        List<FormerSteps.Step> children = run.hasLevel(Levels.EVICTION) ? childrenThatMayRun(was) : List.of();
        replace(IntStream.range(0, run.length).boxed().toList(), was);
        if (run.hasLevel(Levels.EVICTION)) {
            run.tables.attachments.removeCheckpoints(was.serial());
        }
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
                Objects.requireNonNull(was.startedWith()),
                run.origin.spec().keyWindow());
        // A child keeps its id, by which its parent recognizes it. The new round keeps its step keys distinct.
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
                run.origin.parent(),
                Origin.secretOf(runId, run.extras.given(), run.context),
                run.origin.firstOfNext(run.context.level()));
        run.firstInput = null;
        Extras.Given given = run.extras.given();
        // Clears the first signal's idempotency key, which belongs to the run that received that signal.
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
        keep(children);
        begin(Collections.emptySortedMap(), null);
    }

    private List<FormerSteps.Step> childrenThatMayRun(Execution was) {
        List<FormerSteps.Step> children = new ArrayList<>();
        run.tables
                .attachments
                .former
                .awaited(run.key)
                .forEach(step -> children.add(FormerSteps.Step.onlyAwaited(step.slot(), step.row(), step.key())));
        for (int slot = 0; slot < run.length; slot++) {
            Slot row = run.slot(slot);
            if (row != null
                    && row.kind() == HistoryEntry.Kind.CHILD
                    && (!row.done() || row.phase() == Slot.Phase.CANCELLED)) {
                children.add(FormerSteps.Step.onlyAwaited(slot, row, was.stepKey(slot, row)));
            }
        }
        return children;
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

    private void begin(SortedMap<Integer, Integer> earlierRounds, Extras.@Nullable Tail tail) {
        boolean wasClosed = run.state.closed();
        long deadline = run.extras.given().deadline();
        run.extras = new Extras(
                run.extras.given().withDeadline(deadline > run.now ? deadline : 0),
                run.extras.round() + 1,
                earlierRounds,
                null,
                null,
                tail,
                false);
        run.scheduleDeadline(true);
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
        if (run.tables.attachments.former.awaits(run.key)) {
            new RunChildren(run).askForFormer();
            holdBack(FORMER_CHILDREN);
        }
        ScheduleRef schedule = run.extras.given().schedule();
        // Only a closed execution must ask its schedule for a new turn. A parked one has kept its turn.
        if (run.hasLevel(Levels.EVICTION) && schedule != null && wasClosed) {
            run.extras = run.extras.withTurn(new ScheduleRef(schedule.shard(), schedule.name(), true), true);
            run.tables.schedules.requestTurn(schedule, run.key, run.extras.round(), run.context);
            holdBack("its turn in the schedule '" + schedule.name() + "'");
        }
    }
}
