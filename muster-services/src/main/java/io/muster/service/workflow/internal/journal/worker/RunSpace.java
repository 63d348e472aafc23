package io.muster.service.workflow.internal.journal.worker;

import io.muster.heap.HeapBudget;
import io.muster.heap.HeapUsage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the heap that the running executions of one shard take, so that work which falls due together does not exhaust
 * it. The caller synchronizes.
 */
final class RunSpace {
    /** The executions that may always run, so that a full heap drains. As many may have an unknown size. */
    private static final int RUNS_MIN = 4;

    /** The heap of a thread with its stack and its pending write. */
    private static final long THREAD_BYTES = 24 << 10;

    private final HeapBudget budget;
    private final String shard;
    private final int shards;
    private final Set<Long> unweighed = new HashSet<>();
    private final Map<Long, Long> weights = new HashMap<>();
    private long bytes;
    private boolean progressed;
    private boolean stalled;

    RunSpace(HeapBudget budget, String shard, int shards) {
        this.budget = budget;
        this.shard = shard;
        this.shards = shards;
    }

    /** Returns whether another execution may start beside {@code running} ones that wait for no other. */
    boolean hasRoom(int running) {
        HeapUsage usage = budget.usage(shard);
        return usage == null
                || running < RUNS_MIN
                || (stalled && usage.measured() < usage.at(HeapUsage.RESERVE_END))
                || (unweighed.size() < RUNS_MIN && bytes < (usage.at(HeapUsage.CRITICAL) - usage.measured()) / shards);
    }

    /** Lets one more execution start if none has ended since the last scan, because the others may wait for it. */
    void onScan() {
        stalled = !progressed;
        progressed = false;
    }

    void onStarted(long serial) {
        stalled = false;
        unweighed.add(serial);
    }

    /** Records the stored size of an execution. Its thread holds that once decoded, and once in its commands. */
    void onRead(long serial, long storedBytes) {
        unweighed.remove(serial);
        weights.put(serial, THREAD_BYTES + 2 * storedBytes);
        bytes += THREAD_BYTES + 2 * storedBytes;
    }

    void onEnded(long serial) {
        progressed = true;
        unweighed.remove(serial);
        Long weight = weights.remove(serial);
        bytes -= weight == null ? 0 : weight;
    }
}
