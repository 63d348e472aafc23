package io.muster.service.job;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of a stored schedule.
 *
 * @param name its name
 * @param schedule its times
 * @param target the name of the workflow or job that it starts
 * @param paused whether it is paused
 * @param next the next occurrence, which is in the past while it waits; empty if it is paused or has none
 * @param running the key of the execution that later occurrences wait for or are skipped for; empty if there is none
 * @param last the occurrence that has started last; empty before the first
 * @param started the occurrences that have started
 * @param skipped the occurrences that were skipped for an overlap
 * @param backfillUntil the end of the period that is being backfilled; empty if there is none
 */
public record StoredScheduleStatus(
        String name,
        StoredSchedule schedule,
        String target,
        boolean paused,
        Optional<Instant> next,
        Optional<String> running,
        Optional<Instant> last,
        long started,
        long skipped,
        Optional<Instant> backfillUntil) {}
