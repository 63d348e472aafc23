package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.log.DiskFull;
import io.muster.log.LogStats;
import io.muster.log.MemoryLog;
import io.muster.log.SegmentedLog;
import io.muster.node.call.LoopEvent;
import io.muster.node.fixture.PassingLog;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The iterations of the log thread. */
class LogWriterTest {
    /** A log under load: the next batch arrives during each fsync. */
    private static final class BusyLog extends PassingLog {
        Runnable whileForcing = () -> {};

        BusyLog() {
            super(new MemoryLog());
        }

        @Override
        public void force() {
            whileForcing.run();
            super.force();
        }
    }

    private long last;

    private LogTask.Batch batch() {
        last++;
        Entry entry = new Entry(last, 1, EntryKind.COMMAND, Payload.wrap(new byte[] {1}));
        return new LogTask.Batch(List.of(new Write.Append(1, last, List.of(entry))));
    }

    /** Guards against: the log thread is reported as stuck under steady load. */
    @Test
    void writerReportsEachBatchAsDurableEvenIfNewWritesKeepArriving() {
        BusyLog log = new BusyLog();
        Mailbox<LoopEvent> loop = new Mailbox<>(LoopEvent.class, 100, new WakeSignal());
        LogWriter writer = new LogWriter(log, loop, () -> {}, room -> {}, Runnable::run);
        log.whileForcing = () -> {
            // bounded, so that a writer that waits for the end of the load fails instead of hanging
            if (last < 1000) {
                writer.tasks().offer(batch());
            }
        };
        writer.tasks().offer(batch());
        for (long turn = 1; turn <= 5; turn++) {
            assertEquals(1, writer.doWork(turn));
            assertEquals(turn, log.stats().units());
        }
        List<LoopEvent> told = new ArrayList<>();
        loop.drain(told::add);
        assertEquals(5, told.size());
    }

    @Test
    void theSecondSegmentIsRequestedOnceWhenANewLogBecomesBusy() {
        List<Long> requestedAt = new ArrayList<>();
        Mailbox<LoopEvent> loop = new Mailbox<>(LoopEvent.class, 100, new WakeSignal());
        LogWriter writer = new LogWriter(
                new PassingLog(new MemoryLog()) {
                    @Override
                    public LogStats stats() {
                        return new LogStats(0, 0, 0, 0, last * SegmentedLog.IDLE_BYTES / 3, 0, 0, 0, 0);
                    }
                },
                loop,
                () -> requestedAt.add(last),
                room -> {},
                Runnable::run);
        for (long turn = 1; turn <= 5; turn++) {
            writer.tasks().offer(batch());
            writer.doWork(turn);
        }
        assertEquals(List.of(3L), requestedAt);
    }

    /** A log that accepts only empty batches while the disk is full. */
    private static final class FullLog extends PassingLog {
        boolean full = true;

        FullLog() {
            super(new MemoryLog());
        }

        @Override
        public void write(List<Write> batch) {
            if (full && !batch.isEmpty()) {
                throw DiskFull.exception();
            }
            super.write(batch);
        }

        @Override
        public void forget(int group) {
            if (full) {
                throw DiskFull.exception();
            }
            super.forget(group);
        }
    }

    /** A full disk triggers a leadership transfer, so it must be reported once and not at each retry. */
    @Test
    void addingOrRemovingAGroupOnAFullDiskCompletesOnlyAfterSpaceIsFreed() {
        FullLog log = new FullLog();
        List<String> told = new ArrayList<>();
        LogWriter writer = new LogWriter(
                log,
                new Mailbox<>(LoopEvent.class, 100, new WakeSignal()),
                () -> {},
                room -> told.add(String.valueOf(room)),
                Runnable::run);
        long second = 1_000_000_000L;
        writer.tasks().offer(new LogTask.Open(() -> batch().writes(), () -> told.add("begun")));
        for (long turn = 1; turn <= 5; turn++) {
            writer.doWork(turn * second);
        }
        assertEquals(List.of("NONE"), told);
        log.full = false;
        writer.doWork(6 * second);
        assertEquals(List.of("NONE", "AMPLE", "begun"), told);
        assertEquals(1, last, "what it begins with is said once");
        told.clear();
        log.full = true;
        writer.tasks().offer(new LogTask.Forget(1, () -> told.add("ended")));
        for (long turn = 7; turn <= 9; turn++) {
            writer.doWork(turn * second);
        }
        assertEquals(List.of("NONE"), told);
        log.full = false;
        writer.doWork(10 * second);
        assertEquals(List.of("NONE", "AMPLE", "ended"), told);
    }
}
