package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The change that one command makes to one execution, during apply. */
final class Transition extends RunEnding {
    Transition(JournalTables tables, PartContext<JournalCommand> context, RunKey key, Execution before) {
        super(tables, context, key, before);
    }

    void advance(JournalCommand.Advance command) {
        if (command.before() != null && command.before().round() == extras.round()) {
            command.before().steps().forEach(this::addPure);
        }
        status = Objects.requireNonNullElse(command.status(), status);
        JournalCommand.Progress progress = command.progress();
        // Changed code may fail too early and then be parked, although no compensation has run.
        compensating |= command.compensating() && !(progress instanceof JournalCommand.Park);
        if (command.remarks() != null) {
            remark(command.remarks());
        }
        if (showsSurvival(progress)) {
            stall = "";
            settle();
        }
        switch (progress) {
            case JournalCommand.Attempted attempt -> attempted(attempt);
            case JournalCommand.Schedule step -> schedule(step);
            case JournalCommand.Enqueue step -> tickets().enqueue(step);
            case JournalCommand.LeaveQueues all -> tickets().releaseSteps();
            case JournalCommand.StartChild child -> startChild(child);
            case JournalCommand.Wait wait -> waitFor(wait);
            case JournalCommand.Note note -> note(note.stall());
            case JournalCommand.Queued queued -> stall = queued.stall();
            case JournalCommand.Park park -> park(park);
            case JournalCommand.Withdraw step -> withdraw(step.slot());
            case JournalCommand.SetAside signal -> setAside(signal);
            case JournalCommand.CancelParked parked -> cancelParked(parked.from());
            case JournalCommand.Heartbeat beat -> heartbeat(beat);
            case JournalCommand.Answer answer -> answer(answer.request(), answer.answer());
            case JournalCommand.Unchanged nothing -> {}
            case JournalCommand.End end -> end(end);
            case JournalCommand.Continue next -> continueAsNew(next.spec());
        }
    }

    /** Returns whether a command shows that the code has run under this leader without ending its JVM. */
    private boolean showsSurvival(JournalCommand.Progress progress) {
        if (progress instanceof JournalCommand.Wait wait) {
            return !wait.busy()
                    && tables.tickets.of(origin.serial()).stream()
                            .noneMatch(ticket -> inDoubt(slot(ticket.id().step())));
        }
        return !(progress instanceof JournalCommand.Note
                || progress instanceof JournalCommand.Heartbeat
                || progress instanceof JournalCommand.Answer
                || progress instanceof JournalCommand.Unchanged
                || progress instanceof JournalCommand.Queued
                || progress instanceof JournalCommand.Enqueue
                || progress instanceof JournalCommand.LeaveQueues);
    }

    private static boolean inDoubt(@Nullable Slot row) {
        return row != null && !row.done() && row.mark() == Slot.Mark.IN_DOUBT;
    }

    /** Lets the execution or one of its activities go on with the slot that it has waited for. */
    void granted(int step) {
        if (tickets().granted(step)) {
            fire(step);
        } else {
            proceed();
        }
    }

    private void remark(JournalCommand.Remarks remarks) {
        if (!remarks.published().isEmpty()) {
            tables.attachments.publish(key, remarks.published());
            context.wakeCallers(key);
        }
        Extras.Compensations known = extras.compensations();
        Extras.Compensations told = compensating ? remarks.compensations() : null;
        // A replay tells of its compensations one by one, also of those that an earlier replay has made.
        boolean further = told != null && (known == null || told.undoneFrom() < known.undoneFrom());
        extras = extras.with(further ? told : known, remarks.retryPoint());
    }

    private void heartbeat(JournalCommand.Heartbeat beat) {
        Slot row = slot(beat.slot());
        if (row == null || (!row.done() && row.attempts() < beat.attempt())) {
            tables.attachments.checkpoints.put(
                    at(beat.slot()), new Attachments.Checkpoint(beat.name(), beat.value(), beat.timing(), now));
        }
    }

    private void answer(String request, WorkflowEngine.Answer answer) {
        tables.attachments.answer(key, request, answer);
        context.wakeCallers(key);
    }

    /** Sets the timers of a new execution, and gives it its first signal. */
    void launch(JournalCommand.Launch launch) {
        scheduleDeadline();
        if (launch.signal() != null) {
            signals.add(launch.signal().name(), launch.signal().value());
        }
        if (origin.begun() > now) {
            state = WorkflowState.WAITING;
            tables.timers.set(at(JournalTables.DELAY), Instant.ofEpochMilli(origin.begun()));
        } else {
            wake = true;
            tickets().awaitFirstSlot(tickets().orderOfStart());
        }
    }

    /** Records that the code has run under this leader without ending its JVM. */
    private void settle() {
        token = context.token();
        context.settled(Long.toString(origin.serial()));
    }

    private void note(String text) {
        stall = text;
        if (!text.isEmpty()) {
            settle();
        }
    }

    private void attempted(JournalCommand.Attempted attempt) {
        Fault thrown = attempt.fault();
        Slot old = slot(attempt.slot());
        Slot.Phase phase =
                thrown == null ? Slot.Phase.OK : attempt.retryAfter() < 0 ? Slot.Phase.FAILED : Slot.Phase.BACKOFF;
        put(
                attempt.slot(),
                new Slot(
                        HistoryEntry.Kind.ACTIVITY,
                        attempt.name(),
                        phase,
                        attempt.result(),
                        thrown,
                        attempt.attempt(),
                        old == null ? 0 : old.forgiven(),
                        now,
                        context.token(),
                        attempt.arguments(),
                        0,
                        null,
                        atLevel2() ? traceOf(attempt.slot(), old).after(old, attempt.timing(), now) : null));
        if (thrown != null) {
            failure = attemptAt(attempt.attempt(), attempt.name()) + thrown.text();
        } else if (atLevel2() && old != null && failure.startsWith(attemptAt(old.attempts(), old.name()))) {
            failure = "";
        }
        if (phase == Slot.Phase.BACKOFF) {
            tables.timers.set(at(attempt.slot()), Instant.ofEpochMilli(now + attempt.retryAfter()));
        } else {
            ended(attempt.slot());
        }
    }

    /** Concurrent commands of a run may carry the same step. */
    private void addPure(JournalCommand.Attempted step) {
        if (slot(step.slot()) == null) {
            StepTrace trace = traceOf(step.slot(), null).after(null, step.timing(), now);
            put(step.slot(), Slot.pure(step, now, context.token()).traced(trace));
            stall = "";
            settle();
        }
    }

    private static String attemptAt(int number, String activity) {
        return "attempt " + number + " at activity '" + activity + "': ";
    }

    private void schedule(JournalCommand.Schedule step) {
        int slot = step.slot();
        boolean timedSignal = atLevel2() && step.kind() == HistoryEntry.Kind.SIGNAL && step.limit() >= 0;
        Slot row = pending(step.kind(), step.name(), step.value(), null, timedSignal ? now + step.limit() : 0);
        put(slot, row);
        if (step.kind() == HistoryEntry.Kind.CANCEL) {
            move(slot, row, Slot.Phase.CANCELLED, Bytes.EMPTY, null);
            deliverCancellation();
            return;
        }
        if (step.limit() >= 0) {
            tables.timers.set(at(slot), Instant.ofEpochMilli(now + step.limit()));
        }
        JournalCommand.Wait then = step.then();
        // A cancellation that was accepted first wins over a signal or a step that is already there.
        if (then == null || !cancels(then.mode())) {
            fillAtOnce(slot, row, step.limit());
        }
        if (then != null) {
            waitFor(then);
        }
    }

    private void fillAtOnce(int slot, Slot row, long limit) {
        if (row.kind() == HistoryEntry.Kind.ANY) {
            IntStream.of(Payloads.slots(row.value()))
                    .filter(this::done)
                    .boxed()
                    .min(Comparator.comparingLong(
                            member -> tables.slots.require(at(member)).time()))
                    .ifPresent(first -> move(slot, row, Slot.Phase.OK, Payloads.ofSlots(List.of(first)), null));
            return;
        }
        Bytes signal = row.kind() == HistoryEntry.Kind.SIGNAL ? signals.take(row.name()) : null;
        if (signal != null) {
            move(slot, row, Slot.Phase.OK, signal, null);
        } else if (limit == 0) {
            fire(slot);
        }
        if (atLevel2() && row.kind() == HistoryEntry.Kind.SIGNAL && done(slot)) {
            put(slot, tables.slots.require(at(slot)).marked(Slot.Mark.IMMEDIATE));
        }
    }

    private void setAside(JournalCommand.SetAside signal) {
        Slot row = slot(signal.slot());
        if (row != null && row.phase() == Slot.Phase.OK) {
            move(signal.slot(), row, Slot.Phase.FAILED, row.value(), new Fault("set aside", signal.reason()));
            String request = Payloads.Signal.of(row.value()).request();
            if (request != null) {
                answer(request, new WorkflowEngine.Answer(Bytes.EMPTY, signal.reason()));
            }
        }
    }

    private void withdraw(int slot) {
        Slot row = slot(slot);
        if (row == null || row.done() || row.mark() == Slot.Mark.CANCEL_SENT || inDoubt(row)) {
            return;
        }
        if (row.kind() == HistoryEntry.Kind.CHILD) {
            cancelChild(slot, row);
        } else {
            Extras.Compensations undoing = extras.compensations();
            boolean abandoned = undoing != null && slot < undoing.firstSlot();
            fill(
                    slot,
                    row.marked(abandoned ? Slot.Mark.ABANDONED : Slot.Mark.WITHDRAWN),
                    Slot.Phase.CANCELLED,
                    Bytes.EMPTY,
                    row.fault());
        }
    }

    private void startChild(JournalCommand.StartChild child) {
        put(child.slot(), pending(HistoryEntry.Kind.CHILD, child.type(), Bytes.EMPTY, child.arguments(), 0));
        Slot row = tables.slots.require(at(child.slot()));
        RunKey childKey = childKey(child.slot(), row);
        Origin.Parent parent = new Origin.Parent(context.shard(), origin.serial(), child.slot(), row.round());
        Extras.Given inherited = new Extras.Given(
                Collections.emptySortedMap(),
                extras.given().context(),
                0,
                "",
                tickets().forChild(child.queue()),
                null);
        JournalCommand.Launch launch = inherited.equals(Extras.Given.NONE) ? null : JournalCommand.Launch.of(inherited);
        context.send(
                context.locate(childKey.type(), childKey.key()),
                new JournalCommand.Start(childKey, child.spec(), row.inputHash(), parent, launch));
    }

    private void waitFor(JournalCommand.Wait wait) {
        Slot row = slot(wait.slot());
        if (row == null || row.done() || row.phase() == Slot.Phase.DUE) {
            return;
        }
        await = new Execution.Await(wait.slot(), wait.mode());
        lastWait = atLevel2() ? wait.slot() + 1 : 0;
        if (!wait.busy() && tables.due(origin.serial()).isEmpty()) {
            state = WorkflowState.WAITING;
        }
        cancelWait();
    }

    private boolean cancels(Execution.Mode mode) {
        return mode == Execution.Mode.CANCELLABLE && cancel.pending();
    }

    /** Ends the current wait if a cancellation applies to it. The code never waits here for a running activity. */
    private void cancelWait() {
        Execution.Await current = await;
        if (current == null) {
            return;
        }
        Slot row = tables.slots.require(at(current.slot()));
        if (cancels(current.mode()) && !inDoubt(row)) {
            // First, so that an ANY is cancelled and not won by a back-off that ends here too.
            await = null;
            deliverCancellation();
            move(current.slot(), row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            proceed();
        } else if (current.mode() == Execution.Mode.DRAINING && cancel != Execution.Cancel.NONE && row.waitsIdly()) {
            fill(current.slot(), row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
        }
    }

    private void deliverCancellation() {
        cancel = Execution.Cancel.DELIVERED;
        for (int i = 0; i < length; i++) {
            Slot row = slot(i);
            if (row != null && row.waitsIdly()) {
                move(i, row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            } else if (row != null) {
                cancelChild(i, row);
            }
        }
    }

    void cancel() {
        if (extras.given().isJob()) {
            // A job has nothing to compensate, and its key must be free when the caller enqueues it again.
            cancel = Execution.Cancel.DELIVERED;
            settle();
            wake = state == WorkflowState.RUNNING;
            close(WorkflowState.CANCELLED, Bytes.EMPTY, "cancelled");
        } else if (tables.timers.due(at(JournalTables.DELAY)).isPresent()
                || tickets().awaitsFirstSlot()) {
            cancel = Execution.Cancel.DELIVERED;
            close(WorkflowState.CANCELLED, Bytes.EMPTY, "cancelled before it began");
        } else if (atLevel2() && state == WorkflowState.PARKED && !compensating && retry < 0) {
            cancel = Execution.Cancel.REQUESTED;
            resume();
        } else if (cancel == Execution.Cancel.NONE) {
            cancel = Execution.Cancel.REQUESTED;
            cancelWait();
        } else if (atLevel2() && cancel == Execution.Cancel.DELIVERED && !compensating) {
            context.wakeWorker(new Notice.CancelledAgain(key));
            cancel = Execution.Cancel.REQUESTED;
            cancelWait();
        }
    }

    private void cancelParked(int from) {
        if (cut == null) {
            endOpenSteps();
            cut = new Execution.Cut(from, Math.max(length, from));
            Slot row = pending(HistoryEntry.Kind.CANCEL, "", Bytes.EMPTY, null, 0);
            move(cut.slot(), row, Slot.Phase.CANCELLED, Bytes.EMPTY, null);
            cancel = Execution.Cancel.DELIVERED;
        }
    }

    /** Returns false, and changes nothing, if the signal would have to wait in a full buffer. */
    boolean signal(String name, Bytes value) {
        int awaited = await == null ? -1 : await.slot();
        Slot row = slot(awaited);
        boolean wanted = row != null
                && row.kind() == HistoryEntry.Kind.SIGNAL
                && row.name().equals(name);
        // After an outage the tick may come later than this entry.
        boolean late = tables.timers
                .due(at(awaited))
                .filter(due -> due.toEpochMilli() < now)
                .isPresent();
        if (row != null && wanted && !late) {
            fill(awaited, row, Slot.Phase.OK, value, null);
        } else if (signals.full()) {
            return false;
        } else {
            signals.add(name, value);
        }
        return true;
    }

    void fire(int slot) {
        if (slot == JournalTables.DELAY) {
            proceed();
            tickets().awaitFirstSlot(tickets().orderOfStart());
        } else if (slot == JournalTables.DEADLINE) {
            cancel();
        }
        Slot row = slot(slot);
        if (row == null || row.done()) {
            return;
        }
        if (row.kind() == HistoryEntry.Kind.ACTIVITY) {
            move(slot, row, Slot.Phase.DUE, Bytes.EMPTY, row.fault());
            await = await != null && await.slot() == slot ? null : await;
            if (!recallsChildren()) {
                proceed();
            }
        } else {
            fill(
                    slot,
                    row,
                    row.kind() == HistoryEntry.Kind.TIMER ? Slot.Phase.OK : Slot.Phase.TIMED_OUT,
                    Bytes.EMPTY,
                    null);
        }
    }

    void childEnded(JournalCommand.ChildEnded child) {
        Slot row = slot(child.slot());
        if (row != null && !row.done() && (!atLevel2() || row.awaits(child.child()))) {
            Slot.Phase phase = child.fault() == null ? Slot.Phase.OK : Slot.Phase.FAILED;
            if (row.mark() == Slot.Mark.RECALLED) {
                recalled(child, row);
            } else {
                fill(child.slot(), row, phase, child.result(), child.fault());
            }
        }
    }

    /** Keeps the result of a child from before a retry, or frees its slot for a new child. */
    private void recalled(JournalCommand.ChildEnded child, Slot row) {
        if (child.fault() == null) {
            move(child.slot(), row.marked(null), Slot.Phase.OK, child.result(), null);
        } else {
            remove(child.slot());
            trimLength();
        }
        if (!recallsChildren()) {
            stall = "";
            proceed();
        }
    }

    private boolean recallsChildren() {
        return extras.round() > 0
                && await == null
                && state == WorkflowState.WAITING
                && IntStream.range(0, length)
                        .mapToObj(this::slot)
                        .anyMatch(row -> row != null && row.mark() == Slot.Mark.RECALLED);
    }

    /** Reports to a parent that a recovery may have renumbered, and whose cancellation it may have lost. */
    void adopt(Origin.Parent parent, boolean cancelled) {
        origin = origin.withParent(parent);
        if (cancelled && cancel == Execution.Cancel.NONE) {
            cancel();
        }
    }

    /** The wait stays, so that a signal that comes in time for it is taken while the execution is parked. */
    private void park(JournalCommand.Park park) {
        state = WorkflowState.PARKED;
        failure = park.reason();
        retry = park.retry();
        fault = park.fault();
    }

    void resume() {
        if (state != WorkflowState.PARKED) {
            return;
        }
        if (atLevel2() && cancel.pending() && !compensating && retry < 0) {
            cancel = Execution.Cancel.FORCED;
            await = null;
        }
        Slot failed = slot(retry);
        if (failed != null && failed.phase() == Slot.Phase.FAILED) {
            move(retry, failed.resumed(), Slot.Phase.DUE, Bytes.EMPTY, failed.fault());
        }
        state = WorkflowState.RUNNING;
        token = context.token();
        failure = "";
        fault = null;
        extras = extras.with(extras.compensations(), null);
        retry = -1;
        wake = true;
    }

    void terminate(String reason) {
        settle();
        close(WorkflowState.TERMINATED, Bytes.EMPTY, reason);
        wake = true;
    }
}
