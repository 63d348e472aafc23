package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("deep")
class PureStepsTest extends JournalFixture {
    private void warmUp() throws Exception {
        start("first use", (wf, work) -> work.draw("x")).join(LIMIT);
        pass(SECOND);
        draws.clear();
    }

    private static String chain(Work work, int steps) {
        String value = "x";
        for (int i = 0; i < steps; i++) {
            value = work.draw(value);
        }
        return value;
    }

    /** Starts a run that holds two results for a second, and then has an effect. */
    private WorkflowHandle<String> startHolding() throws Exception {
        warmUp();
        var run = start("k", (wf, work) -> {
            String value = chain(work, 2);
            wf.compensate(() -> work.a("undo " + value));
            for (int i = 0; i < 20; i++) {
                work.ponder(50);
            }
            return work.a(value);
        });
        pass(Duration.ofMillis(200));
        assertEquals(List.of("x0", "x01"), draws);
        assertEquals(List.of(), run.history());
        return run;
    }

    @Test
    void tenStepsCommitWithTheEnd() throws Exception {
        warmUp();
        long before = entries();
        var run = start("k", (wf, work) -> chain(work, 10));
        assertEquals("x0123456789", run.join(LIMIT));
        assertEquals(2, entries() - before);
        assertEquals(10, restartAll("k").history().size());
    }

    @Test
    void stepsCommitWithTheEndAlthoughAMemberIsLate() throws Exception {
        memberAbsent = true;
        warmUp();
        long before = entries();
        assertEquals("x012", start("k", (wf, work) -> chain(work, 3)).join(LIMIT));
        assertEquals(2, entries() - before);
    }

    @Test
    void aCrashRepeatsHeldStepsAndOnlyTheNewValuesAreVisible() throws Exception {
        startHolding();
        assertEquals("x23", restartAll("k").join(LIMIT));
        assertEquals(List.of("x23"), effects);
    }

    @Test
    void aNewLeaderRepeatsHeldSteps() throws Exception {
        var run = startHolding();
        String leader = cluster.on("n1").node().awaitLeader("muster-shard-0", LIMIT);
        cluster.on(leader).node().administration().stepDown("muster-shard-0", LIMIT);
        assertEquals("x23", run.join(LIMIT));
        assertEquals(List.of("x23"), effects);
    }

    @Test
    void anEffectWaitsForTheCommitOfTheResultsBeforeIt() throws Exception {
        warmUp();
        var run = start("k", (wf, work) -> {
            work.slow(chain(work, 2), 2000);
            return "";
        });
        pass(Duration.ofMillis(50));
        assertEquals(2, run.history().size());
        restartAll("k").join(LIMIT);
        assertEquals(List.of("x01"), effects);
    }

    @Test
    void aCancellationCompensatesWithTheHeldValues() throws Exception {
        var run = startHolding();
        run.cancel();
        reach(run, WorkflowState.CANCELLED);
        assertEquals(List.of("undo x01"), effects);
        assertTrue(workflows.verify(run.export()).isEmpty());
    }

    @Test
    void aTerminationDiscardsHeldResults() throws Exception {
        var run = startHolding();
        run.terminate("enough");
        pass(Duration.ofSeconds(3));
        assertEquals(List.of(), effects);
        assertEquals(List.of(), run.history());
    }

    @Test
    void aReplaySeesTheSameTimeValuesAndWinner() throws Exception {
        warmUp();
        scripts.put("x0", (wf, work) -> "child");
        var run = start("k", (wf, work) -> {
            var slow = wf.start(() -> work.slow("slow", 500));
            var child = wf.child(Scripted.class, work.draw("x"));
            work.ponder(30);
            String seen = work.a(work.draw("y") + wf.now());
            var quick = wf.start(() -> work.draw("z"));
            boolean won = wf.any(slow, quick).equals(quick);
            wf.sleep(Duration.ofSeconds(3));
            return seen + won + quick.join() + child.join();
        });
        String result = run.join(LIMIT);
        assertEquals(effects.getFirst() + "truez2child", result);
        assertEquals(3, draws.size());
    }

    @Test
    void aFailureIsRecordedWithTheResultsBeforeIt() throws Exception {
        warmUp();
        var run = start("k", (wf, work) -> chain(work, 2) + work.draw(""));
        reach(run, WorkflowState.FAILED);
        assertEquals(3, run.history().size());
        scripts.put("k", (wf, work) -> chain(work, 3));
        run.retry();
        assertEquals("x012", run.join(LIMIT));
        assertEquals(3, run.history().size());
    }

    @Test
    void aSlowStepDoesNotHoldEarlierResults() throws Exception {
        warmUp();
        var run = start("k", (wf, work) -> {
            chain(work, 2);
            work.ponder(5000);
            return "";
        });
        pass(Duration.ofMillis(300));
        assertEquals(2, run.history().size());
    }

    @Test
    void resultsBeyondTheCommandSizeTakeSeveralEntries() throws Exception {
        properties.put("muster.limits.command-size", "1KiB");
        warmUp();
        var run = start("k", (wf, work) -> {
            for (int i = 0; i < 21; i++) {
                work.draw("x".repeat(60));
            }
            return "r".repeat(750);
        });
        assertEquals(750, run.join(LIMIT).length());
        assertEquals(21, run.history().size());
        assertThrows(
                IllegalArgumentException.class,
                () -> ActivityOptions.DEFAULT.withPure(true).withSql(true));
    }

    @Test
    void anErrorFailsTheStepAndKeepsTheResultsBeforeIt() throws Exception {
        warmUp();
        var run = start("k", (wf, work) -> chain(work, 2) + work.draw("overflow"));
        reach(run, WorkflowState.FAILED);
        assertEquals(3, run.history().size());
        assertEquals(List.of("x0", "x01"), draws);
    }

    @Test
    void aStepThatHangsFailsAtItsTimeout() throws Exception {
        warmUp();
        var run = start("k", (wf, work) -> {
            String value = chain(work, 2);
            wf.compensate(() -> work.a("undo " + value));
            work.ponder(Duration.ofDays(1).toMillis());
            return "";
        });
        pass(ActivityOptions.DEFAULT.timeout());
        reach(run, WorkflowState.FAILED);
        assertEquals(List.of("undo x01"), effects);
    }

    @Test
    void aRestoreRepeatsTheStepsThatWereHeldDuringTheBackup(@TempDir Path directory) throws Exception {
        startHolding();
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        cluster.sim().await(cluster.fork("n1", () -> cluster.on("n1").backup(backup, LIMIT)));
        cluster.sim().restore(Files.write(directory.resolve("backup"), backup.toByteArray()));
        assertEquals("x23", restartAll("k").join(LIMIT));
        assertEquals(List.of("x23"), effects);
    }
}
