package io.muster.service.workflow.internal.throttle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.workflow.internal.throttle.ConcurrencyLimit.Sample;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConcurrencyLimitTest {
    private final ConcurrencyLimit limit = new ConcurrencyLimit(8, 2);
    private long now;

    private int after(int millis, Sample sample, boolean queued) {
        now += Duration.ofMillis(millis).toNanos();
        limit.adapt(sample, queued, sample.awaitingPool() > 0, sample.inCall(), now);
        return limit.value();
    }

    @Test
    void itDoublesForBlockedAttemptsAndStartsAgainAfterTheBurst() {
        assertEquals(8, after(50, new Sample(8, 0, 0, 0), true));
        assertEquals(16, after(50, new Sample(8, 0, 0, 8), true));
        assertEquals(32, after(50, new Sample(16, 0, 0, 16), true));
        assertEquals(8, after(50, new Sample(0, 0, 0, 0), false));
    }

    @Test
    void onlyShortDatabaseCallsProbeForALargerPool() {
        assertEquals(8, after(50, new Sample(8, 0, 8, 8), true));
        limit.finished(Duration.ofMinutes(1));
        assertEquals(8, after(50, new Sample(8, 0, 8, 8), true));
        limit.finished(Duration.ofSeconds(1));
        assertEquals(16, after(50, new Sample(8, 0, 8, 8), true));
    }

    @Test
    void anExhaustedPoolLowersItAndItThenGrowsByOneEachSecond() {
        assertEquals(16, after(50, new Sample(8, 0, 0, 8), true));
        assertEquals(7, after(50, new Sample(16, 6, 10, 16), true));
        limit.finished(Duration.ofSeconds(1));
        assertEquals(7, after(500, new Sample(7, 0, 7, 7), true));
        assertEquals(8, after(500, new Sample(7, 0, 7, 7), true));
    }

    @Test
    void itRecoversFromAnOutageAlthoughNoSampleSeesTheQuickAttempts() {
        assertEquals(1, after(50, new Sample(8, 8, 0, 8), true));
        limit.finished(Duration.ofMillis(1));
        assertEquals(2, after(1000, new Sample(0, 0, 0, 0), true));
        assertEquals(8, after(60_000, new Sample(0, 0, 0, 0), true));
    }

    @Test
    void attemptsThatHoldConnectionsOutsideCallsDoNotExhaustThePoolAgain() {
        assertEquals(16, after(50, new Sample(8, 0, 0, 8), true));
        assertEquals(7, after(50, new Sample(16, 6, 0, 16), true));
        assertEquals(7, after(1000, new Sample(16, 6, 0, 16), true));
        for (int second = 1; second < 600; second++) {
            limit.finished(Duration.ofSeconds(3));
            assertEquals(7, after(1000, new Sample(7, 0, 0, 7), true));
        }
        assertEquals(14, after(1000, new Sample(7, 0, 0, 7), true));
    }

    @Test
    void oneLongAttemptBesideAWaitForThePoolHoldsNothingBack() {
        after(50, new Sample(2, 1, 0, 2), false);
        assertEquals(1, after(1000, new Sample(2, 1, 0, 2), false));
        assertEquals(2, after(1000, new Sample(1, 0, 0, 1), true));
    }

    @Test
    void attemptsThatEndWhileOtherCodeHasThePoolDoNotLowerTheLastingLimit() {
        assertEquals(200, after(50, new Sample(100, 0, 0, 100), true));
        after(50, new Sample(200, 8, 0, 200), true);
        after(1000, new Sample(200, 100, 0, 200), true);
        int value = after(1000, new Sample(200, 199, 0, 200), true);
        for (int second = 0; second < 20; second++) {
            value = after(1000, new Sample(value, 0, 0, value), true);
        }
        assertEquals(144, value);
    }

    @Test
    void neitherABriefWaitNorAnOutageHoldsBlockedAttemptsBack() {
        assertEquals(16, after(50, new Sample(8, 0, 0, 8), true));
        assertEquals(7, after(50, new Sample(16, 6, 0, 16), true));
        assertEquals(10, after(1000, new Sample(7, 0, 0, 7), true));

        after(50, new Sample(10, 4, 0, 10), true);
        after(1000, new Sample(10, 8, 0, 10), true);
        assertEquals(1, after(1000, new Sample(10, 10, 0, 10), true));
        assertEquals(2, after(1000, new Sample(1, 0, 0, 1), true));
    }
}
