package io.muster.service.job.internal.schedule;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.internal.StoredStart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of the stored schedules of a shard. All need at least command level 2. Times are in milliseconds. */
public sealed interface ScheduleCommand {
    /** Creates or updates a schedule. Without a target, it only updates the times. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Put(String name, Times times, @Nullable StoredStart target, boolean ownQueue) implements ScheduleCommand {}

    /** Removes a schedule. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Delete(String name) implements ScheduleCommand {}

    /** Begins or ends a pause. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Pause(String name, boolean paused) implements ScheduleCommand {}

    /** Sets the period to backfill, or ends the backfill if {@code to} is 0. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Backfill(String name, long from, long to) implements ScheduleCommand {}

    /** Carries out the leader's plans. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Fire(List<Plan> plans) implements ScheduleCommand {}

    /** Reports that the execution of an occurrence has ended. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Ended(String name, String key) implements ScheduleCommand {}

    /** Asks for permission to run a retried or restarted occurrence, in the given round of its execution. */
    @Added(level = Levels.EVICTION)
    record RequestTurn(String name, String type, String key, int round) implements ScheduleCommand {}

    /** The reply to a command. */
    enum Reply {
        OK,
        CREATED,
        UNKNOWN,
        BUSY
    }
}
