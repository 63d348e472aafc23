package io.muster.service.workflow.internal.journal;

import io.muster.codec.Added;
import io.muster.service.job.internal.schedule.ScheduleRef;
import io.muster.service.queue.internal.Admission;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data that only some executions have. It is part of their row from command level 2 on.
 *
 * @param given what the start has asked for
 * @param round the number of retries and restarts that have replaced steps
 * @param earlierRounds the round of each step that was in flight at a retry and is not replaced, by slot
 * @param compensations where the compensations are, or null before the first
 * @param retryPoint what the code had seen when it failed or was parked, or null
 */
record Extras(
        Given given,
        int round,
        SortedMap<Integer, Integer> earlierRounds,
        @Nullable Compensations compensations,
        @Nullable RetryPoint retryPoint) {
    /** Stands for the absence of extras, and is not stored. */
    static final Extras NONE = of(Given.NONE, 0);

    /**
     * The options of a start.
     *
     * @param attributes the attributes for searches
     * @param context the values of the context carriers
     * @param deadline the log time of the cancellation, or 0
     * @param firstSignalKey the idempotency key of the signal that came with the start, or empty
     * @param admission its queue, its queue key and its priority; or null
     * @param schedule the stored schedule that has started it, or null
     */
    record Given(
            SortedMap<String, String> attributes,
            SortedMap<String, String> context,
            long deadline,
            String firstSignalKey,
            @Added(level = 2) @Nullable Admission admission,
            @Added(level = 2) @Nullable ScheduleRef schedule) {
        static final Given NONE =
                new Given(Collections.emptySortedMap(), Collections.emptySortedMap(), 0, "", null, null);

        Given withDeadline(long time) {
            return new Given(attributes, context, time, firstSignalKey, admission, schedule);
        }

        boolean isJob() {
            return admission != null && admission.scope() == Admission.Scope.JOB;
        }
    }

    /**
     * The compensations of a run.
     *
     * @param firstSlot the slot of their first step
     * @param undoneFrom the first slot that they have undone; {@code firstSlot} if they have made no step
     */
    record Compensations(int firstSlot, int undoneFrom) {}

    /**
     * What decides which steps a retry runs again.
     *
     * @param failedSlot the step whose failure has ended the code, or -1
     * @param calls the steps that the code had made when it saw that failure, or else when it ended
     * @param seen the failures that the code has seen
     */
    record RetryPoint(int failedSlot, int calls, List<Seen> seen) {}

    /** A failed or cancelled step, and the number of steps that the code had made when it saw or cancelled it. */
    record Seen(int slot, int calls) {}

    static Extras of(Given given, int round) {
        return new Extras(given, round, Collections.emptySortedMap(), null, null);
    }

    /** Returns the round of a step that has no row yet. */
    int roundOf(int slot) {
        return earlierRounds.getOrDefault(slot, round);
    }

    Extras with(@Nullable Compensations nextCompensations, @Nullable RetryPoint nextPoint) {
        return new Extras(given, round, earlierRounds, nextCompensations, nextPoint);
    }

    /** Returns the form in a row. */
    @Nullable
    Extras stored() {
        return equals(NONE) ? null : this;
    }

    long weight() {
        long characters = Stream.concat(given.attributes().entrySet().stream(), given.context().entrySet().stream())
                .mapToLong(entry ->
                        100L + entry.getKey().length() + entry.getValue().length())
                .sum();
        return 100 + 80L * earlierRounds.size() + characters + SearchIndex.weight(given.attributes());
    }
}
