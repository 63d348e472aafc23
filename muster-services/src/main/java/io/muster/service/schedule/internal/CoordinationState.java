package io.muster.service.schedule.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceLogic;
import io.muster.service.internal.Tables;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import io.muster.service.internal.coordination.RateCommand;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.lock.internal.LockTable;
import io.muster.service.lock.internal.RateTable;

/** The state machine of the group {@code muster-locks}: leases, locks, rate limiters, singletons and schedules. */
final class CoordinationState implements ServiceLogic<CoordinationCommand, CoordinationReply> {
    /** The name of the group. */
    static final String GROUP = "muster-locks";

    private final Tables tables = new Tables();
    private final LockTable locks = new LockTable(tables, this::vacated);
    private final TaskTable tasks = new TaskTable(tables, locks);
    private final RateTable rates = new RateTable(tables);

    /** Returns the leases and locks, for queries. */
    LockTable locks() {
        return locks;
    }

    /** Returns the singletons and schedules, for queries. */
    TaskTable tasks() {
        return tasks;
    }

    /** Returns the rate limiters, for queries. */
    RateTable rates() {
        return rates;
    }

    private void vacated(String name, ApplyContext context) {
        tasks.vacated(name, context);
    }

    @Override
    public Tables tables() {
        return tables;
    }

    @Override
    public int level() {
        return Levels.NO_LOCK_OUTS;
    }

    @Override
    public int floor() {
        return Levels.LOCKS_FLOOR;
    }

    @Override
    public int releasedLevel() {
        return Levels.RELEASED;
    }

    @Override
    public int level(CoordinationCommand command) {
        if (command instanceof RateCommand.BeyondTable) {
            return Levels.NO_LOCK_OUTS;
        }
        if (command instanceof TaskCommand.Stopping) {
            return Levels.ORDERLY_STOPS;
        }
        if (command instanceof LockCommand.AcquireMixed) {
            return Levels.CHANGED_PERMITS;
        }
        if (command instanceof TaskCommand.SetClock || command instanceof LockCommand.Revoke) {
            return Levels.TIME_OF_DAY;
        }
        if (command instanceof RateCommand.AddPeriod) {
            return Levels.RATE_PERIODS;
        }
        if (command instanceof LockCommand.AcquireShared) {
            return Levels.READ_LOCKS;
        }
        return command instanceof TaskCommand.Upgrade
                        || command instanceof TaskCommand.Redeclare
                        || command instanceof TaskCommand.Forget
                        || command instanceof TaskCommand.Unregister
                        || command instanceof RateCommand
                ? Levels.RATES_AND_TASKS
                : 1;
    }

    @Override
    public CoordinationReply apply(CoordinationCommand command, ApplyContext context) {
        tasks.advanceTo(context);
        if (command instanceof TaskCommand.Tick) {
            rates.removeIdle(context);
        }
        return switch (command) {
            case LockCommand lock -> locks.apply(lock, context);
            case RateCommand rate -> rates.apply(rate, context);
            case TaskCommand task -> tasks.apply(task, context);
        };
    }

    @Override
    public boolean isUrgent(CoordinationCommand command) {
        // A release may pass its own request. The LeaseKeeper then releases that claim again.
        return !(command instanceof LockCommand.Acquire
                || command instanceof LockCommand.AcquireShared
                || command instanceof LockCommand.AcquireMixed
                || command instanceof RateCommand);
    }
}
