package io.muster.node.divergence;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Membership;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Decides whether a replica's state is in dispute, so that it must not be copied.
 *
 * <p>A dispute opens when the state differs from that of a peer of the same build. It ends when a majority of the
 * replicas has agreed with the state since, when the state is replaced, or when an operator chooses it. A restart
 * forgets the comparisons, so an open dispute is kept in {@link ReplicaBuilds}, which survives restarts if it is
 * stored.
 */
@ConfinedTo("apply")
final class Dispute {

    /** What the comparisons with one peer have shown. */
    private static final class Relation {
        long comparedAt;
        // The first index of the current difference, or 0.
        long differsFrom;
        // The last index at which the two differed.
        long differedAt;
        long agreedAt;
        // A digest that another thread computes arrives after the results of later entries.
        long statesComparedAt;
        long resultsAgreedAt;
        // What the current difference has shown.
        boolean resultsDiffer;
        boolean stateDiffers;
        // Whether results once differed although the states were equal. Differing results then prove nothing.
        boolean resultsVary;

        void endDifference() {
            resultsDiffer = false;
            stateDiffers = false;
            differsFrom = 0;
        }
    }

    private final Map<Long, Relation> peers = new TreeMap<>();
    private final ReplicaBuilds builds;
    private final ComparedState state;
    private final Rollout rollout;
    private final long self;

    // The index of the last difference for which a majority has confirmed this state.
    private long confirmed;
    // The highest index at which a peer has differed from this state and from a majority.
    private long outvotedUpTo;
    // Whether equal results back this state: results have shown the difference, and the leader has no digest.
    private boolean resultsSuffice;

    Dispute(ReplicaBuilds builds, ComparedState state, Rollout rollout, long self) {
        this.builds = builds;
        this.state = state;
        this.rollout = rollout;
        this.self = self;
    }

    /** Returns whether the state is in dispute. Thread-safe. */
    boolean isOpen() {
        return builds.disputedAt() != 0;
    }

    /** Records the comparison of two checkpoints at one index. */
    void onCompared(long key, Checkpoint mine, Checkpoint theirs) {
        Relation peer = peers.computeIfAbsent(key, _ -> new Relation());
        boolean ofStates = mine.state() != null && theirs.state() != null;
        if (mine.index() < (ofStates ? peer.statesComparedAt : peer.comparedAt) || !rollout.runsSameBuild(key)) {
            return;
        }
        peer.comparedAt = Math.max(peer.comparedAt, mine.index());
        peer.statesComparedAt = ofStates ? mine.index() : peer.statesComparedAt;
        if (mine.from() == theirs.from() && !mine.resultsDiffer(theirs)) {
            peer.resultsAgreedAt = Math.max(peer.resultsAgreedAt, mine.index());
        }
        boolean equal = mine.stateAgrees(theirs) && !mine.lacksDigest();
        peer.resultsVary |= equal && mine.resultsDiffer(theirs);
        if (mine.stateDiffers(theirs) || (mine.resultsDiffer(theirs) && !peer.resultsVary)) {
            peer.differsFrom = peer.differsFrom == 0 ? mine.index() : peer.differsFrom;
            peer.differedAt = Math.max(peer.differedAt, mine.index());
            peer.resultsDiffer |= mine.resultsDiffer(theirs);
            peer.stateDiffers |= mine.stateDiffers(theirs);
        } else if (mine.stateAgrees(theirs) && mine.index() >= peer.differsFrom) {
            peer.endDifference();
            peer.agreedAt = mine.index();
        }
    }

    /**
     * Ends the differences from peers whose digests agree, if one of them has backed this state. That adds no backing.
     *
     * @return whether one of them has
     */
    boolean onPeersAgree(List<Long> agreeing) {
        if (isOpen() || confirmed == 0 || agreeing.stream().noneMatch(key -> agrees(key, confirmed))) {
            return false;
        }
        agreeing.stream().map(peers::get).filter(Objects::nonNull).forEach(Relation::endDifference);
        return true;
    }

    /** Opens or ends the dispute, by the comparisons so far. */
    void judge(Membership members, boolean takesTurns) {
        resultsSuffice = takesTurns
                && peers.keySet().stream().anyMatch(this::differs)
                && peers.values().stream().allMatch(peer -> peer.differsFrom == 0 || peer.resultsDiffer);
        peers.keySet().removeIf(key -> members.member(key) == null);
        dismissOutvotedStandbys(members);
        long index = builds.disputedAt();
        for (Relation peer : peers.values()) {
            index = peer.differsFrom > confirmed ? Math.max(index, peer.differsFrom) : index;
        }
        if (index != 0 && isBacked(members, index)) {
            confirmed = index;
            builds.disputedAt(0);
        } else if (index != 0 && !rollout.isMixed()) {
            builds.disputedAt(index);
        }
    }

    /** Forgets the standbys that a majority has decided against, because no comparison will end their differences. */
    private void dismissOutvotedStandbys(Membership members) {
        for (Relation peer : peers.values()) {
            if (peer.differsFrom != 0 && peer.differedAt > outvotedUpTo && isBacked(members, peer.differedAt)) {
                outvotedUpTo = peer.differedAt;
            }
        }
        peers.entrySet().removeIf(each -> isOutvoted(each.getValue()) && state.isOnStandby(each.getKey()));
    }

    private boolean isOutvoted(Relation peer) {
        return peer.differsFrom != 0 && peer.differedAt <= outvotedUpTo;
    }

    private boolean isBacked(Membership members, long index) {
        if (rollout.isUnsettled() && peers.keySet().stream().anyMatch(this::differs)) {
            return false;
        }
        // A replica does not end its own dispute merely because the others have gone.
        if (isOpen() && peers.keySet().stream().noneMatch(key -> agrees(key, index))) {
            return false;
        }
        return isMajority(members, key -> key == self || agrees(key, index));
    }

    /**
     * Returns whether {@code test} holds for a majority of the voters that have a state. A standby is counted while it
     * takes a side, so that a rollout decides no dispute.
     */
    boolean isMajority(Membership members, LongPredicate test) {
        List<Long> voters = members.electorate().voters().keys().stream()
                .filter(key -> key == self || takesSide(key) || rollout.appliesWrites(members, key))
                .toList();
        return 2 * voters.stream().filter(test::test).count() > voters.size();
    }

    /** Returns whether a peer is known to agree with the disputed state, or to differ from it. */
    boolean takesSide(long key) {
        return differs(key) || (isOpen() && agrees(key, builds.disputedAt()));
    }

    /** Returns whether a peer is on standby, and no difference from it remains to be decided. */
    boolean isDismissed(long key) {
        return state.isOnStandby(key) && !differs(key);
    }

    private boolean differs(long key) {
        Relation peer = peers.get(key);
        return peer != null && peer.differsFrom != 0;
    }

    private boolean agrees(long key, long index) {
        Relation peer = peers.get(key);
        return peer != null
                && peer.differsFrom == 0
                && (peer.agreedAt >= index || (resultsSuffice && peer.resultsAgreedAt >= index));
    }

    /** Opens the dispute, because the state must be replaced. */
    void open() {
        builds.disputedAt(Math.max(1, Math.max(builds.disputedAt(), state.lastIndex())));
    }

    /** Forgets the comparisons. An open dispute stays open. */
    void forget() {
        peers.clear();
        confirmed = 0;
        outvotedUpTo = 0;
    }

    /** Returns whether a peer's digest differed when the two were last compared. */
    boolean stateDiffers(long key) {
        Relation peer = peers.get(key);
        return peer != null && peer.stateDiffers;
    }

    /** Returns the peers whose results have differed since their states last agreed. */
    Set<Long> withOtherResults() {
        return peers.entrySet().stream()
                .filter(each -> each.getValue().resultsDiffer)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }
}
