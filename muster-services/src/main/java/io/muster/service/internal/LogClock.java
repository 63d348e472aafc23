package io.muster.service.internal;

import io.muster.Host;
import io.muster.apply.NodeClock;
import io.muster.internal.NodeInternals;
import java.time.Duration;
import java.time.Instant;

/**
 * Estimates the time of a group on a node whose clock may differ from the leader's. It is used by one thread.
 */
public final class LogClock {
    private final Host host;
    private Duration offset = Duration.ZERO;
    private Instant observed = Instant.EPOCH;
    private long observedAt;

    /** Creates a clock that follows the node's time of day until the first observation. */
    public LogClock(Host host) {
        this.host = host;
        this.observedAt = host.nanoTime();
    }

    /**
     * Adjusts the estimate to the log time of a command that was just answered. {@code sent} is when it was sent, in
     * monotonic time.
     */
    public void observe(Instant logTime, long sent) {
        correct(logTime);
        // A lag within the command's round trip is latency, not a difference between the clocks.
        if (offset.isNegative() && offset.negated().compareTo(Duration.ofNanos(observedAt - sent)) <= 0) {
            offset = Duration.ZERO;
        }
    }

    /**
     * Sets the estimate to a log time that has just been reported, after the estimate proved to be ahead of the log.
     */
    public void correct(Instant logTime) {
        observed = logTime;
        observedAt = host.nanoTime();
        offset = Duration.between(timeOfDay(host), logTime);
    }

    /** Moves the estimate forward to a time that the log has reached, if the estimate is earlier. */
    public void atLeast(Instant logTime) {
        if (logTime.isAfter(now())) {
            correct(logTime);
        }
    }

    /** Returns whether log time is well behind the time of day. It may then catch up at any moment. */
    public boolean lags() {
        return offset.negated().compareTo(Driver.IDLE) > 0;
    }

    /**
     * Returns the estimated log time. It follows the node's clock when that jumps forward, but not when it jumps back.
     */
    public Instant now() {
        Instant byTimeOfDay = timeOfDay(host).plus(offset);
        Instant byElapsedTime = observed.plusNanos(host.nanoTime() - observedAt);
        return byTimeOfDay.isAfter(byElapsedTime) ? byTimeOfDay : byElapsedTime;
    }

    /** Returns this node's estimate of the services' log time, without the corrections that an instance makes. */
    public static Instant now(Host host) {
        return host.system().logTime(timeOfDay(host));
    }

    /** Returns the time of day by which the services work. */
    public static Instant timeOfDay(Host host) {
        return Instant.ofEpochMilli(of(host).timeOfDay());
    }

    /** Returns the clock of a node. */
    public static NodeClock of(Host host) {
        return NodeInternals.of(host).clock();
    }
}
