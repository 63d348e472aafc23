package io.muster.service.job;

import io.muster.service.internal.Names;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates and controls schedules that the cluster stores, on any node. Each occurrence starts a job or a workflow once,
 * under the key {@code name@time}. Methods that change an unknown schedule throw {@link io.muster.ServiceException}
 * with {@code NOT_FOUND}. Implementations are thread-safe.
 */
public interface StoredSchedules {
    /**
     * {@return the key of the execution that an occurrence starts}
     *
     * @param name the name of the schedule
     * @param time the time of the occurrence
     */
    static String keyOf(String name, Instant time) {
        return name + "@" + time;
    }

    /**
     * {@return the time of the occurrence that has started an execution}
     *
     * @param key what {@code WorkflowContext.key()} or {@code ActivityContext.workflowKey()} returns
     * @throws IllegalArgumentException if it is not the key of an occurrence
     */
    static Instant timeOf(String key) {
        try {
            return Instant.parse(key.substring(key.lastIndexOf('@') + 1));
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "'" + Names.shown(key, 80) + "' is not the key of an occurrence, which ends with @ and a time", e);
        }
    }

    /**
     * Creates or updates the schedule of a job. An equal schedule stays as it is, so the call is safe to repeat. New
     * times apply from now on, and a pause continues.
     *
     * @param <A> the type of the argument
     * @param name 1 to 200 characters
     * @param schedule the times
     * @param job the job
     * @param argument the argument of each occurrence
     * @param options the options of each occurrence; they can have no instants and no rule for a closed key
     * @return whether the schedule is new
     * @throws io.muster.OverloadedException if its shard is full
     */
    <A extends @Nullable Object> boolean put(
            String name, StoredSchedule schedule, JobType<A> job, A argument, StartOptions options);

    /**
     * Like the other {@code put}, for a workflow. It runs on the built-in engine.
     *
     * @param <I> the input type
     * @param name 1 to 200 characters
     * @param schedule the times
     * @param workflow the workflow's class
     * @param input the input of each occurrence
     * @param options the options of each occurrence
     * @return whether the schedule is new
     */
    <I extends @Nullable Object> boolean put(
            String name,
            StoredSchedule schedule,
            Class<? extends WorkflowCode<I, ?>> workflow,
            I input,
            StartOptions options);

    /**
     * Gives a schedule other times, and keeps what it starts.
     *
     * @param name the name of the schedule
     * @param schedule the times
     */
    void reschedule(String name, StoredSchedule schedule);

    /**
     * Removes a schedule. The executions that it has started continue.
     *
     * @param name the name of the schedule
     * @return false if there was none
     */
    boolean delete(String name);

    /**
     * Stops starting occurrences. A backfill continues.
     *
     * @param name the name of the schedule
     */
    void pause(String name);

    /**
     * Ends a pause. The occurrences that fell into it, or were waiting when it began, do not start.
     *
     * @param name the name of the schedule
     */
    void resume(String name);

    /**
     * Starts the occurrences of a past period, oldest first, and one at a time unless the schedule allows overlaps. An
     * occurrence whose execution is still retained does not start again.
     *
     * @param name the name of the schedule
     * @param from the earliest time, which may lie before the start of the schedule
     * @param to the latest time; a time in the future counts as now
     * @throws io.muster.ServiceException with {@code CONFLICT} if another period is being backfilled
     */
    void backfill(String name, Instant from, Instant to);

    /**
     * Ends a backfill. The executions that it has started continue.
     *
     * @param name the name of the schedule
     */
    void cancelBackfill(String name);

    /**
     * {@return the state of a schedule, or empty}
     *
     * @param name the name of the schedule
     */
    Optional<StoredScheduleStatus> find(String name);

    /**
     * {@return a page of the schedules, by name}
     *
     * @param prefix what their names begin with
     * @param after the last name of the previous page, or the empty string
     * @param limit the maximum size of the page, 1 to 1,000
     */
    List<StoredScheduleStatus> list(String prefix, String after, int limit);
}
