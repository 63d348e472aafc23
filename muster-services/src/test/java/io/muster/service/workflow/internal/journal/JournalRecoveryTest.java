package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.AppliedShard;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.journal.state.ClosedStore;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.Origin;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.ScheduleRef;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Parents and children, after a recovery has rewound one; and journals that an older version has overfilled. */
class JournalRecoveryTest {
    private static final ShardId SHARD = new ShardId(ShardId.DEFAULT_GROUP, 0);
    private static final RunKey PARENT = new RunKey("parent", "p");
    private static final Origin.Spec SPEC = new Origin.Spec(1, 60_000, Bytes.EMPTY);
    private static final Bytes VALUE = Bytes.of(new byte[] {1});
    private static final long INPUT = 7;

    private final AppliedShard<JournalState, JournalCommand, JournalReply> shard =
            new AppliedShard<>(JournalState.part(new ClosedStore(), ScheduleRef.Sender.NONE));
    private final JournalTables tables = shard.logic().tables();

    private void startParent() {
        shard.apply(new JournalCommand.Start(PARENT, SPEC, 1, null, null), 0);
    }

    private long serial(RunKey key) {
        return tables.executions.require(key).serial();
    }

    private void advance(RunKey key, JournalCommand.Progress progress) {
        shard.apply(new JournalCommand.Advance(serial(key), null, progress, false, null, null), 0);
    }

    private RunKey child() {
        return new RunKey("child", tables.executions.require(PARENT).origin().stepKey(0, 0));
    }

    private void startChild(long input) {
        advance(PARENT, new JournalCommand.StartChild(0, "child", SPEC, new RecordedArguments(input, 0, null), null));
    }

    /** Starts the child as the parent had done in entries that it has lost. */
    private void startChildOfLostEntries(long parentSerial) {
        shard.apply(
                new JournalCommand.Start(child(), SPEC, INPUT, new Origin.Parent(SHARD, parentSerial, 0, 0), null), 0);
    }

    private void completeChild() {
        advance(child(), new JournalCommand.End(WorkflowState.COMPLETED, VALUE, "", null, false, null));
    }

    private Slot step() {
        return tables.slots.require(new Slot.Key(serial(PARENT), 0));
    }

    @Test
    void aParentThatStartsItsChildAgainGetsTheResultThatItHasMissed() {
        shard.upgrade();
        startParent();
        startChildOfLostEntries(serial(PARENT));
        completeChild();
        startChild(INPUT);
        assertEquals(List.of(Slot.Phase.OK, VALUE), List.of(step().phase(), step().value()));
    }

    @Test
    void aParentUnderANewSerialAdoptsItsRunningChild() {
        shard.upgrade();
        startParent();
        startChildOfLostEntries(99);
        startChild(INPUT);
        assertFalse(step().done());
        completeChild();
        assertEquals(VALUE, step().value());
    }

    @Test
    void aChildWithAnotherInputIsNotTakenForTheOneThatWasAskedFor() {
        shard.upgrade();
        startParent();
        startChildOfLostEntries(serial(PARENT));
        startChild(INPUT + 1);
        assertEquals(Slot.Phase.FAILED, step().phase());
    }

    @Test
    void theEndOfAChildDoesNotFillAnotherKindOfStep() {
        shard.upgrade();
        startParent();
        startChildOfLostEntries(serial(PARENT));
        advance(PARENT, new JournalCommand.Schedule(0, HistoryEntry.Kind.TIMER, "", Bytes.EMPTY, 5000, null));
        completeChild();
        assertFalse(step().done());
    }

    @Test
    void aParentLearnsThatARecoveryHasLostItsChild() {
        shard.upgrade();
        startParent();
        startChild(INPUT);
        tables.executions.remove(child());
        shard.recover();
        assertTrue(step().fault().message().startsWith("MUSTER-0899"), step()::toString);
    }

    @Test
    void aRecoveryLeavesAnIntactChildAloneAndNoSerialIsUsedAgain() {
        shard.upgrade();
        startParent();
        startChild(INPUT);
        shard.recover();
        assertFalse(step().done());
        RunKey later = new RunKey("parent", "later");
        shard.apply(new JournalCommand.Start(later, SPEC, 1, null, null), 0);
        assertTrue(serial(later) > 1L << 30);
    }

    @Test
    void aJournalOfLevel1ThatCannotBeEncodedClosesWithoutItsSteps() {
        startParent();
        Bytes large = Bytes.of(new byte[250_000]);
        for (int slot = 0; slot < 270; slot++) {
            advance(PARENT, new JournalCommand.Attempted(slot, "fetch", 1, large, null, -1, null, null));
        }
        advance(PARENT, new JournalCommand.End(WorkflowState.COMPLETED, VALUE, "", null, false, null));
        JournalTables.Copy closed = tables.copy(PARENT);
        assertEquals(
                List.of(VALUE, 0),
                List.of(closed.execution().result(), closed.slots().size()));
    }
}
