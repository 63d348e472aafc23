package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.config.ClientIds;
import io.muster.service.Services;
import io.muster.service.queue.Rate;
import io.muster.service.workflow.Request;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;

/**
 * Clients that share a rate limiter. The calls that lie wholly within one period never get more than its permits.
 * A step of the leader's clock and a recovery void that promise, so the oracle starts again after each.
 */
final class RateLimiterWorkload implements Workload {
    private static final Rate RATE = new Rate(5, Duration.ofSeconds(4));
    private static final Duration STEP = Duration.ofMillis(100);

    private final Tally tally;
    private final Map<String, InstantSource> clocks = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private final List<Grant> grants = new ArrayList<>();
    private int restarts;
    private boolean verified;

    private record Grant(Instant called, int permits) {}

    RateLimiterWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("rate limiter: granted", "rate limiter: refused", "rate limiter: window full");
    }

    @Override
    public void install(Services services) {
        Host host = services.node().host();
        clocks.put(ClientIds.nameOf(services.node().id()), host.clock());
        host.start("clock-watch", () -> {
            try {
                while (!verified) {
                    compareClocks();
                    host.sleep(STEP);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void compareClocks() {
        LongSummaryStatistics times =
                clocks.values().stream().mapToLong(InstantSource::millis).summaryStatistics();
        if (times.getMax() > times.getMin()) {
            startAgain();
        }
    }

    private void startAgain() {
        restarts++;
        grants.clear();
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        startAgain();
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        int permits = random.nextInt(1, 4);
        Duration wait = Duration.ofMillis(random.nextBoolean() ? 0 : random.nextLong(3000));
        return services -> {
            // Each request can fill a window by itself.
            for (int taken = 0; taken <= RATE.permits(); taken++) {
                take(services, taken == 0 ? permits : 1, wait);
            }
        };
    }

    private void take(Services services, int permits, Duration wait) throws InterruptedException {
        InstantSource clock = services.node().host().clock();
        int before = restarts;
        compareClocks();
        Instant called = clock.instant();
        try {
            services.locks().rateLimiter("partner", RATE).acquire(permits, wait);
        } catch (TimeoutException e) {
            tally.count("rate limiter: refused");
            return;
        }
        tally.count("rate limiter: granted");
        compareClocks();
        if (restarts == before) {
            check(new Grant(called, permits), clock.instant());
        }
    }

    private void check(Grant grant, Instant now) {
        grants.add(grant);
        // The margin covers the drift of monotonic clocks.
        Instant from = now.minus(RATE.period()).plus(STEP);
        grants.removeIf(each -> each.called().isBefore(from));
        int permits = grants.stream().mapToInt(Grant::permits).sum();
        if (permits > RATE.permits()) {
            violations.add(grants + " until " + now);
        } else if (permits == RATE.permits()) {
            tally.count("rate limiter: window full");
        }
    }

    @Override
    public void verify(Services services) {
        verified = true;
        assertEquals(List.of(), violations, "periods with too many permits");
    }

    @Override
    public void verifyGone(Services services) {
        Rate other = new Rate(1, Duration.ofMillis(10));
        assertTrue(services.locks().rateLimiter("partner", other).tryAcquire(), "an idle limiter keeps no period");
    }
}
