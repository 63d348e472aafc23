package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.queue.QueueLimits;
import io.muster.service.queue.QueueStatus;
import io.muster.service.queue.Queues;
import io.muster.service.queue.Rate;
import io.muster.service.queue.internal.Claim;
import io.muster.service.sharding.internal.ShardLayout;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class QueuedJobsTest extends JobFixture {
    private void openWith(String... settings) {
        queue(settings);
        attempts = attempts.withQueue("q");
        open();
    }

    private Queues queues() {
        return services().queues();
    }

    private static StartOptions of(String tenant) {
        return StartOptions.DEFAULT.withQueueKey(tenant);
    }

    private void assertRate(List<Start> some, int permits, Duration period) {
        for (int i = permits; i < some.size(); i++) {
            Duration window = some.get(i).time().minus(some.get(i - permits).time());
            assertTrue(window.compareTo(period) >= 0, permits + 1 + " starts within " + window + " at " + some.get(i));
        }
    }

    @Test
    void theConcurrencyHoldsForTheWholeCluster() {
        openWith("concurrency", "4");
        enqueue(items("j", 30, 500), StartOptions.DEFAULT);
        pass(0.3);
        QueueStatus status = queues().status("q");
        assertEquals(List.of(26L, 4L), List.of(status.waiting(), status.running()));
        assertEquals("a slot of queue 'q'", job().handle("j29").describe().waitingFor());
        assertEquals(26, services().node().metrics().get("muster_queue_waiting{queue=\"q\"}"));
        pass(6);
        assertEquals(30, starts.size());
        assertEquals(4, mostAtOnce());
        assertTrue(starts.stream().map(Start::node).distinct().count() > 1);
    }

    @Test
    void jobsStartByPriorityAndThenInTheirOrder() {
        openWith("concurrency", "1");
        queues().pause("q");
        enqueue(items("low", 300, 0), StartOptions.DEFAULT.withPriority(-1));
        enqueue(items("j", 6, 0), StartOptions.DEFAULT);
        job().enqueue("urgent", Work.of("urgent", 0), of("other").withPriority(5));
        pass(1);
        assertEquals(List.of(), starts);
        queues().resume("q");
        awaitStarts(9);
        assertEquals(
                List.of("urgent", "j0", "j1", "j2", "j3", "j4", "j5", "low0", "low1"),
                started().subList(0, 9));
    }

    @Test
    void theBacklogOfOneKeyDoesNotDelayAnotherKey() {
        openWith("concurrency", "1");
        enqueue(items("big", 400, 1000), of("big"));
        awaitStarts(1);
        enqueue(items("small", 2, 1000), of("small"));
        awaitStarts(5);
        assertEquals(
                List.of("big", "small", "big", "small", "big"),
                started().stream().map(name -> name.replaceAll("\\d", "")).toList());
    }

    @Test
    void aBacklogBeyondWhatTheHomeSeesDrains() {
        properties.put("muster.shards", "1");
        openWith("concurrency", "50");
        enqueue(items("j", 150, 10), StartOptions.DEFAULT);
        pass(3);
        assertEquals(150, starts.size());
    }

    @Test
    void eachKeyHasItsOwnLimits() {
        openWith("key-concurrency", "2", "key-rate", "3 per second");
        enqueue(items("a", 9, 200), of("a"));
        enqueue(items("b", 9, 200), of("b"));
        pass(3.5);
        assertEquals(18, starts.size());
        assertEquals(4, mostAtOnce());
        assertRate(starts.stream().filter(start -> start.name().startsWith("a")).toList(), 3, SECOND);
    }

    @Test
    void longJobsUseTheWholeRate() {
        openWith("rate", "5/s");
        enqueue(items("j", 30, 60_000), StartOptions.DEFAULT);
        pass(6);
        assertEquals(30, starts.size());
        assertRate(starts, 5, SECOND);
    }

    @Test
    void attemptsThatACrashRepeatsNeedNewPermits() {
        openWith("rate", "2/2s");
        enqueue(items("j", 8, 60_000), StartOptions.DEFAULT);
        awaitStarts(8);
        restartAll();
        awaitStarts(16);
        assertRate(starts, 2, Duration.ofSeconds(2));
        assertEquals(Set.of(1), starts.stream().map(Start::attempt).collect(Collectors.toSet()));
    }

    @Test
    void theSlotOfADeadNodeReturns() {
        openWith("concurrency", "1");
        enqueue(items("j", 3, 2000), StartOptions.DEFAULT);
        awaitStarts(1);
        cluster.sim().crash(starts.getFirst().node());
        pass(15);
        assertEquals(4, starts.size());
        assertEquals(1, mostAtOnce());
        assertEquals(0, queues().status("q").running());
    }

    @Test
    void waitingUsesNoTimeoutAndABackOffHoldsNoSlot() {
        attempts = ActivityOptions.DEFAULT
                .withRetries(2)
                .withBackoff(Backoff.CONSTANT, SECOND)
                .withTotalTimeout(Duration.ofSeconds(4));
        openWith("concurrency", "1");
        job().enqueue("flaky", new Work("flaky", 100, 2), StartOptions.DEFAULT);
        awaitStarts(1);
        enqueue(items("j", 3, 3000), StartOptions.DEFAULT);
        pass(13);
        assertEquals(List.of("flaky", "j0", "j1", "j2", "flaky", "flaky"), started());
        assertEquals(WorkflowState.COMPLETED, stateOf("flaky"));
    }

    @Test
    void aFullQueueRefusesNewJobsButNotRepetitions() {
        openWith("capacity", "3");
        queues().pause("q");
        enqueue(items("j", 2, 0), StartOptions.DEFAULT);
        assertThrows(OverloadedException.class, () -> enqueue(items("more", 2, 0), StartOptions.DEFAULT));
        job().enqueue(Work.of("third", 0));
        assertThrows(OverloadedException.class, () -> job().enqueue(Work.of("fourth", 0)));
        assertFalse(job().enqueue("j0", Work.of("j0", 0), StartOptions.DEFAULT).created());
        assertEquals(
                Enqueued.Outcome.EXISTS,
                enqueue(items("j", 2, 0), StartOptions.DEFAULT).getLast().outcome());
        assertTrue(job().cancel("j0"));
        assertEquals(WorkflowState.CANCELLED, stateOf("j0"));
        job().enqueue(Work.of("fourth", 0));
        queues().resume("q");
        pass(1);
        assertEquals(Set.of("j1", "third", "fourth"), Set.copyOf(started()));
    }

    @Test
    void anOperatorsLimitsOutlastARestartUntilTheyAreReset() {
        openWith("rate", "1/d");
        enqueue(items("j", 6, 0), StartOptions.DEFAULT);
        pass(1);
        assertEquals(1, starts.size());
        QueueLimits faster = QueueLimits.NONE.withRate(Rate.parse("1/s"));
        queues().setLimits("q", faster);
        pass(7);
        assertEquals(6, starts.size());
        restartAll();
        assertEquals(Optional.of(faster), queues().list().getFirst().limits());
        queues().resetLimits("q");
        assertEquals(
                "1/24h",
                String.valueOf(queues().status("q").limits().orElseThrow().rate()));
    }

    @Test
    void aQueueMustBeDeclaredAndIsDeletedOnlyWhenEmpty() {
        open();
        StartOptions options = StartOptions.DEFAULT.withQueue("late");
        assertEquals(
                "MUSTER-0910",
                assertThrows(ServiceException.class, () -> job().enqueue("k", Work.of("k", 2000), options))
                        .code());
        queues().setLimits("late", QueueLimits.NONE.withConcurrency(1));
        job().enqueue("k", Work.of("k", 2000), options);
        assertEquals(
                "MUSTER-0914",
                assertThrows(ServiceException.class, () -> queues().delete("late"))
                        .code());
        pass(3);
        queues().delete("late");
        assertEquals(List.of(), queues().list());
    }

    @Test
    void aForcedClusterReturnsTheSlotsWhoseReleaseItHasLost() {
        openWith("concurrency", "2");
        // Each node must lead a shard, so that the survivor lags only in the home.
        pass(20);
        enqueue(items("j", 30, 100), StartOptions.DEFAULT);
        awaitStarts(4);
        String home = new ShardLayout(services().node().config())
                .locate("default", Claim.HOME_TYPE, "q")
                .name();
        String survivor = cluster.other(cluster.sim().leader(home));
        cluster.sim().cut(cluster.sim().leader(home), survivor);
        pass(0.4);
        JobType<Work> throughThird = cluster.on(
                        cluster.other(survivor, cluster.sim().leader(home)))
                .jobs()
                .of(Worker::call);
        items("late", 12, 100).forEach(item -> throughThird.enqueue(item.name(), item, StartOptions.DEFAULT));
        pass(0.1);
        cluster.sim().forceNewCluster(survivor);
        cluster.sim().heal();
        cluster.sim().ids().forEach(cluster.sim()::restart);
        pass(30);
        items("j", 30, 100).forEach(item -> assertEquals(WorkflowState.COMPLETED, stateOf(item.name())));
        assertEquals(0, queues().status("q").waiting());
        starts.clear();
        enqueue(items("after", 4, 500), StartOptions.DEFAULT);
        pass(2);
        assertEquals(2, mostAtOnce());
    }

    @Test
    void jobsWithoutCodeUseNoPermitsAndKeepTheirOrder() {
        openWith("rate", "1/2s");
        queues().pause("q");
        enqueue(items("j", 5, 0), StartOptions.DEFAULT);
        jobName = "renamed";
        restartAll();
        job().enqueue(Work.of("new", 0));
        queues().resume("q");
        pass(1);
        queues().pause("q");
        jobName = "";
        restartAll();
        assertEquals(List.of("new"), started());
        queues().resume("q");
        awaitStarts(6);
        assertEquals(List.of("new", "j0", "j1", "j2", "j3", "j4"), started());
    }

    @Test
    void aLowPriorityDoesNotDrawABacklogIntoTheHome() {
        properties.put("muster.shards", "1");
        openWith("concurrency", "1");
        queues().pause("q");
        enqueue(items("low", 1, 0), StartOptions.DEFAULT);
        pass(0.2);
        long before = services().sharding().status().getFirst().bytes();
        enqueue(items("same", 400, 0), StartOptions.DEFAULT.withQueueKey("other"));
        pass(0.2);
        long same = services().sharding().status().getFirst().bytes() - before;
        enqueue(items("high", 400, 0), StartOptions.DEFAULT.withPriority(1));
        pass(0.2);
        long high = services().sharding().status().getFirst().bytes() - before - same;
        assertTrue(high < same + 10_000, same + " bytes at equal priority, and " + high + " at a higher one");
    }
}
