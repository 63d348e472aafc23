package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Services;
import io.muster.service.lock.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;

/** Clients that compete for two locks. No hold is valid once a later one is, and each grant has a larger token. */
final class LockWorkload implements Workload {
    private static final List<String> LOCKS = List.of("left", "right");
    private static final Duration STEP = Duration.ofMillis(100);

    private final Tally tally;
    private final Map<String, Long> newestTokens = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();

    LockWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("lock: released", "lock: lost", "lock: timed out");
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        String name = LOCKS.get(random.nextInt(LOCKS.size()));
        // Some holds outlast the lease.
        int steps = random.nextInt(4) == 0 ? 40 : 3;
        return services -> {
            try (Held held = services.locks().lock(name).acquire(Duration.ofSeconds(2))) {
                tally.count(hold(services, name, held, steps) ? "lock: released" : "lock: lost");
            } catch (TimeoutException e) {
                tally.count("lock: timed out");
            }
        };
    }

    /** No time passes between {@code valid()} and the comparison, so even a paused holder must see the newest token. */
    private boolean hold(Services services, String name, Held held, int steps) throws InterruptedException {
        for (int step = 0; step < steps; step++) {
            if (!held.valid()) {
                return false;
            }
            long newest = newestTokens.getOrDefault(name, 0L);
            if (step == 0 ? held.token() <= newest : held.token() != newest) {
                violations.add(services.node().id() + " holds " + name + " with " + held.token() + " after " + newest);
            }
            newestTokens.merge(name, held.token(), Math::max);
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
