package io.muster.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExponentialBackoffTest {
    @Test
    void delaysGrowByTheFactorUpToTheMaximum() {
        var backoff = new ExponentialBackoff(Duration.ofMillis(500), 1.5, Duration.ofSeconds(2));
        assertEquals(
                List.of(500L, 500L, 750L, 1125L, 1687L, 2000L),
                IntStream.rangeClosed(0, 5)
                        .mapToObj(failures -> backoff.after(failures).toMillis())
                        .toList());
    }

    @Test
    void hugeCountsAndDurationsDoNotOverflow() {
        Duration millennium = Duration.ofDays(365_000);
        assertEquals(
                millennium,
                ExponentialBackoff.doubling(Duration.ofDays(1), millennium).after(Integer.MAX_VALUE));
        assertEquals(
                Duration.ZERO,
                ExponentialBackoff.doubling(Duration.ZERO, millennium).after(Integer.MAX_VALUE));
    }

    @Test
    void theNextDelayStaysBetweenTheFirstAndTheMaximum() {
        var backoff = ExponentialBackoff.doubling(Duration.ofSeconds(3), Duration.ofSeconds(10));
        assertEquals(Duration.ofSeconds(3), backoff.next(Duration.ZERO));
        assertEquals(Duration.ofSeconds(6), backoff.next(Duration.ofSeconds(3)));
        assertEquals(Duration.ofSeconds(10), backoff.next(Duration.ofSeconds(6)));
    }
}
