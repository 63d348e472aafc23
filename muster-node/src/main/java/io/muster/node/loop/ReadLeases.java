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
     * A lease of this node, in its own monotonic time.
     *
     * @param until end of the lease
     * @param renewAt when a reader should ask for another one, so that the next readers need not wait for it
     * @param index whoever reads must see everything up to here
     */
    public record Lease(long until, long renewAt, long index) {}

    private volatile @Nullable Lease lease;
    private volatile long levelAt;
    private volatile boolean known;

    /** Null while this node has none. Loop only. */
    public void lease(@Nullable Lease held) {
        lease = held;
    }

    /**
     * Takes over what the replica may answer by itself. Loop only.
     *
     * @param granted null if it may not
     * @param ticks how long a new lease is
     * @param timeOf when a tick begins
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

    /** The state is level with what was committed at a time or later. Loop only. */
    public void levelWith(long askedAt) {
        if (!known || askedAt - levelAt > 0) {
            levelAt = askedAt;
            known = true;
        }
    }

    /** The lease of this node, which may be over; null if it has none. */
    public @Nullable Lease lease() {
        return lease;
    }

    /**
     * Whether this node has been level with a quorum since it was started. Before that its state may be that of a time
     * long ago, and nothing stronger than LOCAL is served (RD6).
     */
    public boolean known() {
        return known;
    }

    /** Everything that was committed at this time is in the state; means something only if {@link #known}. */
    public long levelAt() {
        return levelAt;
    }

    /** Returns whether a quorum round is open. A further read waits for its end, so it need not wake the loop. */
    public boolean isRoundOpen() {
        return roundOpen;
    }

    void roundOpen(boolean open) {
        if (roundOpen != open) {
            roundOpen = open;
        }
    }
}
