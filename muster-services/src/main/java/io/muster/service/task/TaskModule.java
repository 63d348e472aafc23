package io.muster.service.task;

import io.muster.MusterNode;
import io.muster.service.base.ServiceGroup;
import io.muster.service.base.ServiceModule;
import io.muster.service.base.ServiceState;
import io.muster.service.base.TimerDriver;
import io.muster.service.lease.LockCommand;
import io.muster.service.lease.LockReply;
import io.muster.service.lease.LockService;
import io.muster.service.lease.LockState;
import io.muster.service.lock.Locks;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.ClusterSingletons;
import io.muster.spi.CommandHandler;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Assembles the services of the group {@code muster-locks}: locks, singletons and schedules. */
public final class TaskModule implements ServiceModule {
    private final LockState state = new LockState();
    private final ServiceState<LockCommand, LockReply> handler =
            new ServiceState<>("locks", LockCommand.class, LockReply.class, state);
    private volatile @Nullable Running running;

    private record Running(
            LockService locks, SingletonService singletons, ScheduleService schedules, TimerDriver timers) {}

    @Override
    public Map<String, CommandHandler> handlers() {
        return Map.of(LockState.GROUP, handler);
    }

    @Override
    public void start(MusterNode node) {
        ServiceGroup<LockCommand, LockReply> group = new ServiceGroup<>(node, LockState.GROUP, handler);
        LockService locks = new LockService(group, state.locks());
        running = new Running(
                locks,
                new SingletonService(group, state, locks),
                new ScheduleService(group, state, locks),
                TimerDriver.start(group, new LockCommand.Tick()));
    }

    private Running running() {
        return Objects.requireNonNull(running, "the locks have not started");
    }

    /** Returns the locks of the started node. */
    public Locks locks() {
        return running().locks();
    }

    /** Returns the singletons of the started node. */
    public ClusterSingletons singletons() {
        return running().singletons();
    }

    /** Returns the schedules of the started node. */
    public ClusterSchedules schedules() {
        return running().schedules();
    }

    @Override
    public void stop() {
        running().locks().stop();
        running().schedules().stop();
        running().timers().stop();
    }
}
