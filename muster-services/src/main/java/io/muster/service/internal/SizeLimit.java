package io.muster.service.internal;

import io.muster.MusterNode;
import io.muster.config.HeapBudget;
import io.muster.spi.ConfigKey;

/** The limit of one group's size: the configured value if there is one, or else what the heap allows. Thread-safe. */
public final class SizeLimit {
    /** The least derived limit, which has room for a value of the largest size. */
    private static final long BYTES_MIN = 2 << 20;

    private final HeapBudget heap;
    private final HeapBudget.Share share;
    private final long ceiling;
    private final double cost;
    private final boolean derived;

    /**
     * Creates a limit.
     *
     * @param key the property, whose default is the highest derived limit
     * @param cost the bytes of the share that each byte of the limit takes
     */
    public SizeLimit(MusterNode node, HeapBudget.Share share, ConfigKey<Long> key, double cost) {
        this.heap = HeapBudget.of(node);
        this.share = share;
        this.ceiling = node.config().get(key);
        this.cost = cost;
        this.derived = !share.isReplaced(node.config());
    }

    /** Returns whether this limit follows the heap. */
    public boolean isDerived() {
        return derived;
    }

    /** Returns the value of the property, which does not depend on any heap. */
    public long ceiling() {
        return ceiling;
    }

    /** Returns the size beyond which history is evicted. */
    public long evictsAt() {
        return derived ? Math.clamp((long) (heap.bytes(share) / cost), BYTES_MIN, ceiling) : ceiling;
    }

    /** Returns the size beyond which new work is refused. */
    public long refusesAt() {
        return heap.isEnforced() ? evictsAt() : ceiling;
    }
}
