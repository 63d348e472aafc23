package io.muster.service.lease;

import io.muster.ApplyContext;
import io.muster.service.base.ServiceLogic;
import io.muster.service.base.Tables;

/** The state machine of the group {@code muster-locks}: leases, locks, and the progress of singletons and schedules. */
public final class LockState implements ServiceLogic<LockCommand, LockReply> {
    /** The name of the group. */
    public static final String GROUP = "muster-locks";

    private final Tables tables = new Tables();
    private final LockTable locks = new LockTable(tables, this::vacated);
    private final TaskTable tasks = new TaskTable(tables, locks);

    /** Returns the leases and locks, for queries. */
    public LockTable locks() {
        return locks;
    }

    /** Returns the singletons and schedules, for queries. */
    public TaskTable tasks() {
        return tasks;
    }

    private void vacated(String name, ApplyContext context) {
        tasks.vacated(name, context);
    }

    @Override
    public Tables tables() {
        return tables;
    }

    @Override
    public LockReply apply(LockCommand command, ApplyContext context) {
        return switch (command) {
            case LockCommand.Open open -> locks.open(open, context);
            case LockCommand.Renew renew -> locks.renew(renew.lease(), context);
            case LockCommand.Expire expire -> locks.expire(expire, context);
            case LockCommand.Acquire acquire -> locks.acquire(acquire, context);
            case LockCommand.Release release -> locks.release(release, context);
            case LockCommand.Tick tick -> tasks.removeAbandoned(context);
            case LockCommand.Fenced fenced -> tasks.apply(fenced, context);
            case LockCommand.Pause pause -> tasks.pause(pause, context);
            case LockCommand.Trigger trigger -> tasks.trigger(trigger.name(), context);
        };
    }
}
