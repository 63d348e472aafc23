package io.muster.service.internal;

import io.muster.apply.NodeClock;
import java.time.Duration;
import java.util.function.Function;

/**
 * Writes the leader's time of day to the {@link GroupClock} of one group. It writes nothing while log time follows the
 * clock. It is used by one thread.
 *
 * @param <C> the sealed type of the group's commands
 */
final class ClockWriter<C> {
    /** A node that starts learns a log time that is ahead only from the log, so it needs a recent entry. */
    private static final Duration REPEAT = Duration.ofSeconds(10);

    private final ServiceGroup<C, ?> group;
    private final Function<GroupClock.Reading, C> command;
    private final NodeClock clock;
    private int acceptances;
    private long repeatAt;

    ClockWriter(ServiceGroup<C, ?> group, Function<GroupClock.Reading, C> command) {
        this.group = group;
        this.command = command;
        this.clock = LogClock.of(group.host());
        this.acceptances = clock.acceptances();
        this.repeatAt = group.host().nanoTime();
    }

    void step() {
        int accepted = clock.acceptances();
        long stored = group.clockLead();
        long lead = clock.lead();
        if (group.leadingTerm() > 0 && (stored > 0 || lead > 0)) {
            boolean changed = lead > stored || lead < stored - 2 * GroupClock.SLACK || accepted != acceptances;
            if (changed || !Waits.left(group.host(), repeatAt).isPositive()) {
                group.call(command.apply(new GroupClock.Reading(clock.timeOfDay(), accepted != acceptances)));
                repeatAt = Waits.deadline(group.host(), REPEAT);
            }
        }
        acceptances = accepted;
    }
}
