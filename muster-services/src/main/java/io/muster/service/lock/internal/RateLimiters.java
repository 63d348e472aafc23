package io.muster.service.lock.internal;

import io.muster.CallInterruptedException;
import io.muster.Consistency;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.heap.HeapBudget;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.RateCommand;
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

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final Host host;

    /** The size of the table, which only a member knows. The table does not grow in a full heap. */
    private final ServiceQuery<Boolean, Integer> tableSize;

    /**
     * For each refused request, the monotonic time before which it cannot succeed. Until then, a repetition is refused
     * without a write.
     */
    private final Map<Demand, Long> refusals = new ConcurrentHashMap<>();

    private record Demand(String name, Rate rate, int permits) {}

    RateLimiters(ServiceGroup<CoordinationCommand, CoordinationReply> group) {
        this.group = group;
        this.host = group.host();
        HeapBudget budget = NodeInternals.of(group.node()).heap();
        this.tableSize = ServiceQuery.declare(
                group,
                "rate-table",
                Boolean.class,
                Integer.class,
                _ -> budget.isFull() ? RateTable.SIZE_MIN : RateTable.sizeFor(budget));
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
        long sent = host.nanoTime();
        RateCommand.Reserve command = new RateCommand.Reserve(
                demand.name(), rate.permits(), rate.period().toMillis(), demand.permits(), wait.toMillis());
        CoordinationReply reply = group.call(command);
        if (reply instanceof CoordinationReply.OtherPeriod) {
            reply = group.call(new RateCommand.AddPeriod(command));
        }
        if (reply instanceof CoordinationReply.Busy) {
            try {
                reply = group.call(new RateCommand.BeyondTable(command, tableSize.get(Consistency.LOCAL, true)));
            } catch (NotReadyException | ServiceException olderLeader) {
                // A leader of the previous release refuses this until it has heard every member.
                throw failure(demand, reply);
            }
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
        refusals.put(demand, sent + delay.toNanos());
        return Optional.empty();
    }

    private static MusterException failure(Demand demand, CoordinationReply reply) {
        if (reply instanceof CoordinationReply.OtherPeriod other) {
            return new ServiceException(
                    ServiceCodes.OTHER_PERIOD,
                    ServiceException.Reason.CONFLICT,
                    "the rate limiter '" + demand.name() + "' is in use with a period of " + other.periodMillis()
                            + " ms, and cannot add one of "
                            + demand.rate().period().toMillis() + " ms: use at most " + RateTable.PERIODS.max()
                            + " periods for a name");
        }
        return new OverloadedException("the table of rate limiters, whose size follows the heap", Driver.IDLE, null);
    }
}
