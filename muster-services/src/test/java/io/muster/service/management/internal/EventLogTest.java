package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.management.ManagementEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EventLogTest {
    @Test
    void aReaderThatFallsBehindIsToldHowManyEventsItMissed() {
        try (ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.LOCKS)) {
            EventLog log = new EventLog(cluster.on("n1").node().host(), Instant.ofEpochMilli(5));
            for (int i = 0; i < EventLog.KEPT + 10; i++) {
                log.add("Test", Map.of());
            }
            List<ManagementEvent> events = log.after("5-3");
            assertEquals(Map.of("missed", 7L), events.getFirst().fields());
            assertEquals(
                    List.of("5-10", "5-11"),
                    List.of(events.get(0).id(), events.get(1).id()));
            assertEquals(EventLog.KEPT, log.after("5-10").size());
            assertEquals(List.of(), log.after(events.getLast().id()));
            assertEquals(Map.of("missed", -1L), log.after("4-2000").getFirst().fields());
        }
    }

    @Test
    void theRateLimitRefillsUpToOneMinute() {
        AtomicLong now = new AtomicLong();
        RateLimit limit = new RateLimit(now::get, 2);
        now.set(Duration.ofHours(1).toNanos());
        assertEquals(List.of(true, true, false), List.of(limit.tryAcquire(), limit.tryAcquire(), limit.tryAcquire()));
        now.addAndGet(Duration.ofSeconds(31).toNanos());
        assertEquals(List.of(true, false), List.of(limit.tryAcquire(), limit.tryAcquire()));
    }
}
