package io.muster.service.schedule.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.codes.ServiceCodes;
import io.muster.duty.ExponentialBackoff;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.lock.Holder;
import io.muster.service.lock.LockStatus;
import io.muster.service.lock.internal.Campaign;
import io.muster.service.lock.internal.LockService;
import io.muster.service.lock.internal.Namespace;
import io.muster.service.lock.internal.Tenure;
import io.muster.service.schedule.ClusterSingletons;
import io.muster.service.schedule.SingletonTask;
import io.muster.spi.Telemetry;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Implements {@link ClusterSingletons}. A singleton that ends releases its lock, so another node can try next. */
final class SingletonService implements ClusterSingletons {
    private static final ExponentialBackoff BACKOFF =
            ExponentialBackoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(60));

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final CoordinationState state;
    private final LockService locks;
    private final CallContexts contexts;
    private final Host host;
    private final Set<String> registered = ConcurrentHashMap.newKeySet();

    private final LongAdder running = new LongAdder();
    private final LongAdder starts;
    private final LongAdder failed;

    SingletonService(
            ServiceGroup<CoordinationCommand, CoordinationReply> group,
            CoordinationState state,
            LockService locks,
            CallContexts contexts) {
        this.group = group;
        this.state = state;
        this.locks = locks;
        this.contexts = contexts;
        this.host = group.host();
        Telemetry telemetry = group.node().telemetry();
        this.starts = telemetry.counter("muster_singleton_starts_total");
        this.failed = telemetry.counter("muster_singleton_failures_total");
        telemetry.gauge("muster_singletons_running", running::sum);
    }

    private static String stored(String name) {
        return Namespace.SINGLETON.qualify(Names.check("singleton", name));
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the callback only updates the set
    public AutoCloseable register(String name, SingletonTask task) {
        String stored = stored(name);
        Objects.requireNonNull(task, "task");
        if (!registered.add(stored)) {
            throw new IllegalArgumentException(
                    "the singleton '" + name + "' is already registered on this node: use another name");
        }
        if (group.onClient()) {
            // The members register the same singleton, and run it.
            return () -> registered.remove(stored);
        }
        try {
            Campaign campaign = locks.start(stored, tenure -> run(tenure, task));
            campaign.finished().thenRun(() -> registered.remove(stored));
            return campaign;
        } catch (MusterException e) {
            registered.remove(stored);
            throw e;
        }
    }

    private void run(Tenure tenure, SingletonTask task) throws InterruptedException {
        String name = tenure.hold().name();
        TaskTable.Exit last = group.read(() -> state.tasks().exit(name)).orElse(null);
        if (last != null) {
            Duration backoff = BACKOFF.after(last.failures());
            Instant until = Instant.ofEpochMilli(last.time()).plus(backoff);
            tenure.sleep(Waits.min(backoff, Duration.between(LogClock.timeOfDay(host), until)));
        }
        if (tenure.cancelled()) {
            return;
        }
        long stableAt = Waits.deadline(host, BACKOFF.max());
        TaskContext context = new TaskContext(tenure);
        starts.increment();
        running.increment();
        Throwable failure = context.attempt(() -> contexts.inScope(() -> {
            task.run(context);
            return true;
        }));
        running.decrement();
        if (tenure.cancelled()) {
            if (failure != null && !(failure instanceof InterruptedException)) {
                UserFailures.log(
                        Level.WARNING,
                        ServiceCodes.SINGLETON_FAILED + " singleton '" + context.name() + "' failed while ending",
                        failure);
            }
            return;
        }
        int before = last == null || !Waits.left(host, stableAt).isPositive() ? 0 : last.failures();
        int failures = failure == null ? 0 : before + 1;
        if (failure != null) {
            failed.increment();
            UserFailures.log(
                    Level.WARNING,
                    ServiceCodes.SINGLETON_FAILED + " singleton '" + context.name() + "' failed, " + failures
                            + " times in a row; it starts" + " again in "
                            + BACKOFF.after(failures).toSeconds() + " s",
                    failure);
        }
        group.call(new TaskCommand.Exited(name, context.token(), failures));
    }

    /** Returns whether a singleton has failed, and the delay before its next start has not passed yet. */
    static boolean backsOff(TaskTable.Exit last, Instant now) {
        return last.failures() > 0
                && Instant.ofEpochMilli(last.time())
                        .plus(BACKOFF.after(last.failures()))
                        .isAfter(now);
    }

    @Override
    public Optional<Holder> holder(String name) {
        return locks.holder(Namespace.SINGLETON, Names.check("singleton", name));
    }

    @Override
    public List<LockStatus> list() {
        return locks.list(Namespace.SINGLETON);
    }
}
