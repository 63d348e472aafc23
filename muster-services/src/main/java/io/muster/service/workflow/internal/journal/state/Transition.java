package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.internal.stalls.Outcomes;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** Records the progress of one execution, and the signals and timers that let it go on, during apply. */
record Transition(RunEdit run) {
    private static final long SLOW_MILLIS = 1_000;

    void advance(JournalCommand.Advance command) {
        if (command.before() != null && command.before().round() == run.extras.round()) {
            command.before().steps().forEach(this::addPure);
        }
        run.status = Objects.requireNonNullElse(command.status(), run.status);
        JournalCommand.Progress progress = command.progress();
        // A Park does not set the flag: changed code may fail too early and be parked before any compensation.
        run.compensating |= command.compensating() && !(progress instanceof JournalCommand.Park);
        if (command.remarks() != null) {
            remark(command.remarks());
        }
        if (showsSurvival(progress)) {
            run.stall = "";
            run.survived();
        }
        switch (progress) {
            case JournalCommand.Attempted attempt -> attempted(attempt);
            case JournalCommand.Schedule step -> schedule(step);
            case JournalCommand.Enqueue step -> run.tickets().enqueue(step);
            case JournalCommand.LeaveQueues _ -> run.tickets().releaseSteps();
            case JournalCommand.StartChild child -> new RunChildren(run).start(child);
            case JournalCommand.Repeat step -> repeat(step);
            case JournalCommand.Wait wait -> waitFor(wait);
            case JournalCommand.Note note -> note(note.stall());
            case JournalCommand.Queued queued -> run.stall = queued.stall();
            case JournalCommand.Park park -> park(park);
            case JournalCommand.Withdraw step -> cancellation().withdraw(step.slot());
            case JournalCommand.SetAside signal -> setAside(signal);
            case JournalCommand.CancelParked parked -> cancellation().cancelParked(parked.from());
            case JournalCommand.Heartbeat beat -> heartbeat(beat);
            case JournalCommand.Answer answer -> answer(answer.request(), answer.answer());
            case JournalCommand.Unchanged _ -> {}
            case JournalCommand.End end -> new RunEnding(run).end(end);
            case JournalCommand.Continue next -> new RunEnding(run).continueAsNew(next.spec());
        }
    }

    /** Returns whether a command shows that the code has run under this leader without crashing the JVM. */
    private boolean showsSurvival(JournalCommand.Progress progress) {
        if (progress instanceof JournalCommand.Wait wait) {
            return !wait.busy()
                    && run.tables.tickets.of(run.origin.serial()).stream()
                            .map(ticket -> run.slot(ticket.id().step()))
                            .noneMatch(row -> row != null && row.inDoubt());
        }
        return !(progress instanceof JournalCommand.Note
                || progress instanceof JournalCommand.Heartbeat
                || progress instanceof JournalCommand.Answer
                || progress instanceof JournalCommand.Unchanged
                || progress instanceof JournalCommand.Queued
                || progress instanceof JournalCommand.Enqueue
                || progress instanceof JournalCommand.LeaveQueues);
    }

    /** Lets the execution or one of its activities go on with the permit that it has waited for. */
    void granted(int step) {
        if (run.tickets().granted(step)) {
            fire(step);
        } else {
            run.proceed();
        }
    }

    private void remark(JournalCommand.Remarks remarks) {
        if (!remarks.published().isEmpty()) {
            run.tables.attachments.publish(run.key, remarks.published());
            run.context.wakeCallers(run.key);
        }
        Extras.Compensations known = run.extras.compensations();
        Extras.Compensations told = run.compensating ? remarks.compensations() : null;
        Extras.Compensations all = known == null ? told : told == null ? known : known.and(told);
        run.extras = run.extras.with(all, remarks.retryPoint());
    }

    private void heartbeat(JournalCommand.Heartbeat beat) {
        run.tables.outcomes.succeeded(new Outcomes.Kind(run.key.type(), beat.name()), run.logTime());
        Slot row = run.slot(beat.slot());
        if (row == null || (!row.done() && row.attempts() < beat.attempt())) {
            run.tables.attachments.checkpoints.put(
                    run.at(beat.slot()), new Attachments.Checkpoint(beat.name(), beat.value(), beat.timing(), run.now));
        }
    }

    private void answer(String request, WorkflowEngine.Answer answer) {
        run.tables.attachments.answer(run.key, request, answer);
        run.context.wakeCallers(run.key);
    }

    /** Sets the timers of a new execution, and gives it its first signal. */
    void launch(JournalCommand.Launch launch) {
        boolean fixedStart = launch.notBefore() > run.now;
        run.scheduleDeadline(fixedStart || launch.timeLimit() == 0);
        if (launch.signal() != null) {
            run.signals.add(launch.signal().name(), launch.signal().value());
        }
        if (run.origin.begun() > run.now) {
            run.state = WorkflowState.WAITING;
            run.setTimer(JournalTables.DELAY, run.origin.begun(), fixedStart);
        } else {
            run.wake = true;
            run.tickets().awaitFirstPermit(run.tickets().orderOfStart());
        }
    }

    private void note(String text) {
        run.stall = text;
        if (!text.isEmpty()) {
            run.survived();
        }
    }

    private void recordOutcome(JournalCommand.Attempted attempt) {
        Outcomes.Kind kind = new Outcomes.Kind(run.key.type(), attempt.name());
        Fault fault = attempt.fault();
        long millis = attempt.timing() == null ? 0 : attempt.timing().millis();
        if (fault == null || fault.type().equals(WorkflowFailure.class.getName())) {
            run.tables.outcomes.succeeded(kind, run.logTime());
        } else if (attempt.retryAfter() >= 0 || millis >= SLOW_MILLIS) {
            // Other failures are quick and final, so they hold nothing up.
            WorkKind work = run.extras.given().isJob() ? WorkKind.JOB : WorkKind.STEP;
            run.tables.outcomes.failed(
                    kind,
                    new Outcomes.Failure(
                            work, fault.type(), run.key.key() + " with " + fault.text(), run.logTime(), millis));
        }
    }

    private void attempted(JournalCommand.Attempted attempt) {
        recordOutcome(attempt);
        Fault thrown = attempt.fault();
        Slot old = run.slot(attempt.slot());
        Slot.Phase phase =
                thrown == null ? Slot.Phase.OK : attempt.retryAfter() < 0 ? Slot.Phase.FAILED : Slot.Phase.BACKOFF;
        long failedAt = thrown != null && run.hasLevel(Levels.FAILURE_TIMES) ? run.now : 0;
        run.put(
                attempt.slot(),
                new Slot(
                        HistoryEntry.Kind.ACTIVITY,
                        attempt.name(),
                        phase,
                        attempt.result(),
                        thrown,
                        attempt.attempt(),
                        old == null ? 0 : old.forgiven(),
                        run.now,
                        run.context.token(),
                        attempt.arguments(),
                        0,
                        null,
                        run.hasLevel(Levels.JOBS_AND_RETRIES)
                                ? run.traceOf(attempt.slot(), old)
                                        .after(old, attempt.timing(), run.now)
                                        .failedAt(failedAt)
                                : null));
        if (thrown != null) {
            run.failure = attemptAt(attempt.attempt(), attempt.name()) + thrown.text();
        } else if (run.hasLevel(Levels.JOBS_AND_RETRIES)
                && old != null
                && run.failure.startsWith(attemptAt(old.attempts(), old.name()))) {
            run.failure = "";
        }
        if (phase == Slot.Phase.BACKOFF) {
            run.setTimer(attempt.slot(), run.now + attempt.retryAfter(), false);
        } else {
            run.ended(attempt.slot());
        }
    }

    /** Adds the row of a pure step unless it exists. Concurrent commands of a run may carry the same step. */
    private void addPure(JournalCommand.Attempted step) {
        recordOutcome(step);
        if (run.slot(step.slot()) == null) {
            StepTrace trace = run.traceOf(step.slot(), null).after(null, step.timing(), run.now);
            run.put(step.slot(), Slot.pure(step, run.now, run.context.token()).traced(trace));
            run.stall = "";
            run.survived();
        }
    }

    /** Returns a prefix that the state holds and a later entry recognizes. It is a stored format. */
    private static String attemptAt(int number, String activity) {
        return "attempt " + number + " at activity '" + activity + "': ";
    }

    private void schedule(JournalCommand.Schedule step) {
        int slot = step.slot();
        boolean timedSignal =
                run.hasLevel(Levels.JOBS_AND_RETRIES) && step.kind() == HistoryEntry.Kind.SIGNAL && step.limit() >= 0;
        Slot row = run.pending(step.kind(), step.name(), step.value(), null, timedSignal ? run.now + step.limit() : 0);
        run.put(slot, row);
        if (step.kind() == HistoryEntry.Kind.CANCEL) {
            run.move(slot, row, Slot.Phase.CANCELLED, Bytes.EMPTY, null);
            cancellation().deliverCancellation();
            return;
        }
        if (step.limit() >= 0) {
            run.setTimer(slot, run.now + step.limit(), false);
        }
        JournalCommand.Wait then = step.then();
        // A cancellation that was accepted first wins over a signal or a step that is already there.
        if (then == null || !cancellation().cancels(then.mode())) {
            fillAtOnce(slot, row, step.limit());
        }
        if (then != null) {
            waitFor(then);
        }
    }

    private void fillAtOnce(int slot, Slot row, long limit) {
        if (row.kind() == HistoryEntry.Kind.ANY) {
            IntStream.of(Payloads.slots(row.value()))
                    .filter(run::done)
                    .boxed()
                    .min(Comparator.comparingLong(
                            member -> run.tables.slots.require(run.at(member)).time()))
                    .ifPresent(first -> run.move(slot, row, Slot.Phase.OK, Payloads.ofSlots(List.of(first)), null));
            return;
        }
        Bytes signal = row.kind() == HistoryEntry.Kind.SIGNAL ? run.signals.take(row.name()) : null;
        if (signal != null) {
            run.move(slot, row, Slot.Phase.OK, signal, null);
        } else if (limit == 0) {
            fire(slot);
        }
        if (run.hasLevel(Levels.JOBS_AND_RETRIES) && row.kind() == HistoryEntry.Kind.SIGNAL && run.done(slot)) {
            run.put(slot, run.tables.slots.require(run.at(slot)).marked(Slot.Mark.IMMEDIATE));
        }
    }

    /** Gives a step the idempotency key of a former step, and also its outcome if that is still valid. */
    private void repeat(JournalCommand.Repeat step) {
        int slot = step.slot();
        FormerSteps.Step former =
                run.slot(slot) == null ? run.tables.attachments.former.take(run.key, step.former()) : null;
        if (former == null) {
            return;
        }
        Slot was = former.row();
        boolean same = former.hasArguments(step.arguments());
        boolean stands = same && former.use() == FormerSteps.Use.OUTCOME;
        boolean succeeded = !stands && (was.phase() == Slot.Phase.OK || was.succeededBefore());
        Slot row = run.pending(was.kind(), was.name(), Bytes.EMPTY, step.arguments(), 0)
                .traced(new StepTrace(
                        stands ? run.now : 0, null, run.extras.round(), null, 0, former.key(), succeeded, 0));
        if (stands) {
            run.put(slot, row.withOutcomeOf(was));
        } else if (was.kind() == HistoryEntry.Kind.CHILD) {
            run.put(slot, row);
            run.sendTo(
                    former.child(),
                    new JournalCommand.ContinueChild(
                            former.child(), run.asParent(slot, row), step.input(), row.inputHash()));
        } else {
            run.move(slot, row, Slot.Phase.DUE, Bytes.EMPTY, null);
            if (same && former.checkpoint() != null) {
                run.tables.attachments.checkpoints.put(run.at(slot), former.checkpoint());
            }
        }
    }

    private void setAside(JournalCommand.SetAside signal) {
        Slot row = run.slot(signal.slot());
        if (row != null && row.phase() == Slot.Phase.OK) {
            run.move(signal.slot(), row, Slot.Phase.FAILED, row.value(), new Fault("set aside", signal.reason()));
            String request = Payloads.Signal.of(row.value()).request();
            if (request != null) {
                answer(request, new WorkflowEngine.Answer(Bytes.EMPTY, signal.reason()));
            }
        }
    }

    private void waitFor(JournalCommand.Wait wait) {
        Slot row = run.slot(wait.slot());
        if (row == null || row.done() || row.phase() == Slot.Phase.DUE) {
            return;
        }
        run.await = new Execution.Await(wait.slot(), wait.mode());
        run.lastWait = run.hasLevel(Levels.JOBS_AND_RETRIES) ? wait.slot() + 1 : 0;
        if (!wait.busy() && run.tables.due(run.origin.serial()).isEmpty()) {
            run.state = WorkflowState.WAITING;
        }
        cancellation().cancelWait();
    }

    /** Delivers or buffers a signal. Returns false, and changes nothing, if it needs the buffer and that is full. */
    boolean signal(String name, Bytes value) {
        int awaited = run.await == null ? -1 : run.await.slot();
        Slot row = run.slot(awaited);
        boolean wanted = row != null
                && row.kind() == HistoryEntry.Kind.SIGNAL
                && row.name().equals(name);
        // After an outage, the wait may have expired although its timer has not fired yet.
        boolean late = run.tables
                .timers
                .due(run.at(awaited))
                .filter(due -> due.isBefore(run.context.entry().time()))
                .isPresent();
        if (row != null && wanted && !late) {
            run.fill(awaited, row, Slot.Phase.OK, value, null);
        } else if (run.signals.full()) {
            return false;
        } else {
            run.signals.add(name, value);
        }
        return true;
    }

    void fire(int slot) {
        if (slot == JournalTables.DELAY) {
            run.proceed();
            run.tickets().awaitFirstPermit(run.tickets().orderOfStart());
        } else if (slot == JournalTables.DEADLINE) {
            cancellation().cancel();
        }
        Slot row = run.slot(slot);
        if (row == null || row.done()) {
            return;
        }
        if (row.kind() == HistoryEntry.Kind.ACTIVITY) {
            run.move(slot, row, Slot.Phase.DUE, Bytes.EMPTY, row.fault());
            run.await = run.await != null && run.await.slot() == slot ? null : run.await;
            if (!new RunChildren(run).holdBackRun()) {
                run.proceed();
            }
        } else {
            run.fill(
                    slot,
                    row,
                    row.kind() == HistoryEntry.Kind.TIMER ? Slot.Phase.OK : Slot.Phase.TIMED_OUT,
                    Bytes.EMPTY,
                    null);
        }
    }

    /** Sets the parent to report to, which a recovery may have renumbered, and repeats a lost cancellation. */
    void adopt(Origin.Parent parent, boolean cancelled) {
        run.origin = run.origin.withParent(parent);
        if (cancelled && run.cancel == Execution.Cancel.NONE) {
            cancellation().cancel();
        }
    }

    /** Parks the run. Its current wait stays open, so that a signal that arrives in time is still received. */
    private void park(JournalCommand.Park park) {
        run.state = WorkflowState.PARKED;
        run.failure = park.reason();
        run.retry = park.retry();
        run.fault = park.fault();
    }

    void terminate(String reason) {
        run.survived();
        new RunEnding(run).close(WorkflowState.TERMINATED, Bytes.EMPTY, reason);
        run.wake = true;
    }

    private RunCancellation cancellation() {
        return new RunCancellation(run);
    }
}
