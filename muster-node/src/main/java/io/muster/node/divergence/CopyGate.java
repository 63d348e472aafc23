package io.muster.node.divergence;

/** Holds back the copy of a state to another member until that state has been compared. Not thread-safe. */
final class CopyGate {
    /** For how long a comparison covers newer snapshots too. Otherwise frequent snapshots could never be copied. */
    private static final long COVER_NANOS = 5_000_000_000L;

    // The index up to which the state may be copied, and the index for which a copy waits.
    private long cleared;
    private long demanded;
    private long demandedAt;
    private long receiver;
    private long coveredUntil;

    CopyGate(long now) {
        coveredUntil = now;
    }

    /** Returns whether the state at an index may be copied to a member. If not, the copy waits. */
    boolean clears(long index, long member, long now) {
        if (coveredUntil - now > 0) {
            cleared = Math.max(cleared, index);
        }
        if (index > cleared && !isWaiting()) {
            demanded = index;
            demandedAt = now;
            receiver = member;
        }
        return index <= cleared;
    }

    void onCleared(long index, long now) {
        if (isWaiting() && index >= demanded) {
            coveredUntil = now + COVER_NANOS;
        }
        cleared = Math.max(cleared, index);
    }

    /** Lets the waiting copy pass without a comparison. */
    void release(long now) {
        if (isWaiting()) {
            onCleared(demanded, now);
        }
    }

    boolean isWaiting() {
        return demanded > cleared;
    }

    /** Returns whether a member waits for the copy, and so has no state to compare. */
    boolean isReceiver(long member) {
        return isWaiting() && member == receiver;
    }

    long waitedNanos(long now) {
        return isWaiting() ? now - demandedAt : 0;
    }
}
