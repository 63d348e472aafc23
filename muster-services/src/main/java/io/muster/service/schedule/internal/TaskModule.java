package io.muster.service.schedule.internal;

import io.muster.MusterNode;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.ServiceState;
import io.muster.service.internal.TimerDriver;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.service.internal.sql.CurrentTransaction;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.lock.internal.LockService;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.ClusterSingletons;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Assembles the services of the group {@code muster-locks}: locks, singletons and schedules. */
public final class TaskModule implements ServiceModule, ProblemSource {
    private final CoordinationState state = new CoordinationState();
    private final ServiceState<CoordinationCommand, CoordinationReply> handler =
            new ServiceState<>("locks", CoordinationCommand.class, CoordinationReply.class, state);
    private final CallContexts contexts;
    private final CurrentTransaction transaction;
    private final Stalls stalls;
    private volatile @Nullable Running running;

    private record Running(
            LockService locks,
            SingletonService singletons,
            ScheduleService schedules,
            TaskInventory inventory,
            TimerDriver timers) {}

    /** Creates the module, which runs the application's code in the scope of the given contexts. */
    public TaskModule(CallContexts contexts, Stalls stalls, CurrentTransaction transaction) {
        this.transaction = transaction;
        this.stalls = stalls;
        this.contexts = contexts;
    }

    @Override
    public Map<String, CommandHandler> handlers() {
        return Map.of(CoordinationState.GROUP, handler);
    }

    @Override
    public void start(MusterNode node) {
        ServiceGroup<CoordinationCommand, CoordinationReply> group =
                new ServiceGroup<>(node, CoordinationState.GROUP, handler, TaskCommand.Upgrade::new);
        LockService locks = new LockService(group, state.locks(), contexts, transaction);
        running = new Running(
                locks,
                new SingletonService(group, state, locks, contexts),
                new ScheduleService(group, state, locks, contexts, stalls),
                new TaskInventory(group, state),
                TimerDriver.start(group, new TaskCommand.Tick(), TaskCommand.SetClock::new, stalls.timersOf(group)));
        if (!group.onClient()) {
            state.rates().watch(group);
        }
        var unused = stalls.watch(running().schedules()::stalls);
        unused = stalls.watch(locks::stalls);
    }

    @Override
    public void findProblems(Findings findings) {
        findings.add("schedules", running().schedules()::clockProblems);
    }

    private Running running() {
        return Objects.requireNonNull(running, "the locks have not started");
    }

    /** Returns the locks of the started node. */
    public LockService locks() {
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

    /** Returns the states of the singletons and schedules of the started node. */
    public TaskInventory inventory() {
        return running().inventory();
    }

    @Override
    public void drain(Duration grace) {
        running().locks().drain(grace);
    }

    @Override
    public void stop() {
        running().locks().stop();
        running().schedules().stop();
        running().timers().stop();
    }
}
