package io.muster.heap;

/**
 * The figures by which a group decides: the lowest of each kind among the members that count for it. A leak on one
 * member therefore refuses nothing. See {@link HeapReport} for their meaning.
 *
 * @param evictable the part of {@code measured} that the services can evict
 * @param tenured see {@link HeapMeter#tenured}
 */
public record HeapUsage(long heap, long measured, long bound, long evictable, long tenured) {
    /** The percentage above which the services evict. A problem is listed if they cannot get below it. */
    public static final int EVICTION = 70;

    /** The percentage from which the heap is full, and growth is refused. */
    public static final int FULL = 80;

    /** The percentage from which a large write waits for a measurement, if the heap may be that full. */
    public static final int DOUBTFUL = 85;

    /** The percentage up to which small writes are unlimited, and a copy of a state may fill the heap. */
    public static final int CRITICAL = 90;

    /** The percentage at which the reserve for accepted work and for small writes ends. */
    public static final int RESERVE_END = 95;

    /** The percentage of the old generation above which the services evict. The rest takes what is promoted. */
    private static final int TENURED = 85;

    /** Returns the bytes above which the services evict. With a full old generation, every collection is a full one. */
    public long evictionMark() {
        return Math.min(at(EVICTION), tenured / 100 * TENURED);
    }

    /** Returns a percentage of the heap in bytes. */
    public long at(int percent) {
        return heap / 100 * percent;
    }

    /** Returns the bytes that eviction cannot free. */
    public long occupied() {
        return measured - evictable;
    }

    /** Returns whether growth is refused. */
    public boolean isFull() {
        return occupied() >= at(FULL);
    }

    /** Returns whether the heap may be full although no measurement has shown that. A member then measures at once. */
    public boolean isDoubtful() {
        return bound >= at(DOUBTFUL) && measured < at(FULL);
    }

    /** Returns by how many bytes the data may still grow. The result is negative if the heap holds more than that. */
    long room(boolean accepted) {
        long room = at(FULL) - occupied();
        return accepted ? Math.max(room, at(RESERVE_END) - bound + evictable) : room;
    }

    /** Describes the share that eviction cannot free, such as {@code 83 % of 256 MiB}. */
    public String share() {
        return 100 * occupied() / heap + " % of " + (heap >> 20) + " MiB";
    }
}
