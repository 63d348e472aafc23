package io.muster.service.workflow.internal.journal.worker;

import io.muster.heap.HeapBudget;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * The runs of one shard that keep their thread during long waits, because their journals are costly to replay. The size
 * of a journal estimates what its code holds. This class is thread-safe.
 */
public final class ResidentRuns {
    public static final int STEPS_MIN = 64;
    static final long BYTES_MAX = 8L << 20;

    /** The estimated bytes of a thread's stack and context. This also bounds the number of threads. */
    static final long THREAD_BYTES = 128L << 10;

    private final Map<Long, Resident> residents = new TreeMap<>();
    private final long bytesMax;
    private long bytes;

    private record Resident(long serial, int steps, long bytes) {}

    ResidentRuns() {
        this.bytesMax = BYTES_MAX;
    }

    ResidentRuns(HeapBudget heap) {
        this.bytesMax = heap.buffer(BYTES_MAX);
    }

    /**
     * Returns whether a run may keep its thread. It may displace runs with fewer steps, which give up their threads
     * when this method next returns false for them.
     */
    synchronized boolean keep(long serial, int steps, long journalBytes) {
        release(serial);
        Resident run = new Resident(serial, steps, THREAD_BYTES + journalBytes);
        if (steps < STEPS_MIN || run.bytes() > bytesMax) {
            return false;
        }
        residents.put(serial, run);
        bytes += run.bytes();
        while (bytes > bytesMax) {
            release(Collections.min(residents.values(), Comparator.comparingInt(Resident::steps))
                    .serial());
        }
        return residents.containsKey(serial);
    }

    synchronized void release(long serial) {
        Resident run = residents.remove(serial);
        bytes -= run == null ? 0 : run.bytes();
    }
}
