package io.muster.service.schedule.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Recoveries;
import io.muster.service.internal.SkippedPeriods;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import io.muster.service.internal.Timers;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.internal.coordination.TaskCommand.Run;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.lock.Holder;
import io.muster.service.lock.internal.LockTable;
import io.muster.service.lock.internal.Namespace;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated progress of singletons and schedules, by the name of their lock. The holder computes all times, so
 * apply reads no zone rules. Times are milliseconds of the time of day.
 */
final class TaskTable {
    /** The number of records that a schedule keeps. */
    static final int RECORDS = 100;

    private static final Duration ABANDONED_AFTER = Duration.ofDays(30);

    private final Tables tables;
    private final LockTable locks;
    private final Recoveries recoveries;
    private final SkippedPeriods periods;
    private final Table<String, Boolean> fromEnd;
    private final Table<String, Exit> exits;
    private final Table<String, Progress> schedules;
    private final Table<String, Control> controls;
    private final Table<String, Stops> stops;
    private final Table<RecordId, RecordRow> records;
    private final Timers<String> abandoned;
    private final Table<String, Deletion> deletions;
    private final Timers<String> oldDeletions;
    private final TreeSet<String> names = new TreeSet<>();

    /** Local to this replica: the log time of the last command that it has applied. */
    private Instant logTime = Instant.EPOCH;

    /** When a singleton's task last ended, and how many times in a row it has failed. */
    record Exit(long time, int failures) {}

    /**
     * How far a schedule has come.
     *
     * @param times the description of its times
     * @param cursor the last occurrence that has a record, or when the times were declared
     * @param lastEnd when the last run of an occurrence ended
     * @param running the run that has begun and not ended
     * @param recorded the number of records ever written
     */
    record Progress(
            String times,
            long cursor,
            long lastEnd,
            @Nullable Run running,
            long recorded) {}

    /**
     * What operators have requested of a schedule.
     *
     * @param paused whether no occurrence runs
     * @param resumed when the last pause ended; occurrences until then are skipped
     * @param triggered when a run was requested that has not begun, or 0
     */
    record Control(boolean paused, long resumed, long triggered) {
        static final Control NONE = new Control(false, 0, 0);
    }

    /**
     * The orderly stops during the run that has begun and not ended.
     *
     * @param count the number of attempts during which their node stopped
     * @param lastAttempt the last of these attempts, or 0
     */
    record Stops(int count, int lastAttempt) {
        static final Stops NONE = new Stops(0, 0);
    }

    /** The record of one run, or of a range of skipped occurrences, which has no run. */
    record RecordRow(
            long from,
            long to,
            long count,
            String outcome,
            @Nullable Run run,
            String node,
            String detail) {}

    /** The notice that an operator has changed a schedule. */
    record Changed(String name) {}

    /**
     * The last deletion of a schedule, which is also the notice of it.
     *
     * @param number larger than that of any earlier deletion of the name
     * @param token the token of the holder at that time, whose commands are refused; or 0
     */
    record Deletion(long number, long token) {}

    record RecordId(String name, long number) {}

    TaskTable(Tables tables, LockTable locks) {
        this.tables = tables;
        this.locks = locks;
        this.recoveries = new Recoveries(tables);
        this.periods = new SkippedPeriods(tables.table("skipped", String.class, SkippedPeriods.Row.class));
        this.fromEnd = tables.table("from-end", String.class, Boolean.class);
        this.exits = tables.table("exits", String.class, Exit.class);
        this.schedules = tables.table("schedules", String.class, Progress.class);
        this.controls = tables.table("controls", String.class, Control.class);
        this.records = tables.table("records", RecordId.class, RecordRow.class);
        this.abandoned = tables.timers("abandoned", String.class);
        this.deletions = tables.table("deletions", String.class, Deletion.class);
        this.stops = tables.table("stops", String.class, Stops.class);
        this.oldDeletions = tables.timers("old-deletions", String.class);
        schedules.index((name, _, after) -> {
            if (after == null) {
                names.remove(name);
            } else {
                names.add(name);
            }
        });
    }

    /** Records the log time of a command of the group, and any recovery that preceded the command. */
    void advanceTo(ApplyContext context) {
        logTime = context.time();
        recoveries.record(context);
    }

    CoordinationReply apply(TaskCommand command, ApplyContext context) {
        return switch (command) {
            case TaskCommand.Tick _ -> removeAbandoned(context);
            case TaskCommand.SetClock set -> setClock(set.reading(), context);
            case TaskCommand.Upgrade _ -> new CoordinationReply.Done(now(context));
            case TaskCommand.Forget forget ->
                removeIfVacant(forget.name()) ? new CoordinationReply.Done(now(context)) : new CoordinationReply.Busy();
            case TaskCommand.Unregister unregister -> delete(unregister.name(), context);
            case TaskCommand.Fenced fenced -> applyFenced(fenced, context);
            case TaskCommand.Pause pause -> pause(pause, context);
            case TaskCommand.Trigger trigger -> trigger(trigger.name(), context);
        };
    }

    private long now(ApplyContext context) {
        return tables.clock().timeOfDay(context);
    }

    private CoordinationReply setClock(GroupClock.Reading reading, ApplyContext context) {
        if (tables.clock().set(reading, context) != 0 || reading.accepted()) {
            for (String name : schedules()) {
                returnToPresent(name, now(context), reading.accepted());
                context.publish(new Changed(name));
            }
        }
        return new CoordinationReply.Done(now(context));
    }

    /** Moves a schedule back from the future, as far as that is safe. One that runs is moved when its run ends. */
    private void returnToPresent(String name, long now, boolean accepted) {
        Progress row = schedules.require(name);
        if (row.running() == null && periods.returns(name, reached(name), now, accepted)) {
            schedules.put(
                    name,
                    new Progress(
                            row.times(),
                            Math.min(now, row.cursor()),
                            Math.min(now, row.lastEnd()),
                            null,
                            row.recorded()));
            Control control = control(name);
            controls.put(name, new Control(control.paused(), Math.min(now, control.resumed()), control.triggered()));
        }
    }

    /** Returns the time up to which a schedule runs no further occurrence. */
    private long reached(String name) {
        Progress row = schedules.require(name);
        return Math.max(
                Math.max(row.cursor(), control(name).resumed()), fromEnd(name).orElse(false) ? row.lastEnd() : 0);
    }

    /** Returns a problem for each schedule that leaves out future occurrences because of a wrong clock. */
    List<Problem> clockProblems(long now) {
        return names.stream()
                .flatMap(name -> periods
                        .omission(name, reached(name), now)
                        .map(cause ->
                                ProblemKind.WRONG_CLOCK.inCluster("schedule " + Namespace.plain(name), cause, 1, ""))
                        .stream())
                .toList();
    }

    private CoordinationReply applyFenced(TaskCommand.Fenced command, ApplyContext context) {
        Holder holder = locks.holder(command.name()).orElse(null);
        if (holder == null || holder.token() != command.token()) {
            return new CoordinationReply.Stale();
        }
        if (deletion(command.name()).token() == command.token()) {
            return new CoordinationReply.Stale();
        }
        String name = command.name();
        long now = now(context);
        Progress progress = Objects.requireNonNullElse(schedules.find(name), new Progress("", now, 0, null, 0));
        switch (command) {
            case TaskCommand.Exited exited -> exits.put(name, new Exit(now, exited.failures()));
            case TaskCommand.Declare declare -> {
                if (!progress.times().equals(declare.times())) {
                    schedules.put(name, new Progress(declare.times(), now, 0, progress.running(), progress.recorded()));
                }
            }
            case TaskCommand.Redeclare declare -> {
                if (declare.since() > now) {
                    return new CoordinationReply.Early(now);
                }
                fromEnd.put(name, declare.fromEnd());
                if (!progress.times().equals(declare.times())) {
                    long cursor = Math.max(progress.cursor(), declare.since());
                    schedules.put(
                            name, new Progress(declare.times(), cursor, 0, progress.running(), progress.recorded()));
                }
            }
            case TaskCommand.Started started -> {
                // A run that has begun or was triggered stays due when the clock is set back.
                if (tables.clock().lead() > 0
                        && (progress.running() != null || started.run().triggered())) {
                    return start(name, progress, started.run(), now);
                }
                return started.run().time() > now
                        ? new CoordinationReply.Early(now)
                        : start(name, progress, started.run(), now);
            }
            case TaskCommand.Stopping stopping -> recordStop(progress, stopping);
            case TaskCommand.Ended ended -> end(progress, ended, holder.node(), now);
            case TaskCommand.Skipped skipped -> {
                if (skipped.to() > now) {
                    return new CoordinationReply.Early(now);
                }
                skip(progress, skipped, holder.node());
            }
        }
        return new CoordinationReply.Done(now);
    }

    /** Records the start of a run. It accepts a repeated start of the current run, but no delayed start of another. */
    private CoordinationReply start(String name, Progress progress, Run run, long now) {
        Run running = progress.running();
        Control control = control(name);
        boolean accepted;
        if (running != null) {
            accepted = running.time() == run.time() && running.attempt() <= run.attempt();
        } else if (run.triggered()) {
            accepted = control.triggered() == run.time();
        } else {
            accepted = run.time() > progress.cursor() && !control.paused();
        }
        if (!accepted) {
            return new CoordinationReply.Busy();
        }
        if (running == null && !run.triggered() && periods.ranEarly(name, run.time())) {
            append(
                    name,
                    new Progress(progress.times(), run.time(), progress.lastEnd(), null, progress.recorded() + 1),
                    new RecordRow(
                            run.time(), run.time(), 1, "SKIPPED", null, "", "it has run early, by a wrong clock"));
            return new CoordinationReply.Busy();
        }
        if (running == null && run.triggered()) {
            controls.put(name, new Control(control.paused(), control.resumed(), 0));
        }
        schedules.put(
                name, new Progress(progress.times(), progress.cursor(), progress.lastEnd(), run, progress.recorded()));
        return new CoordinationReply.Done(now);
    }

    private void recordStop(Progress progress, TaskCommand.Stopping stopping) {
        Stops before = stops(stopping.name());
        int attempt = stopping.run().attempt();
        if (stopping.run().equals(progress.running()) && before.lastAttempt() != attempt) {
            stops.put(stopping.name(), new Stops(before.count() + 1, attempt));
            // A rolling restart comes last to the node that has started last.
            locks.preferNewestWaiter(stopping.name());
        }
    }

    private void end(Progress progress, TaskCommand.Ended ended, String node, long now) {
        Run run = ended.run();
        if (run.equals(progress.running())) {
            long cursor = run.triggered() ? progress.cursor() : Math.max(progress.cursor(), run.time());
            long lastEnd = run.triggered() ? progress.lastEnd() : now;
            append(
                    ended.name(),
                    new Progress(progress.times(), cursor, lastEnd, null, progress.recorded() + 1),
                    new RecordRow(run.time(), run.time(), 1, ended.outcome(), run, node, ended.detail()));
            stops.remove(ended.name());
            returnToPresent(ended.name(), now, false);
        }
    }

    private void skip(Progress progress, TaskCommand.Skipped skipped, String node) {
        if (progress.running() == null && skipped.from() > progress.cursor()) {
            if (tables.level() >= Levels.TIME_OF_DAY) {
                periods.skipped(skipped.name(), progress.cursor(), skipped.to());
            }
            append(
                    skipped.name(),
                    new Progress(progress.times(), skipped.to(), progress.lastEnd(), null, progress.recorded() + 1),
                    new RecordRow(
                            skipped.from(), skipped.to(), skipped.count(), "SKIPPED", null, node, skipped.detail()));
        }
    }

    private void append(String name, Progress progress, RecordRow row) {
        schedules.put(name, progress);
        records.put(new RecordId(name, progress.recorded()), row);
        records.remove(new RecordId(name, progress.recorded() - RECORDS));
    }

    private CoordinationReply pause(TaskCommand.Pause pause, ApplyContext context) {
        Control control = control(pause.name());
        long resumed = control.paused() && !pause.paused() ? now(context) : control.resumed();
        return change(pause.name(), new Control(pause.paused(), resumed, control.triggered()), context);
    }

    private CoordinationReply trigger(String name, ApplyContext context) {
        Control control = control(name);
        // A trigger from before a recovery will be skipped, so a new trigger must not be merged with it.
        boolean pending = control.triggered() != 0 && control.triggered() >= recoveredAt();
        long time = pending ? control.triggered() : now(context);
        return change(name, new Control(control.paused(), control.resumed(), time), context);
    }

    private CoordinationReply change(String name, Control control, ApplyContext context) {
        controls.put(name, control);
        if (locks.holder(name).isEmpty()) {
            vacated(name, context);
        }
        context.publish(new Changed(name));
        return new CoordinationReply.Done(now(context));
    }

    void vacated(String name, ApplyContext context) {
        // A singleton gets the timer even without state, because vacatedSingletons() lists it by that timer.
        boolean listed = tables.level() >= Levels.RATES_AND_TASKS && Namespace.SINGLETON.contains(name);
        if (listed || exits.find(name) != null || schedules.find(name) != null || controls.find(name) != null) {
            abandoned.set(name, context.time().plus(ABANDONED_AFTER));
        }
    }

    private CoordinationReply removeAbandoned(ApplyContext context) {
        abandoned.takeDue(context.time(), Timers.PER_TICK).forEach(this::removeIfVacant);
        oldDeletions.takeDue(context.time(), Timers.PER_TICK).forEach(deletions::remove);
        return new CoordinationReply.Done(now(context));
    }

    private CoordinationReply delete(String name, ApplyContext context) {
        Deletion deletion = new Deletion(
                Math.max(deletion(name).number() + 1, now(context)),
                locks.holder(name).map(Holder::token).orElse(0L));
        remove(name);
        deletions.put(name, deletion);
        oldDeletions.set(name, context.time().plus(ABANDONED_AFTER));
        context.publish(deletion);
        return new CoordinationReply.Done(now(context));
    }

    private boolean removeIfVacant(String name) {
        if (locks.holder(name).isEmpty()) {
            remove(name);
            return true;
        }
        return false;
    }

    private void remove(String name) {
        exits.remove(name);
        controls.remove(name);
        stops.remove(name);
        recordIds(name).forEach(records::remove);
        schedules.remove(name);
        fromEnd.remove(name);
        periods.remove(name);
        abandoned.cancel(name);
    }

    /** Returns the last deletion of a schedule in the last 30 days, or one with the number 0. */
    Deletion deletion(String name) {
        return Objects.requireNonNullElse(deletions.find(name), new Deletion(0, 0));
    }

    private List<RecordId> recordIds(String name) {
        long last = progress(name).map(Progress::recorded).orElse(0L);
        return LongStream.rangeClosed(Math.max(1, last - RECORDS + 1), last)
                .mapToObj(number -> new RecordId(name, number))
                .toList();
    }

    /** Returns the last end of a singleton. */
    Optional<Exit> exit(String name) {
        return Optional.ofNullable(exits.find(name));
    }

    /** Returns the progress of a schedule; empty until its first holder declares it. */
    Optional<Progress> progress(String name) {
        return Optional.ofNullable(schedules.find(name));
    }

    /** Returns the operators' requests for a schedule. */
    Control control(String name) {
        return Objects.requireNonNullElse(controls.find(name), Control.NONE);
    }

    /** Returns the orderly stops during the current run of a schedule. */
    Stops stops(String name) {
        return Objects.requireNonNullElse(stops.find(name), Stops.NONE);
    }

    /** Returns the records of a schedule, oldest first. */
    List<RecordRow> records(String name) {
        return recordIds(name).stream().map(records::require).toList();
    }

    /** Returns whether a schedule counts from the end of a run; empty if it was declared at command level 1. */
    Optional<Boolean> fromEnd(String name) {
        return Optional.ofNullable(fromEnd.find(name));
    }

    /** Returns the time of the last recovery, or 0. */
    long recoveredAt() {
        return Math.max(0, recoveries.millis() - tables.clock().lead());
    }

    /** Returns the time of day of the last command that this replica has applied. The log may be further ahead. */
    Instant logTime() {
        return logTime.minusMillis(tables.clock().lead());
    }

    /** Returns the stored names of the singletons that have lost their last candidate in the last 30 days. */
    List<String> vacatedSingletons() {
        return abandoned.keys().stream().filter(Namespace.SINGLETON::contains).toList();
    }

    /** Returns the stored names of all schedules, in order. */
    List<String> schedules() {
        return List.copyOf(names);
    }
}
