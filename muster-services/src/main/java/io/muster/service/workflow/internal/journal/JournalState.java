package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Timers;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.PartLogic;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.sharding.internal.ShardPart;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies the workflow commands of one shard. It finds the execution, and a {@link Transition} changes it. */
final class JournalState implements PartLogic<JournalCommand, JournalReply> {
    /** The part as clients and workers name it. The shards declare {@link #part} with their node's store. */
    static final ShardPart<JournalState, JournalCommand, JournalReply> PART = part(new ClosedStore());

    private static final int DROPS_PER_ENTRY = 64;

    private final JournalTables tables;

    private JournalState(PartTables declared, ClosedStore store) {
        tables = new JournalTables(declared, store);
    }

    static ShardPart<JournalState, JournalCommand, JournalReply> part(ClosedStore store) {
        return ShardPart.of(
                "workflow", JournalCommand.class, JournalReply.class, declared -> new JournalState(declared, store));
    }

    JournalTables tables() {
        return tables;
    }

    @Override
    public JournalReply apply(JournalCommand command, PartContext<JournalCommand> context) {
        JournalReply reply =
                switch (command) {
                    case JournalCommand.Advance advance ->
                        change(tables.keyOf(advance.serial()), context, run -> run.advance(advance));
                    case JournalCommand.Start start -> start(start, context);
                    case JournalCommand.Signal signal -> signal(signal, context);
                    case JournalCommand.Cancel cancel -> change(cancel.key(), context, Transition::cancel);
                    case JournalCommand.Terminate end -> change(end.key(), context, run -> run.terminate(end.reason()));
                    case JournalCommand.Resume resume -> change(resume.key(), context, Transition::resume);
                    case JournalCommand.ChildEnded child ->
                        change(tables.keyOf(child.serial()), context, run -> run.childEnded(child));
                    case JournalCommand.Trim trim -> trim(trim.bytes());
                    case JournalCommand.Allow allow -> {
                        tables.allowance.set(allow.bytes());
                        yield JournalReply.OK;
                    }
                };
        for (int i = 0; i < DROPS_PER_ENTRY && tables.closed.droppable() && context.full(); i++) {
            tables.closed.dropJournal();
        }
        return reply;
    }

    private JournalReply change(
            @Nullable RunKey key, PartContext<JournalCommand> context, Consumer<Transition> change) {
        Execution run = key == null ? null : tables.executions.find(key);
        if (key == null || run == null) {
            return key != null && tables.closed.contains(key) ? JournalReply.CLOSED : JournalReply.UNKNOWN;
        }
        // The stored key, so that the indexes do not keep a copy from each command.
        Transition transition =
                new Transition(tables, context, Objects.requireNonNull(tables.keyOf(run.serial())), run);
        change.accept(transition);
        transition.save();
        return JournalReply.OK;
    }

    private JournalReply signal(JournalCommand.Signal signal, PartContext<JournalCommand> context) {
        AtomicBoolean taken = new AtomicBoolean(true);
        JournalReply reply = change(signal.key(), context, run -> taken.set(run.signal(signal.name(), signal.value())));
        return taken.get() ? reply : JournalReply.FULL;
    }

    private JournalReply start(JournalCommand.Start start, PartContext<JournalCommand> context) {
        Execution existing = tables.find(start.key());
        Origin.Parent parent = start.parent();
        if (existing != null && parent != null) {
            Fault taken = new Fault(WorkflowState.FAILED.name(), "another execution has the key " + start.key());
            context.send(
                    parent.shard(), new JournalCommand.ChildEnded(parent.serial(), parent.slot(), Bytes.EMPTY, taken));
        }
        if (existing != null) {
            return existing.origin().inputHash() == start.inputHash()
                    ? new JournalReply(JournalReply.Status.OK, existing.origin().runId())
                    : JournalReply.CONFLICT;
        }
        // A child that starts again after a restore keeps the keys of its SQL steps.
        UUID runId = parent == null
                ? context.entry().nextUuid()
                : UUID.nameUUIDFromBytes(start.key().key().getBytes(StandardCharsets.UTF_8));
        long now = context.entry().time().toEpochMilli();
        long token = context.token();
        Origin origin =
                new Origin(tables.serials.next(), runId, 0, start.spec(), start.inputHash(), now, now, token, parent);
        tables.executions.put(start.key(), Execution.started(origin));
        context.wakeWorker(new Notice.Ready(origin.serial()));
        context.wakeWorker(new Notice.Started(start.key().type()));
        return new JournalReply(JournalReply.Status.OK, runId);
    }

    private JournalReply trim(long bytes) {
        long freed = 0;
        while (freed < bytes && tables.closed.droppable()) {
            freed += tables.closed.dropJournal();
        }
        return JournalReply.OK;
    }

    @Override
    public void tick(PartContext<JournalCommand> context) {
        for (Slot.Key timer : tables.timers.takeDue(context.entry().time(), Timers.PER_TICK)) {
            if (timer.equals(JournalTables.RETENTION)) {
                tables.closed.expire(context.entry().time().toEpochMilli(), Timers.PER_TICK);
                tables.scheduleExpiry();
            } else {
                change(tables.keyOf(timer.serial()), context, run -> run.fire(timer.slot()));
            }
        }
    }
}
