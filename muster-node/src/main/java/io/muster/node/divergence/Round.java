package io.muster.node.divergence;

/** The current round, as one replica sees it. The package comment has the table of its stages. Not thread-safe. */
final class Round {
    private static final long NOTICE_VALID_NANOS = 3_000_000_000L;

    enum Stage {
        /** No round is under way. */
        IDLE,
        /** This replica has sent a notice, and must propose the marker. */
        ANNOUNCED,
        /** This replica waits for the marker. */
        NOTICED,
        /** A peer's marker has ended the round that this replica announced. Its own marker is still due. */
        OVERTAKEN
    }

    private Stage stage = Stage.IDLE;
    private boolean urgent;
    private long noticedAt;

    Stage stage() {
        return stage;
    }

    void onNotice(boolean own, boolean isUrgent, long now) {
        urgent = isUrgent || (urgent && awaitsMarker(now));
        stage = own || mustPropose() ? Stage.ANNOUNCED : Stage.NOTICED;
        noticedAt = now;
    }

    void onProposed() {
        stage = stage == Stage.ANNOUNCED ? Stage.NOTICED : Stage.IDLE;
    }

    void onMarker() {
        stage = mustPropose() ? Stage.OVERTAKEN : Stage.IDLE;
    }

    boolean mustPropose() {
        return stage == Stage.ANNOUNCED || stage == Stage.OVERTAKEN;
    }

    boolean awaitsMarker(long now) {
        return (stage == Stage.ANNOUNCED || stage == Stage.NOTICED) && ageNanos(now) < NOTICE_VALID_NANOS;
    }

    boolean isUrgent() {
        return urgent;
    }

    /** Returns the time since the last notice. */
    long ageNanos(long now) {
        return now - noticedAt;
    }
}
