package io.muster.service.internal;

import io.muster.spi.ScreeningSubscriber;
import io.muster.spi.Telemetry;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Submits a tick on the leader of a group whenever one of its {@link Timers} is due. */
public final class TimerDriver {
    /** The wait after a tick that fired no timer, which happens if log time is behind this node's clock. */
    private static final Duration AFTER_EARLY_TICK = Duration.ofMillis(100);

    /** How often a follower with a due timer checks whether it has become the leader. */
    private static final Duration WHILE_FOLLOWING = Duration.ofMillis(250);

    private final ServiceGroup<?, ?> group;
    private final Runnable tick;
    private final ClockWriter<?> clock;
    private final Driver driver;
    private final Runnable unsubscribe;
    private final LongAdder ticks;
    private final Progress progress;
    private final AtomicLong pending = new AtomicLong();
    private final AtomicLong overdueMillis = new AtomicLong();
    private long timersAtLastTick = -1;
    private @Nullable Instant dueAtLastTick;

    /** Receives reports on whether due timers fire, so that a stall can be detected. */
    public interface Progress {
        /** Records that timers are due, unless that is already recorded. */
        void begin(String cause, String example);

        /** Records that the due timers have fired, or that this node is no longer responsible for them. */
        void end();

        /** Records that the driver has stopped. */
        void close();
    }

    private TimerDriver(ServiceGroup<?, ?> group, Runnable tick, ClockWriter<?> clock, Progress progress) {
        this.clock = clock;
        this.group = group;
        this.progress = progress;
        this.tick = tick;
        Telemetry telemetry = group.node().telemetry();
        String label = "{group=\"" + group.group().name() + "\"}";
        this.ticks = telemetry.counter("muster_timer_ticks_total");
        telemetry.gauge("muster_timers_pending" + label, pending::get);
        telemetry.gauge("muster_timers_overdue_milliseconds" + label, overdueMillis::get);
        Driver made = new Driver(group.host(), group.group().name() + "-timers");
        this.driver = made;
        this.unsubscribe = group.host().system().withCallbacks(() -> group.subscribe(new EarlierTimers(group, made)));
    }

    /** Wakes the leader's driver when the first timer has become earlier. */
    private record EarlierTimers(ServiceGroup<?, ?> group, Driver driver) implements ScreeningSubscriber {
        @Override
        public Verdict screen(Object notice) {
            return notice instanceof Timers.Notice ? Verdict.DELIVER : Verdict.DONE;
        }

        @Override
        public void notice(long index, Object notice) {
            if (group.leadingTerm() > 0) {
                driver.wake();
            }
        }

        @Override
        public void reset(long index) {
            driver.wake();
        }
    }

    /**
     * Starts the driver of a group.
     *
     * @param tick the command that fires the due timers
     * @param setClock returns the command that sets the {@link GroupClock}
     */
    public static <C> TimerDriver start(
            ServiceGroup<C, ?> group, C tick, Function<GroupClock.Reading, C> setClock, Progress progress) {
        TimerDriver started =
                new TimerDriver(group, () -> group.call(tick), new ClockWriter<>(group, setClock), progress);
        if (!group.onClient()) {
            started.driver.start(started::step);
        }
        return started;
    }

    private Duration step() {
        group.forgetOldResults();
        if (group.leadingTerm() > 0) {
            // A group without new commands must reach the floor too, because its timers follow its level.
            group.reachFloor(group.options());
        }
        Instant now = LogClock.now(group.host());
        // The group must know of a lead before a tick, or its times of day would come early.
        clock.step();
        Instant due = group.nextTimer().orElse(null);
        if (due == null) {
            resetGauges();
            return Driver.IDLE;
        }
        Duration wait = Duration.between(now, due);
        long timers = group.timerCount();
        pending.set(timers);
        overdueMillis.set(wait.isNegative() ? -wait.toMillis() : 0);
        boolean stuck = due.equals(dueAtLastTick) && timers == timersAtLastTick;
        if (!stuck || wait.isPositive() || group.leadingTerm() == 0) {
            progress.end();
        }
        if (group.leadingTerm() == 0) {
            return Waits.max(wait, WHILE_FOLLOWING);
        }
        if (wait.isPositive()) {
            return wait;
        }
        progress.begin("a timer is due, and does not fire", "check the clock of the leader");
        dueAtLastTick = due;
        timersAtLastTick = timers;
        tick.run();
        ticks.increment();
        return stuck ? AFTER_EARLY_TICK : Duration.ZERO;
    }

    /** Ends the driver. */
    public void stop() {
        unsubscribe.run();
        driver.stop();
        progress.close();
        resetGauges();
    }

    private void resetGauges() {
        progress.end();
        pending.set(0);
        overdueMillis.set(0);
    }
}
