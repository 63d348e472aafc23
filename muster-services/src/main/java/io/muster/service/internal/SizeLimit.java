package io.muster.service.internal;

import io.muster.MusterNode;
import io.muster.config.HeapBudget;
import io.muster.spi.ConfigKey;
import java.util.function.LongSupplier;

/** The limit of one group's size: the configured value, or else what the heap budget leaves. Thread-safe. */
public final class SizeLimit {
    private final HeapBudget.Account account;
    private final String key;
    private final long ceiling;
    private final boolean derived;

    // The heap beyond the counted size, of all rows and of those that cannot be evicted.
    private volatile long overhead;
    private volatile long occupiedOverhead;

    /**
     * Creates a limit, and adds the group to the budget.
     *
     * @param key the property, whose default is the highest derived limit
     * @param bytes returns the group's size at once, on any thread
     */
    public SizeLimit(MusterNode node, ConfigKey<Long> key, LongSupplier bytes) {
        this.key = key.name();
        this.ceiling = node.config().get(key);
        this.derived = !node.config().beans().containsKey(key.name());
        this.account = HeapBudget.of(node).open(() -> bytes.getAsLong() + overhead, !derived);
    }

    /** Records the size, how much of it can be evicted, and the heap that each of its bytes takes. */
    public void measured(long size, long evictable, double heapPerByte) {
        overhead = (long) ((heapPerByte - 1) * size);
        occupiedOverhead = (long) ((heapPerByte - 1) * (size - evictable));
        account.setEvictable((long) (heapPerByte * evictable));
    }

    /** Returns whether this limit follows the heap. */
    public boolean isDerived() {
        return derived;
    }

    /** Returns the value of the property, which does not depend on any heap. */
    public long ceiling() {
        return ceiling;
    }

    /** Returns the limit for the data that cannot be evicted. It changes as the other holders grow and shrink. */
    public long maxBytes() {
        return derived
                ? Math.clamp(account.allowed() - occupiedOverhead, HeapBudget.GROUP_BYTES_MIN, ceiling)
                : ceiling;
    }

    /** Names a limit in a refusal. */
    public String describe(long maxBytes) {
        return key + " (" + maxBytes + " bytes" + advice(maxBytes) + ")";
    }

    /** Returns the remedy if the budget has lowered a limit, and otherwise the empty string. */
    public String advice(long maxBytes) {
        return maxBytes < ceiling ? "; the heap budget leaves no more: remove data, or raise the heap" : "";
    }
}
