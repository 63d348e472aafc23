package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the log entries from the begin of a job's attempt to the end of the job. */
@Tag("slow")
class JobEntriesTest extends JobFixture {
    private long entries() {
        return services().node().glance("muster-shard-0").commitIndex();
    }

    private long entriesAfterStartOf(Work work) {
        properties.put("muster.shards", "1");
        open();
        job().enqueue("k", work, StartOptions.DEFAULT);
        awaitStarts(1 + work.failures());
        pass(0.5);
        long before = entries();
        pass(1.5);
        assertEquals(WorkflowState.COMPLETED, stateOf("k"));
        return entries() - before;
    }

    @Test
    void theEndOfAJobCarriesItsResult() {
        assertEquals(1, entriesAfterStartOf(Work.of("mail", 1000)));
        HistoryEntry step = job().handle("k").history().getFirst();
        assertEquals(List.of(HistoryEntry.Outcome.OK, 1), List.of(step.outcome(), step.attempts()));
        assertEquals(
                1,
                Duration.between(job().handle("k").describe().started(), step.time())
                        .toSeconds());
        restartAll();
        assertEquals(WorkflowState.COMPLETED, stateOf("k"));
        assertEquals(List.of("mail"), started());
    }

    @Test
    void theEndOfAQueuedJobCarriesItsResultAndFreesItsSlot() {
        queue("concurrency", "1");
        attempts = ActivityOptions.DEFAULT.withQueue("q");
        assertEquals(1, entriesAfterStartOf(Work.of("first", 1000)));
        job().enqueue(Work.of("second", 0));
        pass(1);
        assertEquals(List.of("first", "second"), started());
    }

    @Test
    void aLaterAttemptHasAnEntryOfItsOwn() {
        attempts = ActivityOptions.DEFAULT.withRetries(1);
        assertEquals(2, entriesAfterStartOf(new Work("flaky", 1000, 1)));
        assertEquals(2, job().handle("k").history().getFirst().attempts());
    }

    @Test
    void aStartWithOnlyADeadlineSetsItsTimer() {
        open();
        job().enqueue("k", Work.of("slow", 60_000), StartOptions.DEFAULT.withDeadline(Duration.ofSeconds(2)));
        var instant = services().node().host().clock().instant().plusSeconds(2);
        job().enqueue("at", Work.of("slow", 60_000), StartOptions.DEFAULT.withDeadline(instant));
        pass(3);
        assertEquals(WorkflowState.CANCELLED, stateOf("k"));
        assertEquals(WorkflowState.CANCELLED, stateOf("at"));
    }
}
