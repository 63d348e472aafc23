package io.muster.service.workflow.internal.journal.worker;

import io.muster.CommandRejectedException;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.Tokens;
import io.muster.service.internal.Wakeup;
import io.muster.service.internal.builds.Definition;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.internal.problems.NewFailures;
import io.muster.service.internal.stalls.Outcomes;
import io.muster.service.queue.internal.Admission;
import io.muster.service.queue.internal.TicketTable;
import io.muster.service.sharding.internal.PartWorker;
import io.muster.service.sharding.internal.ShardLeader;
import io.muster.service.workflow.WorkflowParked;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.WorkflowMonitor;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.JournalEngine;
import io.muster.service.workflow.internal.journal.SensitiveFields;
import io.muster.service.workflow.internal.journal.replay.ReplaySteps;
import io.muster.service.workflow.internal.journal.replay.Unwind;
import io.muster.service.workflow.internal.journal.state.ClosedStore;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.Notice;
import io.muster.service.workflow.internal.journal.state.Origin;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.RunTickets;
import io.muster.service.workflow.internal.throttle.FairQueue;
import io.muster.spi.Tracer;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Gives a thread to each execution of one shard that can go on, while this node leads the shard. */
public final class JournalWorker implements PartWorker {
    private static final int THREADS_MAX = 512;

    private final JournalEngine engine;
    private final ClosedStore store;
    private final ShardLeader<JournalState, JournalCommand, JournalReply> leader;
    private final Map<Long, Live> live = new HashMap<>();
    private final FairQueue<Notice.Ready> queued = new FairQueue<>();
    /**
     * For each run, how many of its activities wait for a Muster service. Such runs do not count against the thread
     * limit, because they may be waiting for a queued run.
     */
    private final Map<Long, Integer> blocked = new HashMap<>();

    private final ResidentRuns residents;
    private final RunSpace space;
    private final UnrunnableRuns unrunnable;
    private final LossLog losses;
    private final Outcomes outcomes;
    private volatile int reportedFields;

    private record Live(String type, Wakeup wakeup) {}

    private record Found(RunKey key, Execution execution) {}

    /** Creates the worker of one leader. */
    public JournalWorker(
            JournalEngine engine,
            ClosedStore store,
            ShardLeader<JournalState, JournalCommand, JournalReply> leader,
            Outcomes outcomes) {
        this.outcomes = outcomes;
        this.engine = engine;
        this.residents = new ResidentRuns(NodeInternals.of(leader.node()).heap());
        this.space = new RunSpace(
                NodeInternals.of(leader.node()).heap(), leader.shard().name(), leader.shardCount());
        this.store = store;
        this.leader = leader;
        this.unrunnable = new UnrunnableRuns(
                engine.catalog(), leader.node().host(), leader.shard().name());
        this.losses = new LossLog(leader.node().telemetry(), Tokens.timeOf(leader.token()));
        leader.watchStalls(FailingSteps::find);
    }

    /** Returns the time since an activity of a workflow has last succeeded. */
    Duration sinceSuccess(String type, String activity) {
        return Duration.ofMillis(LogClock.now(leader.node().host()).toEpochMilli()
                - outcomes.lastSuccess(new Outcomes.Kind(type, activity)));
    }

    JournalEngine engine() {
        return engine;
    }

    ShardLeader<JournalState, JournalCommand, JournalReply> leader() {
        return leader;
    }

    @Override
    public void notice(Object notice) {
        switch ((Notice) notice) {
            case Notice.Ready ready -> offer(ready);
            case Notice.Started started -> engine.telemetry().started(started.type());
            case Notice.Closed closed -> report(closed);
            case Notice.CancelledAgain again ->
                engine.catalog()
                        .monitor()
                        .cancelledAgain(again.key().type(), again.key().key());
            case Notice.TimeIgnored(RunKey key, long wanted, boolean ended) ->
                engine.catalog().monitor().timeIgnored(key.type(), key.key(), wanted, ended);
            case Notice.Large(RunKey key) -> {
                String journal = ServiceCodes.JOURNAL_HALF_FULL + " the journal of ";
                String full = " is half full; it is parked at " + JournalTables.SLOTS_MAX
                        + " steps or 4 MiB. Call continueAsNew";
                Driver.LOG.log(Level.WARNING, journal + "workflow " + key + full);
                engine.catalog().monitor().listWarning(key.type(), journal + "an execution" + full);
            }
        }
    }

    private void report(Notice.Closed closed) {
        RunKey key = closed.key();
        WorkflowMonitor monitor = engine.catalog().monitor();
        engine.telemetry().closed(key.type(), closed.state());
        if (closed.rejected()) {
            engine.telemetry().rejected(key.type());
        } else if (closed.state() == WorkflowState.FAILED) {
            NewFailures.counter(leader.node()).increment();
        }
        if (closed.state() == WorkflowState.FAILED) {
            monitor.executionFailed(key.type(), key.key(), closed.failure(), closed.fault());
        }
        if (!closed.unread().isEmpty()) {
            monitor.signalsUnread(key.type(), key.key(), closed.unread());
        }
    }

    @Override
    public void scan() {
        synchronized (this) {
            space.onScan();
        }
        store.allowance()
                .filter(bytes -> !bytes.equals(
                        leader.read(state -> state.tables().allowance.value())))
                .ifPresent(
                        bytes -> leader.start("muster-workflow", () -> leader.write(new JournalCommand.Allow(bytes))));
        leader.read(state -> state.tables().running((key, run) -> !awaitsCode(state.tables(), key, run)))
                .forEach(this::offer);
        var _ = leader.read(state -> unrunnable.reportIdle(state.tables()));
        losses.update(leader.read(state -> state.tables().losses.all()));
        if (!leader.isPaused() && engine.sql().compare(leader.rewind())) {
            sweep();
        }
    }

    private void sweep() {
        AtomicReference<@Nullable Set<String>> open = new AtomicReference<>();
        engine.sql().sweep(leader.shard().name(), ActivityRun.SQL_PREFIX, step -> {
            // The swept rows are days old, so one read of the open runs serves the whole sweep.
            Set<String> runs = open.updateAndGet(known ->
                    known != null ? known : leader.read(state -> state.tables().unsettledRunNames()));
            String run = step.substring(ActivityRun.SQL_PREFIX.length(), step.lastIndexOf(':'));
            return runs == null || runs.contains(run) || !leader.active();
        });
    }

    /** Returns whether this leader has already recorded that it lacks the code of a run, and still does. */
    private boolean awaitsCode(JournalTables tables, RunKey key, Execution run) {
        boolean awaits = run.token() == leader.token()
                && !run.stall().isEmpty()
                && engine.catalog().workflow(key.type()) == null;
        if (awaits) {
            unrunnable.reportLackOfCode(tables, key, run);
        }
        return awaits && !unrunnable.endsWithoutCode(tables, key, run);
    }

    /** Tells the shard which fields no node may show, before it stores a value that has one. */
    void reportSensitiveFields() throws InterruptedException {
        Set<String> known = engine.catalog().payloads().sensitiveFields();
        if (known.size() > reportedFields) {
            List<String> fields = List.copyOf(known);
            for (JournalCommand.Mask mask : SensitiveFields.missing(
                    fields, leader.read(state -> state.tables().attachments.sensitive()))) {
                leader.write(mask);
            }
            reportedFields = fields.size();
        }
    }

    /** If the permit is from a rate-limited queue, tells the queue asynchronously that its holder begins. */
    void reportBegun(TicketTable.@Nullable Ticket ticket) {
        if (ticket != null && ticket.phase() == TicketTable.Phase.GRANTED_RATED) {
            leader.startHelper("muster-queue", () -> leader.write(new JournalCommand.Begun(ticket.id())));
        }
    }

    private synchronized void offer(Notice.Ready ready) {
        Live run = live.get(ready.serial());
        if (run != null) {
            run.wakeup().signal();
        } else if (!engine.catalog().held() && !leader.isPaused()) {
            queued.add(ready.type(), ready);
            startQueued();
        }
    }

    /** Counts the begin or the end of an activity's wait for a service. */
    synchronized void blocked(long serial, boolean begins) {
        countThread(serial, -1);
        blocked.merge(serial, begins ? 1 : -1, Integer::sum);
        blocked.remove(serial, 0);
        countThread(serial, 1);
        startQueued();
    }

    /** Changes the share of a run's type, if the run counts against the thread limit. */
    private void countThread(long serial, int change) {
        Live run = live.get(serial);
        if (run != null && !blocked.containsKey(serial)) {
            queued.count(run.type(), change);
        }
    }

    private void startQueued() {
        while (queued.size() > 0 && space.hasRoom(live.size() - blocked.size())) {
            Notice.Ready next = queued.poll(THREADS_MAX - live.size() + blocked.size());
            if (next == null) {
                return;
            }
            Wakeup wakeup = new Wakeup(leader.node().host());
            if (leader.start("muster-workflow", () -> serve(next, wakeup))) {
                live.put(next.serial(), new Live(next.type(), wakeup));
                countThread(next.serial(), 1);
                space.onStarted(next.serial());
            }
        }
    }

    /** Returns whether a waiting run may keep its thread for a moment, which saves a replay. */
    boolean mayLinger() {
        synchronized (this) {
            if (live.size() > THREADS_MAX / 2) {
                return false;
            }
        }
        return leader.accepting();
    }

    /** Returns whether a waiting run may keep its thread for a long wait, because its journal is costly to replay. */
    boolean mayStay(Execution run) {
        return leader.accepting() && residents.keep(run.serial(), run.length(), run.bytes());
    }

    private @Nullable Found runnable(long serial) {
        return leader.<@Nullable Found>read(state -> {
            RunKey key = state.tables().keyOf(serial);
            Execution run = state.tables().run(serial);
            return key != null && run != null && run.state() == WorkflowState.RUNNING ? new Found(key, run) : null;
        });
    }

    private void serve(Notice.Ready ready, Wakeup wakeup) throws InterruptedException {
        long serial = ready.serial();
        boolean replayed;
        try {
            Found found = runnable(serial);
            onRead(serial, found);
            replayed = found == null || take(found.key(), found.execution(), wakeup);
        } finally {
            synchronized (this) {
                countThread(serial, -1);
                live.remove(serial);
                space.onEnded(serial);
                startQueued();
            }
        }
        // Offers the run again, because a notice that came while its thread was unwinding has started no replay.
        if (replayed && leader.accepting() && runnable(serial) != null) {
            offer(ready);
        }
    }

    private synchronized void onRead(long serial, @Nullable Found found) {
        Execution run = found == null ? null : found.execution();
        space.onRead(serial, run == null ? 0 : run.origin().spec().input().size() + run.bytes());
        startQueued();
    }

    private Optional<ShardLeader.Permit> admit(RunKey key, Execution run) throws InterruptedException {
        return leader.admit(Long.toString(run.serial()), leader.track(FailingSteps.kindOf(run), key.type()), key.key());
    }

    /** Replays a run, or returns false if this node cannot. */
    private boolean take(RunKey key, Execution run, Wakeup wakeup) throws InterruptedException {
        WorkflowType type = engine.catalog().workflow(key.type());
        int version = run.origin().spec().version();
        if (type == null
                || type.options().version() < version
                || !engine.verifier().admits(key.type())) {
            awaitCode(key, run, type);
            return false;
        }
        boolean inherited = run.token() != leader.token();
        Optional<ShardLeader.Permit> permit = inherited ? admit(key, run) : Optional.empty();
        RunWriter writer = new RunWriter(this, run, permit.orElse(null));
        Admission admission = run.extras().given().admission();
        if (admission != null && admission.scope() == Admission.Scope.EXECUTION) {
            reportBegun(leader.<TicketTable.@Nullable Ticket>read(
                    state -> state.tickets().find(run.serial(), RunTickets.EXECUTION)));
        }
        LiveSteps steps = new LiveSteps(this, type, key, run, writer, wakeup);
        if (unrunnable.cancelled(key, run)) {
            steps.abandon();
        }
        try {
            Ending ending = inherited && permit.isEmpty()
                    ? new Ending.Parked(
                            ShardLeader.ATTEMPTS_MAX + " nodes in a row stopped while they ran its next step", null, -1)
                    : replay(key, run, steps);
            if (ending instanceof Ending.Parked parked && steps.mismatched() && awaitsNewerCode(key, run, parked)) {
                return false;
            }
            Unreadable unreadable = steps.unreadable();
            if (unreadable != null) {
                unrunnable.report(key, unreadable.need(), unreadable.lacking());
                leaveQueues(run);
                ending = unrunnable.blocksScheduleForGood(key, run) ? failed(unreadable.getMessage()) : null;
            } else if (ending instanceof Ending.Parked && UnrunnableRuns.blocksSchedule(run)) {
                // A scheduled run with an undecodable input fails instead. Parking it would stop its schedule, although
                // later runs may have another input.
                ending = type.misfit(Objects.requireNonNull(run.runInput()))
                        .map(JournalWorker::failed)
                        .orElse(ending);
            }
            if (ending instanceof Ending.Parked parked && steps.cancellationRefused()) {
                ending = new Ending.Parked(
                        ReplaySteps.CANCELLATION_REFUSED + parked.reason(), parked.cause(), parked.retry());
            }
            if (ending != null) {
                steps.handOverValues();
                writer.endsAt(steps.retryPoint());
                finish(type, key, ending, writer);
            }
        } finally {
            writer.releasePermit();
            residents.release(run.serial());
        }
        return !steps.stalled();
    }

    private static boolean hasFailed(@Nullable Ending ending) {
        return ending instanceof Ending.Closed closed && closed.state() == WorkflowState.FAILED;
    }

    private void awaitCode(RunKey key, Execution run, @Nullable WorkflowType type) throws InterruptedException {
        int version = run.origin().spec().version();
        String stall = "a leader that can run version " + version + " of this workflow; node '"
                + leader.node().id() + "' "
                + (type == null
                        ? "lacks it"
                        : type.options().version() < version ? "has an older one" : "has not verified its code");
        boolean ends = leader.read(state -> {
            if (type == null || type.options().version() < version) {
                unrunnable.reportLackOfCode(state.tables(), key, run);
            }
            return unrunnable.endsWithoutCode(state.tables(), key, run);
        });
        if (ends) {
            String text = "cancelled; no node has its code, so no compensation has run";
            new RunWriter(this, run, null)
                    .write(new JournalCommand.End(WorkflowState.CANCELLED, Bytes.EMPTY, text, null, false, null));
        } else {
            letWait(run, stall);
        }
    }

    private static Ending failed(String reason) {
        return new Ending.Closed(WorkflowState.FAILED, Bytes.EMPTY, reason, null);
    }

    /** Lets a run wait instead of parking it, if a newer build may have written the steps that this one lacks. */
    private boolean awaitsNewerCode(RunKey key, Execution run, Ending.Parked parked) throws InterruptedException {
        Definition need = engine.catalog()
                .waiting()
                .builds()
                .newer(Definition.workflow(key.type(), 0))
                .orElse(null);
        if (need == null || unrunnable.cancelled(key, run)) {
            return false;
        }
        String lacking = "a newer build of '" + key.type() + "': " + Names.shown(parked.reason(), Fault.TEXT_MAX);
        unrunnable.report(key, need, lacking);
        letWait(run, lacking);
        return true;
    }

    private void letWait(Execution run, String stall) throws InterruptedException {
        if (!stall.equals(run.stall())) {
            new RunWriter(this, run, null).write(new JournalCommand.Note(stall));
        }
        leaveQueues(run);
    }

    private void leaveQueues(Execution run) throws InterruptedException {
        if (leader.read(state -> state.tickets().of(run.serial())).stream()
                .anyMatch(ticket -> ticket.id().step() != RunTickets.EXECUTION)) {
            new RunWriter(this, run, null).write(new JournalCommand.LeaveQueues());
        }
    }

    private @Nullable Ending replay(RunKey key, Execution run, LiveSteps steps) throws InterruptedException {
        engine.telemetry().replayed(run.length());
        Tracer.Span span = engine.telemetry().replay(key, run);
        Runnable deactivate = span.activate();
        Ending ending = null;
        try {
            ending = steps.replay(leader.node().host());
            steps.drain();
            return ending;
        } catch (Unwind terminated) {
            return null;
        } finally {
            deactivate.run();
            span.end(
                    ending instanceof Ending.Parked parked
                            ? parked.reason()
                            : ending instanceof Ending.Closed closed && closed.state() == WorkflowState.FAILED
                                    ? closed.failure()
                                    : null);
        }
    }

    private void finish(WorkflowType type, RunKey key, Ending ending, RunWriter writer) throws InterruptedException {
        JournalCommand.Progress progress = switch (ending) {
            case Ending.Closed end ->
                new JournalCommand.End(
                        end.state(),
                        end.result(),
                        end.failure(),
                        end.fault(),
                        end.rejected(),
                        hasFailed(end) ? engine.failureJobOf(key.type()) : null);
            case Ending.Continued next -> new JournalCommand.Continue(Origin.Spec.of(type, next.input()));
            case Ending.Parked parked ->
                new JournalCommand.Park(
                        Names.shown(parked.reason(), 2 * Fault.TEXT_MAX),
                        parked.retry(),
                        parked.cause() == null ? null : Fault.detailed(parked.cause()));
        };
        try {
            if (writer.write(progress) && ending instanceof Ending.Parked parked) {
                engine.telemetry().parked(key.type());
                NewFailures.counter(leader.node()).increment();
                engine.catalog().parked(new WorkflowParked(key.type(), key.key(), parked.reason()), parked.cause());
            }
        } catch (CommandRejectedException e) {
            if (ending instanceof Ending.Parked) {
                throw e;
            }
            finish(type, key, new Ending.Parked("its end was refused: " + e.getMessage(), e, -1), writer);
        }
    }
}
