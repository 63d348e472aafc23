package io.muster.testing.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Lets a write take virtual time, or never return.
 *
 * <p>An applier normally runs on the scheduler's thread, where it cannot wait. After {@link #allow}, each applier runs
 * on a thread of its own, which costs two thread switches for each of its iterations.
 */
public final class BlockingWrites {
    // The threads of ended processes that are still inside a write. Each would run the node's handling of a failed
    // write if it were ended, and that could change the disk of the next process.
    private final List<SimTask> orphans = new ArrayList<>();
    private boolean allowed;

    BlockingWrites() {}

    /** Moves the appliers of all present and future processes to their own threads. */
    public void allow() {
        allowed = true;
    }

    boolean areAllowed() {
        return allowed;
    }

    /**
     * Blocks the calling write, which keeps the lock of its group. A write that ignores interrupts calls this method in
     * a loop.
     *
     * @param time the virtual time to wait
     * @throws InterruptedException if the node interrupts its applier
     * @throws IllegalStateException if {@link #allow} was not called before the write began
     */
    public static void sleep(Duration time) throws InterruptedException {
        SimTask applier = SimTask.current();
        if (applier == null) {
            throw new IllegalStateException(
                    "this write runs on the scheduler's thread: call BlockingWrites.allow first");
        }
        applier.sleepInWrite(TimeUnit.NANOSECONDS.convert(time));
    }

    void addOrphan(SimTask task) {
        orphans.add(task);
    }

    /** Ends the threads that were inside a write when their process ended. Call this after the simulation. */
    public void endThreads() {
        orphans.forEach(SimTask::unwind);
        orphans.clear();
    }
}
