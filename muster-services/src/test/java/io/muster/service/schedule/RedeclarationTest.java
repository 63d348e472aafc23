package io.muster.service.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RedeclarationTest {
    private static final Schedule EACH_SECOND = Schedule.cron("* * * * * *");

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.LOCKS);

    private final ClusterSchedules schedules = cluster.on("n1").schedules();

    private void runFor(int seconds, Schedule schedule, ScheduledTask task) throws Exception {
        AutoCloseable registration = schedules.register("job", schedule, task);
        cluster.sim().runFor(Duration.ofSeconds(seconds));
        registration.close();
    }

    private RunRecord skippedAfterAChange() {
        List<RunRecord> records = schedules.records("job");
        RunRecord skipped = records.stream()
                .filter(record -> record.detail().equals("the schedule was changed"))
                .findFirst()
                .orElseThrow();
        assertEquals(records.get(records.indexOf(skipped) - 1).to().plusSeconds(1), skipped.from());
        return skipped;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theDueOccurrencesOfFormerTimesAreRecordedAsSkipped(boolean cron) throws Exception {
        runFor(5, cron ? EACH_SECOND : Schedule.every(Duration.ofSeconds(1)), run -> {});
        cluster.sim().runFor(Duration.ofSeconds(20));

        runFor(5, Schedule.every(Duration.ofSeconds(2)), run -> {});

        assertEquals(20, (double) skippedAfterAChange().count(), 1);
        assertEquals(RunRecord.Outcome.OK, schedules.records("job").getLast().outcome());
    }

    @Test
    void aBacklogIsRecordedWhenTheScheduleBeginsToCountFromTheEndOfARun() throws Exception {
        runFor(15, EACH_SECOND.withMisfire(Misfire.ALL), run -> run.sleep(Duration.ofSeconds(5)));

        runFor(3, EACH_SECOND.withNextRun(NextRun.FROM_END), run -> {});

        assertTrue(skippedAfterAChange().count() >= 8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheFirstDeclarationRunsAtOnce(boolean fromEnd) throws Exception {
        Schedule schedule = Schedule.every(Duration.ofSeconds(30))
                .withRunAtOnce(true)
                .withMisfire(Misfire.SKIP)
                .withNextRun(fromEnd ? NextRun.FROM_END : NextRun.FROM_SCHEDULE);
        runFor(5, schedule, run -> {});
        assertEquals(1, schedules.records("job").size());
        runFor(5, schedule, run -> {});
        assertEquals(1, schedules.records("job").size());
        runFor(30, schedule, run -> {});
        assertEquals(
                List.of(RunRecord.Outcome.OK, RunRecord.Outcome.OK),
                schedules.records("job").stream().map(RunRecord::outcome).toList());
    }

    @Test
    void aRunThatThrowsWhileItsNodeStopsIsRepeated() throws Exception {
        runFor(5, EACH_SECOND, run -> {
            run.sleep(Duration.ofDays(1));
            throw new IllegalStateException("the pool is closed");
        });

        runFor(2, EACH_SECOND, run -> {});

        RunRecord first = schedules.records("job").getFirst();
        assertEquals(RunRecord.Outcome.OK, first.outcome());
        assertEquals(2, first.attempt());
    }

    @Test
    void aScheduleThatIsDeclaredJustAfterAllClocksHaveJumpedRunsWithoutDelay() throws Exception {
        cluster.sim().runFor(Duration.ofSeconds(5));
        cluster.sim().ids().forEach(id -> cluster.sim().clockOffset(id, Duration.ofHours(2)));

        runFor(20, Schedule.every(Duration.ofMinutes(10)), run -> {});

        // The log time either had jumped before the declaration, or has passed the first occurrence since.
        ScheduleStatus status = schedules.list().getFirst();
        AutoCloseable again = schedules.register("job", Schedule.every(Duration.ofMinutes(10)), run -> {});
        Instant next = schedules.list().getFirst().next().orElseThrow();
        again.close();
        assertTrue(next.isAfter(cluster.on("n1").node().host().clock().instant()), () -> next + " of " + status);
    }
}
