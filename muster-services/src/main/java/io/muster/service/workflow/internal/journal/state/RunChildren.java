package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import java.util.Collections;
import java.util.stream.IntStream;

/** Starts the children of one execution and records their ends, during apply. */
record RunChildren(RunEdit run) {

    void start(JournalCommand.StartChild child) {
        run.put(child.slot(), run.pending(HistoryEntry.Kind.CHILD, child.type(), Bytes.EMPTY, child.arguments(), 0));
        Slot row = run.tables.slots.require(run.at(child.slot()));
        RunKey childKey = run.childKey(child.slot(), row);
        Origin.Parent parent = new Origin.Parent(run.context.shard(), run.origin.serial(), child.slot(), row.round());
        Extras.Given inherited = new Extras.Given(
                Collections.emptySortedMap(),
                run.extras.given().context(),
                0,
                "",
                run.tickets().forChild(child.queue()),
                null);
        JournalCommand.Launch launch = inherited.equals(Extras.Given.NONE) ? null : JournalCommand.Launch.of(inherited);
        run.context.send(
                run.context.locate(childKey.type(), childKey.key()),
                new JournalCommand.Start(
                        childKey, child.spec().atLevel(run.context.level()), row.inputHash(), parent, launch));
    }

    void ended(JournalCommand.ChildEnded child) {
        if (run.tables.attachments.former.awaits(run.key)) {
            formerEnded(child);
        }
        Slot row = run.slot(child.slot());
        if (row != null && !row.done() && (!run.hasLevel(Levels.JOBS_AND_RETRIES) || row.awaits(child.child()))) {
            Slot.Phase phase = child.fault() == null ? Slot.Phase.OK : Slot.Phase.FAILED;
            if (row.mark() == Slot.Mark.RECALLED) {
                recalled(child, row);
            } else {
                run.fill(child.slot(), row, phase, child.result(), child.fault());
            }
        }
    }

    /** Keeps the result of a child from before a retry, or frees its position for a new child. */
    private void recalled(JournalCommand.ChildEnded child, Slot row) {
        if (child.fault() == null) {
            run.move(child.slot(), row.marked(null), Slot.Phase.OK, child.result(), null);
        } else {
            run.remove(child.slot());
            run.trimLength();
        }
        proceedUnlessHeldBack();
    }

    /**
     * Records the end of a child from before a retry. A lost child is matched only by its position, because the report
     * does not identify it.
     */
    private void formerEnded(JournalCommand.ChildEnded child) {
        FormerSteps former = run.tables.attachments.former;
        JournalCommand.Child known = child.child();
        FormerSteps.Step step = known == null
                ? former.awaited(run.key).stream()
                        .filter(each -> each.slot() == child.slot())
                        .findFirst()
                        .orElse(null)
                : former.find(run.key, new FormerSteps.Id(child.slot(), known.round()));
        if (step != null) {
            former.put(run.key, step.ended());
        }
        proceedUnlessHeldBack();
    }

    /** Asks the former children that may still run to report their ends. */
    void askForFormer() {
        for (FormerSteps.Step step : run.tables.attachments.former.awaited(run.key)) {
            run.sendTo(
                    step.child(),
                    new JournalCommand.FindChild(
                            step.child(),
                            run.asParent(step.slot(), step.row()),
                            0,
                            step.row().phase() != Slot.Phase.FAILED));
        }
    }

    /** Lets a reopened execution go on, unless it still waits for a former child or for its schedule. */
    void proceedUnlessHeldBack() {
        if (!holdBackRun()) {
            run.stall = "";
            run.proceed();
        }
    }

    /** Returns whether a retry waits for the children that the execution had before, or for its schedule. */
    boolean holdBackRun() {
        return run.extras.awaitsTurn() || run.tables.attachments.former.awaits(run.key) || areRecalled();
    }

    private boolean areRecalled() {
        return run.extras.round() > 0
                && run.await == null
                && run.state == WorkflowState.WAITING
                && IntStream.range(0, run.length)
                        .mapToObj(run::slot)
                        .anyMatch(row -> row != null && row.mark() == Slot.Mark.RECALLED);
    }
}
