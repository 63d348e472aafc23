package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Retried jobs obey their queue, and the overlap rule of their stored schedule. */
@Tag("slow")
class RetriedOccurrencesTest extends JobFixture {
    private static final WorkflowSearch FAILED = WorkflowSearch.ALL.withState(WorkflowState.FAILED);

    /** Lets some occurrences fail, and retries them all. Each takes a second, and fails again. */
    private long retryAll(Overlap overlap) {
        open();
        StoredSchedule times = StoredSchedule.every(Duration.ofSeconds(2)).withOverlap(overlap);
        services().storedSchedules().put("billing", times, job(), new Work("sweep", 1000, 9), StartOptions.DEFAULT);
        pass(10);
        long retried = services()
                .workflows()
                .applyToAll(WorkflowSearch.Action.RETRY, FAILED, false, page -> {})
                .changed();
        assertTrue(retried >= 3, "retried " + retried);
        return retried;
    }

    private long repeatedStarts() {
        return starts.size() - starts.stream().map(Start::key).distinct().count();
    }

    @Test
    void theyRunOneAtATimeAndTheScheduleGoesOn() {
        long retried = retryAll(Overlap.SKIP);
        pass(8);
        assertEquals(retried, repeatedStarts());
        int before = starts.size();
        pass(4);
        assertTrue(starts.size() > before);
        assertEquals(1, mostAtOnce());
    }

    @Test
    @Tag("deep")
    void theirTurnsOutliveSnapshotsAndARestartOfAllNodes() {
        properties.put("muster.snapshot.entries", "2");
        assertAllGetTheirTurn(this::restartAll);
    }

    @Test
    @Tag("deep")
    void theirTurnsOutliveARecovery() {
        assertAllGetTheirTurn(() -> cluster.recoverFrom("n1"));
    }

    private void assertAllGetTheirTurn(Runnable outage) {
        long retried = retryAll(Overlap.SKIP);
        pass(0.3);
        outage.run();
        pass(15);
        Map<String, Long> runs = starts.stream().collect(Collectors.groupingBy(Start::key, Collectors.counting()));
        assertTrue(runs.values().stream().filter(count -> count > 1).count() >= retried, runs::toString);
        int before = starts.size();
        pass(4);
        assertTrue(starts.size() > before);
        assertEquals(1, mostAtOnce());
    }

    @Test
    void retriedJobsWaitInTheirQueue() {
        queue("concurrency", "2");
        open();
        enqueue(
                IntStream.range(0, 6).mapToObj(i -> new Work("j" + i, 500, 9)).toList(),
                StartOptions.DEFAULT.withQueue("q"));
        pass(4);
        services().workflows().applyToAll(WorkflowSearch.Action.RETRY, FAILED, false, page -> {});
        pass(4);
        assertEquals(List.of(12, 2), List.of(starts.size(), mostAtOnce()));
    }

    @Test
    void theyRunTogetherIfTheScheduleAllowsIt() {
        long retried = retryAll(Overlap.ALLOW);
        pass(0.5);
        assertEquals(retried, repeatedStarts());
    }

    @Test
    void oneThatIsCancelledLeavesItsTurnAndADeletedScheduleHoldsNoneBack() {
        long retried = retryAll(Overlap.QUEUE);
        WorkflowInfo waiting = services()
                .workflows()
                .search(WorkflowSearch.ALL.withState(WorkflowState.WAITING))
                .executions()
                .getFirst();
        assertEquals("its turn in the schedule 'billing'", waiting.waitingFor());
        services().workflows().execution(waiting.type(), waiting.key()).cancel();
        services().storedSchedules().delete("billing");
        pass(0.5);
        assertEquals(retried - 1, repeatedStarts());
    }
}
