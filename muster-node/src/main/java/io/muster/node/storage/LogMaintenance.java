package io.muster.node.storage;

import io.muster.StorageException;
import io.muster.codes.NodeCodes;
import io.muster.duty.Duty;
import io.muster.duty.WakeSignal;
import io.muster.log.LogDamagedException;
import io.muster.log.LogStore;
import io.muster.log.NoSpaceException;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.ShortTasks;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * Does the slow background work of the log.
 *
 * <p>It prepares the next segment, verifies the segments that were skipped at startup, and checks the free space and
 * the presence of the files. It also retries the {@code ShortTasks} for which no thread was available.
 */
public final class LogMaintenance implements Duty {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long PERIOD_NANOS = 1_000_000_000L;

    private final LogStore log;
    private final Runnable checkFiles;
    private final WakeSignal wakeSignal = new WakeSignal();
    private final NodeHealth health;
    private final DiskSpaceMonitor diskMonitor;
    private final Task task;

    /** Further work for this thread. */
    public interface Task {
        /** Does a short part of the work. It is called every second, and soon after {@code wake} has run. */
        void step(long nowNanos, Runnable wake);

        /** Closes the task's files. */
        default void close() {}
    }

    public LogMaintenance(NodeStorage storage, NodeHealth health, DiskSpaceMonitor diskMonitor, Task task) {
        this.task = task;
        this.log = storage.log();
        this.checkFiles = storage.checkFiles();
        this.health = health;
        this.diskMonitor = diskMonitor;
    }

    public WakeSignal wakeSignal() {
        return wakeSignal;
    }

    @Override
    public String name() {
        return "muster-bg";
    }

    @Override
    public int doWork(long nowNanos) {
        ShortTasks.PROCESS.retry();
        checkFiles.run();
        diskMonitor.check();
        task.step(nowNanos, wakeSignal::wake);
        try {
            log.prepare();
            health.nextSegment();
        } catch (UncheckedIOException e) {
            boolean full = e instanceof NoSpaceException;
            String why = (full
                            ? "no space for another log segment: free some space there"
                            : "the next log segment cannot be created")
                    + ". When the present segment is nearly full this node lets others lead and takes no commands; it"
                    + " is tried again every second (" + e.getMessage() + ")";
            boolean known = health.noSegment() != null;
            health.noSegment(full ? StorageException.Reason.DISK_FULL : StorageException.Reason.FAILED, why);
            if (!known) {
                LOG.log(Level.WARNING, health.noSegment());
            }
        } catch (LogDamagedException e) {
            String what = NodeCodes.LOG_DAMAGED + " " + e.file() + " at offset " + e.offset() + ": " + e.what()
                    + ". This node does not depend on these bytes, so it continues. Check the disk,"
                    + " then restart this node while the others are healthy: it resynchronizes from them";
            LOG.log(Level.WARNING, what);
            health.damaged(what);
        }
        // Other failures propagate and halt the node, because an idle log thread would never notice them.
        return 0;
    }

    @Override
    public void idle(long nowNanos) {
        wakeSignal.park(PERIOD_NANOS);
    }

    @Override
    public void close() {
        task.close();
    }
}
