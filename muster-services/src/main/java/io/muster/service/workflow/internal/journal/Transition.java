package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Payloads;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The change that one command makes to one execution, during apply. */
final class Transition {
    private final JournalTables tables;
    private final PartContext<JournalCommand> context;
    private final RunKey key;
    private final Execution before;
    private final long now;
    private Origin origin;
    private WorkflowState state;
    private Execution.Cancel cancel;
    private Execution.@Nullable Await await;
    private int length;
    private long bytes;
    private long token;
    private String status;
    private String stall;
    private String failure;
    private int retry;
    private Bytes result;
    private boolean wake;

    Transition(JournalTables tables, PartContext<JournalCommand> context, RunKey key, Execution before) {
        this.tables = tables;
        this.context = context;
        this.key = key;
        this.before = before;
        now = context.entry().time().toEpochMilli();
        origin = before.origin();
        state = before.state();
        cancel = before.cancel();
        await = before.await();
        length = before.length();
        bytes = before.bytes();
        token = before.token();
        status = before.status();
        stall = before.stall();
        failure = before.failure();
        retry = before.retry();
        result = before.result();
    }

    void save() {
        Execution after = new Execution(
                origin, state, cancel, await, length, bytes, token, now, status, stall, failure, retry, result);
        if (state.closed()) {
            tables.close(key, after);
        } else {
            tables.executions.put(key, after);
        }
        if (wake) {
            context.wakeWorker(new Notice.Ready(origin.serial()));
        }
        if (large(length, bytes) && !large(before.length(), before.bytes())) {
            context.wakeWorker(new Notice.Large(key));
        }
    }

    private static boolean large(int slots, long size) {
        return slots >= JournalTables.SLOTS_MAX / 2 || size >= JournalTables.BYTES_MAX / 2;
    }

    void advance(JournalCommand.Advance command) {
        status = Objects.requireNonNullElse(command.status(), status);
        JournalCommand.Progress progress = command.progress();
        if (!(progress instanceof JournalCommand.Note)
                && !(progress instanceof JournalCommand.Wait wait && wait.busy())) {
            stall = "";
            settle();
        }
        switch (progress) {
            case JournalCommand.Attempted attempt -> attempted(attempt);
            case JournalCommand.Schedule step -> schedule(step);
            case JournalCommand.StartChild child -> startChild(child);
            case JournalCommand.Wait wait -> waitFor(wait);
            case JournalCommand.Note note -> note(note.stall());
            case JournalCommand.Park park -> park(park);
            case JournalCommand.End end -> close(end.state(), end.result(), end.failure());
            case JournalCommand.Continue next -> continueAsNew(next.spec());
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

    private Slot.Key at(int slot) {
        return new Slot.Key(origin.serial(), slot);
    }

    private @Nullable Slot slot(int slot) {
        return tables.slots.find(at(slot));
    }

    private boolean done(int slot) {
        Slot row = slot(slot);
        return row != null && row.done();
    }

    private void put(int slot, Slot row) {
        Slot old = tables.slots.put(at(slot), row);
        bytes += row.weight() - (old == null ? 0 : old.weight());
        length = Math.max(length, slot + 1);
    }

    private Slot pending(HistoryEntry.Kind kind, String name, Bytes value) {
        return new Slot(kind, name, Slot.Phase.PENDING, value, null, 0, 0, now, context.token());
    }

    private void move(int slot, Slot old, Slot.Phase phase, Bytes value, @Nullable Fault fault) {
        tables.timers.cancel(at(slot));
        put(
                slot,
                new Slot(
                        old.kind(),
                        old.name(),
                        phase,
                        value,
                        fault,
                        old.attempts(),
                        old.forgiven(),
                        now,
                        context.token()));
    }

    /** Gives a pending step its outcome, and lets the code go on if it waits for that. */
    private void fill(int slot, Slot old, Slot.Phase phase, Bytes value, @Nullable Fault fault) {
        move(slot, old, phase, value, fault);
        ended(slot);
    }

    private void ended(int slot) {
        if (await == null) {
            return;
        }
        int awaited = await.slot();
        Slot wanted = slot(awaited);
        if (awaited == slot) {
            await = null;
            proceed();
        } else if (wanted != null
                && wanted.kind() == HistoryEntry.Kind.ANY
                && IntStream.of(Payloads.slots(wanted.value())).anyMatch(member -> member == slot)) {
            fill(awaited, wanted, Slot.Phase.OK, Payloads.ofSlots(List.of(slot)), null);
        }
    }

    private void proceed() {
        if (state == WorkflowState.WAITING) {
            state = WorkflowState.RUNNING;
            token = context.token();
        }
        wake = true;
    }

    private void attempted(JournalCommand.Attempted attempt) {
        Fault fault = attempt.fault();
        Slot old = slot(attempt.slot());
        Slot.Phase phase =
                fault == null ? Slot.Phase.OK : attempt.retryAfter() < 0 ? Slot.Phase.FAILED : Slot.Phase.BACKOFF;
        put(
                attempt.slot(),
                new Slot(
                        HistoryEntry.Kind.ACTIVITY,
                        attempt.name(),
                        phase,
                        attempt.result(),
                        fault,
                        attempt.attempt(),
                        old == null ? 0 : old.forgiven(),
                        now,
                        context.token()));
        if (fault != null) {
            failure = "attempt " + attempt.attempt() + " at activity '" + attempt.name() + "': " + fault.text();
        }
        if (phase == Slot.Phase.BACKOFF) {
            tables.timers.set(at(attempt.slot()), Instant.ofEpochMilli(now + attempt.retryAfter()));
        } else {
            ended(attempt.slot());
        }
    }

    private void schedule(JournalCommand.Schedule step) {
        int slot = step.slot();
        Slot row = pending(step.kind(), step.name(), step.value());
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
        Bytes signal = row.kind() == HistoryEntry.Kind.SIGNAL ? takeSignal(row.name()) : null;
        if (signal != null) {
            move(slot, row, Slot.Phase.OK, signal, null);
        } else if (limit == 0) {
            fire(slot);
        }
    }

    private @Nullable Bytes takeSignal(String name) {
        for (Map.Entry<Long, String> unread : tables.unread(key).entrySet()) {
            if (unread.getValue().equals(name)) {
                var signal = tables.signals.remove(new JournalTables.SignalKey(key, unread.getKey()));
                return Objects.requireNonNull(signal).value();
            }
        }
        return null;
    }

    private void startChild(JournalCommand.StartChild child) {
        put(child.slot(), pending(HistoryEntry.Kind.CHILD, child.type(), Bytes.EMPTY));
        RunKey childKey = new RunKey(child.type(), origin.stepKey(child.slot()));
        Origin.Parent parent = new Origin.Parent(context.shard(), origin.serial(), child.slot());
        context.send(
                context.locate(childKey.type(), childKey.key()),
                new JournalCommand.Start(childKey, child.spec(), 0, parent));
    }

    private void waitFor(JournalCommand.Wait wait) {
        Slot row = slot(wait.slot());
        if (row == null || row.done() || row.phase() == Slot.Phase.DUE) {
            return;
        }
        await = new Execution.Await(wait.slot(), wait.mode());
        if (!wait.busy() && tables.due(origin.serial()).isEmpty()) {
            state = WorkflowState.WAITING;
        }
        cancelWait();
    }

    private boolean cancels(Execution.Mode mode) {
        return mode == Execution.Mode.CANCELLABLE && cancel == Execution.Cancel.REQUESTED;
    }

    /** Ends the current wait if a cancellation applies to it. The code never waits here for a running activity. */
    private void cancelWait() {
        Execution.Await current = await;
        if (current == null) {
            return;
        }
        Slot row = tables.slots.require(at(current.slot()));
        if (cancels(current.mode())) {
            // First, so that an ANY is cancelled and not won by a back-off that ends here too.
            await = null;
            deliverCancellation();
            move(current.slot(), row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            proceed();
        } else if (current.mode() == Execution.Mode.DRAINING
                && cancel != Execution.Cancel.NONE
                && row.phase() == Slot.Phase.BACKOFF) {
            fill(current.slot(), row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
        }
    }

    private void deliverCancellation() {
        cancel = Execution.Cancel.DELIVERED;
        for (int i = 0; i < length; i++) {
            Slot row = slot(i);
            if (row != null && row.phase() == Slot.Phase.BACKOFF) {
                move(i, row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            } else if (row != null) {
                cancelChild(i, row);
            }
        }
    }

    private void cancelChild(int slot, Slot row) {
        if (row.kind() == HistoryEntry.Kind.CHILD && !row.done()) {
            RunKey child = new RunKey(row.name(), origin.stepKey(slot));
            context.send(context.locate(child.type(), child.key()), new JournalCommand.Cancel(child));
        }
    }

    void cancel() {
        if (cancel == Execution.Cancel.NONE) {
            cancel = Execution.Cancel.REQUESTED;
            cancelWait();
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
        } else if (tables.unread(key).size() >= JournalTables.SIGNALS_MAX) {
            return false;
        } else {
            tables.signals.put(
                    new JournalTables.SignalKey(key, tables.serials.next()), new JournalTables.Signal(name, value));
        }
        return true;
    }

    void fire(int slot) {
        Slot row = slot(slot);
        if (row == null || row.done()) {
            return;
        }
        if (row.kind() == HistoryEntry.Kind.ACTIVITY) {
            move(slot, row, Slot.Phase.DUE, Bytes.EMPTY, row.fault());
            await = await != null && await.slot() == slot ? null : await;
            proceed();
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
        if (row != null && !row.done()) {
            Slot.Phase phase = child.fault() == null ? Slot.Phase.OK : Slot.Phase.FAILED;
            fill(child.slot(), row, phase, child.result(), child.fault());
        }
    }

    /** The wait stays, so that a signal that comes in time for it is taken while the execution is parked. */
    private void park(JournalCommand.Park park) {
        state = WorkflowState.PARKED;
        failure = park.reason();
        retry = park.retry();
    }

    void resume() {
        if (state != WorkflowState.PARKED) {
            return;
        }
        Slot failed = slot(retry);
        if (failed != null && failed.phase() == Slot.Phase.FAILED) {
            move(retry, failed.resumed(), Slot.Phase.DUE, Bytes.EMPTY, failed.fault());
        }
        state = WorkflowState.RUNNING;
        token = context.token();
        failure = "";
        retry = -1;
        wake = true;
    }

    void terminate(String reason) {
        settle();
        close(WorkflowState.TERMINATED, Bytes.EMPTY, reason);
        wake = true;
    }

    private void endOpenSteps() {
        for (int i = 0; i < length; i++) {
            Slot row = slot(i);
            if (row != null && !row.done()) {
                cancelChild(i, row);
                move(i, row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            }
        }
        await = null;
    }

    private void close(WorkflowState end, Bytes value, String reason) {
        endOpenSteps();
        for (long number : List.copyOf(tables.unread(key).keySet())) {
            tables.signals.remove(new JournalTables.SignalKey(key, number));
        }
        Origin.Parent parent = origin.parent();
        if (parent != null) {
            Fault fault = end == WorkflowState.COMPLETED ? null : new Fault(end.name(), reason);
            context.send(parent.shard(), new JournalCommand.ChildEnded(parent.serial(), parent.slot(), value, fault));
        }
        state = end;
        result = value;
        failure = reason;
        stall = "";
        origin = origin.withoutInput();
        context.wakeCallers(key);
        context.wakeWorker(new Notice.Closed(key.type(), end));
    }

    private void continueAsNew(Origin.Spec spec) {
        endOpenSteps();
        dropJournal();
        origin = new Origin(
                tables.serials.next(),
                origin.runId(),
                origin.generation() + 1,
                spec,
                origin.inputHash(),
                origin.started(),
                now,
                context.token(),
                origin.parent());
        length = 0;
        failure = "";
        cancel = cancel == Execution.Cancel.DELIVERED ? Execution.Cancel.NONE : cancel;
        state = WorkflowState.RUNNING;
        wake = true;
    }

    private void dropJournal() {
        for (int i = 0; bytes > 0 && i < length; i++) {
            tables.slots.remove(at(i));
        }
        bytes = 0;
    }
}
