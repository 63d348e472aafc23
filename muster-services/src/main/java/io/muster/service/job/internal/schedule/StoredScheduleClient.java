package io.muster.service.job.internal.schedule;

import io.muster.CommandTimeoutException;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.job.JobType;
import io.muster.service.job.StoredSchedule;
import io.muster.service.job.StoredScheduleStatus;
import io.muster.service.job.StoredSchedules;
import io.muster.service.job.internal.JobClient;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.internal.QuartzWeekdays;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardModule;
import io.muster.service.sharding.internal.ShardQuery;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link StoredSchedules}. This class is thread-safe. */
public final class StoredScheduleClient implements StoredSchedules {
    /** The type name that is hashed with a schedule's name to find its shard. Stored data depends on it. */
    private static final String SHARD_TYPE = "muster schedule";

    /** The maximum length of a schedule's name. It leaves room for the time that an occurrence's key appends. */
    private static final int NAME_MAX = 200;

    private static final int CORRECTION_BYTES = 1000;
    private static final ShardQuery<String, ScheduleState.Row> FIND =
            ShardQuery.of(ScheduleState.PART, "find", String.class, ScheduleState.Row.class, ScheduleState::row);
    private static final ShardQuery<Page, Rows> PAGE = ShardQuery.of(
            ScheduleState.PART,
            "page",
            Page.class,
            Rows.class,
            (state, page) -> new Rows(state.page(page.prefix(), page.after(), page.max())));
    private static final ShardQuery<Boolean, Targets> TARGETS = ShardQuery.of(
            ScheduleState.PART,
            "targets",
            Boolean.class,
            Targets.class,
            (state, _) -> new Targets(state.countsByTarget()));

    private final PartClient<ScheduleState, ScheduleCommand, ScheduleCommand.Reply> client;
    private final WorkflowCatalog catalog;
    private final JobClient jobs;
    private final BiConsumer<StoredStart, String> checkRoom;

    record Page(String prefix, String after, int max) {}

    record Rows(List<ScheduleState.Row> rows) {}

    record Targets(SortedMap<String, Long> counts) {}

    /**
     * Creates the client, and on a member starts to run the stored schedules.
     *
     * @param checkRoom given a start and its key, throws unless its shard and its queue exist and have room
     */
    public StoredScheduleClient(
            ShardModule shards,
            WorkflowCatalog catalog,
            JobClient jobs,
            BiConsumer<StoredStart, String> checkRoom,
            Stalls stalls) {
        var parts = shards.client(ScheduleState.PART);
        this.client = parts;
        this.catalog = catalog;
        this.jobs = jobs;
        this.checkRoom = checkRoom;
        if (parts.node().config().client()) {
            return;
        }
        List.of(FIND, PAGE, TARGETS).forEach(parts::serve);
        parts.node()
                .telemetry()
                .gauge(
                        "muster_stored_schedules",
                        () -> parts.layout().of(ShardId.DEFAULT_GROUP).stream()
                                .mapToLong(shard -> parts.peek(shard, ScheduleState::size))
                                .sum());
        shards.lead(ScheduleState.PART, leader -> new ScheduleWorker(leader, catalog, checkRoom, stalls));
    }

    /** Adds the schedules in this node's shards on which a wrong clock still has an effect. */
    public void findProblems(Findings findings) {
        long now = LogClock.of(client.node().host()).timeOfDay();
        for (ShardId shard : client.layout().of(ShardId.DEFAULT_GROUP)) {
            findings.addIfHeld(
                    "schedules in " + shard.name(), () -> client.examine(shard, state -> state.clockProblems(now)));
            findings.addIfHeld(
                    "weekdays in " + shard.name(), () -> client.examine(shard, ScheduleState::ambiguityProblems));
        }
    }

    /** Returns the schedules of a local shard that an execution holds up at a time of day, with that execution. */
    public Map<String, RunKey> heldIn(ShardId shard, long now) {
        return client.examine(shard, state -> state.held(now)).orElse(Map.of());
    }

    /** Returns the jobs and workflows that the schedules of a local shard start. */
    public Set<String> targetsIn(ShardId shard) {
        return client.examine(shard, state -> state.countsByTarget().keySet()).orElse(Set.of());
    }

    /** Returns a schedule whose shard this node leads, unless it is paused or this build lacks its job or workflow. */
    public Optional<StoredScheduleStatus> findActive(String name) {
        ShardId shard = client.layout().locate(ShardId.DEFAULT_GROUP, SHARD_TYPE, name);
        return Optional.of(shard)
                .filter(_ -> client.node().isLeader(shard.name()))
                .flatMap(_ -> client.peek(shard, FIND, name))
                .filter(row -> !row.progress().paused() && catalog.workflow(row.target()) != null)
                .map(StoredScheduleClient::status);
    }

    private ShardId shard(String name) {
        if (Names.check("stored schedule", name).length() > NAME_MAX) {
            throw new IllegalArgumentException("'" + Names.shown(name, 40)
                    + "' is not a name for a stored schedule: use at most " + NAME_MAX + " characters");
        }
        return client.layout().locate(ShardId.DEFAULT_GROUP, SHARD_TYPE, name);
    }

    @Override
    public <A extends @Nullable Object> boolean put(
            String name, StoredSchedule schedule, JobType<A> job, A argument, StartOptions options) {
        return put(name, schedule, jobs.typeOf(job), argument, options);
    }

    @Override
    public <I extends @Nullable Object> boolean put(
            String name,
            StoredSchedule schedule,
            Class<? extends WorkflowCode<I, ?>> workflow,
            I input,
            StartOptions options) {
        return put(name, schedule, catalog.require(workflow), input, options);
    }

    /** Creates or updates a schedule. The caller must know that the input has the type of the workflow or job. */
    public boolean put(
            String name, StoredSchedule schedule, WorkflowType type, @Nullable Object input, StartOptions options) {
        ShardId shard = shard(name);
        if (options.startAt().isPresent()
                || options.deadline().isPresent()
                || options.ifClosed() != StartOptions.IfClosed.KEEP) {
            throw new IllegalArgumentException("the options of the stored schedule '" + name
                    + "' have an instant or a rule for a closed key: give a delay or a deadline as a duration");
        }
        StoredStart start = jobs.starts().prepare(type, input, options.withAttribute("schedule", name));
        // The occurrences do not belong to the trace of this call.
        SortedMap<String, String> context = new TreeMap<>(start.context());
        context.remove(CallContexts.TRACE_PARENT);
        context.remove(CallContexts.TRACE_STATE);
        StoredStart target = new StoredStart(
                start.type(),
                start.version(),
                start.retention(),
                start.job(),
                start.input(),
                start.options(),
                context,
                0,
                start.keyWindow());
        try {
            checkRoom.accept(target, name);
        } catch (OverloadedException fullNow) {
            Driver.LOG.log(
                    Level.DEBUG, () -> "the occurrences of '" + name + "' would wait now: " + fullNow.getMessage());
        }
        ScheduleState.Row old = client.read(shard, Consistency.LOCAL, FIND, name);
        long growth = ScheduleState.weight(name, target) - (old == null ? 0 : old.bytes());
        // Checks for room only for a new schedule or a large growth, so a full shard accepts a small update.
        if (old == null || growth > CORRECTION_BYTES) {
            OverloadWait.forHeap(() -> client.checkRoom(shard, growth));
        }
        checkWeekdays(schedule);
        Times times = Times.of(schedule);
        ScheduleCommand.Reply reply = call(
                name,
                new ScheduleCommand.Put(name, times, target, !options.queue().isEmpty()));
        long age = LogClock.of(client.node().host()).timeOfDay() - times.start();
        if (old != null
                && times.period() > 0
                && times.start() != old.times().start()
                && Math.abs(age) <= ScheduleState.RECENT_START_MILLIS) {
            catalog.monitor().scheduleRestarted(name);
        }
        return reply == ScheduleCommand.Reply.CREATED;
    }

    private static void checkWeekdays(StoredSchedule schedule) {
        if (!schedule.cron().isEmpty()) {
            QuartzWeekdays.check(Schedule.cron(schedule.cron(), schedule.zone()));
        }
    }

    private ScheduleCommand.Reply call(String name, ScheduleCommand command) {
        ScheduleCommand.Reply reply = client.write("a change to the schedule '" + name + "'", shard(name), command);
        if (reply == ScheduleCommand.Reply.UNKNOWN && !(command instanceof ScheduleCommand.Delete)) {
            throw unknown(name);
        }
        if (reply == ScheduleCommand.Reply.BUSY) {
            throw busy(name, "is backfilling another period: wait for that, or cancel it");
        }
        return reply;
    }

    @Override
    public void reschedule(String name, StoredSchedule schedule) {
        checkWeekdays(schedule);
        call(name, new ScheduleCommand.Put(name, Times.of(schedule), null, false));
    }

    @Override
    public boolean delete(String name) {
        return call(name, new ScheduleCommand.Delete(name)) == ScheduleCommand.Reply.OK;
    }

    @Override
    public void pause(String name) {
        call(name, new ScheduleCommand.Pause(name, true));
    }

    @Override
    public void resume(String name) {
        call(name, new ScheduleCommand.Pause(name, false));
    }

    @Override
    public void backfill(String name, Instant from, Instant to) {
        if (!from.isAfter(Instant.EPOCH)
                || to.isBefore(from)
                || from.isAfter(LogClock.timeOfDay(client.node().host()))) {
            throw new IllegalArgumentException(
                    "a backfill from " + from + " to " + to + ": use a period that begins in the past, after 1970");
        }
        Instant latest = Instant.parse("9999-01-01T00:00:00Z");
        call(
                name,
                new ScheduleCommand.Backfill(
                        name,
                        from.plusNanos(999_999).toEpochMilli(),
                        (to.isAfter(latest) ? latest : to).toEpochMilli()));
    }

    /** Starts an occurrence now. It counts as backfilled, so that a regular one waits for it and is not skipped. */
    public void trigger(String name) {
        ScheduleState.Row row = require(name);
        Progress before = row.progress();
        if (!before.free(row.times().overlap())) {
            throw busy(name, "allows no overlap, and an occurrence is running: wait for its end");
        }
        long now = LogClock.of(client.node().host()).timeOfDay();
        Plan plan = new Plan(
                name,
                before.revision(),
                List.of(now),
                true,
                0,
                before.cursor(),
                before.next(),
                before.backfill(),
                null);
        call(name, new ScheduleCommand.Fire(List.of(plan)));
        // The shard ignores the plan if the schedule has changed since the read.
        Progress.Counts after;
        try {
            after = require(name).progress().counts();
        } catch (MusterException e) {
            throw unconfirmed(name, now);
        }
        if (after.started() == before.counts().started()) {
            throw busy(name, "has changed at the same moment, and has started nothing: repeat the call");
        } else if (after.last() != now) {
            throw unconfirmed(name, now);
        }
    }

    private ScheduleState.Row require(String name) {
        ScheduleState.Row row = client.read(shard(name), Consistency.LINEARIZABLE, FIND, name);
        if (row == null) {
            throw unknown(name);
        }
        return row;
    }

    private static ServiceException unknown(String name) {
        return new ServiceException(
                ServiceCodes.NO_SUCH_SCHEDULE,
                ServiceException.Reason.NOT_FOUND,
                "there is no stored schedule '" + name + "': create it with put");
    }

    private static ServiceException busy(String name, String why) {
        return new ServiceException(
                ServiceCodes.OTHER_BACKFILL,
                ServiceException.Reason.CONFLICT,
                "the stored schedule '" + name + "' " + why);
    }

    private static CommandTimeoutException unconfirmed(String name, long time) {
        return new CommandTimeoutException(
                "the occurrence may have started: look for the key " + ScheduleState.key(name, time), null);
    }

    @Override
    public void cancelBackfill(String name) {
        call(name, new ScheduleCommand.Backfill(name, 0, 0));
    }

    @Override
    public Optional<StoredScheduleStatus> find(String name) {
        return Optional.ofNullable(client.read(shard(name), Consistency.LINEARIZABLE, FIND, name))
                .map(StoredScheduleClient::status);
    }

    @Override
    public List<StoredScheduleStatus> list(String prefix, String after, int limit) {
        if (limit < 1 || limit > 1000) {
            throw new IllegalArgumentException("a page of " + limit + " schedules: use a limit of 1 to 1000");
        }
        return readAll(PAGE, new Page(prefix, after, limit))
                .flatMap(page -> page.rows().stream())
                .sorted(Comparator.comparing(ScheduleState.Row::name))
                .limit(limit)
                .map(StoredScheduleClient::status)
                .toList();
    }

    /** Returns the number of schedules for each workflow and job. */
    public Map<String, Long> countsByTarget() {
        Map<String, Long> counts = new TreeMap<>();
        readAll(TARGETS, true)
                .forEach(targets -> targets.counts().forEach((type, count) -> counts.merge(type, count, Long::sum)));
        return counts;
    }

    private <A, T> Stream<T> readAll(ShardQuery<A, T> query, A argument) {
        return client.layout().of(ShardId.DEFAULT_GROUP).stream()
                .map(shard -> Objects.requireNonNull(client.read(shard, Consistency.LINEARIZABLE, query, argument)));
    }

    private static StoredScheduleStatus status(ScheduleState.Row row) {
        Progress progress = row.progress();
        long next = progress.next() != 0
                ? progress.next()
                : row.times().next(row.times().rhythm(row.anchor()), progress.cursor());
        return new StoredScheduleStatus(
                row.name(),
                row.times().schedule(),
                row.target(),
                progress.paused(),
                time(progress.paused() || next == Times.NEVER ? 0 : next),
                Optional.ofNullable(progress.running()).map(running -> ScheduleState.key(row.name(), running.time())),
                time(progress.counts().last()),
                progress.counts().started(),
                progress.counts().skipped(),
                Optional.ofNullable(progress.backfill()).flatMap(backfill -> time(backfill.to())));
    }

    private static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }
}
