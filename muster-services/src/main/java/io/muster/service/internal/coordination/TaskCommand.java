package io.muster.service.internal.coordination;

import io.muster.codec.type.Added;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;

/** The commands that change singletons and schedules. Times are milliseconds of the time of day. */
public sealed interface TaskCommand extends CoordinationCommand {
    /** One attempt at an occurrence or at a triggered run. */
    record Run(long time, int attempt, boolean triggered) {}

    /** Fires the due timers. */
    record Tick() implements TaskCommand {}

    /** Tells the group the time of day. */
    @Added(level = Levels.TIME_OF_DAY)
    record SetClock(GroupClock.Reading reading) implements TaskCommand {}

    /** A command of the holder of a singleton or schedule, which is refused under any other token. */
    sealed interface Fenced extends TaskCommand {
        /** Returns the name of the lock. */
        String name();

        /** Returns the holder's token. */
        long token();
    }

    /** Records that a singleton has ended, and how many times in a row it has now failed. */
    record Exited(String name, long token, int failures) implements Fenced {}

    /** Creates a schedule. If its times differ from the stored ones, earlier occurrences do not count. */
    record Declare(String name, long token, String times) implements Fenced {}

    /**
     * Like {@link Declare}, and also stores {@code fromEnd}: whether the next occurrence is computed from the end of
     * the last run. If {@code times} has changed, the new times apply from {@code since}. The holder has recorded the
     * occurrences of the old times up to then.
     */
    @Added(level = Levels.RATES_AND_TASKS)
    record Redeclare(String name, long token, String times, boolean fromEnd, long since) implements Fenced {}

    /** Records that a run begins. */
    record Started(String name, long token, Run run) implements Fenced {}

    /** Records that the holder stops in order during a run, so that this attempt does not count if it is cut short. */
    @Added(level = Levels.ORDERLY_STOPS)
    record Stopping(String name, long token, Run run) implements Fenced {}

    /** Records the outcome of the run that has begun. */
    record Ended(String name, long token, Run run, String outcome, String detail) implements Fenced {}

    /** Records occurrences that do not run. */
    record Skipped(String name, long token, long from, long to, long count, String detail) implements Fenced {}

    /** Pauses or resumes a schedule. */
    record Pause(String name, boolean paused) implements TaskCommand {}

    /** Requests one run outside the schedule. */
    record Trigger(String name) implements TaskCommand {}

    /** Removes the state of a singleton or schedule that has no holder. */
    @Added(level = Levels.RATES_AND_TASKS)
    record Forget(String name) implements TaskCommand {}

    /** Removes the state of a schedule, and ends the registrations that precede this command. */
    @Added(level = Levels.RATES_AND_TASKS)
    record Unregister(String name) implements TaskCommand {}

    /** Has no effect, and raises the group to the level of its entry. */
    @Added(level = Levels.RATES_AND_TASKS)
    record Upgrade() implements TaskCommand {}
}
