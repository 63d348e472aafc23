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

    /** How long the leader of an application's large state goes without a comparison if nothing asks for one. */
    private static final long LEADER_NANOS = 600 * SECOND;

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
    private final Round round = new Round();
    private final CopyGate copy;
    private final RoundPacer pacer;
    private Facts facts = Facts.NONE;
    private Participation participation = Participation.REGULAR;
    // Whether no other replica could serve in this one's place.
    private boolean irreplaceable;
    private List<Long> lastPartners = List.of();
    private int transfers;
    private long successor;

    ComparisonRounds(boolean ofApplication, long now) {
        this.ofApplication = ofApplication;
        this.copy = new CopyGate(now);
        this.pacer = new RoundPacer(now);
    }

    synchronized void update(Facts next) {
        facts = next;
    }

    /** Returns whether the state at an index may be copied to a member. If not, asks for its comparison. */
    synchronized boolean clears(long index, long member, long now) {
        return copy.clears(index, member, now);
    }

    /** Records that the state at an index has agreed with another replica's, or that no replica can tell. */
    synchronized void onCleared(long index, long now) {
        copy.onCleared(index, now);
    }

    /** Records a peer's notice of a round. */
    synchronized void onNotice(boolean urgent, long now) {
        notice(false, urgent, now);
    }

    private void notice(boolean own, boolean urgent, long now) {
        pacer.onNotice(urgent && !round.awaitsMarker(now), now);
        round.onNotice(own, urgent, now);
    }

    /** Returns whether the next marker belongs to a round. One that is replayed later does not. */
    synchronized boolean isNoticed(long now) {
        return round.awaitsMarker(now);
    }

    /**
     * Ends the round at its marker, and returns whether this replica hashes its state there.
     *
     * @param outvoted whether a repair waits for this digest
     */
    synchronized boolean onMarker(boolean leads, boolean outvoted) {
        round.onMarker();
        boolean serves = leads && facts.size.takesTurns() && !(irreplaceable && round.isUrgent());
        participation = participation.atMarker(serves, outvoted);
        return participation == Participation.REGULAR;
    }

    synchronized Round.Stage stage() {
        return round.stage();
    }

    synchronized Participation participation() {
        return participation;
    }

    /** Returns the keys of the replicas that could take part in a round at the last step. */
    synchronized List<Long> partners() {
        return lastPartners;
    }

    synchronized boolean isIrreplaceable() {
        return irreplaceable;
    }

    /** Returns whether {@link #next} has nothing to decide, as for a small state that the checkpoints cover. */
    public synchronized boolean isIdle() {
        return facts.size == Size.SMALL
                && !round.mustPropose()
                && !copy.isWaiting()
                && facts.overdue == 0
                && !facts.unreported;
    }

    /** Returns the next step. The event loop calls this periodically. */
    public synchronized Step next(Replicas replicas, long now) {
        List<Long> partners = replicas.partners.stream()
                .filter(key -> !facts.incomparable.contains(key) && !copy.isReceiver(key))
                .toList();
        List<Long> successors = replicas.successors.stream()
                .filter(key -> partners.contains(key) && !facts.distrusted.contains(key))
                .toList();
        lastPartners = partners;
        irreplaceable = partners.size() < 2 || (replicas.leads && successors.isEmpty());
        if (!replicas.leads) {
            participation = participation.asFollower();
        }
        if (partners.isEmpty() || copy.waitedNanos(now) > copyTimeoutNanos()) {
            copy.release(now);
        }
        if (round.mustPropose()) {
            return propose(now);
        }
        if (partners.isEmpty() || ((replicas.saving || replicas.repairing) && facts.size.takesTurns())) {
            return awaitOthers(replicas, partners, now);
        }
        long quiet = pacer.onFree(now);
        boolean suspects = suspects(partners, now);
        boolean needsDigest = suspects || copy.isWaiting() || (ofApplication && facts.overdue > LEADER_NANOS);
        if (needsDigest && participation.needsTransfer() && !irreplaceable && quiet >= 2 * NOTICE_NANOS) {
            return transfer(successors, now);
        }
        return begin(replicas.leads, suspects, quiet, now);
    }

    private Step propose(long now) {
        if (round.ageNanos(now) < (facts.size.takesTurns() ? NOTICE_NANOS : 0)) {
            return Step.NONE;
        }
        round.onProposed();
        return Step.MARKER;
    }

    private Step transfer(List<Long> successors, long now) {
        participation = participation.asFollower();
        pacer.onTransfer(now);
        successor = successors.get(Math.floorMod(transfers++, successors.size()));
        return Step.TRANSFER;
    }

    /** Bounds the wait for saving replicas, because their turns may follow each other without a pause. */
    private Step awaitOthers(Replicas replicas, List<Long> partners, long now) {
        long waited = pacer.onBlocked(!irreplaceable && !replicas.repairing, now);
        return waited > 2 * SECOND + 10 * facts.cost
                ? begin(replicas.leads, suspects(partners, now), waited, now)
                : Step.NONE;
    }

    /** Returns how long a copy waits. The partners may lag, or run a version of Muster without rounds. */
    private long copyTimeoutNanos() {
        return (facts.size == Size.SMALL ? 5 : 30) * SECOND + 10 * facts.cost;
    }

    private boolean suspects(List<Long> partners, long now) {
        boolean suspects =
                facts.size != Size.SMALL && (facts.doubted || partners.stream().anyMatch(facts.differing::contains));
        pacer.onSuspicion(suspects, now);
        return suspects;
    }

    private Step begin(boolean leads, boolean suspects, long quiet, long now) {
        long pause = SECOND + (facts.size == Size.BACKGROUND ? 2 * facts.cost : 0);
        boolean urgent = (copy.isWaiting() && quiet >= pause)
                || (suspects && quiet >= pacer.backoffNanos(pause, irreplaceable ? facts.cost : 0));
        boolean mayPause = !facts.size.takesTurns() || (!irreplaceable && !leads);
        if (urgent || (facts.overdue > 0 && mayPause && quiet >= 2 * pause)) {
            notice(true, urgent, now);
            return urgent ? Step.URGENT_NOTICE : Step.NOTICE;
        }
        return facts.unreported && leads && pacer.tryMarker(now) ? Step.MARKER : Step.NONE;
    }

    /** Returns the key of the member that {@link Step#TRANSFER} means. */
    public synchronized long successor() {
        return successor;
    }
}
