package io.muster.service.job.internal.schedule;

import io.muster.codec.type.Added;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;
import io.muster.service.internal.SkippedPeriods;
import io.muster.service.internal.Table;
import io.muster.service.internal.Timers;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.job.Overlap;
import io.muster.service.job.StoredSchedules;
import io.muster.service.schedule.internal.QuartzWeekdays;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.PartLogic;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.sharding.internal.ShardPart;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.ScheduleRef;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored schedules of one shard. The log entry that sends an occurrence's start also marks the occurrence as done.
 */
public final class ScheduleState implements PartLogic<ScheduleCommand, ScheduleCommand.Reply> {
    /** The part of the shards that has the stored schedules. */
    public static final ShardPart<ScheduleState, ScheduleCommand, ScheduleCommand.Reply> PART =
            ShardPart.of("schedule", ScheduleCommand.class, ScheduleCommand.Reply.class, ScheduleState::new);

    /**
     * A schedule's start time that is at most this far in the past counts as now, because the call takes time and the
     * caller has another clock.
     */
    static final long RECENT_START_MILLIS = 60_000;

    private final WaitingTurns turns;
    private final Table<String, Definition> definitions;
    private final Table<String, Progress> progress;
    private final Set<String> ambiguous = new TreeSet<>();
    private final Timers<String> timers;
    private final Counter revisions;
    private final SkippedPeriods periods;
    private final GroupClock clock;
    private final TreeSet<String> names = new TreeSet<>();
    private final TreeSet<String> occupied = new TreeSet<>();
    private final TreeSet<String> due = new TreeSet<>();
    private final TreeMap<String, Long> targets = new TreeMap<>();

    /**
     * What a schedule starts, and when. A fixed rate has an occurrence at {@code anchor}. Without {@code ownQueue}, the
     * queue is the one that the code declares.
     */
    record Definition(Times times, StoredStart target, boolean ownQueue, long anchor) {}

    /** A schedule as queries return it, without the input of its workflow or job. */
    record Row(
            String name,
            Times times,
            long anchor,
            String target,
            Progress progress,
            @Added(level = Levels.EVICTION) long bytes) {}

    /** The notice that a schedule needs a plan. */
    enum Notice {
        DUE
    }

    private ScheduleState(PartTables tables) {
        turns = new WaitingTurns(tables);
        definitions =
                tables.table("definitions", String.class, Definition.class, (name, row) -> weight(name, row.target()));
        progress = tables.table("progress", String.class, Progress.class, (_, _) -> 0);
        timers = tables.timers("timers", String.class);
        revisions = tables.counter("revisions");
        periods = new SkippedPeriods(tables.table("skipped", String.class, SkippedPeriods.Row.class, (_, _) -> 200));
        clock = tables.clock();
        definitions.index((name, before, after) -> {
            if (after != null && QuartzWeekdays.isAmbiguous(after.times().cron())) {
                ambiguous.add(name);
            } else {
                ambiguous.remove(name);
            }
            if (before != null) {
                targets.merge(before.target().type(), -1L, (one, other) -> one + other == 0 ? null : one + other);
                names.remove(name);
            }
            if (after != null) {
                targets.merge(after.target().type(), 1L, Long::sum);
                names.add(name);
            }
        });
        progress.index((name, _, after) -> {
            if (after != null && after.running() != null && !after.paused()) {
                occupied.add(name);
            } else {
                occupied.remove(name);
            }
            if (after != null && after.due() != 0) {
                due.add(name);
            } else {
                due.remove(name);
            }
        });
    }

    static long weight(String name, StoredStart target) {
        return 1200L
                + 3L * name.length()
                + target.input().size()
                + Stream.concat(target.options().attributes().values().stream(), target.context().values().stream())
                        .mapToLong(value -> 150L + value.length())
                        .sum();
    }

    @Override
    public ScheduleCommand.Reply apply(ScheduleCommand command, PartContext<ScheduleCommand> context) {
        long now = context.timeOfDay();
        return switch (command) {
            case ScheduleCommand.Put put -> put(put, now, context);
            case ScheduleCommand.Delete delete -> {
                timers.cancel(delete.name());
                progress.remove(delete.name());
                periods.remove(delete.name());
                grantAll(delete.name(), context);
                yield definitions.remove(delete.name()) == null
                        ? ScheduleCommand.Reply.UNKNOWN
                        : ScheduleCommand.Reply.OK;
            }
            case ScheduleCommand.Pause pause ->
                change(
                        pause.name(),
                        context,
                        row -> (row.paused() && !pause.paused() ? row.from(Math.max(now, row.cursor())) : row)
                                .withPause(pause.paused()));
            case ScheduleCommand.Backfill backfill -> backfill(backfill, now, context);
            case ScheduleCommand.Fire fire -> {
                fire.plans().forEach(plan -> carryOut(plan, context));
                yield ScheduleCommand.Reply.OK;
            }
            case ScheduleCommand.RequestTurn request -> requestTurn(request, context);
            case ScheduleCommand.Ended ended -> {
                turns.remove(ended.name(), ended.key());
                yield change(
                        ended.name(),
                        context,
                        row -> row.running() != null
                                        && key(ended.name(), row.running().time())
                                                .equals(ended.key())
                                ? row.withRunning(null)
                                : row);
            }
        };
    }

    private ScheduleCommand.Reply requestTurn(ScheduleCommand.RequestTurn request, PartContext<?> context) {
        Progress row = progress.find(request.name());
        if (row == null) {
            grant(request, false, context);
        } else if (row.running() != null && row.running().time() == timeOf(request)) {
            // This occurrence already has its turn. Grant it again, because a recovery may have lost the first grant.
            grant(request, true, context);
        } else {
            turns.add(request);
            store(request.name(), row, context);
        }
        return ScheduleCommand.Reply.OK;
    }

    private static long timeOf(ScheduleCommand.RequestTurn request) {
        return Instant.parse(request.key().substring(request.name().length() + 1))
                .toEpochMilli();
    }

    private void grant(ScheduleCommand.RequestTurn request, boolean waits, PartContext<?> context) {
        Occurrences.grantTurn(context, request, new ScheduleRef(context.shard().number(), request.name(), waits));
    }

    private void grantAll(String name, PartContext<?> context) {
        for (var request = turns.poll(name); request != null; request = turns.poll(name)) {
            grant(request, false, context);
        }
    }

    /**
     * Permits waiting retried or restarted occurrences to run, as far as the overlap rule allows. They take precedence
     * over newly due occurrences.
     */
    private Progress grantTurns(String name, Progress row, Overlap overlap, PartContext<?> context) {
        if (overlap == Overlap.ALLOW) {
            grantAll(name, context);
        }
        ScheduleCommand.RequestTurn next = row.running() == null ? turns.poll(name) : null;
        if (next == null) {
            return row;
        }
        grant(next, true, context);
        return row.withRunning(new Progress.Running(next.type(), timeOf(next), false));
    }

    static String key(String name, long time) {
        return StoredSchedules.keyOf(name, Instant.ofEpochMilli(time));
    }

    private ScheduleCommand.Reply change(String name, PartContext<?> context, UnaryOperator<Progress> change) {
        Progress row = progress.find(name);
        if (row == null) {
            return ScheduleCommand.Reply.UNKNOWN;
        }
        store(name, change.apply(row), context);
        return ScheduleCommand.Reply.OK;
    }

    /**
     * Stores the progress, and decides when the leader must plan next: now, at the next occurrence, or only after a
     * change.
     */
    private void store(String name, Progress given, PartContext<?> context) {
        long now = context.timeOfDay();
        Overlap overlap = definitions.require(name).times().overlap();
        Progress row = grantTurns(name, given, overlap, context);
        boolean plan = row.next() == 0
                || (row.next() <= now && row.decides(overlap))
                || (row.backfill() != null && row.free(overlap));
        progress.put(name, row.revised(revisions.next(), plan ? now : 0));
        if (plan || row.paused() || row.next() <= now || row.next() == Times.NEVER) {
            timers.cancel(name);
        } else {
            timers.set(name, clock.logTime(row.next()));
        }
        if (plan) {
            context.wakeWorker(Notice.DUE);
        }
    }

    private ScheduleCommand.Reply put(ScheduleCommand.Put put, long now, PartContext<?> context) {
        Definition old = definitions.find(put.name());
        StoredStart target = put.target() != null ? put.target() : old == null ? null : old.target();
        if (target == null) {
            return ScheduleCommand.Reply.UNKNOWN;
        }
        boolean sameRhythm = old != null && old.times().sameRhythm(put.times());
        long anchor = old != null && sameRhythm
                ? old.anchor()
                : put.times().start() != 0 ? put.times().start() : now;
        boolean ownQueue = (put.target() == null && old != null) ? old.ownQueue() : put.ownQueue();
        definitions.put(put.name(), new Definition(put.times(), target.atLevel(context.level()), ownQueue, anchor));
        long start = put.times().start();
        boolean startsNow = context.level() >= Levels.EVICTION && start <= now && now - start <= RECENT_START_MILLIS;
        long cursor = startsNow ? start - 1 : now;
        if (old == null) {
            store(put.name(), new Progress(0, cursor, 0, 0, false, null, null, new Progress.Counts(0, 0, 0)), context);
            return ScheduleCommand.Reply.CREATED;
        }
        // If the rhythm is unchanged, waiting occurrences stay due. Those that the old start or end time has excluded
        // must not become due.
        return change(
                put.name(),
                context,
                row -> !sameRhythm
                        ? row.from(Math.max(cursor, row.cursor())).withBackfill(null)
                        : row.next() == 0 ? row : row.from(Math.max(row.cursor(), Math.min(now, row.next() - 1))));
    }

    private ScheduleCommand.Reply backfill(ScheduleCommand.Backfill command, long now, PartContext<?> context) {
        Progress known = progress.find(command.name());
        Progress.Backfill present = known == null ? null : known.backfill();
        if (command.to() != 0 && present != null) {
            // A repeated request has the same start. Its end may differ, because a future end was cut to the log time.
            boolean same = present.from() == command.from() && (present.to() == command.to() || command.to() > now);
            return same ? ScheduleCommand.Reply.OK : ScheduleCommand.Reply.BUSY;
        }
        return change(
                command.name(),
                context,
                row -> row.withBackfill(
                        command.to() == 0
                                ? null
                                : new Progress.Backfill(
                                        command.from(), command.from() - 1, Math.min(now, command.to()))));
    }

    private void carryOut(Plan plan, PartContext<?> context) {
        Progress row = progress.find(plan.name());
        if (row == null || row.revision() != plan.revision()) {
            return;
        }
        Definition definition = definitions.require(plan.name());
        StoredStart target = plan.code() == null
                ? definition.target()
                : plan.code().applyTo(definition).atLevel(context.level());
        if (!target.equals(definition.target())) {
            definitions.put(
                    plan.name(),
                    new Definition(definition.times(), target, definition.ownQueue(), definition.anchor()));
        }
        boolean waits = definition.times().overlap() != Overlap.ALLOW;
        Progress.Running running = row.running();
        long last = row.counts().last();
        List<Long> starts = startsOf(plan, row, context);
        for (long time : starts) {
            start(plan.name(), time, waits, context);
            running = waits ? new Progress.Running(definition.target().type(), time, plan.backfilled()) : running;
            last = time;
        }
        var counts = new Progress.Counts(
                row.counts().started() + starts.size(),
                row.counts().skipped() + plan.skipped() + plan.starts().size() - starts.size(),
                last);
        store(
                plan.name(),
                new Progress(0, plan.cursor(), plan.next(), 0, row.paused(), running, plan.backfill(), counts),
                context);
    }

    /** Records the period that a plan skips, and returns its occurrences without those that have run early. */
    private List<Long> startsOf(Plan plan, Progress row, PartContext<?> context) {
        long skippedTo = plan.backfilled() || plan.starts().isEmpty()
                ? plan.cursor()
                : plan.starts().getFirst() - 1;
        if (context.level() >= Levels.TIME_OF_DAY && row.next() != 0 && row.next() <= skippedTo) {
            periods.skipped(plan.name(), row.cursor(), skippedTo);
        }
        return plan.starts().stream()
                .filter(time -> plan.backfilled() || !periods.ranEarly(plan.name(), time))
                .toList();
    }

    @Override
    public void clockSet(long back, boolean accepted, PartContext<ScheduleCommand> context) {
        long now = context.timeOfDay();
        for (String name : names) {
            Progress row = progress.require(name);
            store(name, periods.returns(name, row.cursor(), now, accepted) ? row.from(now) : row, context);
        }
    }

    /** Returns one problem for the schedules whose numbered weekdays an earlier version has accepted. */
    List<Problem> ambiguityProblems() {
        return ambiguous.isEmpty()
                ? List.of()
                : List.of(ProblemKind.NODE_WARNING.inCluster(
                        "stored schedules with numbered weekdays",
                        ServiceCodes.NUMERIC_WEEKDAY + " day 1 runs on Monday, but is Sunday in Quartz. Store them"
                                + " again with the names of the days",
                        ambiguous.size(),
                        String.join(", ", ambiguous.stream().limit(10).toList())));
    }

    /** Returns a problem for each schedule that leaves out future occurrences because of a wrong clock. */
    List<Problem> clockProblems(long now) {
        return clock.lead() == 0
                ? List.of()
                : names.stream()
                        .flatMap(name -> periods
                                .omission(name, progress.require(name).cursor(), now)
                                .map(cause ->
                                        ProblemKind.WRONG_CLOCK.inCluster("stored schedule " + name, cause, 1, ""))
                                .stream())
                        .toList();
    }

    private void start(String name, long time, boolean waits, PartContext<?> context) {
        StoredStart target = definitions.require(name).target();
        long order = context.timeOfDay() * 1000;
        StoredStart start = target.revised(
                target.version(), target.retention(), target.options().queue(), order);
        Occurrences.start(
                context, start, key(name, time), new ScheduleRef(context.shard().number(), name, waits));
    }

    @Override
    public void tick(PartContext<ScheduleCommand> context) {
        for (String name : timers.takeDue(context.entry().time(), Timers.PER_TICK)) {
            store(name, progress.require(name), context);
        }
    }

    /**
     * Repeats the start of each occurrence whose end a schedule waits for. The execution's shard may have lost the
     * start, or this shard may have lost the report of the end.
     */
    @Override
    public void recovered(long floor, PartContext<ScheduleCommand> context) {
        for (String name : names) {
            Progress row = progress.require(name);
            Progress.Running running = row.running();
            if (running != null
                    && running.type().equals(definitions.require(name).target().type())) {
                start(name, running.time(), true, context);
            } else if (running != null) {
                store(name, row.withRunning(null), context);
            }
        }
    }

    /** Returns the names of up to {@code max} schedules that need a plan, starting after the name {@code after}. */
    List<String> due(String after, int max) {
        List<String> found = new ArrayList<>();
        for (String name = due.higher(after); name != null && found.size() < max; name = due.higher(name)) {
            found.add(name);
        }
        return found;
    }

    /** Returns the schedules that skip or delay an occurrence for an earlier one, with the execution of that one. */
    Map<String, RunKey> held(long now) {
        Map<String, RunKey> found = new TreeMap<>();
        for (String name : occupied) {
            Progress row = progress.require(name);
            Progress.Running running = Objects.requireNonNull(row.running());
            boolean skips = row.counts().skipped() > 0
                    && row.cursor() > Math.max(running.time(), row.counts().last());
            if (!row.free(definitions.require(name).times().overlap()) && (skips || row.next() <= now)) {
                found.put(name, new RunKey(running.type(), key(name, running.time())));
            }
        }
        return found;
    }

    Definition definition(String name) {
        return definitions.require(name);
    }

    Progress progress(String name) {
        return progress.require(name);
    }

    @Nullable
    Row row(String name) {
        Definition definition = definitions.find(name);
        return definition == null
                ? null
                : new Row(
                        name,
                        definition.times(),
                        definition.anchor(),
                        definition.target().type(),
                        progress.require(name),
                        weight(name, definition.target()));
    }

    List<Row> page(String prefix, String after, int max) {
        List<Row> rows = new ArrayList<>();
        String name = after.compareTo(prefix) < 0 ? names.ceiling(prefix) : names.higher(after);
        for (; name != null && name.startsWith(prefix) && rows.size() < max; name = names.higher(name)) {
            rows.add(Objects.requireNonNull(row(name)));
        }
        return rows;
    }

    SortedMap<String, Long> countsByTarget() {
        return new TreeMap<>(targets);
    }

    int size() {
        return names.size();
    }
}
