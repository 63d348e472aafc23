package io.muster.node.env;

import io.muster.apply.IdempotencyKeys;
import java.util.List;
import java.util.function.Supplier;

/** The heap that the idempotency keys of all groups of a node may take. This class is thread-safe. */
public final class KeyBudget {
    /** A node may have thousands of groups, so their sum is reused for this long. */
    private static final long REUSE_MILLIS = 100;
    /** The heap that the objects of a key took in releases without a budget, beyond its packed form. */
    private static final int UNPACKED_OVERHEAD = 180;

    private final long maxBytes;
    private final long unpackedMax;
    private volatile Supplier<List<IdempotencyKeys>> tables = List::of;
    private long checkedAt;
    private boolean reached;
    private boolean exhausted;

    /**
     * Creates a budget.
     *
     * @param unpackedMax the budget is not enforced while the keys, as objects, would take less than this; so large
     *     results that earlier releases had room for are not refused
     */
    public KeyBudget(long maxBytes, long unpackedMax) {
        this.maxBytes = maxBytes;
        this.unpackedMax = unpackedMax;
    }

    /** Sets the source of the tables of this node's groups. */
    public void cover(Supplier<List<IdempotencyKeys>> all) {
        tables = all;
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** Returns the heap of the keys that have not expired at a time. */
    public long bytesAt(long now) {
        return tables.get().stream().mapToLong(table -> table.bytesAt(now)).sum();
    }

    /** Returns whether no new key fits at a time. Only the event loop calls this method. */
    public boolean isExhausted(long now) {
        if (Math.abs(now - checkedAt) >= REUSE_MILLIS) {
            checkedAt = now;
            long bytes = bytesAt(now);
            long keys = tables.get().stream()
                    .mapToLong(table -> table.usage().keys())
                    .sum();
            reached = bytes >= maxBytes;
            exhausted = reached && bytes + UNPACKED_OVERHEAD * keys >= unpackedMax;
        }
        return exhausted;
    }

    /** Like {@link #isExhausted}, without the allowance for large results. */
    public boolean isReached(long now) {
        return isExhausted(now) || reached;
    }
}
