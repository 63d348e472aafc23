package io.muster.service.job.internal.schedule;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.internal.StoredStart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's decision on which occurrences of one schedule to start or skip.
 *
 * @param name the name of the schedule
 * @param revision the revision of the schedule's progress that the decision is based on
 * @param starts the times of the occurrences to start
 * @param backfilled whether they belong to the backfill
 * @param skipped the number of occurrences that are skipped because of an overlap
 * @param cursor the time up to which occurrences are done after this plan
 * @param next the first occurrence after the cursor
 * @param backfill what is left of the backfill, or null
 * @param code the options that the leader's build declares for the workflow or job, or null if it lacks that code
 */
record Plan(
        String name,
        long revision,
        List<Long> starts,
        boolean backfilled,
        int skipped,
        long cursor,
        long next,
        Progress.@Nullable Backfill backfill,
        @Nullable Code code) {
    record Code(
            int version,
            long retention,
            String queue,
            @Added(level = Levels.EVICTION) long keyWindow) {
        /**
         * Returns the schedule's start request with the options of this code. A queue that the schedule names is kept.
         */
        StoredStart applyTo(ScheduleState.Definition definition) {
            StoredStart target = definition.target();
            return target.revised(
                            version,
                            retention,
                            definition.ownQueue() ? target.options().queue() : queue,
                            0)
                    .withKeyWindow(keyWindow);
        }
    }
}
