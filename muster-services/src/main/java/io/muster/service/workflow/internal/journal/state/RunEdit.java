package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.RecordedArguments;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A working copy of an execution's row. Its methods change the journal and keep the row consistent with it. */
final class RunEdit {
    /** The largest result that a full journal still stores, because dropping it would save nothing. */
    private static final int SMALL_RESULT = 256;

    final JournalTables tables;
    final PartContext<JournalCommand> context;
    final RunKey key;
    final SignalBuffer signals;
    private final Execution before;

    /** The time of day. */
    final long now;

    Origin origin;
    WorkflowState state;
    Execution.Cancel cancel;
    Execution.@Nullable Await await;
    int length;
    long bytes;
    long token;
    String status;
    String stall;
    String failure;
    int retry;
    Bytes result;
    long details;
    boolean compensating;
    Execution.@Nullable Cut cut;

    @Nullable
    Fault fault;

    @Nullable
    Bytes firstInput;

    int lastWait;
    Extras extras;
    /** The signals that a closing execution has not read, as far as it keeps them. */
    List<JournalTables.Signal> unreadAtEnd = List.of();

    boolean wake;
    boolean rejected;
    boolean droppedResult;

    RunEdit(JournalTables tables, PartContext<JournalCommand> context, RunKey key, Execution before) {
        this.tables = tables;
        this.context = context;
        this.key = key;
        this.before = before;
        signals = new SignalBuffer(tables, key);
        now = context.timeOfDay();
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
        details = before.details();
        compensating = before.compensating();
        cut = before.cut();
        firstInput = before.firstInput();
        lastWait = before.lastWait();
        extras = before.extras();
    }

    /** Returns whether the shard has reached a command level. Entries below it must keep their original effect. */
    boolean hasLevel(int level) {
        return context.level() >= level;
    }

    long logTime() {
        return now + tables.clock.lead();
    }

    /** Returns the row as it is now. */
    Execution row() {
        return new Execution(
                origin,
                state,
                cancel,
                await,
                length,
                bytes,
                token,
                now,
                status,
                stall,
                failure,
                retry,
                result,
                details,
                compensating,
                cut,
                fault,
                firstInput,
                lastWait,
                extras.stored());
    }

    RunTickets tickets() {
        return new RunTickets(this);
    }

    void save() {
        tickets().settle(before.serial());
        if (hasLevel(Levels.EVICTION) && (state.closed() || origin.serial() != before.serial())) {
            context.settled(Long.toString(before.serial()));
        }
        Execution after = row();
        if (state.closed()) {
            tables.close(key, after, unreadAtEnd, context.level(), rejected);
        } else {
            tables.executions.put(key, after);
        }
        if (wake) {
            context.wakeWorker(new Notice.Ready(origin.serial(), key.type()));
        }
        if (large(length, bytes) && !large(before.length(), before.bytes())) {
            context.wakeWorker(new Notice.Large(key));
        }
    }

    private static boolean large(int slots, long size) {
        return slots >= JournalTables.SLOTS_MAX / 2 || size >= JournalTables.BYTES_MAX / 2;
    }

    Slot.Key at(int slot) {
        return new Slot.Key(origin.serial(), slot);
    }

    @Nullable
    Slot slot(int slot) {
        return tables.slots.find(at(slot));
    }

    boolean done(int slot) {
        Slot row = slot(slot);
        return row != null && row.done();
    }

    void put(int slot, Slot given) {
        Slot old = slot(slot);
        Slot row = lacksRoom(old, given) ? withoutResult(given) : given;
        if (hasLevel(Levels.JOBS_AND_RETRIES) && row.trace() == null) {
            row = row.traced(traceOf(slot, old));
        }
        if (row.phase() == Slot.Phase.OK && tables.attachments.checkpoints.size() > 0) {
            tables.attachments.checkpoints.remove(at(slot));
        }
        if (row.done() || row.attempts() > (old == null ? 0 : old.attempts())) {
            tickets().release(slot);
        }
        lastWait = slot >= length ? 0 : lastWait;
        details -= old == null ? 0 : old.detailWeight();
        // Only a row that grows is abridged: stored details stay, so that all replays see the same exception.
        boolean grows = row.detailWeight() > (old == null ? 0 : old.detailWeight());
        Slot kept = grows && details + row.detailWeight() > JournalTables.DETAILS_MAX ? row.abridged() : row;
        tables.slots.put(at(slot), kept);
        bytes += kept.weight() - (old == null ? 0 : old.weight());
        details += kept.detailWeight();
        length = Math.max(length, slot + 1);
    }

    /** Returns the trace of a step, or a first one. A row of command level 1 is older than any retry. */
    StepTrace traceOf(int slot, @Nullable Slot old) {
        if (old == null) {
            return new StepTrace(now, null, extras.roundOf(slot), null);
        }
        return old.trace() != null ? old.trace() : new StepTrace(old.time(), null, 0, null);
    }

    /**
     * Returns whether a result must be dropped because the journal is full. The check before each step does not
     * suffice, because parallel steps all pass it before their results arrive.
     */
    private boolean lacksRoom(@Nullable Slot old, Slot row) {
        return hasLevel(Levels.JOBS_AND_RETRIES)
                && row.phase() == Slot.Phase.OK
                && (row.kind() == HistoryEntry.Kind.ACTIVITY || row.kind() == HistoryEntry.Kind.CHILD)
                && (old == null || !old.done())
                && row.mark() != Slot.Mark.PURE
                && row.value().size() > SMALL_RESULT
                && bytes >= (compensating ? JournalTables.COMPENSATIONS_MAX : JournalTables.RESULTS_MAX);
    }

    private Slot withoutResult(Slot row) {
        droppedResult = true;
        Fault why = new Fault(
                Slot.JOURNAL_FULL,
                "the step has succeeded, and its result of " + row.value().size() + " bytes was dropped");
        return row.moved(Slot.Phase.FAILED, Bytes.EMPTY, why, now, context.token());
    }

    /** Removes the steps from a position on. */
    void truncate(int from) {
        for (int i = from; i < length; i++) {
            remove(i);
        }
        length = from;
    }

    void remove(int slot) {
        Slot old = tables.slots.remove(at(slot));
        tickets().release(slot);
        bytes -= old == null ? 0 : old.weight();
        details -= old == null ? 0 : old.detailWeight();
        tables.timers.cancel(at(slot));
    }

    /** Shortens the journal to its last row. */
    void trimLength() {
        while (length > 0 && slot(length - 1) == null) {
            length--;
        }
    }

    /** Sets a timer. If the clock is corrected, a {@code fixed} one keeps its time, and another its duration. */
    void setTimer(int slot, long timeOfDay, boolean fixed) {
        tables.timers.set(at(slot), tables.clock.logTime(timeOfDay), fixed && context.level() >= Levels.TIME_OF_DAY);
    }

    void scheduleDeadline(boolean fixed) {
        long deadline = extras.given().deadline();
        if (deadline != 0) {
            setTimer(JournalTables.DEADLINE, deadline, fixed);
        }
    }

    RunKey childKey(int slot, Slot row) {
        return new RunKey(row.name(), Objects.requireNonNullElse(row.keptKey(), origin.stepKey(slot, row.round())));
    }

    void sendTo(RunKey other, JournalCommand command) {
        context.send(context.locate(other.type(), other.key()), command);
    }

    /** Returns the reference by which a child reports its end to the given step of this run. */
    Origin.Parent asParent(int slot, Slot row) {
        return new Origin.Parent(context.shard(), origin.serial(), slot, row.round());
    }

    void cancelChild(int slot, Slot row) {
        if (row.kind() == HistoryEntry.Kind.CHILD && !row.done()) {
            RunKey child = childKey(slot, row);
            // An operator may have cancelled the child too, and a second cancellation would end its cleanup.
            boolean first = hasLevel(Levels.EVICTION) && row.mark() != Slot.Mark.CANCEL_SENT;
            sendTo(child, first ? new JournalCommand.CancelOnce(child) : new JournalCommand.Cancel(child));
            if (hasLevel(Levels.JOBS_AND_RETRIES)) {
                move(slot, row.marked(Slot.Mark.CANCEL_SENT), row.phase(), row.value(), row.fault());
            }
        }
    }

    Slot pending(
            HistoryEntry.Kind kind, String name, Bytes value, @Nullable RecordedArguments arguments, long deadline) {
        return new Slot(
                kind,
                name,
                Slot.Phase.PENDING,
                value,
                null,
                0,
                0,
                now,
                context.token(),
                arguments,
                deadline,
                null,
                null);
    }

    void move(int slot, Slot old, Slot.Phase phase, Bytes value, @Nullable Fault cause) {
        tables.timers.cancel(at(slot));
        put(slot, old.moved(phase, value, cause, now, context.token()));
    }

    /** Gives a pending step its outcome, and lets the code go on if it waits for that. */
    void fill(int slot, Slot old, Slot.Phase phase, Bytes value, @Nullable Fault cause) {
        move(slot, old, phase, value, cause);
        ended(slot);
    }

    void ended(int slot) {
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

    void proceed() {
        if (state == WorkflowState.WAITING) {
            state = WorkflowState.RUNNING;
            token = context.token();
        }
        wake = true;
    }

    /** Records that the code has run under this leader without crashing the JVM. */
    void survived() {
        token = context.token();
        context.settled(Long.toString(origin.serial()));
    }

    /** Lets a parked execution go on. */
    void resume() {
        if (state != WorkflowState.PARKED) {
            return;
        }
        if (hasLevel(Levels.JOBS_AND_RETRIES) && cancel.pending() && !compensating && retry < 0) {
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
}
