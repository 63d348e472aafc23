package io.muster.service.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.queue.Rate;
import io.muster.spi.CommandHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RateLimiterTest {
    private static final String GROUP = "muster-locks";
    private static final Duration LONG = Duration.ofHours(1);

    private final List<CommandHandler> handlers = new ArrayList<>();

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(
            1,
            Map.of(),
            handler -> {
                handlers.add(handler);
                return handler;
            },
            services -> {},
            Service.LOCKS);

    private RateLimiter limiter(String node, String rate) {
        return cluster.on(node).locks().rateLimiter("partner", Rate.parse(rate));
    }

    private long entries() {
        return cluster.sim().node(cluster.sim().leader(GROUP)).glance(GROUP).commitIndex();
    }

    /** Returns the time at which a waiting caller gets its permit. */
    private CompletableFuture<Duration> waiter(String node, String rate) {
        return cluster.fork(node, () -> {
            limiter(node, rate).acquire(LONG);
            return cluster.sim().now();
        });
    }

    @Test
    void allNodesShareThePermitsOfASlidingWindow() {
        assertTrue(limiter("n1", "5/10s").tryAcquire(2));
        cluster.sim().runFor(Duration.ofSeconds(6));
        assertFalse(limiter("n2", "5/10s").tryAcquire(4));
        assertTrue(limiter("n2", "5/10s").tryAcquire(3));
        assertFalse(limiter("n3", "5/10s").tryAcquire());

        cluster.sim().runFor(Duration.ofSeconds(5));
        assertFalse(limiter("n3", "5/10s").tryAcquire(3));
        assertTrue(limiter("n3", "5/10s").tryAcquire(2));
        assertFalse(limiter("n1", "5/10s").tryAcquire());
    }

    @Test
    void waitersGetTheFullRateWithOneEntryEachAndBoundedState() throws IOException {
        assertTrue(limiter("n1", "10/s").tryAcquire(10));
        long before = entries();
        List<CompletableFuture<Duration>> waiters = IntStream.range(0, 300)
                .mapToObj(i -> waiter("n" + (1 + i % 3), "10/s"))
                .toList();
        cluster.sim().runFor(Duration.ofMillis(900));
        assertTrue(saved().length() < 500, saved().length() + " bytes");

        List<Long> times = waiters.stream()
                .map(each -> cluster.sim().await(each).toMillis())
                .sorted()
                .toList();
        for (int i = 10; i < times.size(); i++) {
            // The replies take different times.
            assertTrue(times.get(i) - times.get(i - 10) > 900, times::toString);
        }
        assertTrue(times.getLast() - times.getFirst() < 30_000, times::toString);
        assertTrue(entries() - before < 320, entries() - before + " entries");
    }

    @Test
    void aWaitThatIsTooShortFailsAtOnceAndTakesNothing() throws Exception {
        RateLimiter limiter = limiter("n1", "1/10s");
        assertTrue(limiter.tryAcquire());
        Duration start = cluster.sim().now();

        assertThrows(TimeoutException.class, () -> limiter.acquire(Duration.ofSeconds(9)));
        assertEquals(0, cluster.sim().now().minus(start).toSeconds());
        Duration granted = cluster.sim().await(waiter("n2", "1/10s"));
        assertEquals(10, Math.round(granted.minus(start).toMillis() / 1000.0));
    }

    @Test
    void pollingAnExhaustedLimiterWritesNothing() {
        RateLimiter limiter = limiter("n1", "1/m");
        assertTrue(limiter.tryAcquire());
        assertFalse(limiter.tryAcquire());
        long before = entries();

        IntStream.range(0, 100).forEach(i -> assertFalse(limiter.tryAcquire()));
        assertEquals(before, entries());
        cluster.sim().runFor(Duration.ofSeconds(61));
        assertTrue(limiter.tryAcquire());
    }

    @Test
    void aNewLeaderWhoseClockIsAheadFreesNoPermitEarly() {
        assertTrue(limiter("n1", "3/15s").tryAcquire(3));
        Duration start = cluster.sim().now();
        String leader = cluster.sim().leader(GROUP);
        cluster.sim().crash(leader);
        cluster.sim().ids().forEach(id -> cluster.sim().clockOffset(id, Duration.ofSeconds(20)));
        cluster.sim().runFor(Duration.ofSeconds(5));

        Duration waited =
                cluster.sim().await(waiter(cluster.other(leader), "3/15s")).minus(start);
        assertTrue(waited.toSeconds() >= 15 && waited.toSeconds() < 25, waited::toString);
    }

    @Test
    void anIdleLimiterLeavesNoRow() throws IOException {
        assertTrue(limiter("n1", "5/2s").tryAcquire());
        cluster.sim().runFor(Duration.ofSeconds(1));
        assertTrue(saved().contains("partner"));
        cluster.sim().runFor(Duration.ofSeconds(3));
        assertFalse(saved().contains("partner"));
    }

    private String saved() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        handlers.getFirst().save(out);
        return out.toString(StandardCharsets.ISO_8859_1);
    }

    @Test
    void eachCallerIsHeldToItsOwnPermits() {
        assertTrue(limiter("n1", "5/10s").tryAcquire(3));
        assertFalse(limiter("n2", "3/10s").tryAcquire());
        assertTrue(limiter("n3", "8/10s").tryAcquire(5));
        assertFalse(limiter("n1", "5/10s").tryAcquire());
    }

    @Test
    void aNewPeriodAppliesAtOnceAndCountsTheEarlierPermits() {
        assertTrue(limiter("n1", "3/1d").tryAcquire(3));
        assertFalse(limiter("n2", "5/10s").tryAcquire(3));
        assertTrue(limiter("n2", "5/10s").tryAcquire(2));
        assertFalse(limiter("n3", "5/10s").tryAcquire());

        cluster.sim().ids().forEach(cluster.sim()::crash);
        cluster.sim().ids().forEach(cluster.sim()::restart);
        cluster.sim().runFor(Duration.ofSeconds(45));
        assertTrue(limiter("n3", "5/10s").tryAcquire(5));
        assertFalse(limiter("n1", "11/1d").tryAcquire(2));
        assertTrue(limiter("n1", "11/1d").tryAcquire());
    }

    @Test
    void callersWithTwoPeriodsShareThePermitsAndTheUnusedPeriodEnds() throws IOException {
        assertTrue(limiter("n1", "4/2s").tryAcquire());
        assertTrue(limiter("n2", "20/10s").tryAcquire(2));
        assertFalse(limiter("n1", "4/2s").tryAcquire(2));
        assertTrue(limiter("n1", "4/2s").tryAcquire());
        for (int i = 0; i < 4; i++) {
            cluster.sim().runFor(Duration.ofSeconds(1));
            assertTrue(limiter("n2", "20/10s").tryAcquire());
        }
        assertEquals(saved().split("partner", -1).length, saved().split("partner\n10000", -1).length);

        assertFalse(limiter("n3", "20/10s").tryAcquire(13));
        assertTrue(limiter("n3", "20/10s").tryAcquire(12));
        cluster.sim().runFor(Duration.ofSeconds(12));
        assertFalse(saved().contains("partner"));
    }

    @Test
    void theNumberOfPeriodsIsBounded() {
        IntStream.rangeClosed(1, 8)
                .forEach(hours -> assertTrue(limiter("n1", "100/" + hours + "h").tryAcquire()));
        assertEquals(
                "MUSTER-0812",
                assertThrows(ServiceException.class, limiter("n1", "100/9h")::tryAcquire)
                        .code());
    }

    @Test
    void impossibleNumbersOfPermitsAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> limiter("n1", "5/s").tryAcquire(0));
        assertThrows(IllegalArgumentException.class, () -> limiter("n1", "5/s").acquire(6, LONG));
    }
}
