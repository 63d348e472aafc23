package io.muster.service.schedule;

import io.muster.service.lock.Holder;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of one schedule.
 *
 * @param name its name
 * @param times its cron expression and zone, or its rate
 * @param paused whether it is paused
 * @param holder the node that runs it; empty if none does
 * @param running the scheduled time of the run in progress; empty if there is none
 * @param next the next occurrence; empty if it is paused, has none, or is not registered on this node
 * @param last the newest record; empty before the first
 */
public record ScheduleStatus(
        String name,
        String times,
        boolean paused,
        Optional<Holder> holder,
        Optional<Instant> running,
        Optional<Instant> next,
        Optional<RunRecord> last) {}
