package io.muster.service.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.lock.Held;
import io.muster.testing.scale.SeedRange;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class SchedulesTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Schedule EACH_SECOND = Schedule.cron("* * * * * *");

    private record Seen(Instant due, int attempt, long token, Instant at) {}

    private final List<Seen> seen = new ArrayList<>();
    private Duration work = Duration.ofMillis(300);

    private ServiceCluster cluster(long seed, Schedule schedule) {
        Consumer<Services> register = services -> services.schedules().register("job", schedule, run -> {
            Host host = services.node().host();
            seen.add(new Seen(
                    run.scheduledTime(),
                    run.attempt(),
                    run.token(),
                    host.clock().instant()));
            host.sleep(work);
        });
        return new ServiceCluster(seed, Map.of("muster.snapshot.entries", "100"), register, Service.LOCKS);
    }

    private static List<RunRecord> records(ServiceCluster cluster) {
        return cluster.on(cluster.other()).schedules().records("job");
    }

    private static String holder(ServiceCluster cluster) {
        return cluster.on(cluster.other())
                .schedules()
                .list()
                .getFirst()
                .holder()
                .orElseThrow()
                .node();
    }

    private static void assertEachSecondHasOneRecord(List<RunRecord> records) {
        for (int i = 1; i < records.size(); i++) {
            RunRecord record = records.get(i);
            assertEquals(records.get(i - 1).to().plusSeconds(1), record.from(), records::toString);
            assertEquals(Duration.between(record.from(), record.to()).toSeconds() + 1, record.count());
        }
    }

    @ParameterizedTest
    @EnumSource(Misfire.class)
    @Tag("deep")
    void eachOccurrenceRunsInOrderOrIsSkippedUnderFaults(Misfire misfire) {
        for (long seed : SeedRange.of(1, 25).toArray()) {
            seen.clear();
            try (ServiceCluster cluster = cluster(seed, EACH_SECOND.withMisfire(misfire))) {
                SplittableRandom random =
                        new SplittableRandom(seed + misfire.name().hashCode());
                IntStream.range(0, 8).forEach(round -> cluster.strike(random));
                cluster.sim().runFor(Duration.ofSeconds(15));
                List<RunRecord> records = records(cluster);
                assertEachSecondHasOneRecord(records);
                for (RunRecord record : records) {
                    boolean ran = seen.stream()
                            .anyMatch(run -> !run.due.isBefore(record.from()) && !run.due.isAfter(record.to()));
                    assertTrue(record.outcome() == RunRecord.Outcome.LOST
                            || ran == (record.outcome() == RunRecord.Outcome.OK));
                    assertTrue(misfire != Misfire.ALL || record.outcome() != RunRecord.Outcome.SKIPPED);
                }
                assertTrue(seen.size() > 10);
                for (int i = 1; i < seen.size(); i++) {
                    Seen before = seen.get(i - 1);
                    Seen run = seen.get(i);
                    boolean again =
                            run.due.equals(before.due) && run.attempt > before.attempt && run.token > before.token;
                    assertTrue(run.due.isAfter(before.due) || again, "seed " + seed + ": " + run + " after " + before);
                }
            }
        }
    }

    @Test
    void aRunThatKillsItsNodeIsLostAfterThreeAttempts() {
        work = LONG;
        try (ServiceCluster cluster = cluster(1, Schedule.every(Duration.ofSeconds(50)))) {
            for (int attempt = 1; attempt <= 3; attempt++) {
                int expected = attempt;
                cluster.sim().runUntil("an attempt", LONG, () -> seen.size() == expected);
                String node = holder(cluster);
                cluster.sim().crash(node);
                cluster.sim().restart(node);
            }
            cluster.sim().runFor(Duration.ofSeconds(10));
            assertEquals(List.of(1, 2, 3), seen.stream().map(Seen::attempt).toList());
            assertEquals(1, seen.stream().map(Seen::due).distinct().count());
            assertEquals(RunRecord.Outcome.LOST, records(cluster).getFirst().outcome());
        }
    }

    @Test
    void withoutRerunAnInterruptedRunIsLostAtOnce() {
        work = LONG;
        try (ServiceCluster cluster =
                cluster(2, Schedule.every(Duration.ofSeconds(20)).withRerun(false))) {
            cluster.sim().runUntil("a run", LONG, () -> seen.size() == 1);
            cluster.sim().crash(holder(cluster));
            cluster.sim().runFor(Duration.ofSeconds(10));
            assertEquals(1, seen.size());
            assertEquals(RunRecord.Outcome.LOST, records(cluster).getFirst().outcome());
        }
    }

    @Test
    void theNextRunCanCountFromTheEnd() {
        work = Duration.ofSeconds(7);
        try (ServiceCluster cluster =
                cluster(3, Schedule.every(Duration.ofSeconds(2)).withNextRun(NextRun.FROM_END))) {
            cluster.sim().runUntil("three runs", LONG, () -> seen.size() == 3);
            assertEquals(9, Duration.between(seen.get(1).due, seen.get(2).due).toSeconds());
            assertEquals(
                    List.of(RunRecord.Outcome.OK, RunRecord.Outcome.OK),
                    records(cluster).stream().map(RunRecord::outcome).toList());
        }
    }

    @Test
    void anOutageSkipsWhatIsTooOld() {
        Schedule hourly = Schedule.every(LONG).withMisfire(Misfire.ALL).withSkipIfOlderThan(Duration.ofHours(3));
        try (ServiceCluster cluster = cluster(4, hourly)) {
            cluster.sim().runFor(Duration.ofSeconds(5));
            cluster.sim().jump(Duration.ofHours(10));
            cluster.sim().runFor(Duration.ofSeconds(20));
            assertEquals(
                    List.of(7L, 1L, 1L, 1L),
                    records(cluster).stream().map(RunRecord::count).toList());
            assertEquals(3, seen.size());
        }
    }

    @Test
    void pausesResumesAndTriggersFromAnyNode() {
        try (ServiceCluster cluster = cluster(5, EACH_SECOND.withMisfire(Misfire.ALL))) {
            cluster.sim().runUntil("a run", LONG, () -> !seen.isEmpty());
            ClusterSchedules schedules =
                    cluster.on(cluster.other(holder(cluster))).schedules();
            schedules.pause("job");
            cluster.sim().crash(holder(cluster));
            cluster.sim().runFor(Duration.ofSeconds(10));
            int before = seen.size();
            cluster.sim().runFor(Duration.ofSeconds(10));
            assertTrue(schedules.list().getFirst().paused());
            schedules.trigger("job");
            cluster.sim().runFor(Duration.ofSeconds(1));
            assertEquals(before + 1, seen.size());
            assertTrue(records(cluster).getLast().triggered());
            schedules.resume("job");
            cluster.sim().runFor(Duration.ofSeconds(3));
            List<RunRecord> regular = records(cluster).stream()
                    .filter(record -> !record.triggered())
                    .toList();
            assertEachSecondHasOneRecord(regular);
            assertEquals("paused", regular.get(1).detail());
            assertEquals(RunRecord.Outcome.OK, regular.getLast().outcome());
            assertEquals(
                    "MUSTER-0805",
                    assertThrows(ServiceException.class, () -> schedules.pause("other"))
                            .code());
        }
    }

    @Test
    void aFailedRunIsRecordedAndAnAbandonedScheduleIsRemoved() throws Exception {
        try (ServiceCluster cluster = new ServiceCluster(6, Map.of(), services -> {}, Service.LOCKS)) {
            AutoCloseable registration = cluster.on("n1").schedules().register("job", EACH_SECOND, run -> {
                throw new IOException("no\nreport");
            });
            cluster.sim().runFor(Duration.ofSeconds(110));
            registration.close();
            assertEquals(100, records(cluster).size());
            assertEquals(RunRecord.Outcome.FAILED, records(cluster).getLast().outcome());
            assertEquals(
                    "java.io.IOException: no?report", records(cluster).getLast().detail());
            cluster.sim().jump(Duration.ofDays(29));
            cluster.sim().runFor(Duration.ofSeconds(15));
            assertEquals(1, cluster.on("n2").schedules().list().size());
            cluster.sim().jump(Duration.ofDays(1));
            cluster.sim().runFor(Duration.ofSeconds(15));
            assertEquals(List.of(), cluster.on("n2").schedules().list());
        }
    }

    @Test
    void withClocksFiveSecondsApartEachOccurrenceEndsOnce() {
        try (ServiceCluster cluster = cluster(7, EACH_SECOND.withMisfire(Misfire.ALL))) {
            cluster.sim().clockOffset("n1", Duration.ofSeconds(5));
            cluster.sim().clockOffset("n3", Duration.ofSeconds(-5));
            for (int round = 0; round < 5; round++) {
                cluster.sim().runFor(Duration.ofSeconds(14));
                String node = holder(cluster);
                cluster.sim().stop(node);
                cluster.sim().restart(node);
            }
            cluster.sim().runFor(Duration.ofSeconds(5));
            assertEachSecondHasOneRecord(records(cluster));
            assertTrue(seen.size() > 55, seen.size() + " runs");
            assertEquals(seen.size(), seen.stream().map(Seen::due).distinct().count());
        }
    }

    @Test
    void aClockAYearAheadFiresAndExpiresNothing() {
        try (ServiceCluster cluster = cluster(8, Schedule.every(LONG))) {
            cluster.sim().runFor(Duration.ofSeconds(15));
            Held held = cluster.on("n1").locks().lock("a").tryAcquire().orElseThrow();
            for (String node : List.of(cluster.sim().leader("muster-locks"), holder(cluster))) {
                cluster.sim().clockOffset(node, Duration.ofDays(365));
                cluster.sim().runFor(Duration.ofSeconds(40));
                cluster.sim().clockOffset(node, Duration.ZERO);
                cluster.sim().runFor(Duration.ofSeconds(15));
            }
            assertEquals(List.of(), seen);
            assertEquals(List.of(), records(cluster));
            assertTrue(held.valid());
        }
    }
}
