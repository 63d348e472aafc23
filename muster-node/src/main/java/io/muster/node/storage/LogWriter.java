package io.muster.node.storage;

import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.duty.Duty;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.log.LogFullException;
import io.muster.log.LogStats;
import io.muster.log.LogStore;
import io.muster.log.SegmentedLog;
import io.muster.node.call.LoopEvent;
import io.muster.node.telemetry.LogSpace;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Entry;
import io.muster.raft.Write;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The log thread: writes batches to the log and reports them as durable.
 *
 * <p>Everything that arrives during one fsync forms the next batch, so batches grow with the load.
 *
 * <p>On a full disk it retries the batch every second and acknowledges nothing. Any other failure halts the node,
 * because after a failed fsync only a restart can tell what is on the disk.
 */
@ConfinedTo("log")
public final class LogWriter implements Duty {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long BATCH_BYTES = 1 << 20;
    private static final long QUIET_NANOS = 1_000_000_000L;
    private static final long WAIT_NANOS = 60_000_000_000L;
    private static final int TASKS = 1 << 20;

    private final LogStore log;
    private final Mailbox<LoopEvent> loop;
    private final Runnable onSegment;
    private final Consumer<LogSpace> onSpaceChange;
    private final Consumer<Runnable> timer;
    private final WakeSignal wakeSignal = new WakeSignal();
    private final Mailbox<LogTask> tasks = new Mailbox<>(LogTask.class, TASKS, wakeSignal);
    private final ArrayDeque<LogTask> open = new ArrayDeque<>();
    private final List<Write> batch = new ArrayList<>();
    // The sequence number of each group's last write in the current batch, by group id. After the batch is synced,
    // these numbers tell the event loop which writes are durable. Most batches hold writes of only one group, so
    // sorting the map costs little.
    private final TreeMap<Integer, Long> sequences = new TreeMap<>();
    private long lastWrite;
    private boolean unconfirmed;
    // The last reported state of the log's free space.
    private LogSpace space = LogSpace.AMPLE;
    private long triedAt;
    private long segments;
    // Whether the log has written enough to need its second segment.
    private boolean wasBusy;

    /**
     * Creates the writer that performs all writes to {@code log} on the log thread. Each fsync is passed to {@code
     * timer}, which must run it and can measure its duration.
     */
    public LogWriter(
            LogStore log,
            Mailbox<LoopEvent> loop,
            Runnable onSegment,
            Consumer<LogSpace> onSpaceChange,
            Consumer<Runnable> timer) {
        this.timer = timer;
        this.log = log;
        this.loop = loop;
        this.onSegment = onSegment;
        this.onSpaceChange = onSpaceChange;
        this.segments = log.stats().segments();
    }

    public WakeSignal wakeSignal() {
        return wakeSignal;
    }

    public Mailbox<LogTask> tasks() {
        return tasks;
    }

    @Override
    public String name() {
        return "muster-log";
    }

    @Override
    public int doWork(long nowNanos) {
        tasks.drain(open::addLast);
        if (full() && nowNanos - triedAt < QUIET_NANOS) {
            return 0;
        }
        if (full() || !open.isEmpty()) {
            // One batch per iteration: under load an unbounded iteration would look like a stuck thread.
            next(nowNanos);
            return full() || (open.isEmpty() && tasks.isEmpty()) ? 0 : 1;
        }
        if (unconfirmed && nowNanos - lastWrite >= QUIET_NANOS) {
            confirmLastBatch();
            return 1;
        }
        return 0;
    }

    private void confirmLastBatch() {
        unconfirmed = false;
        try {
            log.mark();
            // Updates the free space, because writing the mark may have started a new segment.
            updateSpace(log.low() ? LogSpace.LOW : LogSpace.AMPLE);
        } catch (LogFullException e) {
            // The next batch will confirm the last one instead, once there is space.
            onSegment.run();
        }
    }

    /**
     * Processes the head of the log thread's task queue. Consecutive log writes are combined into one batch, which is
     * written and synced to disk. Any other task, such as reading entries, runs alone.
     */
    private void next(long nowNanos) {
        if (batch.isEmpty()) {
            // Other tasks run only while no batch is waiting for disk space, because that batch must go first.
            LogTask first = open.peekFirst();
            if (first instanceof LogTask.Fetch fetch) {
                open.removeFirst();
                fetch(fetch);
                return;
            }
            if (first instanceof LogTask.Query task) {
                open.removeFirst();
                task.query().accept(log);
                return;
            }
            if (first instanceof LogTask.Forget gone) {
                writeOutsideBatch(() -> log.forget(gone.group()), gone.then(), nowNanos);
                return;
            }
            if (first instanceof LogTask.Change task) {
                writeOutsideBatch(task.change(), task.then(), nowNanos);
                return;
            }
            if (first instanceof LogTask.Open begin) {
                List<Write> writes = begin.writes();
                writeOutsideBatch(() -> log.write(writes), begin.then, nowNanos);
                return;
            }
        }
        long bytes = 0;
        while (!full() && bytes < BATCH_BYTES && open.peekFirst() instanceof LogTask.Batch next) {
            open.removeFirst();
            bytes += gather(next.writes());
        }
        if (!written(() -> log.write(batch), nowNanos)) {
            return;
        }
        force(nowNanos);
        batch.clear();
        for (Map.Entry<Integer, Long> durable : sequences.entrySet()) {
            loop.offer(new LoopEvent.Persisted(durable.getKey(), durable.getValue()));
        }
        sequences.clear();
        LogStats stats = log.stats();
        boolean busy = stats.bytes() >= SegmentedLog.IDLE_BYTES;
        if (stats.segments() != segments || busy != wasBusy) {
            segments = stats.segments();
            wasBusy = busy;
            onSegment.run();
        }
    }

    /**
     * Runs a task that modifies the log separately from the write batches: calls {@code change}, syncs the log and
     * calls {@code then}. If the disk is full, the task stays at the head of the queue and is retried later.
     */
    private void writeOutsideBatch(Runnable change, Runnable then, long nowNanos) {
        if (written(change, nowNanos)) {
            open.removeFirst();
            force(nowNanos);
            then.run();
        }
    }

    private void force(long nowNanos) {
        timer.accept(log::force);
        lastWrite = nowNanos;
        unconfirmed = true;
    }

    /**
     * Runs {@code change}, which writes to the log. Returns false if the disk is full, in which case the change must be
     * retried later.
     */
    private boolean written(Runnable change, long nowNanos) {
        try {
            change.run();
            updateSpace(log.low() ? LogSpace.LOW : LogSpace.AMPLE);
        } catch (LogFullException e) {
            updateSpace(LogSpace.NONE);
            triedAt = nowNanos;
            onSegment.run();
        }
        return !full();
    }

    private void updateSpace(LogSpace now) {
        if (space != now) {
            space = now;
            onSpaceChange.accept(now);
        }
    }

    private boolean full() {
        return space == LogSpace.NONE;
    }

    private long gather(List<Write> writes) {
        long bytes = 0;
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            batch.add(write);
            sequences.merge(write.group(), write.sequence(), Math::max);
            if (write instanceof Write.Append append) {
                bytes += Entry.bytes(append.entries());
            }
        }
        return bytes;
    }

    private void fetch(LogTask.Fetch fetch) {
        List<Entry> entries = log.read(fetch.group(), fetch.from(), fetch.to(), fetch.maxBytes());
        if (!entries.isEmpty()) {
            loop.offer(new LoopEvent.Fetched(fetch.group(), fetch.reader(), entries));
        }
    }

    @Override
    public void idle(long nowNanos) {
        wakeSignal.park(tasks, unconfirmed || full() ? QUIET_NANOS : WAIT_NANOS);
    }

    /**
     * Closes the log. Closing records a clean shutdown on disk, which tells the next start that the last batch of
     * entries was written completely.
     */
    @Override
    public void close() {
        try {
            log.close();
        } catch (RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.LOG_FAILED + " the log was not closed cleanly; it is checked at the next start",
                    e);
        }
    }
}
