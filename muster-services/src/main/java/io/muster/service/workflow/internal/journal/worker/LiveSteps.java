package io.muster.service.workflow.internal.journal.worker;

import io.muster.CommandRejectedException;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.Wakeup;
import io.muster.service.queue.internal.TicketTable;
import io.muster.service.sharding.internal.ShardLeader;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowMonitor;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.replay.ReplaySteps;
import io.muster.service.workflow.internal.journal.replay.Unwind;
import io.muster.service.workflow.internal.journal.state.Attachments;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.Extras;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.Origin;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replays one run on the leader, and continues it. Only the run's thread uses this class; it starts a thread for each
 * attempt at an activity, and watches their timeouts while it waits.
 */
final class LiveSteps extends ReplaySteps {
    /** How long a thread waits for timers, signals or children before it is unwound. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    /** How long a new status or published value waits for another command to carry it, before it is written alone. */
    private static final Duration STATUS_DELAY = Duration.ofMillis(100);

    private final JournalWorker worker;
    private final ShardLeader<JournalState, JournalCommand, JournalReply> leader;
    private final Host host;
    private final RunKey key;
    private final Origin origin;
    private final RunWriter writer;
    private final Wakeup wakeup;
    private final Map<Integer, Call> open = new HashMap<>();
    private final Set<Integer> unstarted = new TreeSet<>();
    private final RunningAttempts running = new RunningAttempts();
    /** The steps that the code has withdrawn, and whose withdrawal is not yet in the journal. */
    private final Set<Integer> withdrawn = new TreeSet<>();

    /** The values that the code has published in this replay, until the writer has them. */
    private final Map<String, Bytes> published = new HashMap<>();

    /** The {@code nanoTime} at which pending published values are written in a command of their own. */
    private long valuesDue;

    private long nextPermitNote;

    private Execution execution;
    private @Nullable FormerStepMatcher former;
    /** Whether this replay is past the point that any earlier leader reached, so none began its next activity. */
    private boolean ahead;

    /** Whether the current pass of {@code await} has queued an attempt, so that the journal must be read again. */
    private boolean enqueued;

    private boolean stalled;
    private boolean warned;

    /** The cached result of the latest journal read. It is cleared when this thread writes or waits. */
    private @Nullable RunView latest;

    private record Call(ActivityType type, Bytes arguments) {}

    LiveSteps(
            JournalWorker worker,
            WorkflowType workflow,
            RunKey key,
            Execution execution,
            RunWriter writer,
            Wakeup wakeup) {
        super(workflow, key, execution, worker.leader()::precedesEvictionLevel);
        this.worker = worker;
        this.leader = worker.leader();
        this.host = leader.node().host();
        this.key = key;
        this.origin = execution.origin();
        this.execution = execution;
        this.writer = writer;
        this.wakeup = wakeup;
        this.ahead = origin.token() == leader.token();
        this.nextPermitNote = host.nanoTime();
    }

    /**
     * Reads the shard, and repeats a refused read while this node leads. Suspending instead would lose track of the
     * running attempts, and the next replay would start them again or cancel their steps.
     */
    private <T> @Nullable T readState(Function<JournalTables, @Nullable T> query) {
        while (true) {
            try {
                return leader.<@Nullable T>read(state -> query.apply(state.tables()));
            } catch (MusterException e) {
                Driver.LOG.log(Level.DEBUG, () -> "workflow " + key + " reads again after " + e.getMessage());
                pause(Driver.AFTER_REFUSAL);
            }
        }
    }

    private RunView look(int slot) {
        if (latest != null && latest.showsDone(slot) && calls() < length() && running.isEmpty()) {
            return latest;
        }
        RunView view = readState(tables -> RunView.of(tables, origin.serial(), slot));
        if (view == null || view.execution().state().closed()) {
            running.abort();
            throw suspend();
        }
        execution = view.execution();
        latest = view;
        return view;
    }

    @Override
    protected Execution execution() {
        return execution;
    }

    @Override
    protected @Nullable Slot repeat(int slot, HistoryEntry.Kind kind, String name, Bytes arguments, boolean checked) {
        if (execution.extras().round() == 0 || mode(slot) != Execution.Mode.CANCELLABLE) {
            return null;
        }
        if (former == null) {
            former = new FormerStepMatcher(
                    Objects.requireNonNull(readState(tables -> tables.attachments.former.of(key))));
        }
        var call = new FormerStepMatcher.Made(slot, kind, name, record(arguments), arguments, checked);
        former.take(call, execution.extras().mayHaveBegun(slot)).ifPresent(this::write);
        return recorded(slot);
    }

    private WorkflowMonitor monitor() {
        return worker.engine().catalog().monitor();
    }

    @Override
    protected void warn(String difference) {
        if (!warned) {
            warned = true;
            monitor().argumentsChanged(key.type(), key.key(), difference);
        }
    }

    @Override
    protected void setAside(int slot, String signal, String reason) {
        add(new JournalCommand.SetAside(slot, reason));
        monitor().signalSetAside(key.type(), key.key(), signal, reason);
    }

    @Override
    protected void cutAt(int calls) {
        unstarted.clear();
        withdrawn.clear();
        awaitAttempts();
        running.forgetRefusals();
        write(new JournalCommand.CancelParked(calls));
        look(0);
    }

    @Override
    protected void compensating(Extras.Compensations compensations) {
        writer.compensating(compensations);
    }

    @Override
    public void withdraw(int slot) {
        check();
        withdrew(slot);
        withdrawn.add(slot);
        recordWithdrawals(List.of(slot));
    }

    /**
     * Writes the withdrawal of steps. A step whose attempt runs, or may have been begun by an earlier leader, stays
     * open until it has an outcome.
     */
    private void recordWithdrawals(List<Integer> slots) {
        if (calls() < length()) {
            return;
        }
        for (int slot : slots) {
            Slot row = running.contains(slot) ? null : recorded(slot);
            if (row != null && !row.mayHaveBegun(leader.token())) {
                withdrawn.remove(slot);
                if (!row.done() && row.mark() != Slot.Mark.CANCEL_SENT) {
                    write(new JournalCommand.Withdraw(slot));
                }
            }
        }
    }

    @Override
    protected @Nullable Slot recorded(int slot) {
        return look(slot).slot();
    }

    @Override
    protected boolean cancelledAt(int slot, HistoryEntry.Kind kind) {
        if (slot < length()) {
            return false;
        }
        boolean notBegun = ahead || kind != HistoryEntry.Kind.ACTIVITY;
        if (!notBegun && cancelledWhileParked() && mode(slot) == Execution.Mode.CANCELLABLE) {
            // The activity may be the one that crashes the JVM, so it does not run again.
            throw park(CANCELLED_WHILE_PARKED);
        }
        if (execution.cancel().pending() && mode(slot) == Execution.Mode.CANCELLABLE && notBegun) {
            add(new JournalCommand.Schedule(slot, HistoryEntry.Kind.CANCEL, "", Bytes.EMPTY, -1, null));
            return true;
        }
        String full = execution.lackOfRoom(slot, mode(slot) == Execution.Mode.SHIELDED);
        if (full != null) {
            throw park(full);
        }
        return false;
    }

    @Override
    protected void begin(int slot, ActivityType type, Bytes arguments, @Nullable Slot row) {
        open.put(slot, new Call(type, arguments));
        if (row == null) {
            unstarted.add(slot);
        }
        // Until the whole journal has matched, no activity may have an effect.
        if (calls() >= length()) {
            startUnstarted();
        }
    }

    private void startUnstarted() {
        unstarted.forEach(slot -> start(slot, null));
        unstarted.clear();
    }

    private void start(int slot, @Nullable Slot row) {
        Call call = open.get(slot);
        if (call == null) {
            throw park(difference(slot, "waits before it reaches that slot"));
        }
        String queue = execution.queueOf(call.type());
        TicketTable.Ticket ticket =
                queue.isEmpty() ? null : readState(tables -> tables.tickets.find(origin.serial(), slot));
        if (!queue.isEmpty() && (ticket == null || !ticket.admits(leader.token()))) {
            write(new JournalCommand.Enqueue(slot, call.type().name(), queue, record(call.arguments())));
            enqueued = true;
            return;
        }
        Attachments.Checkpoint checkpoint = latest != null && latest.position() == slot && !latest.checkpointed()
                ? null
                : readState(tables -> tables.attachments.checkpoints.find(new Slot.Key(origin.serial(), slot)));
        boolean pure = row == null && mayRunAhead(slot, queue);
        if (writer.beginsCompensations() || (!pure && !writer.held().isEmpty())) {
            write(new JournalCommand.Unchanged());
        }
        ActivityRun.Step step = new ActivityRun.Step(
                key,
                execution,
                slot,
                call.type(),
                record(call.arguments()),
                row,
                checkpoint == null ? null : checkpoint.value(),
                ticket,
                pure);
        ActivityRun activity = new ActivityRun(worker, writer, wakeup, step);
        if (!leader.start("muster-activity", () -> activity.run(call.arguments()))) {
            throw suspend();
        }
        running.put(slot, activity);
    }

    @Override
    protected void add(JournalCommand.Progress step) {
        String lacking = worker.engine().room().lacking(execution, step);
        if (lacking != null && !writer.beginsCompensations()) {
            throw stall(lacking);
        }
        handOverValues();
        startUnstarted();
        write(step);
    }

    private void write(JournalCommand.Progress step) {
        latest = null;
        try {
            if (!writer.write(step)) {
                running.abort();
                throw suspend();
            }
        } catch (InterruptedException e) {
            throw suspend();
        } catch (CommandRejectedException e) {
            throw park("a step was refused: " + e.getMessage());
        }
    }

    @Override
    protected boolean busy() {
        return !running.isEmpty() || !unstarted.isEmpty();
    }

    @Override
    protected Slot await(int slot) {
        handOverValues();
        if (writer.hasValues() && !Waits.left(host, valuesDue).isPositive()) {
            // Writes the published values now. Activity outcomes do not carry them, and a series of short activities
            // writes nothing else.
            write(new JournalCommand.Unchanged());
        }
        awaitLoneAttempt(slot);
        long statusDue = Waits.deadline(host, STATUS_DELAY);
        long lingerEnd = Waits.deadline(host, LINGER);
        while (true) {
            // Runs before the journal is read, so that the read shows the outcome of every finished attempt.
            Duration pause = supervise();
            recordWithdrawals(List.copyOf(withdrawn));
            RunView view = look(slot);
            Slot row = view.slot() != null ? view.slot() : running.held(slot);
            if (row != null && row.done()) {
                open.remove(slot);
                running.remove(slot);
                ahead |= row.token() == leader.token();
                return row;
            }
            String refused = running.refusalFor(slot);
            if (refused != null) {
                throw park(refused);
            }
            enqueued = false;
            startDue(slot, view);
            if (enqueued) {
                continue;
            }
            notePermitWait();
            boolean idle = execution.state() == WorkflowState.WAITING;
            Execution.Await wanted = new Execution.Await(slot, mode(slot));
            if (row == null && !running.contains(slot)) {
                // The attempt ended without an entry, because this leader or its node is ending.
                throw suspend();
            } else if (!running.contains(slot) && (!wanted.equals(execution.await()) || (!busy() && !idle))) {
                add(new JournalCommand.Wait(slot, mode(slot), busy()));
                lingerEnd = Waits.deadline(host, LINGER);
            } else if (idle) {
                linger(Waits.left(host, lingerEnd));
            } else if (!writer.statusChanged()) {
                pause(pause);
            } else if (Waits.left(host, statusDue).isPositive()) {
                pause(Waits.min(pause, Waits.left(host, statusDue)));
            } else {
                add(new JournalCommand.Note(execution.stall()));
            }
        }
    }

    /**
     * Sets or clears the note that attempts wait for a permit. It writes at most once a second, because every outcome
     * clears the note again.
     */
    private void notePermitWait() {
        if (Waits.left(host, nextPermitNote).isPositive()) {
            return;
        }
        nextPermitNote = Waits.deadline(host, Driver.IDLE);
        boolean waiting = running.waitForPermit();
        if (waiting == execution.stall().isEmpty()) {
            String text = monitor().permits().describeWait(leader.node().id());
            if (waiting || execution.stall().equals(text)) {
                write(new JournalCommand.Queued(waiting ? text : ""));
            }
        }
    }

    /** If only one attempt runs, waits for its end or a notice. Reading the journal earlier would be useless. */
    private void awaitLoneAttempt(int slot) {
        boolean lone = open.size() == 1 && withdrawn.isEmpty();
        if (lone && execution.stall().isEmpty() && running.contains(slot) && !writer.statusChanged()) {
            Duration limit = supervise();
            if (!running.isEmpty()) {
                pause(limit);
            }
        }
    }

    private void startDue(int awaited, RunView view) {
        // Waiting before the end of the journal is a mismatch, unless the step is a resumed compensation.
        if (calls() < length() && (view.slot() == null || mode(awaited) != Execution.Mode.SHIELDED)) {
            throw park(difference(firstUnreached(), "waits for slot " + awaited));
        }
        startUnstarted();
        view.due().forEach((slot, row) -> {
            boolean givenUp = withdrawn.contains(slot) && !row.mayHaveBegun(leader.token());
            if (!running.contains(slot) && !running.refused(slot) && !givenUp) {
                start(slot, row);
            }
        });
    }

    private void linger(Duration left) {
        if (left.isPositive() && worker.mayLinger()) {
            pause(left);
        } else if (worker.mayStay(execution)) {
            writer.releasePermit();
            pause(LINGER);
        } else {
            throw suspend();
        }
    }

    private void pause(Duration limit) {
        latest = null;
        try {
            wakeup.await(limit);
        } catch (InterruptedException e) {
            Driver.LOG.log(Level.TRACE, "the wait of a workflow was interrupted");
        }
        if (!leader.active()) {
            throw suspend();
        }
    }

    private Duration supervise() {
        try {
            return running.supervise();
        } catch (InterruptedException e) {
            throw suspend();
        }
    }

    private void awaitAttempts() {
        for (Duration pause = supervise(); !running.isEmpty(); pause = supervise()) {
            look(0);
            pause(pause);
        }
    }

    /** Waits for the running attempts, so that a later replay does not start one that is still running. */
    void drain() throws InterruptedException {
        try {
            awaitAttempts();
        } catch (Unwind e) {
            if (!leader.active()) {
                throw new InterruptedException(
                        "this node no longer leads " + leader.shard().name());
            }
        }
    }

    @Override
    public void status(String text) {
        check();
        writer.status(text);
    }

    @Override
    public void publish(String name, Bytes value) {
        check();
        published.put(name, value);
    }

    /** Passes published values to the writer once the replay has caught up, so old values never reappear. */
    void handOverValues() {
        if (!replaying() && !published.isEmpty()) {
            valuesDue = writer.hasValues() ? valuesDue : Waits.deadline(host, STATUS_DELAY);
            published.forEach(writer::publish);
            published.clear();
        }
    }

    @Override
    public void answer(String request, WorkflowEngine.Answer answer) {
        check();
        Attachments.Request row = readState(tables -> tables.attachments.request(key, request));
        if (row != null && row.answer() == null) {
            handOverValues();
            write(new JournalCommand.Answer(request, answer));
        }
    }

    @Override
    public Error stall(String lacking) {
        check();
        stalled = true;
        String text = lacking + " on node '" + leader.node().id() + "'";
        if (!text.equals(execution.stall())) {
            // Drops the unstarted activities, because none may start before the code has matched the whole journal.
            unstarted.clear();
            add(new JournalCommand.Note(text));
        }
        return suspend();
    }

    /** Returns whether the replay has stopped because this node lacks something, so repeating it now is useless. */
    boolean stalled() {
        return stalled;
    }
}
