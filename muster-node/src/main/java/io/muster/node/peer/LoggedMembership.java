package io.muster.node.peer;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Status;
import io.muster.raft.quorum.VoterSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers from the current logs who the members are and which directory id each one has.
 *
 * @param groups state of all groups
 * @param staticGroups state of those that every member has at any time
 * @param unplaced state of all groups but the placed shards
 */
@ConfinedTo("loop")
record LoggedMembership(
        Supplier<List<Status>> groups, Supplier<List<Status>> staticGroups, Supplier<List<Status>> unplaced) {
    static final LoggedMembership NONE = new LoggedMembership(List::of, List::of, List::of);

    Membership.@Nullable Member member(long key) {
        for (Status each : groups.get()) {
            Membership.Member member = each.membership().member(key);
            if (member != null) {
                return member;
            }
        }
        return null;
    }

    /** Whether each group that every member has knows any members at all. */
    boolean known() {
        List<Status> all = staticGroups.get();
        return !all.isEmpty()
                && all.stream().noneMatch(each -> each.membership().members().isEmpty());
    }

    /** Whether one of the groups knows any members. */
    boolean any() {
        return groups.get().stream()
                .anyMatch(each -> !each.membership().members().isEmpty());
    }

    /**
     * Whether a peer is no member any more. Once a group names the data of this node, those that do not have no say:
     * they may be anywhere in a past that they are catching up with.
     */
    boolean hasLeft(long peer, long self, NodeMetadata own) {
        List<Status> named = groups.get().stream()
                .filter(each -> knowsBy(each, self, own.data()))
                .toList();
        if (named.isEmpty()) {
            return any() && member(peer) == null;
        }
        // where it may vote before it is named, as Diary.isMeant has it
        List<Status> founded = own.arrives() ? List.of() : own.joins() ? staticGroups.get() : groups.get();
        return Stream.concat(named.stream(), founded.stream().filter(each -> knowsBy(each, self, 0)))
                .allMatch(each -> each.membership().member(peer) == null);
    }

    private static boolean knowsBy(Status group, long key, long data) {
        Membership.Member member = group.membership().member(key);
        return member != null && MemberInfo.of(member).data() == data;
    }

    /** Whether a group that every member has does not know this one. */
    boolean lacks(long key) {
        return staticGroups.get().stream().anyMatch(each -> each.membership().member(key) == null);
    }

    /** Whether a node has the only vote in all groups. */
    boolean isAlone(long self) {
        return staticGroups.get().stream()
                .allMatch(each -> each.membership().electorate().isOnly(self));
    }

    boolean leaderless() {
        return groups.get().stream().allMatch(each -> each.leader() == 0);
    }

    /** How many vote in the group that has the most; 0 if a node has no vote in one of them. */
    int voters(long self) {
        int most = 0;
        for (Status each : unplaced.get()) {
            VoterSet voters = each.membership().electorate().voters();
            if (!voters.contains(self)) {
                return 0;
            }
            most = Math.max(most, voters.size());
        }
        return most;
    }

    /**
     * Whether every group that a node is a member of names these data for good: by a configuration that is committed,
     * whatever change has begun since. While such a change takes its vote away the old one counts as well, and that was
     * given by other data.
     */
    boolean name(long key, long data) {
        boolean found = false;
        for (Status each : groups.get()) {
            if (each.membership().member(key) != null) {
                Membership.Member member = isVoter(each, key)
                        ? each.membership().member(key)
                        : each.committed().member(key);
                if (member == null
                        || (member.outgoing() && member.standing() != Standing.VOTER)
                        || MemberInfo.of(member).data() != data) {
                    return false;
                }
                found = true;
            }
        }
        return found;
    }

    /**
     * Whether the newest configuration, committed or not, gives a node its vote and names its data. It was a learner
     * with these data before, by an entry that was committed, though a log that was just opened may not know it.
     */
    private static boolean isVoter(Status group, long key) {
        Membership.Member member = group.membership().member(key);
        return member != null
                && member.standing() == Standing.VOTER
                && MemberInfo.of(member).data() != 0;
    }

    /**
     * Whether the newest configuration of every group that has the node lists this directory as a learner without an
     * outgoing vote. A leader appends such an entry only after the change that ended any earlier vote is committed.
     */
    boolean admittedAsLearner(long key, long data) {
        return known()
                && !lacks(key)
                && groups.get().stream()
                        .map(each -> each.membership().member(key))
                        .allMatch(member -> member == null
                                || (member.standing() == Standing.LEARNER
                                        && !member.outgoing()
                                        && MemberInfo.of(member).data() == data));
    }

    /** Whether one of the groups names these data already; the others may be behind. */
    boolean nameAnywhere(long key, long data) {
        return groups.get().stream()
                .map(each -> each.committed().member(key))
                .anyMatch(member -> member != null && MemberInfo.of(member).data() == data);
    }

    /** Whether one of the groups names other data. */
    boolean nameOthers(long key, long data) {
        return groups.get().stream()
                .map(each -> each.membership().member(key))
                .anyMatch(member -> member != null
                        && MemberInfo.of(member).data() != 0
                        && MemberInfo.of(member).data() != data);
    }

    /**
     * How new the configurations are by which a member is known: the sum of their indexes over all groups that the
     * other one has as well.
     */
    long configured(long key) {
        return staticGroups.get().stream()
                .filter(each -> each.membership().member(key) != null)
                .mapToLong(each -> Math.max(
                        Math.min(each.membershipIndex(), each.commit()),
                        isVoter(each, key) ? each.membershipIndex() - 1 : 0))
                .sum();
    }
}
