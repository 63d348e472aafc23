package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Names;
import io.muster.service.internal.Timers;
import io.muster.service.internal.stalls.Outcomes;
import io.muster.service.queue.internal.Grant;
import io.muster.service.queue.internal.TicketTable;
import io.muster.service.sharding.internal.Expiring;
import io.muster.service.sharding.internal.FinishedWork;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.PartLogic;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardLayout;
import io.muster.service.sharding.internal.ShardPart;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the workflow commands of one shard. It finds the execution, and a {@link Transition} changes it. */
public final class JournalState implements PartLogic<JournalCommand, JournalReply>, TicketTable.Owner {
    /** Identifies this shard part for clients and workers. Shards use {@link #part}, with their node's store. */
    public static final ShardPart<JournalState, JournalCommand, JournalReply> PART =
            part(new ClosedStore(), ScheduleRef.Sender.NONE);

    private static final int DROPS_PER_ENTRY = 64;
    private static final String TOO_MANY_FORMER_STEPS =
            "has too many steps from earlier retries that its code no longer makes: restart it, or"
                    + " retry it anew from its first step";

    private static final List<WorkflowState> OPEN =
            Stream.of(WorkflowState.values()).filter(state -> !state.closed()).toList();

    private final JournalTables tables;
    private final Eviction eviction;
    private final IntSupplier level;

    private JournalState(PartTables declared, ClosedStore store, ScheduleRef.Sender schedules, Outcomes outcomes) {
        tables = new JournalTables(declared, store, schedules, outcomes);
        level = declared::level;
        eviction = new Eviction(tables, level);
    }

    /** Returns the part with a record of outcomes that no other shard part shares. */
    public static ShardPart<JournalState, JournalCommand, JournalReply> part(
            ClosedStore store, ScheduleRef.Sender schedules) {
        return part(store, schedules, new Outcomes());
    }

    /** Returns the part of a node's shards that has the workflows. */
    public static ShardPart<JournalState, JournalCommand, JournalReply> part(
            ClosedStore store, ScheduleRef.Sender schedules, Outcomes outcomes) {
        return ShardPart.of(
                "workflow",
                JournalCommand.class,
                JournalReply.class,
                declared -> new JournalState(declared, store, schedules, outcomes));
    }

    /** Returns the tables. Only apply may change them. */
    public JournalTables tables() {
        return tables;
    }

    @Override
    public FinishedWork finished() {
        return eviction;
    }

    @Override
    public List<Expiring> expiring(long now, boolean keepsResults) {
        return eviction.expiring(now, keepsResults);
    }

    @Override
    public void reachedEvictionLevel() {
        tables.attachments.removeOrphans(tables);
    }

    @Override
    public boolean hasEnded(String work) {
        Execution run = tables.run(Long.parseLong(work));
        return run == null || run.state().closed();
    }

    @Override
    public TicketTable tickets() {
        return tables.tickets;
    }

    @Override
    public boolean isRefusal(Bytes reply) {
        try {
            return Objects.requireNonNull(PART.replies().decode(reply.array())).status() != JournalReply.Status.OK;
        } catch (MalformedValueException ofAnotherPart) {
            return false;
        }
    }

    @Override
    public JournalReply apply(JournalCommand command, PartContext<JournalCommand> context) {
        return BoundRun.isReplaced(tables, context) ? JournalReply.REPLACED : execute(command, context);
    }

    private JournalReply execute(JournalCommand command, PartContext<JournalCommand> context) {
        JournalReply reply = switch (command) {
            case JournalCommand.Advance advance ->
                change(tables.keyOf(advance.serial()), context, run -> run.advance(advance));
            case JournalCommand.Start start -> startForCaller(start, context);
            case JournalCommand.StartOnce once -> startOnce(once, context);
            case JournalCommand.StartAll all -> startAll(all, context);
            case JournalCommand.Granted granted -> granted(granted, context);
            case JournalCommand.Begun begun -> {
                tables.tickets.begun(begun.ticket(), context);
                yield JournalReply.OK;
            }
            case JournalCommand.Signal signal -> signal(signal, context);
            case JournalCommand.Cancel cancel -> edit(cancel.key(), context, run -> new RunCancellation(run).cancel());
            case JournalCommand.Terminate end -> change(end.key(), context, run -> run.terminate(end.reason()));
            case JournalCommand.Resume resume -> edit(resume.key(), context, RunEdit::resume);
            case JournalCommand.ChildEnded child ->
                edit(tables.keyOf(child.serial()), context, run -> new RunChildren(run).ended(child));
            case JournalCommand.FindChild find -> findChild(find, context);
            case JournalCommand.Request request -> request(request, context);
            case JournalCommand.Retry retry -> retry(retry.key(), retry.slot(), false, context);
            case JournalCommand.RetryAnew retry -> retry(retry.key(), retry.slot(), true, context);
            case JournalCommand.Explain explain -> explain(explain);
            case JournalCommand.ContinueChild child -> continueChild(child, context);
            case JournalCommand.Turn turn -> turn(turn, context);
            case JournalCommand.CancelOnce cancel -> {
                eviction.keepForParent(cancel.key());
                yield edit(cancel.key(), context, run -> new RunCancellation(run).cancelOnce());
            }
            case JournalCommand.Restart restart -> restart(restart, context);
            case JournalCommand.Delete delete -> {
                boolean listed = tables.executions.find(delete.key()) == null && tables.losses.remove(delete.key());
                JournalReply deleted = delete(delete.key());
                yield listed ? JournalReply.OK : deleted;
            }
            case JournalCommand.Dismiss dismiss -> {
                dismiss.losses().forEach(tables.losses::dismiss);
                yield JournalReply.OK;
            }
            case JournalCommand.Mask mask -> {
                tables.attachments.addSensitive(mask.fields());
                yield JournalReply.OK;
            }
            case JournalCommand.Trim trim -> trim(context.level() < Levels.EVICTION ? trim.bytes() : 0);
            case JournalCommand.Allow allow -> {
                tables.allowance.set(allow.bytes());
                yield JournalReply.OK;
            }
        };
        // Only below command level 4. From that level on, the shard itself evicts after each command of any part.
        for (int i = 0;
                context.level() < Levels.EVICTION && i < DROPS_PER_ENTRY && tables.closed.droppable() && context.full();
                i++) {
            tables.closed.dropJournal();
        }
        return reply;
    }

    private JournalReply change(
            @Nullable RunKey key, PartContext<JournalCommand> context, Consumer<Transition> change) {
        return edit(key, context, run -> change.accept(new Transition(run)));
    }

    private JournalReply edit(@Nullable RunKey key, PartContext<JournalCommand> context, Consumer<RunEdit> change) {
        Execution run = key == null ? null : tables.executions.find(key);
        if (key == null || run == null) {
            return key != null && (tables.closed.contains(key) || tables.receipts.find(key) != null)
                    ? JournalReply.CLOSED
                    : JournalReply.UNKNOWN;
        }
        // Uses the stored key instance, so that the indexes do not retain a copy of the key from each command.
        RunEdit edit = new RunEdit(tables, context, Objects.requireNonNull(tables.keyOf(run.serial())), run);
        change.accept(edit);
        edit.save();
        FollowUps.Row move = tables.followUps.takeMove(edit);
        if (move != null) {
            var _ = start(move.startAfter(edit), null, context);
        }
        return edit.droppedResult ? JournalReply.FULL : JournalReply.OK;
    }

    private JournalReply granted(JournalCommand.Granted granted, PartContext<JournalCommand> context) {
        ShardId home = new ShardId(ShardId.DEFAULT_GROUP, granted.home());
        for (Grant grant : granted.grants()) {
            if (tables.tickets.grant(grant, home, context)) {
                change(
                        tables.keyOf(grant.id().serial()),
                        context,
                        run -> run.granted(grant.id().step()));
            }
        }
        return JournalReply.OK;
    }

    private JournalReply startAll(JournalCommand.StartAll all, PartContext<JournalCommand> context) {
        byte[] outcomes = new byte[all.starts().size()];
        for (int i = 0; i < outcomes.length; i++) {
            outcomes[i] = start(all.starts().get(i), null, context).outcomeOfStart();
        }
        return new JournalReply(JournalReply.Status.OK, null, false, null, Bytes.of(outcomes), null);
    }

    private JournalReply startOnce(JournalCommand.StartOnce once, PartContext<JournalCommand> context) {
        for (JournalCommand.Requested each : once.starts()) {
            EventPosition last = EventPosition.decode(tables.channels.find(once.channel()));
            EventPosition position = each.positionAt(context.level());
            if (position.isNewTo(last)) {
                tables.channels.put(once.channel(), position.storedAfter(last).encode());
                JournalCommand.Start start = each.start();
                if (start != null
                        && (each.refusal() != null
                                || start(start, each.runId(), context).status() != JournalReply.Status.OK)) {
                    park(start, each, once.shards(), context);
                }
            }
        }
        return JournalReply.OK;
    }

    /** Keeps a refused start for an operator, under another key of this shard. No caller is left to be told. */
    private void park(
            JournalCommand.Start start,
            JournalCommand.Requested requested,
            int shards,
            PartContext<JournalCommand> context) {
        String stem = Names.shown(start.key().key(), 200) + "~" + requested.runId() + "~";
        RunKey key = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> new RunKey(start.key().type(), stem + i))
                .filter(each -> ShardLayout.locate(context.shard().group(), shards, each.type(), each.key())
                        .equals(context.shard()))
                .findFirst()
                .orElseThrow();
        var _ = store(
                new JournalCommand.Start(key, start.spec(), start.inputHash(), null, start.launch()),
                requested.runId(),
                context);
        edit(key, context, run -> {
            run.state = WorkflowState.PARKED;
            run.failure = ServiceCodes.REQUESTED_START_REFUSED + " a write has requested this start, but "
                    + Objects.requireNonNullElse(
                            requested.refusal(),
                            "its key belongs to an execution with another input, or to a closed one")
                    + ". Resume it to run it now, or terminate it";
        });
    }

    private JournalReply signal(JournalCommand.Signal signal, PartContext<JournalCommand> context) {
        AtomicBoolean taken = new AtomicBoolean(true);
        JournalReply reply = change(signal.key(), context, run -> taken.set(run.signal(signal.name(), signal.value())));
        return taken.get() ? reply : JournalReply.FULL;
    }

    private JournalReply request(JournalCommand.Request request, PartContext<JournalCommand> context) {
        RunKey key = request.key();
        Attachments.Request known = tables.attachments.request(key, request.id());
        long hash = Attachments.hash(request.name(), request.value());
        if (known != null) {
            return known.hash() == hash ? JournalReply.OK : JournalReply.CONFLICT;
        }
        if (tables.attachments.full(key)) {
            return JournalReply.FULL;
        }
        JournalReply reply = signal(new JournalCommand.Signal(key, request.name(), request.value()), context);
        if (reply.equals(JournalReply.OK)) {
            tables.attachments.add(key, new Attachments.Request(request.id(), tables.serials.next(), hash, null));
        }
        return reply;
    }

    private JournalReply retry(RunKey key, int slot, boolean anew, PartContext<JournalCommand> context) {
        JournalTables.Copy copy = tables.wholeCopy(key, 0);
        String refusal = copy == null ? null : RetryPlan.refusal(copy, slot);
        if (copy == null || refusal != null) {
            return refusal == null ? JournalReply.UNKNOWN : JournalReply.refused(refusal);
        }
        RetryPlan plan = new RetryPlan(copy, slot, anew);
        if (plan.resumes()) {
            return edit(key, context, RunEdit::resume);
        }
        if (context.level() >= Levels.EVICTION && plan.keepsTooMuch()) {
            return JournalReply.refused(TOO_MANY_FORMER_STEPS);
        }
        RunEdit run = reopen(key, copy, context);
        new RunRewind(run).retry(plan);
        run.save();
        return JournalReply.OK;
    }

    private JournalReply explain(JournalCommand.Explain explain) {
        JournalTables.Copy copy = tables.closed.find(explain.key());
        if (copy != null && copy.execution().updated() == explain.updated() && !RetryPlan.lacksJournal(copy)) {
            tables.closed.delete(explain.key());
            tables.closed.add(explain.key(), copy.explained(explain), 4, explain.updated(), false);
        }
        return JournalReply.OK;
    }

    private JournalReply continueChild(JournalCommand.ContinueChild call, PartContext<JournalCommand> context) {
        JournalTables.Copy copy = tables.copy(call.key());
        if (copy == null || !Receipt.of(copy.execution()).isChild(call.key(), 0)) {
            fail(call.parent(), "workflow " + call.key() + " " + RetryPlan.CHILD_GONE, context);
            return JournalReply.OK;
        }
        Execution child = copy.execution();
        boolean otherInput = !Receipt.of(child).isChild(call.key(), call.inputHash());
        if (!otherInput && (!child.state().closed() || child.state() == WorkflowState.COMPLETED)) {
            return findChild(new JournalCommand.FindChild(call.key(), call.parent(), call.inputHash(), false), context);
        }
        String refusal = !child.state().closed()
                ? "still runs with another input: retry its parent again once it has ended"
                : RetryPlan.lacksJournal(copy)
                        ? RetryPlan.CHILD_GONE
                        : RetryPlan.ofChild(copy, otherInput).keepsTooMuch() ? TOO_MANY_FORMER_STEPS : null;
        if (refusal != null) {
            fail(call.parent(), "workflow " + call.key() + " " + refusal, context);
        } else {
            RunEdit run = reopen(call.key(), copy, context);
            new RunRewind(run).continueChild(copy, call, otherInput);
            run.save();
        }
        return JournalReply.OK;
    }

    private JournalReply turn(JournalCommand.Turn turn, PartContext<JournalCommand> context) {
        if (tables.executions.find(turn.key()) == null) {
            tables.schedules.ended(turn.schedule(), turn.key(), context);
        }
        return edit(turn.key(), context, run -> {
            if (run.extras.awaitsTurn() && run.extras.round() == turn.round()) {
                run.extras = run.extras.withTurn(turn.schedule(), false);
                new RunChildren(run).proceedUnlessHeldBack();
            }
        });
    }

    private JournalReply restart(JournalCommand.Restart restart, PartContext<JournalCommand> context) {
        JournalTables.Copy copy = tables.copy(restart.key());
        String refusal = copy == null ? null : RunRewind.refusesRestart(copy.execution());
        if (copy == null || refusal != null) {
            return refusal == null ? JournalReply.UNKNOWN : JournalReply.refused(refusal);
        }
        RunEdit run = reopen(restart.key(), copy, context);
        new RunRewind(run).restart(restart.version());
        run.save();
        return JournalReply.OK;
    }

    private RunEdit reopen(RunKey key, JournalTables.Copy copy, PartContext<JournalCommand> context) {
        if (copy.execution().state().closed()) {
            tables.reopen(key, copy);
        }
        return new RunEdit(tables, context, key, copy.execution());
    }

    private JournalReply delete(RunKey key) {
        if (tables.receipts.remove(key)) {
            return JournalReply.OK;
        }
        if (!tables.closed.contains(key)) {
            return tables.executions.find(key) == null
                    ? JournalReply.UNKNOWN
                    : JournalReply.refused("is open: cancel or terminate it before you delete it");
        }
        tables.closed.delete(key);
        return JournalReply.OK;
    }

    private JournalReply startForCaller(JournalCommand.Start start, PartContext<JournalCommand> context) {
        JournalReply reply = start(start, null, context);
        return reply.status() == JournalReply.Status.OK && context.level() >= Levels.FIRST_RUNS
                ? reply.withFirstRunId(tables.firstRunId(start.key()))
                : reply;
    }

    private JournalReply start(
            JournalCommand.Start start, @Nullable UUID chosenId, PartContext<JournalCommand> context) {
        if (context.level() >= Levels.KEPT_FAILURES) {
            eviction.release(start, context.entry().time().toEpochMilli());
        }
        Execution open = start.moves() ? tables.executions.find(start.key()) : null;
        if (open != null) {
            return move(start, open, chosenId, context);
        }
        TakenKey taken = TakenKey.find(tables, start);
        if (taken == null) {
            return create(start, chosenId, context);
        }
        Origin.Parent parent = start.parent();
        if (parent != null) {
            if (context.level() >= Levels.JOBS_AND_RETRIES && taken.owner().isChild(start.key(), start.inputHash())) {
                // This child exists already: a recovery has rewound its parent, which is starting it again.
                return findChild(new JournalCommand.FindChild(start.key(), parent, start.inputHash(), false), context);
            }
            fail(parent, "another execution has the key " + start.key(), context);
        }
        JournalReply reply = taken.reply(start);
        if (reply == null) {
            tables.followUps.keepReplaced(start, tables, context.level());
            delete(start.key());
            return create(start, chosenId, context);
        }
        if (reply.status() == JournalReply.Status.OK) {
            tables.followUps.request(start, tables, context);
            IgnoredTimes.report(start, tables, context);
        }
        ScheduleRef schedule =
                start.launch() == null ? null : start.launch().given().schedule();
        if (schedule != null && (taken.owner().state().closed() || !schedule.equals(taken.schedule()))) {
            // Reports the run to its schedule as ended now, because the existing execution will never report to it.
            tables.schedules.ended(schedule, start.key(), context);
        }
        return reply;
    }

    /** Replaces an open job. If an attempt may be running, the start waits for its end, so that two never overlap. */
    private JournalReply move(
            JournalCommand.Start start, Execution open, @Nullable UUID chosenId, PartContext<JournalCommand> context) {
        if (open.state() == WorkflowState.RUNNING) {
            tables.followUps.store(start, context);
            return new JournalReply(JournalReply.Status.OK, open.origin().runId(), false, null);
        }
        // The cancelled job is not kept as replaced, so that its callers wait for the new one.
        edit(start.key(), context, run -> new RunCancellation(run).cancel());
        delete(start.key());
        return create(start.continuing(open.origin(), context.level()), chosenId, context);
    }

    private JournalReply create(
            JournalCommand.Start start, @Nullable UUID chosenId, PartContext<JournalCommand> context) {
        Origin.Parent parent = start.parent();
        JournalCommand.Launch launch = start.launch();
        // A child's id derives from its key, so its SQL steps keep their keys if it starts again after a restore.
        UUID runId = parent == null ? context.entry().nextUuid() : start.key().childRunId();
        Origin origin = store(start, Objects.requireNonNullElse(chosenId, runId), context);
        if (launch != null
                && (launch.signal() != null
                        || origin.begun() > origin.started()
                        || launch.timeLimit() != 0
                        || !launch.given().letsBeginAtOnce())) {
            change(start.key(), context, run -> run.launch(launch));
        } else {
            context.wakeWorker(new Notice.Ready(origin.serial(), start.key().type()));
        }
        context.wakeWorker(new Notice.Started(start.key().type()));
        return new JournalReply(
                JournalReply.Status.OK, origin.runId(), context.level() >= Levels.JOBS_AND_RETRIES, null);
    }

    private Origin store(JournalCommand.Start start, UUID runId, PartContext<JournalCommand> context) {
        JournalCommand.Launch launch = start.launch();
        long now = context.timeOfDay();
        long begun = launch == null ? now : launch.beginsAt(now);
        Origin origin = new Origin(
                tables.serials.next(),
                runId,
                0,
                start.spec().atLevel(context.level()),
                start.inputHash(),
                now,
                begun,
                context.token(),
                start.parent(),
                Origin.secretOf(runId, launch == null ? Extras.Given.NONE : launch.given(), context),
                start.first());
        Extras.Given given = launch == null
                ? Extras.Given.NONE
                : launch.timeLimit() == 0 ? launch.given() : launch.given().withDeadline(begun + launch.timeLimit());
        tables.executions.put(start.key(), Execution.started(origin, Extras.of(given, 0)));
        return origin;
    }

    private static void fail(Origin.Parent parent, String reason, PartContext<JournalCommand> context) {
        Fault why = new Fault(WorkflowState.FAILED.name(), reason);
        context.send(
                parent.shard(), new JournalCommand.ChildEnded(parent.serial(), parent.slot(), Bytes.EMPTY, why, null));
    }

    private JournalReply findChild(JournalCommand.FindChild find, PartContext<JournalCommand> context) {
        Execution child = tables.find(find.key());
        if (child == null || !Receipt.of(child).isChild(find.key(), find.inputHash())) {
            String lost = tables.receipts.find(find.key()) == null
                    ? "a recovery of the cluster has lost workflow "
                    : "a full shard has evicted the result of workflow ";
            fail(find.parent(), ServiceCodes.CHILD_LOST + " " + lost + find.key(), context);
        } else if (child.state().closed()) {
            context.send(find.parent().shard(), child.endFor(find.parent(), find.key(), true));
        } else {
            change(find.key(), context, run -> run.adopt(find.parent(), find.cancelled()));
        }
        return JournalReply.OK;
    }

    /** Each parent asks for its children again: the recovery may have lost a child, or the report of its end. */
    @Override
    public void recovered(long floor, PartContext<JournalCommand> context) {
        tables.serials.set(Math.max(tables.serials.value(), floor));
        tables.tickets.recovered(floor, context);
        for (RunKey key : tables.keys(OPEN)) {
            Execution run = tables.executions.require(key);
            new RunChildren(new RunEdit(tables, context, key, run)).askForFormer();
            ScheduleRef schedule = run.extras().given().schedule();
            if (schedule != null && run.extras().awaitsTurn()) {
                tables.schedules.requestTurn(schedule, key, run.extras().round(), context);
            }
            for (int slot = 0; slot < run.length(); slot++) {
                Slot row = tables.slot(run.serial(), slot);
                if (row != null && row.kind() == HistoryEntry.Kind.CHILD && !row.done()) {
                    RunKey child = new RunKey(row.name(), run.stepKey(slot, row));
                    Origin.Parent parent = new Origin.Parent(context.shard(), run.serial(), slot, row.round());
                    boolean cancelled = row.mark() == Slot.Mark.CANCEL_SENT;
                    context.send(
                            context.locate(child.type(), child.key()),
                            new JournalCommand.FindChild(child, parent, row.inputHash(), cancelled));
                }
            }
        }
    }

    private JournalReply trim(long bytes) {
        long freed = 0;
        while (freed < bytes && tables.closed.droppable()) {
            freed += tables.closed.dropJournal();
        }
        return JournalReply.OK;
    }

    @Override
    public void clockSet(long back, boolean accepted, PartContext<JournalCommand> context) {
        new RunTimes(tables, context).setBack(back);
    }

    @Override
    public void tick(PartContext<JournalCommand> context) {
        for (Slot.Key timer : tables.timers.takeDue(context.entry().time(), Timers.PER_TICK)) {
            if (timer.equals(JournalTables.RETENTION)) {
                eviction.expire(context.entry().time().toEpochMilli(), Timers.PER_TICK, context.level());
                tables.scheduleExpiry();
            } else {
                change(tables.keyOf(timer.serial()), context, run -> run.fire(timer.slot()));
            }
        }
    }
}
