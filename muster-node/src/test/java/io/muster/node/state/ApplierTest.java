package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyHaltedException;
import io.muster.MusterConfig;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.log.MemoryDevice;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.Waiter;
import io.muster.node.fixture.Journal;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.ContainerContext;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ApplierTest {
    private final Journal journal = new Journal();
    private final GroupStateMachine state = new GroupStateMachine("g", journal);
    private final SnapshotStore store = SnapshotStore.open(new MemoryDevice(), new UUID(0, 1), 1 << 10);
    private final Mailbox<LoopEvent> loop = new Mailbox<>(LoopEvent.class, 100, new WakeSignal());
    private final Mailbox<SnapshotTask> snapshotWorker = new Mailbox<>(SnapshotTask.class, 100, new WakeSignal());
    private final ApplyProgress applyProgress = new ApplyProgress(System::nanoTime);
    private final Applier applier = new Applier(
            loop,
            new NodeMetrics(),
            Thread.currentThread().getContextClassLoader(),
            ContainerContext.NONE,
            store,
            new SnapshotScheduler(
                    store,
                    MusterConfig.read(Map.<String, String>of()::get, List.of())
                            .orThrow()
                            .snapshots(),
                    snapshotWorker,
                    loop,
                    new NodeMetrics(),
                    () -> 0,
                    applyProgress),
            applyProgress);

    private static List<Entry> entries(int from, int to) {
        List<Entry> entries = new ArrayList<>();
        for (int i = from; i <= to; i++) {
            entries.add(new Entry(i, 1, EntryKind.NOOP, Payload.EMPTY));
        }
        return entries;
    }

    /** Stores the snapshot that another node would have after some entries. */
    private SnapshotMark snapshot(int last) throws IOException {
        GroupStateMachine other = new GroupStateMachine("g", new Journal());
        other.apply(entries(1, last), () -> {});
        SnapshotMark mark = new SnapshotMark(new EntryId(last, 1), Payload.EMPTY);
        try (SnapshotWriter writer = store.write(1, mark)) {
            other.save(writer);
            writer.commit();
        }
        return mark;
    }

    private void apply(int from, int to) {
        List<Entry> entries = entries(from, to);
        applier.tasks().offer(new ApplyTask.Entries(1, state, entries, new Waiter[entries.size()]));
    }

    private List<Long> told() {
        List<Long> indexes = new ArrayList<>();
        loop.drain(event -> indexes.add(((LoopEvent.Applied) event).index()));
        return indexes;
    }

    private Capture capture() {
        Capture capture = new Capture();
        applier.tasks().offer(new ApplyTask.Snapshot(1, state, capture));
        applier.doWork(0);
        return capture;
    }

    @Test
    void snapshotIsTakenAtTheRequestedLogIndexEvenInsideABatchOfEntries() {
        capture().at(3);
        apply(1, 5);
        applier.doWork(0);

        snapshotWorker.drain(task -> ((SnapshotTask.Finish) task).written().commit());
        assertEquals(List.of(new SnapshotMark(new EntryId(3, 1), Payload.EMPTY)), store.marks(1));
        assertEquals(5, state.applied());
    }

    @Test
    void snapshotRequestForAnIndexBelowTheAppliedIndexFails() {
        Capture capture = capture();
        apply(1, 5);
        applier.doWork(0);
        capture.at(3);
        applier.doWork(0);
        assertEquals(false, capture.stored().getNow(true));
    }

    @Test
    void pendingRequestForALocalSnapshotFailsWhenTheLeadersSnapshotIsInstalled() throws IOException {
        Capture capture = capture();
        capture.at(10);
        applier.tasks().offer(new ApplyTask.Restore(1, state, snapshot(10)));
        applier.doWork(0);
        assertEquals(false, capture.stored().getNow(true));
    }

    @Test
    void snapshotRequestExpiresIfItsCallerNeverChoosesALogIndex() {
        Capture capture = capture();
        assertEquals(true, capture.ready().getNow(false));
        applier.doWork(Captures.LAPSE.toNanos());
        assertEquals(false, capture.stored().getNow(true));
    }

    @Test
    void snapshotRequestOutlastsTheLongestWaitForATurn() {
        Capture capture = capture();
        applier.doWork(Duration.ofMinutes(2).plusSeconds(30).toNanos());
        assertEquals(false, capture.stored().isDone());
    }

    /** Guards against: a slow applier fails on the replaced snapshot and halts the node. */
    @Test
    void applierLoadsANewerSnapshotIfTheRequestedOneHasBeenDeleted() throws IOException {
        SnapshotMark first = snapshot(10);
        applier.tasks().offer(new ApplyTask.Restore(1, state, first));
        apply(11, 15);
        SnapshotMark second = snapshot(20);
        assertEquals(List.of(second), store.marks(1));
        applier.doWork(1);
        assertEquals(20, state.applied());
        assertEquals(List.of(10L, 15L), told(), "the replica hears of what it has handed over");

        apply(16, 18);
        applier.tasks().offer(new ApplyTask.Restore(1, state, second));
        apply(21, 22);
        applier.doWork(2);
        assertEquals(22, state.applied());
        assertEquals(List.of(18L, 20L, 22L), told());
    }

    @Test
    void applierHaltsAndReportsWhyIfTheStateMachineCannotLoadASnapshot() throws IOException {
        GroupStateMachine old = new GroupStateMachine("g", new Journal() {
            @Override
            public void load(InputStream in) {
                throw new IllegalStateException("it holds a bean Stock, which this build does not have");
            }
        });
        applier.tasks().offer(new ApplyTask.Restore(1, old, snapshot(10)));
        ApplyHaltedException halted = assertThrows(ApplyHaltedException.class, () -> applier.doWork(1));
        assertEquals(10, halted.index());
        String message = String.valueOf(halted.getMessage());
        assertTrue(message.startsWith("MUSTER-0402") && message.contains("it holds a bean Stock"), message);
        assertEquals(List.of(), told(), "nothing is passed over");
        assertThrows(ApplyHaltedException.class, () -> old.read(() -> "half of it", 1_000_000_000));
    }

    @Test
    void damagedSnapshotIsReportedAsCorruption() throws IOException {
        GroupStateMachine state = new GroupStateMachine("g", new Journal() {
            @Override
            public void load(InputStream in) {
                throw new SnapshotDamagedException("1.snapshot", 70, "a piece fails its checksum");
            }
        });
        applier.tasks().offer(new ApplyTask.Restore(1, state, snapshot(10)));
        RuntimeException thrown = assertThrows(SnapshotDamagedException.class, () -> applier.doWork(1));
        NodeHealth health = new NodeHealth();
        health.fail(NodeHealth.Part.APPLIER, thrown);
        String told = String.valueOf(health.failure());
        assertTrue(told.startsWith("MUSTER-0203 a snapshot is damaged: 1.snapshot at offset 70"), told);
    }

    /** On a witness, the snapshot thread stores headers without waiting for the applier. */
    @Test
    void witnessSkipsQueuedEntriesThatItsRestoredSnapshotAlreadyIncludes() throws IOException {
        GroupStateMachine witness = new WitnessState("g");
        SnapshotMark first = snapshot(10);
        applier.tasks().offer(new ApplyTask.Restore(1, witness, first));
        applier.tasks().offer(new ApplyTask.Entries(1, witness, entries(11, 15), new Waiter[5]));
        snapshot(20);
        applier.doWork(1);
        assertEquals(20, witness.applied());
        assertEquals(List.of(10L, 15L), told());
    }
}
