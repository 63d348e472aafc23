package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.apply.entry.Envelope;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.log.MemoryDevice;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.Waiter;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.ContainerContext;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state machine advances a manual clock, so that one iteration of the applier takes minutes. */
@Tag("slow")
class ApplyProgressTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long STUCK = 30 * SECOND;
    private static final int COMMANDS = 500;
    private static final int PIECES = 100;
    private static final int PIECE_BYTES = 100_000;
    private static final MusterConfig.Snapshots AFTER_ALL =
            new MusterConfig.Snapshots(COMMANDS, 1 << 30, 4, Duration.ofHours(1), 0, 1 << 30);

    private final SnapshotStore store = SnapshotStore.open(new MemoryDevice(), new UUID(0, 1), 1 << 20);
    private final Mailbox<LoopEvent> loop = new Mailbox<>(LoopEvent.class, 100, new WakeSignal());
    private final Mailbox<SnapshotTask> snapshotWorker = new Mailbox<>(SnapshotTask.class, 100, new WakeSignal());
    private long now;
    private long stalledMax;
    private final ApplyProgress applyProgress = new ApplyProgress(() -> now);
    private final Applier applier = new Applier(
            loop,
            new NodeMetrics(),
            Thread.currentThread().getContextClassLoader(),
            ContainerContext.NONE,
            store,
            new SnapshotScheduler(store, AFTER_ALL, snapshotWorker, loop, new NodeMetrics(), () -> 0, applyProgress),
            applyProgress);

    /** Takes a second for each command and for each chunk of its state. */
    private final class Slow implements CommandHandler {
        private final long afterwards;

        Slow(long afterwards) {
            this.afterwards = afterwards;
        }

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            pass(SECOND);
            return command;
        }

        @Override
        public @Nullable String unsavable() {
            return null;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            for (int i = 0; i < PIECES; i++) {
                out.write(new byte[PIECE_BYTES]);
                pass(SECOND);
            }
        }

        @Override
        public void load(InputStream in) throws IOException {
            for (int i = 0; i < PIECES; i++) {
                assertEquals(PIECE_BYTES, in.readNBytes(PIECE_BYTES).length);
                pass(SECOND);
            }
            pass(afterwards);
        }
    }

    private void pass(long nanos) {
        now += nanos;
        stalledMax = Math.max(stalledMax, applier.stalledNanos(now));
    }

    private static List<Entry> commands() {
        List<Entry> log = new ArrayList<>();
        log.add(new Entry(1, 1, EntryKind.SESSION, Envelope.stamp(Envelope.open(7, 60_000, 0), 1)));
        for (int i = 1; i <= COMMANDS; i++) {
            byte[] command = Envelope.command(new CommandId(7, i), 0, null, new byte[] {1});
            log.add(new Entry(i + 1, 1, EntryKind.COMMAND, Envelope.stamp(command, i)));
        }
        return log;
    }

    /** Runs a task and returns how long the iteration took. */
    private long turn(ApplyTask task) {
        long began = now;
        applier.tasks().offer(task);
        applier.doWork(now);
        return now - began;
    }

    /** Applies a long log, writes a snapshot, and returns its mark. */
    private SnapshotMark written() {
        List<Entry> log = commands();
        GroupStateMachine state = new GroupStateMachine("g", new Slow(0));
        long took = turn(new ApplyTask.Entries(1, state, log, new Waiter[log.size()]));
        assertEquals((COMMANDS + PIECES) * SECOND, took);
        snapshotWorker.drain(task -> ((SnapshotTask.Finish) task).written().commit());
        return store.marks(1).getFirst();
    }

    /** Guards against: liveness fails during a long restore, and the platform restarts the node forever. */
    @Test
    void longReplayOrSnapshotRestoreIsNotReportedAsAStall() {
        SnapshotMark mark = written();
        assertTrue(stalledMax < STUCK, () -> "written: " + stalledMax);
        GroupStateMachine restored = new GroupStateMachine("g", new Slow(0));
        assertEquals(PIECES * SECOND, turn(new ApplyTask.Restore(1, restored, mark)));
        assertEquals(mark.last().index(), restored.applied());
        assertTrue(stalledMax < STUCK, () -> "read: " + stalledMax);
    }

    @Test
    void stateMachineThatHangsWhileLoadingASnapshotIsReportedAsStalled() {
        SnapshotMark mark = written();
        turn(new ApplyTask.Restore(1, new GroupStateMachine("g", new Slow(STUCK)), mark));
        assertTrue(stalledMax >= STUCK, () -> "read: " + stalledMax);
    }
}
