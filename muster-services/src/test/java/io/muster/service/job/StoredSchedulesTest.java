package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StoredSchedulesTest extends JobFixture {
    private static final StoredSchedule EVERY_2S = StoredSchedule.every(Duration.ofSeconds(2));

    private StoredSchedules schedules() {
        return services().storedSchedules();
    }

    private boolean put(String name, StoredSchedule schedule, long millis) {
        return schedules().put(name, schedule, job(), Work.of(name, millis), StartOptions.DEFAULT);
    }

    private StoredScheduleStatus status(String name) {
        return schedules().find(name).orElseThrow();
    }

    /** Returns the scheduled times of the starts of a schedule, in seconds after a time. */
    private List<Long> times(String name, Instant since) {
        return starts.stream()
                .filter(start -> start.key().startsWith(name + "@"))
                .map(start -> Duration.between(since, StoredSchedules.timeOf(start.key()))
                        .toSeconds())
                .toList();
    }

    @Test
    void eachOccurrenceStartsOnceThroughAnOutageAndUntilTheEnd() {
        open();
        Instant first = now().plusSeconds(1);
        StoredSchedule times = EVERY_2S.withStart(first).withEnd(first.plusSeconds(20));
        put("all", times.withOverlap(Overlap.ALLOW), 0);
        put("latest", times, 0);
        pass(4);
        cluster.sim().ids().forEach(cluster.sim()::crash);
        pass(9);
        cluster.sim().ids().forEach(cluster.sim()::restart);
        pass(15);
        Instant origin = first.truncatedTo(ChronoUnit.MILLIS);
        assertEquals(
                LongStream.rangeClosed(0, 10).map(i -> 2 * i).boxed().toList(),
                times("all", origin).stream().sorted().toList());
        assertEquals(Optional.empty(), status("all").next());
        assertFalse(times("latest", origin).contains(6L));
        assertEquals(11, times("latest", origin).size() + status("latest").skipped());
    }

    @Test
    void aScheduleThatStartsNowRunsNowAndOnceAndOneThatStartedLongAgoDoesNot() {
        open();
        StoredSchedule monthly = StoredSchedule.every(Duration.ofDays(30));
        Instant first = now().truncatedTo(ChronoUnit.MILLIS);
        put("now", monthly.withStart(first), 0);
        put("earlier", monthly.withStart(first.minusSeconds(61)), 0);
        put("changed", monthly, 0);
        pass(3);
        put("now", monthly.withStart(first), 0);
        put("changed", monthly.withStart(now()), 0);
        pass(3);
        assertEquals(List.of("now", "changed"), started());
        assertEquals(Optional.of(first.plus(monthly.period())), status("now").next());
    }

    @Test
    void anOverlapIsSkippedQueuedOrAllowed() {
        open();
        Instant origin = now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        for (Overlap overlap : Overlap.values()) {
            put(
                    overlap.name(),
                    EVERY_2S.withStart(origin).withEnd(origin.plusSeconds(8)).withOverlap(overlap),
                    3000);
        }
        pass(20);
        assertEquals(List.of(0L, 4L, 8L), times("SKIP", origin));
        assertEquals(List.of(0L, 2L, 4L, 6L, 8L), times("QUEUE", origin));
        assertEquals(List.of(0L, 2L, 4L, 6L, 8L), times("ALLOW", origin));
        List<Start> queued =
                starts.stream().filter(start -> start.name().equals("QUEUE")).toList();
        for (int i = 1; i < queued.size(); i++) {
            assertTrue(queued.get(i).time().minus(queued.get(i - 1).time()).toSeconds() >= 3, queued::toString);
        }
    }

    @Test
    void aCronScheduleStartsAWorkflowInItsZone() {
        open();
        ZoneId zone = ZoneId.of("Asia/Kolkata");
        schedules()
                .put(
                        "hourly",
                        StoredSchedule.cron("0 * * * *", zone),
                        FanOut.class,
                        items("a", 1, 0),
                        StartOptions.DEFAULT);
        Instant next = status("hourly").next().orElseThrow();
        assertEquals(30, next.atZone(ZoneOffset.UTC).getMinute());
        cluster.sim().jump(Duration.between(now(), next));
        pass(6);
        WorkflowPage page = services().workflows().search(WorkflowSearch.ALL.withAttribute("schedule", "hourly"));
        assertEquals(
                List.of("hourly@" + next),
                page.executions().stream().map(WorkflowInfo::key).toList());
        assertEquals(WorkflowState.COMPLETED, page.executions().getFirst().state());
    }

    @Test
    void aRepeatedPutKeepsTheRhythmAndAnUpdateAppliesFromNowOn() {
        open();
        assertTrue(put("s", EVERY_2S, 0));
        Optional<Instant> next = status("s").next();
        pass(1);
        assertFalse(schedules().put("s", EVERY_2S, job(), Work.of("changed", 0), StartOptions.DEFAULT));
        assertEquals(next, status("s").next());
        pass(1.5);
        schedules().reschedule("s", StoredSchedule.every(Duration.ofSeconds(5)));
        pass(4);
        assertEquals(List.of("changed"), started());
        pass(2);
        assertTrue(schedules().delete("s"));
        assertFalse(schedules().delete("s"));
        pass(10);
        assertEquals(2, starts.size());
        assertEquals(
                "MUSTER-0913",
                assertThrows(ServiceException.class, () -> schedules().pause("s"))
                        .code());
    }

    @Test
    void aBackfillStartsWhatAPauseHasLeftOutAndNothingElse() {
        open();
        Instant origin = now().plusSeconds(1).truncatedTo(ChronoUnit.MILLIS);
        put("s", EVERY_2S.withStart(origin).withEnd(origin.plusSeconds(8)), 500);
        pass(2);
        schedules().pause("s");
        pass(6);
        schedules().resume("s");
        pass(3);
        assertEquals(List.of(0L, 8L), times("s", origin));
        schedules().backfill("s", origin.minusSeconds(2), origin.plusSeconds(8));
        assertEquals(
                "MUSTER-0917",
                assertThrows(ServiceException.class, () -> schedules().backfill("s", origin, origin))
                        .code());
        pass(5);
        assertEquals(List.of(0L, 8L, -2L, 2L, 4L, 6L), times("s", origin));
        assertEquals(1, mostAtOnce());
        assertEquals(Optional.empty(), status("s").backfillUntil());
    }

    @Test
    void occurrencesWaitForRoomInTheirQueue() {
        queue("capacity", "1");
        attempts = ActivityOptions.DEFAULT.withQueue("q");
        open();
        services().queues().pause("q");
        Instant origin = now().plusSeconds(1).truncatedTo(ChronoUnit.MILLIS);
        put("s", EVERY_2S.withStart(origin).withEnd(origin.plusSeconds(6)).withOverlap(Overlap.ALLOW), 0);
        pass(40);
        assertEquals(1, services().queues().status("q").waiting());
        String stalls = cluster.sim().ids().stream()
                .flatMap(id -> cluster.on(id).stalls().stream())
                .toList()
                .toString();
        assertTrue(stalls.contains("'s' cannot start"), stalls);
        services().queues().resume("q");
        pass(4);
        assertEquals(
                List.of(0L, 2L, 4L, 6L), times("s", origin).stream().sorted().toList());
    }

    @Test
    void occurrencesBeyondTheCatchUpAreLeftOut() {
        open();
        put(
                "s",
                StoredSchedule.every(Duration.ofHours(1))
                        .withOverlap(Overlap.QUEUE)
                        .withCatchUp(Duration.ofMinutes(150)),
                0);
        cluster.sim().jump(Duration.ofHours(100));
        pass(8);
        assertEquals(3, starts.size());
    }

    @Test
    void schedulesAreListedByPrefixInPages() {
        open();
        List.of("a/1", "b/1", "b/2", "b/3", "c/1")
                .forEach(name -> put(name, StoredSchedule.every(Duration.ofDays(1)), 0));
        assertEquals(
                List.of("b/1", "b/2"),
                schedules().list("b/", "", 2).stream()
                        .map(StoredScheduleStatus::name)
                        .toList());
        assertEquals(
                List.of("b/3"),
                schedules().list("b/", "b/2", 2).stream()
                        .map(StoredScheduleStatus::name)
                        .toList());
    }

    @Test
    void aScheduleFollowsTheQueueThatItsJobDeclaresLater() {
        queue("concurrency", "1");
        open();
        List.of("a", "b", "c").forEach(name -> put(name, StoredSchedule.every(Duration.ofSeconds(10)), 1000));
        attempts = ActivityOptions.DEFAULT.withQueue("q");
        restartAll();
        awaitStarts(3);
        assertEquals(1, mostAtOnce());
    }

    @Test
    void afterAWaitForRoomOnlyTheLatestOccurrenceStarts() {
        queue("capacity", "1");
        attempts = ActivityOptions.DEFAULT.withQueue("q");
        open();
        services().queues().pause("q");
        job().enqueue(Work.of("filler", 0));
        put("s", StoredSchedule.every(Duration.ofSeconds(10)), 500);
        pass(32.5);
        Instant resumed = now();
        services().queues().resume("q");
        pass(5);
        assertEquals(List.of(-3L), times("s", resumed));
    }
}
