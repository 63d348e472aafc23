package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.config.StorageKeys;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.log.MemoryDevice;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.Waiter;
import io.muster.node.fixture.Journal;
import io.muster.node.snapshots.SnapshotProgress;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.snapshot.SnapshotStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Snapshots of a mostly idle group that shares its log with busy groups. */
class SnapshotSchedulerTest {
    private static final long BYTES = 1 << 20;
    private static final MusterConfig.Snapshots CONFIG =
            new MusterConfig.Snapshots(1_000, BYTES, 4, Duration.ofHours(1), 100, 1 << 30);

    private final WakeSignal workerSignal = new WakeSignal();
    private final Mailbox<SnapshotTask> snapshotWorker = new Mailbox<>(SnapshotTask.class, 16, workerSignal);
    private final Mailbox<LoopEvent> loop = new Mailbox<>(LoopEvent.class, 16, new WakeSignal());
    private final GroupStateMachine state = new GroupStateMachine("g", new Journal());
    private long logged;
    private long now;
    private final SnapshotScheduler scheduler = new SnapshotScheduler(
            SnapshotStore.open(new MemoryDevice(), new UUID(0, 1), 1 << 10),
            CONFIG,
            snapshotWorker,
            loop,
            new NodeMetrics(),
            () -> logged,
            new ApplyProgress(() -> now));

    private void write(int count) {
        write(state, count);
    }

    private void write(GroupStateMachine state, int count) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            entries.add(new Entry(state.applied() + i, 1, EntryKind.NOOP, Payload.EMPTY));
        }
        state.apply(entries, () -> {});
        scheduler.applied(new ApplyTask.Entries(1, state, entries, new Waiter[count]), now);
    }

    private List<SnapshotTask> tasks() {
        List<SnapshotTask> tasks = new ArrayList<>();
        snapshotWorker.drain(tasks::add);
        return tasks;
    }

    @Test
    void writesOfOtherGroupsTriggerASnapshotOfAnIdleGroup() {
        write(3);
        logged += 4 * BYTES - 1;
        scheduler.takeDueSnapshots(0);
        assertEquals(List.of(), tasks());
        logged++;
        scheduler.takeDueSnapshots(0);
        SnapshotProgress due = switch (tasks().getFirst()) {
            case SnapshotTask.Save save -> save.progress();
            case SnapshotTask.Finish finish -> finish.progress();
            case SnapshotTask other -> throw new AssertionError(other);
        };
        assertEquals(3, due.retain, "a hundred entries may be those of a month");

        due.tail = state.mark();
        due.end();
        scheduler.takeDueSnapshots(0);
        assertEquals(0, loop.drain(event -> {}));
        logged += 4 * BYTES;
        scheduler.takeDueSnapshots(0);
        assertEquals(1, loop.drain(event -> {}), "without anything new what it has kept for followers goes as well");
    }

    /** The applier may run no check during a snapshot, because it is idle or writes the state itself. */
    @Test
    void nextSnapshotIsDelayedByTheTimeThatThePreviousOneTook() {
        write(1_000);
        now = 50;
        ((SnapshotTask.Finish) tasks().getFirst()).progress().end();
        write(1_000);
        scheduler.takeDueSnapshots(99);
        assertEquals(List.of(), tasks());
        scheduler.takeDueSnapshots(100);
        assertEquals(1, tasks().size());
    }

    /** A small state is saved before the applier has taken its next step. */
    @Test
    void snapshotThatCompletesImmediatelyDoesNotBlockTheNext() {
        WitnessState frozen = new WitnessState("g");
        List<SnapshotTask> saved = new ArrayList<>();
        workerSignal.wakeBy(() -> snapshotWorker.drain(task -> {
            saved.add(task);
            ((SnapshotTask.Save) task).progress().end();
        }));
        for (int round = 1; round <= 2; round++) {
            workerSignal.sleep();
            write(frozen, 1_000);
            assertEquals(round, saved.size());
        }
    }

    @Test
    void largerSnapshotRequiresMoreLogGrowthBeforeTheNextSnapshot() {
        write(1);
        logged += 4 * BYTES;
        scheduler.takeDueSnapshots(0);
        SnapshotProgress due = ((SnapshotTask.Finish) tasks().getFirst()).progress();
        due.size = 10 * BYTES;
        due.end();
        write(1);
        scheduler.takeDueSnapshots(0);
        logged += 40 * BYTES - 1;
        scheduler.takeDueSnapshots(0);
        assertEquals(List.of(), tasks());
        logged++;
        scheduler.takeDueSnapshots(0);
        assertEquals(1, tasks().size());
    }

    /** Takes a snapshot of 20 MiB, and applies twice the configured number of entries. */
    private void writeToALargeState() {
        write(1_000);
        SnapshotProgress due = ((SnapshotTask.Finish) tasks().getFirst()).progress();
        due.size = 20 * BYTES;
        due.end();
        write(2_000);
    }

    private void log(long bytes) {
        Entry entry = new Entry(state.applied() + 1, 1, EntryKind.NOOP, Payload.EMPTY);
        int count = (int) (bytes / Entry.bytes(List.of(entry)));
        scheduler.applied(new ApplyTask.Entries(1, state, Collections.nCopies(count, entry), new Waiter[count]), now);
    }

    @Test
    void aLargeStateWaitsUntilTheLogGrowsByHalfOfItsSize() {
        writeToALargeState();
        log(9 * BYTES);
        assertEquals(List.of(), tasks());
        log(BYTES);
        assertEquals(1, tasks().size());
    }

    @Test
    void aLargeStateWaitsOnlyWhileItsReplayIsShort() {
        writeToALargeState();
        ApplyTask.Entries none = new ApplyTask.Entries(1, state, List.of(), new Waiter[0]);
        scheduler.spent(none, Duration.ofSeconds(7).toNanos(), now);
        write(1);
        assertEquals(List.of(), tasks());
        scheduler.spent(none, Duration.ofSeconds(1).toNanos(), now);
        write(1);
        ((SnapshotTask.Finish) tasks().getFirst()).progress().end();
        write(2_000);
        assertEquals(List.of(), tasks());
    }

    private void set(String key, String value) {
        Map<String, String> keys = Map.of(key, value);
        scheduler.holdTo(StorageKeys.explicitThresholds(
                MusterConfig.read(keys::get, keys.keySet()).orThrow()));
    }

    @Test
    void aNumberOfEntriesThatIsSetHoldsEvenAtItsDefault() {
        set("muster.snapshot.entries", "100000");
        writeToALargeState();
        assertEquals(1, tasks().size());
    }

    @Test
    void aNumberOfBytesThatIsSetHolds() {
        set("muster.snapshot.bytes", "1MiB");
        writeToALargeState();
        assertEquals(List.of(), tasks());
        log(BYTES);
        assertEquals(1, tasks().size());
    }

    @Test
    void aSmallIdleGroupDoesNotWaitAsLongAsALargeOne() {
        write(1_000);
        SnapshotProgress large = ((SnapshotTask.Finish) tasks().getFirst()).progress();
        large.size = 400 * BYTES;
        large.end();
        write(1);
        GroupStateMachine small = new GroupStateMachine("small", new Journal());
        List<Entry> entry = List.of(new Entry(1, 1, EntryKind.NOOP, Payload.EMPTY));
        small.apply(entry, () -> {});
        scheduler.applied(new ApplyTask.Entries(2, small, entry, new Waiter[1]), now);
        scheduler.takeDueSnapshots(0);
        logged += 128 * BYTES - 1;
        scheduler.takeDueSnapshots(0);
        assertEquals(List.of(), tasks());
        logged++;
        scheduler.takeDueSnapshots(0);
        assertEquals(1, tasks().size());
    }
}
