package io.muster.service.internal;

import io.muster.ApplyContext;
import io.muster.apply.NodeClock;
import java.time.Instant;
import java.util.List;

/**
 * The replicated difference between the log time of a service group and the time of day. Log time measures durations
 * and never goes back. Its <em>lead</em> is 0, unless the clocks were set back. All times are in milliseconds.
 */
public final class GroupClock {
    /** How much too large the lead may be. Each change moves timers, so small ones are ignored. */
    static final long SLACK = 1_000;

    /** Added to a new lead, so that the next measurement does not exceed it. */
    private static final long MARGIN = 100;

    private final Counter lead;
    private final List<Timers<?>> timers;

    /**
     * The leader's time of day.
     *
     * @param accepted whether an operator has just declared it to be right
     */
    public record Reading(long timeOfDay, boolean accepted) {}

    GroupClock(Counter lead, List<Timers<?>> timers) {
        this.lead = lead;
        this.timers = timers;
    }

    /** Returns how far log time is ahead of the time of day. */
    public long lead() {
        return lead.value();
    }

    /** Returns the time of day of an entry. */
    public long timeOfDay(ApplyContext entry) {
        return entry.time().toEpochMilli() - lead.value();
    }

    /** Returns the log time at a time of day. */
    public Instant logTime(long timeOfDay) {
        return Instant.ofEpochMilli(Math.min(timeOfDay, Long.MAX_VALUE - lead.value()) + lead.value());
    }

    /** Adjusts the lead and the timers for times of day, and returns how far the time of day has gone back. */
    public long set(Reading reading, ApplyContext entry) {
        long measured = entry.time().toEpochMilli() - reading.timeOfDay();
        long next = measured <= NodeClock.CAUGHT_UP_MILLIS ? 0 : measured + MARGIN;
        long back = next - lead.value();
        if (back == 0 || (next > 0 && measured <= lead.value() && measured >= lead.value() - SLACK)) {
            return 0;
        }
        lead.set(next);
        timers.forEach(each -> each.postponeTimesOfDay(back));
        return back;
    }
}
