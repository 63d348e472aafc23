package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.Services;
import io.muster.service.lock.ClusterLock;
import io.muster.service.lock.Held;
import io.muster.service.lock.ThreadTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;

/** Readers and writers of two locks. No hold is valid once a later one that excludes it is, and tokens grow. */
final class LockWorkload implements Workload {
    private static final List<String> LOCKS = List.of("left", "right");
    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final Tally tally;
    private final Map<String, Long> newestTokens = new TreeMap<>();
    private final Map<String, Long> newestWriters = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();

    LockWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("lock: released", "lock: lost", "lock: timed out", "lock: shared", "lock: kept for a commit");
    }

    @Override
    public void install(Services services) {
        ThreadTransactions.install(services);
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        String name = LOCKS.get(random.nextInt(LOCKS.size()));
        // Some holds outlast the lease.
        int steps = random.nextInt(4) == 0 ? 40 : 3;
        boolean read = random.nextBoolean();
        return services -> {
            ClusterLock lock = read
                    ? services.locks().readWriteLock(name).readLock()
                    : services.locks().lock(name);
            try (var transaction = id.hashCode() % 3 == 0 ? ThreadTransactions.open() : null;
                    Held held = transaction == null ? lock.acquire(WAIT) : takeTwice(services, lock)) {
                tally.count(hold(services, name, held, read, steps) ? "lock: released" : "lock: lost");
            } catch (TimeoutException e) {
                tally.count("lock: timed out");
            }
        };
    }

    /** Closes a hold inside a transaction. If its token comes back, no excluded holder may have come in between. */
    private Held takeTwice(Services services, ClusterLock lock) throws InterruptedException, TimeoutException {
        Held first = lock.acquire(WAIT);
        first.close();
        services.node().host().sleep(STEP);
        Held again;
        var inner = first.token() % 2 == 0 ? ThreadTransactions.open() : null;
        try (inner) {
            again = lock.acquire(WAIT);
        } catch (ServiceException e) {
            if (!e.code().equals(ServiceCodes.HOLD_PASSED_ON)) {
                throw e;
            }
            again = lock.acquire(WAIT);
        }
        if (again.token() == first.token()) {
            tally.count("lock: kept for a commit");
        }
        return again;
    }

    /** No time passes between {@code valid()} and the comparison, so even a paused holder must see the newest token. */
    private boolean hold(Services services, String name, Held held, boolean read, int steps)
            throws InterruptedException {
        for (int step = 0; step < steps; step++) {
            if (!held.valid()) {
                return false;
            }
            if (read && newestTokens.getOrDefault(name, 0L) > held.token()) {
                tally.count("lock: shared");
            }
            long newest = (read ? newestWriters : newestTokens).getOrDefault(name, 0L);
            if ((read || step == 0) ? held.token() <= newest : held.token() != newest) {
                violations.add(services.node().id() + " holds " + name + " with " + held.token() + " after " + newest);
            }
            newestTokens.merge(name, held.token(), Math::max);
            newestWriters.merge(name, read ? 0 : held.token(), Math::max);
            services.node().host().sleep(STEP);
        }
        return true;
    }

    @Override
    public boolean idle(Services services) {
        return LOCKS.stream().allMatch(name -> services.locks().status(name).isEmpty());
    }

    @Override
    public void verify(Services services) {
        assertEquals(List.of(), violations, "holds that overlap");
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), services.locks().list("", 10), "locks without a holder");
    }
}
