package io.muster.node.env;

import io.muster.apply.IdempotencyKeys;
import java.util.List;
import java.util.function.Supplier;

/** The limit on the heap that the idempotency keys of all groups of a node may use. This class is thread-safe. */
public final class KeyBudget {
    /** How long the computed total size of all keys is cached, because a node may have thousands of groups. */
    private static final long REUSE_MILLIS = 100;
    /**
     * The extra bytes of heap that one key needed in the versions that stored keys as objects and had no budget. They
     * announce no handshake level.
     */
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
     * @param unpackedMax the budget is not enforced while the keys, if stored as objects, would need fewer bytes than
     *     this. Large results that fitted in the versions without a budget are thus not refused
     */
    public KeyBudget(long maxBytes, long unpackedMax) {
        this.maxBytes = maxBytes;
        this.unpackedMax = unpackedMax;
    }

    /** Sets the supplier of the idempotency key tables of all groups on this node. */
    public void cover(Supplier<List<IdempotencyKeys>> all) {
        tables = all;
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** Returns the bytes of heap used by the keys that have not expired at the time {@code now}. */
    public long bytesAt(long now) {
        return tables.get().stream().mapToLong(table -> table.bytesAt(now)).sum();
    }

    /** Returns whether the budget has no room for a new key at the time {@code now}. Only the event loop calls this. */
    public boolean isExhausted(long now) {
        if (Math.abs(now - checkedAt) >= REUSE_MILLIS) {
            checkedAt = now;
            // The exact size may need compression on this thread, and matters only near the limit.
            long atMost = tables.get().stream()
                    .mapToLong(table -> table.usage().bytes())
                    .sum();
            long bytes = atMost < maxBytes ? atMost : bytesAt(now);
            long keys = tables.get().stream()
                    .mapToLong(table -> table.usage().keys())
                    .sum();
            reached = bytes >= maxBytes;
            exhausted = reached && bytes + UNPACKED_OVERHEAD * keys >= unpackedMax;
        }
        return exhausted;
    }

    /** Like {@link #isExhausted}, but ignores the allowance that {@code unpackedMax} makes for large results. */
    public boolean isReached(long now) {
        return isExhausted(now) || reached;
    }
}
