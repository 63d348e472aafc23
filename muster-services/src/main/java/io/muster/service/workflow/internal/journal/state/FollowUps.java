package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Levels;
import io.muster.service.internal.Table;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one shard that were enqueued with {@code IfClosed.REPLACE} while a job with their key had already begun.
 * Each replaces that job when it ends. Since command level 6. From level 8 on, a row may instead be a move, which
 * already replaces the job when its running attempt ends.
 */
final class FollowUps {
    private final Table<RunKey, Row> rows;

    /** The job that each open refresh has replaced, for the callers that still wait for its outcome. */
    private final Table<RunKey, Execution> replaced;

    /** The first such start for a key, with its log time. Later ones merge with it, unless they are moves. */
    record Row(JournalCommand.Start start, long time) {
        /** Returns the start that continues the work of a run. */
        JournalCommand.Start startAfter(RunEdit run) {
            return startAt(run.logTime()).continuing(run.origin, run.context.level());
        }

        /** Returns the start with the rest of its delay at a log time. */
        JournalCommand.Start startAt(long now) {
            JournalCommand.Launch asked = Objects.requireNonNull(start.launch());
            long delay = Math.max(0, time + asked.delay() - now);
            var launch = new JournalCommand.Launch(
                    asked.given(), delay, asked.timeLimit(), asked.ifClosed(), null, asked.notBefore(), asked.moves());
            return new JournalCommand.Start(start.key(), start.spec(), start.inputHash(), null, launch);
        }
    }

    FollowUps(PartTables tables) {
        rows = tables.table(
                "follow-ups",
                RunKey.class,
                Row.class,
                (key, row) ->
                        600L + key.key().length() + row.start.spec().input().size());
        replaced = tables.table(
                "replaced-jobs",
                RunKey.class,
                Execution.class,
                (key, run) -> 600L
                        + key.key().length()
                        + run.result().size()
                        + run.failure().length());
    }

    /** Keeps the closed job that a start is about to replace, until the new job ends. */
    void keepReplaced(JournalCommand.Start start, JournalTables tables, int level) {
        JournalCommand.Launch launch = start.launch();
        Execution closed =
                level >= Levels.TIME_OF_DAY && launch != null && refreshes(launch) ? tables.find(start.key()) : null;
        if (closed != null) {
            replaced.put(start.key(), closed);
        }
    }

    /** Returns the least serial of a run that serves all enqueues so far, or null if the key has no job. */
    @Nullable
    Long awaitedSerial(RunKey key, JournalTables tables) {
        Execution run = tables.find(key);
        return run == null ? null : Long.valueOf(run.serial() + (rows.find(key) == null ? 0 : 1));
    }

    /** Returns the outcome of a closed job, or of a replaced one with at least the given serial; otherwise null. */
    WorkflowEngine.@Nullable Snapshot outcome(RunKey key, long serial, JournalTables tables) {
        if (tables.executions.find(key) == null) {
            return tables.snapshot(key);
        }
        Execution run = replaced.find(key);
        return run == null || run.serial() < serial ? null : tables.snapshot(key, run);
    }

    /** Stores a start whose key is taken, if it asks for a run that the existing job cannot give. */
    void request(JournalCommand.Start start, JournalTables tables, PartContext<JournalCommand> context) {
        JournalCommand.Launch launch = start.launch();
        Execution open = tables.executions.find(start.key());
        if (context.level() < Levels.TIME_OF_DAY || open == null || launch == null || !refreshes(launch)) {
            return;
        }
        boolean waits = open.state() == WorkflowState.WAITING && open.length() == 0;
        if (!waits && rows.find(start.key()) == null) {
            store(start, context);
        }
    }

    /** Stores a start in place of any earlier one with its key. */
    void store(JournalCommand.Start start, PartContext<JournalCommand> context) {
        rows.put(start.key(), new Row(start, context.entry().time().toEpochMilli()));
    }

    @Nullable
    Row find(RunKey key) {
        return rows.size() == 0 ? null : rows.find(key);
    }

    /** Returns whether the open job with a key has replaced another. */
    boolean hasReplaced(RunKey key) {
        return replaced.find(key) != null;
    }

    /** Removes and returns the move of a job whose attempt has ended; otherwise returns null. */
    @Nullable
    Row takeMove(RunEdit run) {
        Row row = run.state == WorkflowState.RUNNING ? null : find(run.key);
        return row != null && row.start.moves() ? rows.remove(run.key) : null;
    }

    static boolean refreshes(JournalCommand.Launch launch) {
        return launch.ifClosed() == StartOptions.IfClosed.REPLACE
                && launch.given().isJob()
                && launch.given().schedule() == null;
    }

    /** Starts the follow-up of a job that has just closed. A caller that cancels a job cancels its follow-up too. */
    void ended(RunEdit run, boolean atDeadline) {
        if (replaced.size() > 0) {
            replaced.remove(run.key);
        }
        Row row = rows.size() == 0 ? null : rows.remove(run.key);
        boolean ran = run.state == WorkflowState.COMPLETED || run.state == WorkflowState.FAILED;
        if (row != null && (ran || atDeadline)) {
            if (run.state == WorkflowState.FAILED) {
                run.tables.losses.add(run.key, LossTable.Kind.DROPPED, run.logTime());
            }
            if (row.start.moves()) {
                // This entry starts it after the close. A later move could overtake a message.
                rows.put(run.key, row);
            } else {
                run.context.send(run.context.shard(), row.startAfter(run));
            }
        }
    }
}
