package io.muster.service.management;

import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.job.StoredSchedule;
import io.muster.service.job.StoredScheduleStatus;
import io.muster.service.workflow.StartOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates and controls stored schedules through the management API. Each call throws {@link ManagementException} if it
 * fails. This class is thread-safe.
 *
 * @see ManagementClient#storedScheduleOperations
 */
public final class StoredScheduleOperations {
    private final Endpoints endpoints;

    /**
     * The times of a schedule, as text. A null component has its default in {@link #put}, and keeps its value in {@link
     * #reschedule}.
     *
     * @param cron a cron expression
     * @param every a fixed rate such as {@code 2h}, instead of a cron expression
     * @param zone the zone of the cron expression; UTC by default
     * @param start the earliest time, such as {@code 2026-01-31T12:00:00Z}; or {@code "none"}
     * @param end the latest time, or {@code "none"}
     * @param overlap {@code skip}, {@code queue} or {@code allow}
     * @param catchUp the lateness beyond which an occurrence is skipped
     */
    public record Times(
            @Nullable String cron,
            @Nullable String every,
            @Nullable String zone,
            @Nullable String start,
            @Nullable String end,
            @Nullable String overlap,
            @Nullable String catchUp) {
        /** Returns all the times of a schedule. */
        public static Times of(StoredSchedule schedule) {
            boolean fixed = schedule.cron().isEmpty();
            return new Times(
                    fixed ? null : schedule.cron(),
                    fixed ? schedule.period().toMillis() + "ms" : null,
                    schedule.zone().getId(),
                    Objects.toString(schedule.start(), "none"),
                    Objects.toString(schedule.end(), "none"),
                    schedule.overlap().name(),
                    schedule.catchUp().toMillis() + "ms");
        }
    }

    /**
     * The outcome of {@link #put}.
     *
     * @param created whether the schedule is new
     */
    public record Stored(boolean created) {}

    StoredScheduleOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /**
     * Returns up to {@code limit} (at most 1,000) schedules whose names start with {@code prefix} and follow {@code
     * after}. Both can be the empty string.
     */
    public List<StoredScheduleStatus> list(String prefix, String after, int limit) {
        return endpoints.list(StoredScheduleStatus.class, Operation.STORED_SCHEDULES.with(prefix, after, limit));
    }

    /** Returns one schedule. */
    public StoredScheduleStatus status(String name) {
        return endpoints.value(StoredScheduleStatus.class, Operation.STORED_SCHEDULES_STATUS.with(name));
    }

    /**
     * Creates or replaces a schedule. A pause continues.
     *
     * @param name the name of the schedule
     * @param times its times
     * @param type the workflow, or the job with {@link io.muster.service.job.Jobs#PREFIX}
     * @param input the input as JSON, which the node checks against the Java type; or null if there is none
     * @param options the options of each occurrence; they can have no instants and no rule for a closed key
     * @return whether the schedule is new
     */
    public Stored put(String name, Times times, String type, @Nullable String input, StartOptions options) {
        List<@Nullable Object> parameters = WorkflowOperations.startParameters(input, options);
        WorkflowOperations.add(parameters, "type", type);
        return endpoints.value(Stored.class, Operation.STORED_SCHEDULES_PUT.named(with(parameters, name, times)));
    }

    /** Changes some times of a schedule, and keeps the others and what it starts. */
    public void reschedule(String name, Times times) {
        endpoints.run(Operation.STORED_SCHEDULES_RESCHEDULE.named(with(new ArrayList<>(), name, times)));
    }

    private static @Nullable Object[] with(List<@Nullable Object> parameters, String name, Times times) {
        WorkflowOperations.add(parameters, "name", name);
        Json.fields(times).forEach((field, value) -> WorkflowOperations.add(parameters, field, value));
        return parameters.toArray();
    }

    /** Stops starting occurrences. */
    public void pause(String name) {
        endpoints.run(Operation.STORED_SCHEDULES_PAUSE.with(name));
    }

    /** Ends a pause. */
    public void resume(String name) {
        endpoints.run(Operation.STORED_SCHEDULES_RESUME.with(name));
    }

    /** Starts the occurrences of a past period. */
    public void backfill(String name, Instant from, Instant to) {
        endpoints.run(Operation.STORED_SCHEDULES_BACKFILL.with(name, from, to));
    }

    /** Ends a backfill. */
    public void cancelBackfill(String name) {
        endpoints.run(Operation.STORED_SCHEDULES_CANCEL_BACKFILL.with(name));
    }

    /** Removes a schedule. The executions that it has started continue. */
    public void delete(String name) {
        endpoints.run(Operation.STORED_SCHEDULES_DELETE.with(name));
    }
}
