package io.muster.node.loop;

import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the leader lease and the staleness bound that let callers read without asking the event loop.
 *
 * <p>The loop writes the state; any thread may read it.
 */
public final class ReadLeases {
    private volatile boolean roundOpen;
    /**
     * A leader lease, during which this node may serve reads without contacting a quorum. Times are in this node's
     * monotonic nanoseconds.
     *
     * @param until the time at which the lease expires
     * @param renewAt the time from which a reader should request a renewal, so that the lease is extended before it
     *     expires
     * @param index the index that must be applied before a read
     */
    public record Lease(long until, long renewAt, long index) {}

    private volatile @Nullable Lease lease;
    private volatile long caughtUpAt;
    private volatile boolean known;

    /**
     * Sets the leader lease that reading threads see, or clears it if {@code held} is null. Only the event loop calls
     * this.
     */
    public void lease(@Nullable Lease held) {
        lease = held;
    }

    /**
     * Makes the replica's leader lease visible to reading threads, with its ticks converted to monotonic time. {@code
     * granted} is null if the replica holds no lease. Only the event loop calls this.
     */
    void hold(io.muster.raft.@Nullable Lease granted, int ticks, LongUnaryOperator timeOf) {
        Lease held = lease;
        if (granted == null) {
            if (held != null) {
                lease(null);
            }
            return;
        }
        long until = timeOf.applyAsLong(granted.endTick());
        if (held == null || held.until != until || held.index != granted.index()) {
            lease(new Lease(until, timeOf.applyAsLong(granted.endTick() - ticks / 2), granted.index()));
        }
    }

    /**
     * Records that the local state includes every entry that was committed at the monotonic time {@code askedAt}. Only
     * the event loop calls this.
     */
    public void caughtUpAsOf(long askedAt) {
        if (!known || askedAt - caughtUpAt > 0) {
            caughtUpAt = askedAt;
            known = true;
        }
    }

    /** Returns this node's leader lease, which may have expired, or null if the node has none. */
    public @Nullable Lease lease() {
        return lease;
    }

    /**
     * Returns whether, at least once since startup, this node has applied the log up to a commit index confirmed by a
     * quorum. Until then the local state may be arbitrarily old, so reads at every consistency level except {@code
     * LOCAL} must wait.
     */
    public boolean known() {
        return known;
    }

    /**
     * Returns the latest monotonic time as of which the local state is known to be up to date: every entry committed
     * before that time has been applied on this node. The value is valid only if {@link #known} returns true.
     */
    public long caughtUpAt() {
        return caughtUpAt;
    }

    /**
     * Returns whether a ReadIndex request to the quorum is in flight. The next request is not sent until the current
     * one is answered. A caller that queues a read in the meantime therefore does not have to wake the event loop.
     */
    public boolean isRoundOpen() {
        return roundOpen;
    }

    void roundOpen(boolean open) {
        if (roundOpen != open) {
            roundOpen = open;
        }
    }
}
