package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.service.LogLines;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One call moves a job in any state, and an enqueue that cannot move it warns. */
@Tag("slow")
class RescheduleTest extends JobFixture {
    private static final String IGNORED = "MUSTER-0919";

    private static StartOptions in(long seconds) {
        return StartOptions.DEFAULT.withDelay(Duration.ofSeconds(seconds));
    }

    private boolean move(String name, long seconds) {
        return job().reschedule("k", Work.of(name, 0), in(seconds)).created();
    }

    private void assertBeginsAfter(int seconds, String... all) {
        int before = starts.size();
        pass(seconds - 1);
        assertEquals(before, starts.size(), "it has begun early");
        pass(2);
        assertEquals(List.of(all), started());
    }

    @Test
    void aJobMovesWhetherItIsAbsentWaitsOrHasEnded() {
        open();
        assertTrue(move("a", 10));
        pass(5);
        assertTrue(move("b", 20));
        assertBeginsAfter(20, "b");

        assertTrue(move("c", 1000));
        job().reschedule("k", Work.of("d", 0), StartOptions.DEFAULT.withStartAt(now().plusSeconds(5)));
        assertBeginsAfter(5, "b", "d");

        job().reschedule("k", new Work("fails", 0, 1), StartOptions.DEFAULT);
        pass(2);
        assertEquals(WorkflowState.FAILED, stateOf("k"));
        move("e", 5);
        assertBeginsAfter(5, "b", "d", "fails", "e");
        pass(1000);
        assertEquals(4, starts.size());
    }

    @Test
    void aRunningAttemptEndsFirstAndTheLastMoveCounts() {
        open();
        job().enqueue("k", Work.of("slow", 10_000), StartOptions.DEFAULT);
        awaitStarts(1);
        assertFalse(move("a", 1));
        assertFalse(move("b", 2));
        assertBeginsAfter(10, "slow", "b");
        assertEquals(1, mostAtOnce());

        job().reschedule("k", Work.of("slow", 10_000), StartOptions.DEFAULT);
        awaitStarts(3);
        move("c", 15);
        assertBeginsAfter(15, "slow", "b", "slow", "c");
    }

    @Test
    void aMoveEndsTheRetries() {
        attempts = ActivityOptions.DEFAULT.withRetries(9).withBackoff(Backoff.CONSTANT, Duration.ofSeconds(5));
        open();
        job().enqueue("k", new Work("waits", 0, 9), StartOptions.DEFAULT);
        pass(2);
        assertTrue(move("a", 20));
        assertBeginsAfter(20, "waits", "a");

        job().reschedule("k", new Work("runs", 3_000, 9), StartOptions.DEFAULT);
        awaitStarts(3);
        move("b", 20);
        assertBeginsAfter(20, "waits", "a", "runs", "b");
    }

    @Test
    void aCancellationAlsoEndsTheMove() {
        open();
        job().enqueue("k", Work.of("slow", 10_000), StartOptions.DEFAULT);
        awaitStarts(1);
        move("a", 1);
        assertTrue(job().cancel("k"));
        pass(30);
        assertEquals(List.of("slow"), started());
    }

    @Test
    void aMovedJobLeavesItsQueueAndItsDeadline() {
        queue("concurrency", "1");
        attempts = ActivityOptions.DEFAULT.withQueue("q");
        open();
        services().queues().pause("q");
        job().enqueue("k", Work.of("a", 0), StartOptions.DEFAULT.withDeadline(Duration.ofSeconds(10)));
        pass(2);
        move("b", 20);
        pass(2);
        assertEquals(0, services().queues().status("q").waiting());
        services().queues().resume("q");
        assertBeginsAfter(18, "b");
    }

    @Test
    void aCallerThatJoinsWaitsForTheMovedJob() {
        open();
        move("a", 10);
        CompletableFuture<Void> joined =
                cluster.fork("n2", () -> job().handle("k").join(Duration.ofMinutes(1)));
        pass(2);
        move("b", 20);
        pass(15);
        assertFalse(joined.isDone());
        pass(10);
        assertTrue(joined.isDone() && !joined.isCompletedExceptionally(), joined::toString);
    }

    @Test
    void aSnapshotKeepsAMoveThatWaitsForAnAttempt() {
        properties.put("muster.shards", "1");
        open();
        job().enqueue("k", Work.of("slow", 10_000), StartOptions.DEFAULT);
        awaitStarts(1);
        move("a", 60);
        var sim = cluster.sim();
        sim.ids().forEach(id -> sim.node(id).administration().snapshot("muster-shard-0", Duration.ofSeconds(5)));
        restartAll();
        pass(40);
        assertEquals(List.of("slow", "slow"), started());
        pass(30);
        assertEquals(List.of("slow", "slow", "a"), started());
    }

    @Test
    void anEnqueueWarnsIfItsTimeIsIgnored() {
        open();
        Work work = Work.of("a", 0);
        try (LogLines log = new LogLines("io.muster.service")) {
            job().enqueue("k", work, in(30));
            pass(10);
            job().enqueue("k", work, in(30));
            job().enqueue("k", work, StartOptions.DEFAULT);
            enqueue(List.of(Work.of("b", 0)), in(30));
            enqueue(List.of(Work.of("b", 0)), in(600).withIfClosed(StartOptions.IfClosed.REPLACE));
            pass(40);
            assertEquals(3, log.with("exists, and keeps its time").size(), log.with(IGNORED)::toString);
            job().enqueue("k", work, in(30));
            pass(1);
            assertEquals(1, log.with("has ended, and does not run again").size());
            assertTrue(log.with(IGNORED).getLast().contains("job:Worker.call/k"));
        }
    }

    @Test
    void repetitionsAndRefreshesDoNotWarn() {
        open();
        StartOptions at = StartOptions.DEFAULT.withStartAt(now().plusSeconds(12));
        try (LogLines log = new LogLines("io.muster.service")) {
            job().enqueue("delayed", Work.of("a", 0), in(30));
            job().enqueue("delayed", Work.of("a", 0), in(30));
            for (int i = 0; i < 20; i++) {
                job().enqueue("at", Work.of("a", 0), at);
                job().enqueue("now", Work.of("a", 5_000), StartOptions.DEFAULT);
                job().enqueue("refresh", Work.of("a", 7_000), in(5).withIfClosed(StartOptions.IfClosed.REPLACE));
                move("a", 30);
                pass(2);
            }
            assertEquals(List.of(), log.with(IGNORED));
        }
    }

    /** A call and the time for which it asks. {@code returned} is null if its outcome is unknown. */
    private record Move(String key, String name, Duration due, Duration returned) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void underFaultsOnlyTheMovesThatWereNotOvertakenRun(long seed) {
        open();
        SplittableRandom random = new SplittableRandom(seed);
        List<Move> moves = new ArrayList<>();
        for (int round = 0; round < 25; round++) {
            for (int i = 0; i < 4; i++) {
                moves.add(randomMove("k" + random.nextInt(3), "m" + moves.size(), random));
                pass(random.nextDouble(1.5));
            }
            cluster.strike(random);
        }
        pass(60);
        for (int i = 0; i < moves.size(); i++) {
            Move move = moves.get(i);
            List<Move> later = moves.stream()
                    .skip(i + 1L)
                    .filter(other -> other.key().equals(move.key()))
                    .toList();
            List<Start> runs = starts.stream()
                    .filter(start -> start.name().equals(move.name()))
                    .toList();
            runs.forEach(run -> assertTrue(run.time().plusMillis(50).compareTo(move.due()) >= 0, move::toString));
            if (move.returned() != null && later.isEmpty()) {
                assertFalse(runs.isEmpty(), () -> "lost: " + move);
            }
            if (later.stream()
                    .anyMatch(next -> next.returned() != null && next.returned().compareTo(move.due()) < 0)) {
                assertEquals(List.of(), runs, () -> "overtaken: " + move);
            }
        }
        assertTrue(starts.size() > 10, starts::toString);
    }

    private Move randomMove(String key, String name, SplittableRandom random) {
        int seconds = random.nextInt(3) * 4;
        Duration due = cluster.sim().now().plusSeconds(seconds);
        try {
            job().reschedule(key, Work.of(name, random.nextInt(3_000)), in(seconds));
            return new Move(key, name, due, cluster.sim().now());
        } catch (MusterException unknown) {
            return new Move(key, name, due, null);
        }
    }
}
