package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.log.CrashDevice;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.Waiter;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.snapshots.SnapshotWorker;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.snapshot.Snapshots;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WitnessStateTest {
    private static final MusterConfig.Snapshots EVERY_TEN =
            new MusterConfig.Snapshots(10, 1 << 30, 4, Duration.ofHours(1), 3, 1 << 30);

    private final Mailbox<SnapshotTask> snapshotWorker = new Mailbox<>(SnapshotTask.class, 16, new WakeSignal());
    private final Mailbox<LoopEvent> loop = new Mailbox<>(LoopEvent.class, 16, new WakeSignal());
    private final SnapshotScheduler scheduler = new SnapshotScheduler(
            Snapshots.open(new CrashDevice()),
            EVERY_TEN,
            snapshotWorker,
            loop,
            new NodeMetrics(),
            () -> 0,
            new ApplyProgress(() -> 0));
    private final WitnessState state = new WitnessState("default");

    private List<SnapshotTask.Save> pass(int count, EntryKind kind, Payload payload) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            entries.add(new Entry(state.applied() + i, 1, kind, payload));
        }
        assertEquals(0, state.apply(entries, () -> {}).length);
        scheduler.applied(new ApplyTask.Entries(1, state, entries, new Waiter[count]), 0);
        return heads();
    }

    private List<SnapshotTask.Save> heads() {
        List<SnapshotTask.Save> heads = new ArrayList<>();
        snapshotWorker.drain(task -> heads.add((SnapshotTask.Save) task));
        return heads;
    }

    @Test
    void aWitnessSnapshotRecordsTheMembershipAndKeepsTheRecentLogEntries() {
        Payload members = Membership.ofVoters(1, 2, 3).encode();
        assertEquals(List.of(), pass(1, EntryKind.CONFIG, members));
        SnapshotTask.Save head = pass(11, EntryKind.COMMAND, Payload.EMPTY).getFirst();
        assertEquals(12, head.mark().last().index());
        assertEquals(members, head.mark().members());
        assertEquals(12, head.progress().retain, "others would keep 3");
    }

    @Test
    void snapshotThatBecomesDueWhileAnotherIsBeingWrittenIsTakenLater() {
        SnapshotTask.Save head = pass(12, EntryKind.COMMAND, Payload.EMPTY).getFirst();
        assertEquals(List.of(), pass(12, EntryKind.COMMAND, Payload.EMPTY));
        assertTrue(scheduler.takeDueSnapshots(0), "it has to be asked again");
        head.progress().end();
        assertFalse(scheduler.takeDueSnapshots(0));
        assertEquals(24, heads().getFirst().mark().last().index());
    }

    @Test
    void failedSnapshotDoesNotCompactTheLog() {
        SnapshotTask.Save head = pass(10, EntryKind.COMMAND, Payload.EMPTY).getFirst();
        SnapshotWorker.notTaken(1, head.mark(), head.progress(), new IOException("planted"));
        scheduler.takeDueSnapshots(Duration.ofHours(2).toNanos());
        assertEquals(0, loop.drain(event -> {}), "the loop hears of no snapshot");
    }

    @Test
    void witnessTakesNoSnapshotMerelyBecauseItsLogIsLargerThanItsState() {
        assertEquals(List.of(), pass(3, EntryKind.COMMAND, Payload.wrap(new byte[8 << 20])));
    }
}
