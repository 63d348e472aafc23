package io.muster.node.divergence;

import java.util.List;
import java.util.Set;

/**
 * Decides when a replica asks for a <em>round</em>: a notice to its peers, and then a {@link Marker} at which they hash
 * their states. Only the monotonic clock paces the rounds.
 *
 * <p>A large state is compared in turns. The followers send their reads to the leader and hash, while the leader
 * serves. To have its own state compared, the leader then transfers leadership. Thread-safe.
 */
public final class ComparisonRounds {
    private static final long SECOND = 1_000_000_000L;

    /** The time for a notice to arrive, and for the reads to end that wait for the local state. */
    private static final long NOTICE_NANOS = SECOND / 10;

    private static final long NOTICE_VALID_NANOS = 3 * SECOND;

    /** For how long a comparison covers newer snapshots too. Otherwise frequent snapshots could never be copied. */
    private static final long COVER_NANOS = 5 * SECOND;

    /** How long the leader of an application's large state goes without a comparison if nothing asks for one. */
    private static final long LEADER_NANOS = 600 * SECOND;

    /** The rounds for one suspicion after which their pauses double. */
    private static final int PROMPT_ROUNDS = 8;

    /** What the replica must do next. */
    public enum Step {
        NONE,
        /** Send the notice of a round. */
        NOTICE,
        /** Send the notice of a round in which the leader takes part if no other replica can serve for it. */
        URGENT_NOTICE,
        /** Propose a {@link Marker}. */
        MARKER,
        /** Transfer leadership to the {@link ComparisonRounds#successor}. */
        TRANSFER
    }

    /** What a digest of the state costs its replica. */
    enum Size {
        SMALL,
        /** Another thread hashes the state. */
        BACKGROUND,
        /** The applier pauses for so long that other replicas should serve the callers. */
        LARGE;

        boolean takesTurns() {
            return this == LARGE;
        }
    }

    /**
     * What the applier last knew.
     *
     * @param cost the nanoseconds of a digest
     * @param overdue the nanoseconds by which the digest of a changed state is late, or 0
     * @param unreported whether results have waited for a checkpoint, as they do while log time stands still
     * @param doubted whether this replica or a peer waits for a digest of this state
     * @param differing the peers that have differed from this replica
     * @param distrusted the peers that must not lead, because their results may be wrong
     * @param incomparable the peers that run another build
     */
    record Facts(
            Size size,
            long cost,
            long overdue,
            boolean unreported,
            boolean doubted,
            Set<Long> differing,
            Set<Long> distrusted,
            Set<Long> incomparable) {
        static final Facts NONE = new Facts(Size.SMALL, 0, 0, false, false, Set.of(), Set.of(), Set.of());
    }

    /**
     * What the event loop knows of the replicas.
     *
     * @param partners the other replicas that apply the writes
     * @param successors those that may lead, in the order in which they follow this replica
     * @param saving whether any replica is saving or hashing
     * @param repairing whether any replica is being repaired
     */
    public record Replicas(
            boolean leads, List<Long> partners, List<Long> successors, boolean saving, boolean repairing) {}

    private final boolean ofApplication;
    private Facts facts = Facts.NONE;

    // The index up to which the state may be copied, and the highest index for which a copy waits.
    private long cleared;
    private long demanded;
    private long demandedAt;
    private long receiver;
    private long coveredUntil;

    private boolean announced;
    private boolean noticed;
    private boolean urgent;
    private long noticedAt;
    private long quietSince;
    // When a round last began or could have begun.
    private long freeAt;
    private long suspectedAt;
    private long markedAt;
    private int rounds;

    // Whether no other replica could serve in this one's place, and whether this leader has left out a round.
    private boolean irreplaceable;
    private boolean skipped;
    private boolean skippedOutvoted;
    private int transfers;
    private long successor;

    ComparisonRounds(boolean ofApplication, long now) {
        this.ofApplication = ofApplication;
        coveredUntil = now;
        quietSince = now - SECOND;
        freeAt = now;
        markedAt = now;
        suspectedAt = now;
    }

    synchronized void update(Facts next) {
        facts = next;
    }

    /** Returns whether the state at an index may be copied to a member. If not, asks for its comparison. */
    synchronized boolean clears(long index, long member, long now) {
        if (coveredUntil - now > 0) {
            cleared = Math.max(cleared, index);
        }
        if (index > cleared && demanded <= cleared) {
            demanded = index;
            demandedAt = now;
            receiver = member;
        }
        return index <= cleared;
    }

    /** Records that the state at an index has agreed with another replica's, or that no replica can tell. */
    synchronized void onCleared(long index, long now) {
        if (demanded > cleared && index >= demanded) {
            coveredUntil = now + COVER_NANOS;
        }
        cleared = Math.max(cleared, index);
    }

    /** Records the notice of a round, which may be this replica's own. */
    synchronized void onNotice(boolean isUrgent, long now) {
        urgent = isUrgent || (urgent && isNoticed(now));
        rounds += isUrgent && !isNoticed(now) ? 1 : 0;
        noticed = true;
        noticedAt = now;
        quietSince = now;
        freeAt = now;
    }

    /** Returns whether the next marker belongs to a round. One that is replayed later does not. */
    synchronized boolean isNoticed(long now) {
        return noticed && now - noticedAt < NOTICE_VALID_NANOS;
    }

    /**
     * Ends the round at its marker, and returns whether this replica hashes its state there.
     *
     * @param outvoted whether a repair waits for this digest. The replica then leaves out only one round,
     *     because snapshot turns may make it the leader of each.
     */
    synchronized boolean onMarker(boolean leads, boolean outvoted) {
        noticed = false;
        skipped = leads && facts.size.takesTurns() && !(irreplaceable && urgent);
        skipped &= !(outvoted && skippedOutvoted);
        skippedOutvoted = skipped && outvoted;
        return !skipped;
    }

    synchronized boolean isIrreplaceable() {
        return irreplaceable;
    }

    /** Returns whether {@link #next} has nothing to decide, as for a small state that the checkpoints cover. */
    public synchronized boolean isIdle() {
        return facts.size == Size.SMALL && !announced && demanded <= cleared && facts.overdue == 0 && !facts.unreported;
    }

    /** Returns the next step. The event loop calls this periodically. */
    public synchronized Step next(Replicas replicas, long now) {
        List<Long> partners = replicas.partners.stream()
                .filter(key -> !facts.incomparable.contains(key) && (demanded <= cleared || key != receiver))
                .toList();
        List<Long> successors = replicas.successors.stream()
                .filter(key -> partners.contains(key) && !facts.distrusted.contains(key))
                .toList();
        irreplaceable = partners.size() < 2 || (replicas.leads && successors.isEmpty());
        skipped &= replicas.leads;
        if (demanded > cleared && (partners.isEmpty() || now - demandedAt > patience())) {
            onCleared(demanded, now);
        }
        if (announced) {
            announced = now - noticedAt < (facts.size.takesTurns() ? NOTICE_NANOS : 0);
            return announced ? Step.NONE : Step.MARKER;
        }
        if (partners.isEmpty() || ((replicas.saving || replicas.repairing) && facts.size.takesTurns())) {
            quietSince = now;
            return awaitOthers(replicas, partners, now);
        }
        freeAt = now - quietSince >= 2 * SECOND ? now : freeAt;
        boolean suspects = suspects(partners, now);
        boolean needed = suspects || demanded > cleared;
        if (skipped
                && !irreplaceable
                && now - quietSince >= 2 * NOTICE_NANOS
                && (needed || (ofApplication && facts.overdue > LEADER_NANOS))) {
            skipped = false;
            quietSince = now;
            successor = successors.get(Math.floorMod(transfers++, successors.size()));
            return Step.TRANSFER;
        }
        return begin(replicas.leads, suspects, now - quietSince, now);
    }

    /** Bounds the wait for saving replicas, because their turns may follow each other without a pause. */
    private Step awaitOthers(Replicas replicas, List<Long> partners, long now) {
        freeAt = irreplaceable || replicas.repairing ? now : freeAt;
        long waited = now - freeAt;
        return waited > 2 * SECOND + 10 * facts.cost
                ? begin(replicas.leads, suspects(partners, now), waited, now)
                : Step.NONE;
    }

    /** Returns how long a copy waits. The partners may lag, or run a version of Muster without rounds. */
    private long patience() {
        return (facts.size == Size.SMALL ? 5 : 30) * SECOND + 10 * facts.cost;
    }

    private boolean suspects(List<Long> partners, long now) {
        boolean suspects =
                facts.size != Size.SMALL && (facts.doubted || partners.stream().anyMatch(facts.differing::contains));
        rounds = now - suspectedAt > LEADER_NANOS ? 0 : rounds;
        suspectedAt = suspects ? now : suspectedAt;
        return suspects;
    }

    private Step begin(boolean leads, boolean suspects, long quiet, long now) {
        long pause = SECOND + (facts.size == Size.BACKGROUND ? 2 * facts.cost : 0);
        // A lasting difference must not keep a leader hashing.
        long patient = irreplaceable && rounds > 1 ? pause + 50 * facts.cost : pause;
        boolean presses = (demanded > cleared && quiet >= pause)
                || (suspects && quiet >= Math.max(patient, pause << Math.clamp(rounds - (long) PROMPT_ROUNDS, 0, 9)));
        boolean possible = !facts.size.takesTurns() || (!irreplaceable && !leads);
        if (presses || (facts.overdue > 0 && possible && quiet >= 2 * pause)) {
            announced = true;
            onNotice(presses, now);
            return presses ? Step.URGENT_NOTICE : Step.NOTICE;
        }
        if (facts.unreported && leads && now - markedAt >= 2 * SECOND) {
            markedAt = now;
            return Step.MARKER;
        }
        return Step.NONE;
    }

    /** Returns the key of the member that {@link Step#TRANSFER} means. */
    public synchronized long successor() {
        return successor;
    }
}
