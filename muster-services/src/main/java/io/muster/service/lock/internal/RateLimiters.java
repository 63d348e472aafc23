package io.muster.service.lock.internal;

import io.muster.CallInterruptedException;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.RateCommand;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.internal.stalls.DueWork;
import io.muster.service.lock.RateLimiter;
import io.muster.service.queue.Rate;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/**
 * Implements the {@link RateLimiter}s of one node. A caller reserves its permits with one log entry, and then sleeps
 * until they are free.
 */
final class RateLimiters {
    private static final int REFUSALS_MAX = 10_000;
    private static final Duration WAIT_MAX = Duration.ofDays(3650);
    private static final Duration ASK_AGAIN_AFTER = Duration.ofSeconds(10);

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final Host host;

    /**
     * For each refused request, the monotonic time before which it cannot succeed. Until then, a repetition is refused
     * without a write.
     */
    private final Map<Demand, Long> refusals = new ConcurrentHashMap<>();

    /** The monotonic time before which this node sends no {@code AddPeriod} command, because one was refused. */
    private volatile long askAgainAt;

    private record Demand(String name, Rate rate, int permits) {}

    RateLimiters(ServiceGroup<CoordinationCommand, CoordinationReply> group) {
        this.group = group;
        this.host = group.host();
        this.askAgainAt = host.nanoTime();
    }

    RateLimiter named(String name, Rate rate) {
        WorkflowThread.forbid("a rate limiter");
        Names.check("rate limiter", name);
        Objects.requireNonNull(rate, "rate");
        return new RateLimiter() {
            @Override
            public boolean tryAcquire(int permits) {
                return reserve(new Demand(name, rate, permits), Duration.ZERO).isPresent();
            }

            @Override
            public void acquire(int permits, Duration wait) throws InterruptedException, TimeoutException {
                host.sleep(Duration.ZERO);
                Optional<Duration> delay;
                try {
                    delay = reserve(
                            new Demand(name, rate, permits), Waits.max(Duration.ZERO, Waits.min(wait, WAIT_MAX)));
                } catch (CallInterruptedException e) {
                    Thread.interrupted();
                    throw new InterruptedException(e.getMessage());
                }
                sleep(delay.orElseThrow(() -> new TimeoutException("the rate limiter '" + name + "' (" + rate
                        + ") cannot grant " + permits + " more within " + wait)));
            }
        };
    }

    /**
     * Sleeps for a delay. A calling activity gives up its own permit to run meanwhile, as in any wait for a service.
     */
    private void sleep(Duration delay) throws InterruptedException {
        if (delay.isPositive()) {
            DueWork.waitsForRate(delay);
            Blocking.during(() -> {
                host.sleep(delay);
                return true;
            });
        }
    }

    /**
     * Reserves permits, and returns the time until they are free. If that would exceed {@code wait}, it reserves
     * nothing and returns empty.
     */
    private Optional<Duration> reserve(Demand demand, Duration wait) {
        WorkflowThread.forbid("a rate limiter");
        Rate rate = demand.rate();
        if (demand.permits() < 1 || demand.permits() > rate.permits()) {
            throw new IllegalArgumentException(demand.permits() + " permits of the rate limiter '" + demand.name()
                    + "' (" + rate + "): take 1 to " + rate.permits() + " at a time");
        }
        Long notBefore = refusals.get(demand);
        if (notBefore != null && Waits.left(host, notBefore).compareTo(wait) > 0) {
            return Optional.empty();
        }
        refusals.remove(demand);
        requireRatesLevel();
        long sent = host.nanoTime();
        RateCommand.Reserve command = new RateCommand.Reserve(
                demand.name(), rate.permits(), rate.period().toMillis(), demand.permits(), wait.toMillis());
        CoordinationReply reply = group.call(command);
        boolean substituted = false;
        if (reply instanceof CoordinationReply.OtherPeriod other) {
            Optional<CoordinationReply> added = addPeriod(command);
            substituted = added.isEmpty();
            reply = added.orElseGet(() -> reserveWithPeriod(other, command));
        }
        if (!(reply instanceof CoordinationReply.Permits permits)) {
            throw failure(demand, reply);
        }
        Duration delay = Duration.ofMillis(permits.delayMillis());
        if (permits.reserved()) {
            return Optional.of(delay);
        }
        if (refusals.size() >= REFUSALS_MAX) {
            refusals.clear();
        }
        // If another period was substituted, remember the refusal only briefly: the caller's own period may become
        // available long before the substitute has room.
        refusals.put(demand, sent + (substituted ? Waits.min(delay, ASK_AGAIN_AFTER) : delay).toNanos());
        return Optional.empty();
    }

    /**
     * Adds the caller's period to the limiter and reserves. Returns empty if a member may not support several periods.
     */
    private Optional<CoordinationReply> addPeriod(RateCommand.Reserve command) {
        if (Waits.left(host, askAgainAt).isPositive()) {
            return Optional.empty();
        }
        try {
            return Optional.of(group.call(new RateCommand.AddPeriod(command)));
        } catch (ServiceException e) {
            if (!e.code().equals(ServiceCodes.GROUP_LEVEL_TOO_LOW)) {
                throw e;
            }
            askAgainAt = Waits.deadline(host, ASK_AGAIN_AFTER);
            return Optional.empty();
        }
    }

    /**
     * Reserves with a period that the limiter already has, in place of the caller's. It scales the limit so that the
     * caller's own rate cannot be exceeded.
     */
    private CoordinationReply reserveWithPeriod(CoordinationReply.OtherPeriod inUse, RateCommand.Reserve command) {
        int limit = (int) (command.limit() / Math.ceilDiv(command.periodMillis(), inUse.periodMillis()));
        return limit < command.permits()
                ? inUse
                : group.call(new RateCommand.Reserve(
                        command.name(), limit, inUse.periodMillis(), command.permits(), command.waitMillis()));
    }

    private void requireRatesLevel() {
        if (group.level() < Levels.RATES_AND_TASKS) {
            // A node's first write raises the command level if it can. currentLevel() then lets this replica catch up.
            group.call(new TaskCommand.Tick());
            if (group.currentLevel() < Levels.RATES_AND_TASKS) {
                throw new ServiceException(
                        ServiceCodes.NO_RATE_LIMITERS,
                        ServiceException.Reason.UNAVAILABLE,
                        "rate limiters are not available yet, because a member is absent or runs an older version:"
                                + " start or upgrade it, or remove it");
            }
        }
    }

    private static MusterException failure(Demand demand, CoordinationReply reply) {
        if (reply instanceof CoordinationReply.OtherPeriod other) {
            return new ServiceException(
                    ServiceCodes.OTHER_PERIOD,
                    ServiceException.Reason.CONFLICT,
                    "the rate limiter '" + demand.name() + "' is in use with a period of " + other.periodMillis()
                            + " ms, and cannot add one of "
                            + demand.rate().period().toMillis() + " ms: use at most " + RateTable.PERIODS_MAX
                            + " periods for a name, and start or upgrade a member that is absent or"
                            + " runs an older version of Muster");
        }
        return new OverloadedException("the table of " + RateTable.NAMES_MAX + " rate limiters", Driver.IDLE, null);
    }
}
