package io.muster.service.schedule.internal;

import io.muster.MusterException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.Wakeup;
import io.muster.service.internal.WriteOutcomes;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.lock.Holder;
import io.muster.service.lock.internal.Campaign;
import io.muster.service.lock.internal.LockService;
import io.muster.service.lock.internal.Namespace;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.ScheduleStatus;
import io.muster.service.schedule.ScheduledTask;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Implements {@link ClusterSchedules}. The holder of a schedule's lock runs a {@link ScheduleLoop}. */
public final class ScheduleService implements ClusterSchedules {
    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final CoordinationState state;
    private final LockService locks;
    private final Map<String, Registration> registered = new ConcurrentSkipListMap<>();
    private final Map<String, Campaign> campaigns = new ConcurrentHashMap<>();
    private final CallContexts contexts;
    private final Stalls stalls;
    private final Deletions deletions;
    private final DisabledSchedules disabled;
    private final ServiceQuery<StoredNames, Listing> listing;
    private final ServiceQuery<String, Stored> single;
    private final ServiceQuery<String, Records> records;
    private final Runnable unsubscribe;

    /** A schedule for which this node is a candidate. The signal tells its loop to read the state again. */
    record Registration(
            Schedule schedule, ScheduledTask task, Wakeup changed, AtomicReference<@Nullable Instant> runningSince) {}

    /** The stored state of a schedule. */
    record Stored(
            String name,
            Optional<TaskTable.Progress> progress,
            boolean paused,
            Optional<Holder> holder,
            Optional<TaskTable.RecordRow> last) {}

    record StoredNames(List<String> all) {}

    record Listing(List<Stored> all) {}

    record Records(List<TaskTable.RecordRow> all) {}

    ScheduleService(
            ServiceGroup<CoordinationCommand, CoordinationReply> group,
            CoordinationState state,
            LockService locks,
            CallContexts contexts,
            Stalls stalls) {
        this.group = group;
        ScheduleMetrics.register(group.node().telemetry());
        this.state = state;
        this.locks = locks;
        this.contexts = contexts;
        this.stalls = stalls;
        this.listing = ServiceQuery.declare(group, "schedules", StoredNames.class, Listing.class, more -> {
            Set<String> names = new TreeSet<>(state.tasks().schedules());
            names.addAll(more.all());
            return new Listing(names.stream().map(name -> read(state, name)).toList());
        });
        this.single = ServiceQuery.declare(group, "schedule", String.class, Stored.class, name -> read(state, name));
        this.records = ServiceQuery.declare(
                group,
                "records",
                String.class,
                Records.class,
                name -> new Records(state.tasks().records(name)));
        Deletions watched = new Deletions(group, state.tasks());
        this.deletions = watched;
        this.disabled = new DisabledSchedules(group, state, locks);
        this.unsubscribe = group.subscribe(
                notice -> {
                    if (notice instanceof TaskTable.Deletion) {
                        watched.check();
                    }
                    Registration one = notice instanceof TaskTable.Changed it ? registered.get(it.name()) : null;
                    if (one != null) {
                        one.changed().signal();
                    }
                },
                () -> {
                    watched.check();
                    registered.values().forEach(one -> one.changed().signal());
                });
    }

    private static String stored(String name) {
        return Namespace.SCHEDULE.qualify(Names.check("schedule", name));
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the callback only updates the map
    public AutoCloseable register(String name, Schedule schedule, ScheduledTask task) {
        String stored = stored(name);
        Registration made = new Registration(
                Objects.requireNonNull(schedule, "schedule"),
                scoped(Objects.requireNonNull(task, "task")),
                new Wakeup(group.host()),
                new AtomicReference<>());
        QuartzWeekdays.check(schedule);
        if (!group.fits(new TaskCommand.Redeclare(stored, Long.MAX_VALUE, schedule.toString(), true, Long.MAX_VALUE))) {
            throw new IllegalArgumentException("the name and the times of schedule '" + Names.shown(name, 40)
                    + "' exceed muster.limits.command-size: shorten them, or raise it");
        }
        if (registered.putIfAbsent(stored, made) != null) {
            throw new IllegalArgumentException(
                    "the schedule '" + name + "' is already registered on this node: use another name");
        }
        if (group.onClient()) {
            // The members register the same schedule, and run it.
            return () -> registered.remove(stored, made);
        }
        try {
            Deletions.Watch watch = deletions.watch(stored);
            Campaign campaign = locks.start(stored, tenure -> {
                if (!watch.isDeleted()) {
                    new ScheduleLoop(group, state.tasks(), made, tenure, stalls).run();
                }
            });
            campaigns.put(stored, campaign);
            campaign.finished().thenRun(() -> forget(stored, campaign));
            watch.guard(campaign);
            return campaign;
        } catch (MusterException e) {
            registered.remove(stored);
            throw e;
        }
    }

    /** Declares that a setting has switched off a schedule on this node. */
    public void registerOff(String name) {
        disabled.add(stored(name));
    }

    private ScheduledTask scoped(ScheduledTask task) {
        return run -> contexts.inScope(() -> {
            task.run(run);
            return true;
        });
    }

    private synchronized void forget(String stored, Campaign campaign) {
        if (campaigns.remove(stored, campaign)) {
            registered.remove(stored);
        }
    }

    @Override
    public List<ScheduleStatus> list() {
        StoredNames own = new StoredNames(group.onClient() ? List.of() : List.copyOf(registered.keySet()));
        return listing.get(own).all().stream().map(this::status).toList();
    }

    private static Stored read(CoordinationState state, String name) {
        return new Stored(
                name,
                state.tasks().progress(name),
                state.tasks().control(name).paused(),
                state.locks().holder(name),
                state.tasks().records(name).reversed().stream().findFirst());
    }

    private ScheduleStatus status(Stored stored) {
        Optional<TaskTable.Progress> progress = stored.progress();
        Optional<Schedule> local =
                Optional.ofNullable(registered.get(stored.name())).map(Registration::schedule);
        return new ScheduleStatus(
                Namespace.plain(stored.name()),
                progress.map(TaskTable.Progress::times)
                        .orElse(local.map(Schedule::toString).orElse("")),
                stored.paused(),
                stored.holder(),
                progress.map(TaskTable.Progress::running).map(run -> Instant.ofEpochMilli(run.time())),
                local.filter(_ -> !stored.paused())
                        .flatMap(schedule -> progress.flatMap(at -> Backlog.first(schedule, at))),
                stored.last().map(ScheduleService::toRecord));
    }

    @Override
    public List<RunRecord> records(String name) {
        String stored = stored(name);
        List<TaskTable.RecordRow> rows = records.get(stored).all();
        if (rows.isEmpty()) {
            existing(name);
        }
        return rows.stream().map(ScheduleService::toRecord).toList();
    }

    /** Returns the last run of a schedule as far as this node knows. The call needs no quorum. */
    public Optional<RunRecord> lastRun(String name) {
        return records.peek(stored(name)).map(Records::all).orElse(List.of()).reversed().stream()
                .map(ScheduleService::toRecord)
                .filter(run -> run.outcome() != RunRecord.Outcome.SKIPPED)
                .findFirst();
    }

    private static RunRecord toRecord(TaskTable.RecordRow row) {
        TaskCommand.Run run = row.run();
        return new RunRecord(
                Instant.ofEpochMilli(row.from()),
                Instant.ofEpochMilli(row.to()),
                row.count(),
                RunRecord.Outcome.valueOf(row.outcome()),
                run == null ? 0 : run.attempt(),
                run != null && run.triggered(),
                row.node(),
                row.detail());
    }

    private boolean isCandidate(String stored) {
        return !group.onClient() && registered.containsKey(stored);
    }

    private String existing(String name) {
        String stored = stored(name);
        if (!isCandidate(stored) && single.get(stored).progress().isEmpty()) {
            throw new ServiceException(
                    ServiceCodes.NO_SUCH_TASK,
                    ServiceException.Reason.NOT_FOUND,
                    "there is no schedule '" + name + "': use a name from the list of schedules");
        }
        return stored;
    }

    @Override
    public void pause(String name) {
        RequestKey.refuse("ClusterSchedules.pause");
        WriteOutcomes.run(() -> group.call(new TaskCommand.Pause(existing(name), true)));
    }

    @Override
    public void resume(String name) {
        RequestKey.refuse("ClusterSchedules.resume");
        WriteOutcomes.run(() -> group.call(new TaskCommand.Pause(existing(name), false)));
    }

    @Override
    public void trigger(String name) {
        RequestKey.refuse("ClusterSchedules.trigger");
        String stored = existing(name);
        if (!isCandidate(stored) && single.get(stored).holder().isEmpty()) {
            throw new ServiceException(
                    ServiceCodes.NO_CANDIDATE,
                    ServiceException.Reason.CONFLICT,
                    "no node runs the schedule '" + name + "', so it was not triggered: start a node that declares it");
        }
        WriteOutcomes.run(() -> group.call(new TaskCommand.Trigger(stored)));
    }

    @Override
    public void delete(String name) {
        RequestKey.refuse("ClusterSchedules.delete");
        String stored = existing(name);
        Campaign own = campaigns.get(stored);
        WriteOutcomes.run(() -> group.call(new TaskCommand.Unregister(stored)));
        if (own != null) {
            own.close();
            forget(stored, own);
        } else if (group.onClient()) {
            registered.remove(stored);
        }
    }

    void stop() {
        unsubscribe.run();
        deletions.stop();
        disabled.stop();
    }

    /** Returns the schedules that this node holds whose runs fail, or whose run holds up the next occurrence. */
    List<Stall> stalls() {
        return registered.isEmpty()
                ? List.of()
                : group.local(() -> registered.entrySet().stream()
                        .filter(each -> state.locks()
                                .holder(each.getKey())
                                .filter(holder ->
                                        holder.node().equals(group.node().id()))
                                .isPresent())
                        .flatMap(
                                each -> ScheduleStall.of(
                                        state.tasks(), each.getKey(), each.getValue(), LogClock.timeOfDay(group.host()))
                                        .stream())
                        .toList());
    }

    List<Problem> clockProblems() {
        return group.local(
                () -> state.tasks().clockProblems(LogClock.of(group.host()).timeOfDay()));
    }
}
