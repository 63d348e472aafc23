package io.muster.node.divergence;

/** Measures the pauses between rounds, and lengthens them while a difference lasts. Not thread-safe. */
final class RoundPacer {
    private static final long SECOND = 1_000_000_000L;

    /** The time without a suspicion after which the pauses are short again. */
    private static final long RESET_NANOS = 600 * SECOND;

    /** The rounds for one suspicion after which their pauses double. */
    private static final int PROMPT_ROUNDS = 8;

    private long quietSince;
    // When a round last began or could have begun.
    private long freeAt;
    private long markedAt;
    private long suspectedAt;
    private int urgentRounds;

    RoundPacer(long now) {
        quietSince = now - SECOND;
        freeAt = now;
        markedAt = now;
        suspectedAt = now;
    }

    void onNotice(boolean beginsUrgentRound, long now) {
        urgentRounds += beginsUrgentRound ? 1 : 0;
        quietSince = now;
        freeAt = now;
    }

    void onTransfer(long now) {
        quietSince = now;
    }

    /**
     * Records that the other replicas keep a round from beginning, and returns for how many nanoseconds they have.
     *
     * @param counts whether this wait counts, so that a round will begin in spite of them
     */
    long onBlocked(boolean counts, long now) {
        quietSince = now;
        freeAt = counts ? freeAt : now;
        return now - freeAt;
    }

    /** Records that a round could begin, and returns the nanoseconds since the last notice, transfer or obstacle. */
    long onFree(long now) {
        freeAt = now - quietSince >= 2 * SECOND ? now : freeAt;
        return now - quietSince;
    }

    void onSuspicion(boolean suspects, long now) {
        urgentRounds = now - suspectedAt > RESET_NANOS ? 0 : urgentRounds;
        suspectedAt = suspects ? now : suspectedAt;
    }

    /**
     * Returns the pause before the next round for a suspicion. A lasting difference must not keep a leader hashing.
     *
     * @param stall the nanoseconds for which a round leaves the callers without a replica that serves
     */
    long backoffNanos(long pause, long stall) {
        long doubled = pause << Math.clamp(urgentRounds - (long) PROMPT_ROUNDS, 0, 9);
        return Math.max(doubled, urgentRounds > 1 ? pause + 50 * stall : pause);
    }

    /** Returns whether a marker outside a round may be proposed now, and if so records it. */
    boolean tryMarker(long now) {
        if (now - markedAt < 2 * SECOND) {
            return false;
        }
        markedAt = now;
        return true;
    }
}
