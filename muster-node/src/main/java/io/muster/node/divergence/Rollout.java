package io.muster.node.divergence;

import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Follows the builds of a group's members, and decides when a replica is settled; see {@link ReplicaBuilds}. */
@ConfinedTo("apply")
final class Rollout {
    static final int WRITES_MAX = 8;

    private final ReplicaBuilds history;
    private final ComparedState state;
    private final long self;

    /** Whether each peer that has reported runs this replica's build. */
    private final Map<Long, Boolean> sameBuild = new HashMap<>();

    /** The peers of this build whose state agreed when it was compared last. */
    private final Set<Long> agreeing = new HashSet<>();

    /** The writes that this replica or a peer applied while their builds may have differed. */
    private final SortedSet<String> writes = new TreeSet<>();

    /** The peers of this build whose state differed when it was compared last. */
    private volatile Set<Long> disagreeing = Set.of();

    private boolean uniform;

    Rollout(ReplicaBuilds history, ComparedState state, long self) {
        this.state = state;
        this.history = history;
        this.self = self;
    }

    boolean isUnsettled() {
        return history.isUnsettled();
    }

    /** Returns whether all replicas run one build again, and their states have yet to agree. */
    boolean awaitsComparison() {
        return uniform && isUnsettled();
    }

    boolean runsSameBuild(long peer) {
        return sameBuild.getOrDefault(peer, false);
    }

    /** Returns whether a peer applies the writes with another build. */
    boolean isMixed() {
        return sameBuild.containsValue(false);
    }

    /** Returns the peers that apply the writes with another build. */
    Set<Long> otherBuilds() {
        return sameBuild.keySet().stream().filter(peer -> !runsSameBuild(peer)).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether a member applies the writes. */
    boolean appliesWrites(Membership members, long key) {
        Membership.Member member = members.member(key);
        return member != null && !MemberInfo.of(member).witness() && !state.isOnStandby(key);
    }

    List<String> writes() {
        return List.copyOf(writes);
    }

    void onApplied(String method) {
        if (!uniform) {
            suspect(method);
        }
    }

    private void suspect(String method) {
        if (isUnsettled() && !method.isEmpty() && writes.size() < WRITES_MAX) {
            writes.add(method);
        }
    }

    void onReport(long peer, boolean same, List<String> theirWrites) {
        sameBuild.put(peer, same);
        if (!same) {
            unsettle();
        }
        theirWrites.forEach(this::suspect);
    }

    /** Forgets all comparisons, and suspends automatic repair until the states agree. */
    private void unsettle() {
        history.unsettled(true);
        uniform = false;
        forgetStates();
    }

    void forgetStates() {
        agreeing.clear();
        disagreeing = Set.of();
    }

    /** Records the outcome of comparing this replica's state with a peer's. */
    void onCompared(long peer, boolean agrees) {
        if (!isUnsettled() || !runsSameBuild(peer)) {
            return;
        }
        Set<Long> others = new HashSet<>(disagreeing);
        (agrees ? agreeing : others).add(peer);
        (agrees ? others : agreeing).remove(peer);
        // Refuse no reads while builds are mixed, because that would stall the rollout halfway.
        disagreeing = isMixed() ? Set.of() : Set.copyOf(others);
    }

    /**
     * Marks this replica as settled if all replicas run its build and agree with its state. Returns true when it first
     * finds that all replicas run one build again.
     */
    boolean update(Membership members) {
        sameBuild.keySet().removeIf(peer -> !appliesWrites(members, peer));
        if (!isUnsettled() || members.members().isEmpty()) {
            return false;
        }
        List<Long> peers = members.members().stream()
                .filter(member -> member.key() != self && appliesWrites(members, member.key()))
                .map(Membership.Member::key)
                .toList();
        boolean before = uniform;
        uniform = peers.stream().allMatch(this::runsSameBuild);
        if (uniform && agreeing.containsAll(peers)) {
            history.unsettled(false);
            writes.clear();
            forgetStates();
        }
        return uniform && !before;
    }

    /**
     * Returns whether a rollout has left this replica with another state than the leader's, which answers the writes.
     * Thread-safe.
     *
     * @param leader returns the leader's key, or 0 if none is known
     */
    boolean contradicts(LongSupplier leader) {
        Set<Long> peers = disagreeing;
        if (peers.isEmpty()) {
            return false;
        }
        long key = leader.getAsLong();
        return key == 0 || peers.contains(key);
    }
}
