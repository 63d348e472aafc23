package io.muster.service.workflow.internal.journal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.AppliedShard;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalStateTest {
    private static final RunKey KEY = new RunKey("order", "o1");
    private static final Origin.Spec SPEC = new Origin.Spec(1, 60_000, Bytes.EMPTY);
    private static final Bytes VALUE = Bytes.of(new byte[] {1});

    private final AppliedShard<JournalState, JournalCommand, JournalReply> shard =
            new AppliedShard<>(JournalState.part(new ClosedStore(), ScheduleRef.Sender.NONE));
    private final JournalTables tables = shard.logic().tables();
    private final JournalReply started = shard.apply(new JournalCommand.Start(KEY, SPEC, 7, null, null), 0);

    private Execution execution() {
        return tables.executions.require(KEY);
    }

    private void advance(JournalCommand.Progress progress) {
        shard.apply(new JournalCommand.Advance(execution().serial(), null, progress, false, null, null), 0);
    }

    private void awaitSignal(int slot, long limit) {
        JournalCommand.Wait wait = new JournalCommand.Wait(slot, Execution.Mode.CANCELLABLE, false);
        advance(new JournalCommand.Schedule(slot, HistoryEntry.Kind.SIGNAL, "go", Bytes.EMPTY, limit, wait));
    }

    private Slot.Phase phase(int slot) {
        return tables.slots.require(new Slot.Key(execution().serial(), slot)).phase();
    }

    @Test
    void aSecondStartIsARepetitionOnlyWithTheSameInput() {
        assertEquals(started, shard.apply(new JournalCommand.Start(KEY, SPEC, 7, null, null), 1));
        assertEquals(JournalReply.CONFLICT, shard.apply(new JournalCommand.Start(KEY, SPEC, 8, null, null), 2));
    }

    @Test
    void stepsAfterAContinuationHaveNewKeys() {
        String before = execution().origin().stepKey(0, 0);
        advance(new JournalCommand.Continue(SPEC));
        assertNotEquals(before, execution().origin().stepKey(0, 0));
    }

    @Test
    void aSignalAfterTheDeadlineIsKeptForTheNextWaitEvenIfTheTickIsLate() {
        awaitSignal(0, 100);
        shard.apply(new JournalCommand.Signal(KEY, "go", VALUE), 101);
        shard.tick(102);

        assertEquals(Slot.Phase.TIMED_OUT, phase(0));
        assertEquals(1, tables.unread(KEY).size());
    }

    private void look(int slot, String name) {
        JournalCommand.Wait wait = new JournalCommand.Wait(slot, Execution.Mode.CANCELLABLE, false);
        advance(new JournalCommand.Schedule(slot, HistoryEntry.Kind.SIGNAL, name, Bytes.EMPTY, 0, wait));
    }

    private boolean closesAfterALateSignal() {
        shard.apply(new JournalCommand.Signal(KEY, "go", VALUE), 1);
        advance(new JournalCommand.End(WorkflowState.COMPLETED, Bytes.EMPTY, "", null, false, null));
        return tables.closed.contains(KEY);
    }

    @Test
    void aSignalAfterTheLastLookReopensThatLookAndReturnsLaterSignalsToTheBuffer() {
        shard.upgrade();
        shard.apply(new JournalCommand.Signal(KEY, "other", Bytes.of(new byte[] {7})), 0);
        shard.apply(new JournalCommand.Signal(KEY, "other", Bytes.of(new byte[] {8})), 0);
        look(0, "go");
        look(1, "other");

        assertFalse(closesAfterALateSignal());
        assertEquals(List.of(Slot.Phase.OK, 1), List.of(phase(0), execution().length()));
        look(1, "other");
        assertEquals(7, tables.slot(execution().serial(), 1).value().array()[0]);
        assertEquals(1, tables.unread(KEY).size());
    }

    @Test
    void aLookIsNotReopenedAfterAnActivity() {
        shard.upgrade();
        look(0, "go");
        advance(new JournalCommand.Attempted(1, "ship", 1, Bytes.EMPTY, null, -1, null, null));
        assertTrue(closesAfterALateSignal());
    }

    @Test
    void aLookIsNotReopenedAfterATaskWasCancelled() {
        shard.upgrade();
        advance(new JournalCommand.Schedule(0, HistoryEntry.Kind.TIMER, "", Bytes.EMPTY, 5000, null));
        look(1, "go");
        advance(new JournalCommand.Withdraw(0));
        assertTrue(closesAfterALateSignal());
    }

    @Test
    void aLookIsNotReopenedAfterAWaitForAnotherSignal() {
        shard.upgrade();
        look(0, "go");
        JournalCommand.Wait wait = new JournalCommand.Wait(1, Execution.Mode.CANCELLABLE, false);
        advance(new JournalCommand.Schedule(1, HistoryEntry.Kind.SIGNAL, "override", Bytes.EMPTY, -1, wait));
        shard.apply(new JournalCommand.Signal(KEY, "override", VALUE), 1);
        assertTrue(closesAfterALateSignal());
    }

    @Test
    void entriesBeforeTheUpgradeCloseOverALateSignalAsTheyDid() {
        look(0, "go");
        assertTrue(closesAfterALateSignal());
        assertEquals("", tables.find(KEY).stall());
        assertFalse(tables.find(KEY).hasDetails());
    }

    @Test
    void aBufferedSignalEndsOnlyOneWait() {
        shard.apply(new JournalCommand.Signal(KEY, "go", VALUE), 0);
        awaitSignal(0, -1);
        awaitSignal(1, -1);
        assertEquals(List.of(Slot.Phase.OK, Slot.Phase.PENDING), List.of(phase(0), phase(1)));
    }
}
