package io.muster.service.workflow.internal.journal.replay;

import io.muster.Host;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.workflow.CancelledException;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.Steps;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.Extras;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.Origin;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The base of live and dry replays. It numbers the calls, compares each with the journal, and unwinds. */
public abstract class ReplaySteps implements Steps {
    protected static final String CANCELLED_WHILE_PARKED = "it was cancelled while parked";

    /** Begins the reason of an execution that stays parked although it was cancelled. */
    public static final String CANCELLATION_REFUSED =
            "it is not cancelled, because an earlier version of Muster may have begun a compensation,"
                    + " which would run again under another key. Deploy code that matches the journal and"
                    + " resume it, or check its effects and terminate it. It is parked because ";

    private final Run run;
    private final Bytes input;
    private final WorkflowType workflow;
    private final Map<String, String> context;
    private final Observations observations = new Observations();
    private final UndoneSteps undone = new UndoneSteps();
    private final LongPredicate precedesEvictionLevel;
    /** The step at which the previous replay stopped, or -1. {@code replaying} turns false when the code awaits it. */
    private final int resumesAt;

    private boolean replaying;
    private Extras.@Nullable RetryPoint retryPoint;
    private int next;
    /** The calls that have agreed with the journal. */
    private int matched;

    private int shieldedAt = -1;
    private int pureAt = -1;
    private boolean unwound;
    private boolean mismatched;
    private boolean abandoned;
    private @Nullable Unreadable unreadable;
    private Ending.@Nullable Parked parked;

    protected ReplaySteps(WorkflowType workflow, RunKey key, Execution execution, LongPredicate precedesEvictionLevel) {
        this.precedesEvictionLevel = precedesEvictionLevel;
        this.workflow = workflow;
        this.run = execution.origin().run(key);
        this.input = Objects.requireNonNull(execution.runInput(), "the run has no input");
        this.context = execution.extras().given().context();
        this.replaying = execution.length() > 0;
        this.resumesAt = (execution.lastWait() > 0 ? execution.lastWait() : execution.length()) - 1;
    }

    /** Returns the execution as this replay last saw it. */
    protected abstract Execution execution();

    /** If a call without a row matches a former step, records it as a repetition and returns its row; else null. */
    protected abstract @Nullable Slot repeat(
            int slot, HistoryEntry.Kind kind, String name, Bytes arguments, boolean checked);

    /** Reports that changed code passes other arguments than the journal has. */
    protected abstract void warn(String difference);

    /** Adds the command that sets a signal aside. */
    protected abstract void setAside(int slot, String signal, String reason);

    /** Gives up the open steps and records where the code has stopped. */
    protected abstract void cutAt(int calls);

    /** Reports that the compensations have begun, or that they have undone a further step. */
    protected abstract void compensating(Extras.Compensations compensations);

    protected final int length() {
        return execution().length();
    }

    /** Returns the row of a step, or null. */
    protected abstract @Nullable Slot recorded(int slot);

    /** Returns whether a call that has no row must throw the execution's cancellation instead of adding a step. */
    protected abstract boolean cancelledAt(int slot, HistoryEntry.Kind kind);

    /** Begins an activity that has no outcome. */
    protected abstract void begin(int slot, ActivityType type, Bytes arguments, @Nullable Slot row);

    /** Adds a step that has no row. */
    protected abstract void add(JournalCommand.Progress step);

    /** Waits for a step to end. */
    protected abstract Slot await(int slot);

    /** Returns whether activities of this replay are running. */
    protected abstract boolean busy();

    /** Replays the code, and returns how it ended, or null if it was suspended. */
    public final @Nullable Ending replay(Host host) throws InterruptedException {
        Set<String> secrets = new HashSet<>();
        Ending ending;
        try {
            ending = workflow.run(this, input, secrets);
        } catch (Unwind e) {
            return parked;
        } catch (Throwable e) {
            // On a simulated node that has crashed, the sleep throws, so the crash is not blamed on the code.
            host.sleep(Duration.ZERO);
            ending = new Ending.Parked("the code threw " + Fault.of(e).text(), e, -1).masking(List.copyOf(secrets));
        }
        if (unwound) {
            return parked;
        }
        if (!(ending instanceof Ending.Parked) && next < length()) {
            return new Ending.Parked(difference(firstUnreached(), "has ended"), null, -1);
        }
        return ending;
    }

    /** Returns the first recorded step that the code has not asked for. */
    protected final int firstUnreached() {
        int slot = next;
        while (slot < length() - 1 && recorded(slot) == null) {
            slot++;
        }
        return slot;
    }

    /** Returns whether the code has asked for other steps than the journal has. */
    public final boolean mismatched() {
        return mismatched;
    }

    /** Makes this replay treat the run as cancelled while parked, because no node can continue it. */
    public final void abandon() {
        abandoned = true;
    }

    protected final String difference(int slot, String actual) {
        mismatched = true;
        Slot row = recorded(slot);
        return "slot " + slot + " records " + (row == null ? "a step" : Slot.describe(row.kind(), row.name()))
                + ", but the code " + actual;
    }

    protected final Unwind suspend() {
        unwound = true;
        return new Unwind();
    }

    protected final Unwind park(String reason) {
        parked = new Ending.Parked(reason, null, -1);
        return suspend();
    }

    protected final void check() {
        if (unwound) {
            throw new Unwind();
        }
    }

    protected final Execution.Mode mode(int slot) {
        return Execution.Mode.of(slot, shieldedAt);
    }

    /** Assigns the next position to a call, checks the call against the journal, and returns its row or null. */
    private @Nullable Slot claim(HistoryEntry.Kind kind, String name) {
        check();
        matched = next;
        int slot = next++;
        Execution.Cut cut = execution().cut();
        // The run was cancelled while parked at this point. Its compensations cover only the earlier calls.
        if (cut != null && slot >= cut.from() && shieldedAt < 0) {
            throw park(CANCELLED_WHILE_PARKED);
        }
        Slot row = recorded(slot);
        if (row == null ? cancelledAt(slot, kind) : row.kind() == HistoryEntry.Kind.CANCEL && shieldedAt < 0) {
            matched = next;
            observations.cancelled(slot, slot);
            throw new CancelledException();
        }
        replaying &= row != null || slot < length();
        if (shieldedAt >= 0 && undone.madeStep()) {
            compensating(undone.report(shieldedAt));
        } else if (shieldedAt < 0 && (kind == HistoryEntry.Kind.ACTIVITY || kind == HistoryEntry.Kind.CHILD)) {
            observations.started(slot);
            undone.started(slot);
        }
        // Only an activity can be without a row while a later step has one, unless a retry has taken a step out.
        if (row == null
                && slot < length()
                && kind != HistoryEntry.Kind.ACTIVITY
                && execution().extras().round() == 0) {
            throw park("slot " + slot + " belongs to an unfinished activity, but the code calls "
                    + Slot.describe(kind, name));
        }
        if (row != null && (row.kind() != kind || !row.name().equals(name))) {
            throw park(difference(slot, "calls " + Slot.describe(kind, name)));
        }
        return row;
    }

    @Override
    public final Run run() {
        return run;
    }

    @Override
    public final boolean recordedByFirstVersion(String name) {
        check();
        Slot row = recorded(next);
        return row != null && row.name().equals(name) && row.arguments() == null;
    }

    /** Parks the run if the code that made a recorded call now passes other arguments. */
    private void compare(@Nullable Slot row, Bytes actual, RecordedArguments.Callee callee) {
        RecordedArguments recorded = row == null ? null : row.arguments();
        if (row == null || recorded == null || recorded.matches(actual, callee)) {
            return;
        }
        String difference = "slot " + (next - 1) + " records " + Slot.describe(row.kind(), row.name()) + " "
                + recorded.difference(actual, callee);
        if (recorded.madeBy(workflow)) {
            throw park(difference + ". The code has not changed, so it is not deterministic: look for a loop over an"
                    + " unordered collection, a setting, or state outside the workflow");
        }
        warn(difference);
    }

    /** Returns what the journal keeps of the arguments of an activity. */
    protected final RecordedArguments record(Bytes arguments) {
        return RecordedArguments.of(workflow, arguments);
    }

    @Override
    public final int activity(ActivityType type, Bytes arguments) {
        Slot row = claim(HistoryEntry.Kind.ACTIVITY, type.name());
        if (type.checksArguments()) {
            compare(row, arguments, type);
        }
        if (row == null && !execution().beforeCut(next - 1)) {
            row = repeat(next - 1, HistoryEntry.Kind.ACTIVITY, type.name(), arguments, type.checksArguments());
        }
        if ((row == null || !row.done()) && !execution().beforeCut(next - 1)) {
            begin(next - 1, type, arguments, row);
        }
        return accept();
    }

    @Override
    public final int awaitedActivity(ActivityType type, Bytes arguments) {
        // A job's only step is treated as pure: the job's end follows at once, and that entry commits the result.
        pureAt = type.options().pure() || workflow.job() ? next : -1;
        return activity(type, arguments);
    }

    /**
     * Returns whether the code may use a step's result before it commits. Only a directly awaited step qualifies,
     * because it has no task that an {@code any} could see.
     */
    protected final boolean mayRunAhead(int slot, String queue) {
        return slot == pureAt
                && (queue.isEmpty() || workflow.job())
                && slot >= length()
                && shieldedAt < 0
                && execution().cancel() == Execution.Cancel.NONE;
    }

    /** Counts the latest call as agreeing with the journal, and returns its position. */
    private int accept() {
        matched = next;
        return next - 1;
    }

    @Override
    public final int child(WorkflowType type, Bytes childInput) {
        Slot row = claim(HistoryEntry.Kind.CHILD, type.name());
        compare(row, childInput, type);
        if (row == null && repeat(next - 1, HistoryEntry.Kind.CHILD, type.name(), childInput, true) == null) {
            String queue = type.options().queue();
            add(new JournalCommand.StartChild(
                    next - 1,
                    type.name(),
                    Origin.Spec.of(type, childInput),
                    RecordedArguments.of(workflow, childInput),
                    queue.isEmpty() ? null : queue));
        }
        return accept();
    }

    private int schedule(HistoryEntry.Kind kind, String name, Bytes value, @Nullable Duration limit, boolean awaited) {
        int slot = next;
        if (claim(kind, name) == null) {
            long millis = limit == null ? -1 : limit.plusNanos(999_999).toMillis();
            JournalCommand.Wait then = awaited ? new JournalCommand.Wait(slot, mode(slot), busy()) : null;
            add(new JournalCommand.Schedule(slot, kind, name, value, millis, then));
        }
        return accept();
    }

    @Override
    public final int timer(Duration duration) {
        return schedule(HistoryEntry.Kind.TIMER, "", Bytes.EMPTY, duration, false);
    }

    /** Waits for a step on behalf of the code. */
    private Slot observe(int slot) {
        Slot known = replaying ? recorded(slot) : null;
        replaying = known != null && known.done() && (slot != resumesAt || next < length());
        Slot row = await(slot);
        if (shieldedAt < 0) {
            observations.awaited(slot, row, next);
            undone.awaited(slot, row.phase() == Slot.Phase.OK);
        }
        return row;
    }

    @Override
    public boolean replaying() {
        return replaying;
    }

    @Override
    public final Map<String, String> context() {
        return context;
    }

    @Override
    public final int compensation(boolean ofNext) {
        return ofNext ? undone.ofNext(next) : undone.ofLatest();
    }

    @Override
    public final void undoing(int number) {
        undone.begins(number);
    }

    @Override
    public final void threw(int slot) {
        retryPoint = observations.retryPoint(slot, next);
    }

    /** Returns what decides which steps a retry runs again, or null if that was not recorded. */
    public final Extras.@Nullable RetryPoint retryPoint() {
        return retryPoint;
    }

    @Override
    public final Result join(int slot) {
        check();
        if (execution().beforeCut(slot) && recorded(slot) == null) {
            // The activity had no outcome when its run was cancelled, and never gets one.
            return new Result(HistoryEntry.Outcome.CANCELLED, Bytes.EMPTY, null, 0, run.started(), false);
        }
        Slot row = observe(slot);
        // Parks, because the step failed only for lack of journal room, and the code must not act on that. A run that
        // is about to compensate goes on without the result.
        if (row.lackedRoom() && mode(slot) != Execution.Mode.DRAINING) {
            throw park(JournalTables.FULL_OF_RESULTS);
        }
        return row.result();
    }

    @Override
    public final Result sleep(Duration duration) {
        return join(schedule(HistoryEntry.Kind.TIMER, "", Bytes.EMPTY, duration, true));
    }

    @Override
    public final Result signal(String name, @Nullable Duration limit, Function<Bytes, @Nullable String> mismatch) {
        Duration left = limit;
        while (true) {
            int slot = schedule(HistoryEntry.Kind.SIGNAL, name, Bytes.EMPTY, left, true);
            Slot row = observe(slot);
            // Only the last step's signal can be set aside. If a later step exists, the code has acted on the value.
            boolean undecided = row.phase() == Slot.Phase.OK && slot == length() - 1;
            String reason = undecided ? mismatch.apply(row.value()) : null;
            if (reason != null) {
                setAside(slot, name, reason);
                row = await(slot);
            }
            if (row.phase() != Slot.Phase.FAILED) {
                return row.result();
            }
            left = left != null && row.deadline() != 0 ? row.timeLeft() : left;
        }
    }

    @Override
    public final Result any(List<Integer> slots) {
        int slot = schedule(HistoryEntry.Kind.ANY, Payloads.nameOf(slots), Payloads.ofSlots(slots), null, true);
        Result result = join(slot);
        if (result.outcome() == HistoryEntry.Outcome.OK && shieldedAt < 0) {
            int winner = Payloads.slots(result.value())[0];
            observations.won(winner, recorded(winner), slot);
        }
        return result;
    }

    /** Notes for a later retry that the code has cancelled a step. */
    protected final void withdrew(int slot) {
        if (shieldedAt < 0) {
            observations.withdrew(slot, next);
        }
    }

    @Override
    public final void shield() {
        check();
        Execution.Cut cut = execution().cut();
        if (retryPoint == null) {
            retryPoint = observations.pointOfCancellation(next);
        }
        if (cut != null) {
            next = cut.slot() + 1;
        }
        shieldedAt = next;
        compensating(undone.report(shieldedAt));
    }

    @Override
    public final void returned() {
        check();
        if (cancelledWhileParked()) {
            throw park(next < length() ? difference(firstUnreached(), "has ended") : CANCELLED_WHILE_PARKED);
        }
    }

    /**
     * Returns whether the run was cancelled while parked, so that it compensates from wherever its code stops.
     * Compensations that have begun are never begun again.
     */
    protected final boolean cancelledWhileParked() {
        Execution row = execution();
        return abandoned || row.cut() != null || (row.cancel() == Execution.Cancel.FORCED && !row.compensating());
    }

    /**
     * Returns whether the cancellation of a parked run is refused, as it could repeat a compensation under a new key.
     */
    public final boolean cancellationRefused() {
        return cancelledWhileParked()
                && execution().cut() == null
                && shieldedAt < 0
                && mayHaveUnrecordedCompensations();
    }

    /** Returns whether a leader below {@code Levels.EVICTION} may have begun compensations without recording that. */
    private boolean mayHaveUnrecordedCompensations() {
        // Command level 1 does not mark compensations, so any activity that the code has not reached may be one.
        if (IntStream.range(matched, length())
                .mapToObj(this::recorded)
                .anyMatch(row -> row != null && row.kind() == HistoryEntry.Kind.ACTIVITY && row.arguments() == null)) {
            return true;
        }
        // Levels 2 and 3 mark the first compensation only when it has an outcome. Unchanged code would reach it again,
        // so only changed code is at risk.
        Slot last = length() == 0 ? null : recorded(length() - 1);
        RecordedArguments made = last == null ? null : last.arguments();
        return last != null
                && last.phase() == Slot.Phase.FAILED
                && made != null
                && !made.madeBy(workflow)
                && precedesEvictionLevel.test(last.time());
    }

    @Override
    public final @Nullable String cancelInsteadOfParking() {
        Extras.Compensations begun = execution().extras().compensations();
        boolean stopped = shieldedAt < 0 && (!unwound || parked != null);
        if (stopped && execution().forcedToCompensate() && begun != null && undone.hasAll(begun)) {
            // The compensations continue at their recorded positions, and so keep their idempotency keys.
            next = begun.firstSlot();
            parked = null;
            unwound = false;
            return "cancelled";
        }
        if (!stopped || !cancelledWhileParked() || cancellationRefused()) {
            return null;
        }
        parked = null;
        if (execution().cut() == null) {
            cutAt(matched);
        }
        unwound = false;
        return Objects.requireNonNull(execution().cut()).describe();
    }

    /** Returns the number of steps that the code has made, which is the position of its next one. */
    protected final int calls() {
        return next;
    }

    @Override
    public Error stall(Unreadable data) {
        check();
        if (cancelledWhileParked() && shieldedAt < 0) {
            return park(CANCELLED_WHILE_PARKED);
        }
        unreadable = data;
        return stall(data.lacking() + ", which is not");
    }

    /** Returns the data that only a newer build can read, if the replay has stopped at some. */
    public final @Nullable Unreadable unreadable() {
        return unreadable;
    }
}
