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
 * Reads from the groups' current logs who the members are and which data directory id each one has.
 *
 * @param groups supplies the statuses of all groups
 * @param staticGroups supplies the statuses of the static groups that have a replica on every member
 * @param unplaced supplies the statuses of all groups except shards that are placed on selected nodes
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

    /** Returns whether this node knows the members of every group that was declared at startup. */
    boolean knowsAllStaticGroups() {
        List<Status> all = staticGroups.get();
        return !all.isEmpty()
                && all.stream().noneMatch(each -> each.membership().members().isEmpty());
    }

    /** Returns whether any group has more than the first entry, which an empty node may write itself. */
    boolean hasData() {
        return groups.get().stream().anyMatch(each -> each.last() > 1);
    }

    /** Returns whether this node knows the members of at least one Raft group. */
    boolean knowsAnyGroup() {
        return groups.get().stream()
                .anyMatch(each -> !each.membership().members().isEmpty());
    }

    /**
     * Returns whether the local logs show that {@code peer} is no longer a member.
     *
     * <p>Once any group's configuration lists this node's current data directory, groups whose configuration does not
     * refer to that directory are ignored. They may still be replaying old log entries.
     */
    boolean hasLeft(long peer, long self, NodeMetadata own) {
        List<Status> confirming = groups.get().stream()
                .filter(each -> listsWithDirectory(each, self, own.directoryId()))
                .toList();
        if (confirming.isEmpty()) {
            return knowsAnyGroup() && member(peer) == null;
        }
        // The groups in which this node may vote before its directory is recorded; see
        // NodeMetadata.refersToThisDirectory.
        List<Status> bootstrapped = own.isJoining() ? List.of() : own.joins() ? staticGroups.get() : groups.get();
        return Stream.concat(
                        confirming.stream(), bootstrapped.stream().filter(each -> listsWithDirectory(each, self, 0)))
                .allMatch(each -> each.membership().member(peer) == null);
    }

    private static boolean listsWithDirectory(Status group, long key, long directoryId) {
        Membership.Member member = group.membership().member(key);
        return member != null && MemberInfo.of(member).directoryId() == directoryId;
    }

    /**
     * Returns whether a node is missing from the newest configuration of any group that was declared at startup and is
     * replicated on all members.
     */
    boolean isMissingFromStaticGroup(long key) {
        return staticGroups.get().stream().anyMatch(each -> each.membership().member(key) == null);
    }

    /** Returns whether the node {@code self} is the only voter in every group that was declared at startup. */
    boolean isSoleVoter(long self) {
        return staticGroups.get().stream()
                .allMatch(each -> each.membership().electorate().isOnly(self));
    }

    /** Returns whether every group that was declared at startup has a leader. */
    boolean allLed() {
        return staticGroups.get().stream().allMatch(each -> each.leader() != 0);
    }

    boolean leaderless() {
        return groups.get().stream().allMatch(each -> each.leader() == 0);
    }

    /** Returns this view without the groups that have no leader. */
    LoggedMembership withLeaders() {
        return new LoggedMembership(
                () -> groups.get().stream().filter(each -> each.leader() != 0).toList(), staticGroups, unplaced);
    }

    /**
     * Returns the highest voter count among the groups that are replicated on all nodes. Returns 0 unless the node
     * {@code self} is a voter in every one of these groups.
     */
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
     * Returns whether every group that lists a node has committed {@code directoryId} as the id of the node's data
     * directory. Returns false if no group lists the node.
     *
     * <p>Also returns false while a joint configuration demotes the node from voter. The node still counts as a voter
     * of the old configuration, but it held that vote with its previous data directory.
     */
    boolean confirmsDirectory(long key, long directoryId) {
        boolean found = false;
        for (Status each : groups.get()) {
            if (each.membership().member(key) != null) {
                Membership.Member member = isVoter(each, key)
                        ? each.membership().member(key)
                        : each.committed().member(key);
                if (member == null
                        || (member.outgoing() && member.standing() != Standing.VOTER)
                        || MemberInfo.of(member).directoryId() != directoryId) {
                    return false;
                }
                found = true;
            }
        }
        return found;
    }

    /**
     * Returns whether the group's newest configuration lists the node as a voter and records the id of its data
     * directory.
     *
     * <p>A node is promoted only after the entry that added it as a learner has been committed. A result of true
     * therefore proves that this entry is committed, even just after a restart, when the local commit index is still
     * behind.
     */
    private static boolean isVoter(Status group, long key) {
        Membership.Member member = group.membership().member(key);
        return member != null
                && member.standing() == Standing.VOTER
                && MemberInfo.of(member).directoryId() != 0;
    }

    /**
     * Returns whether the node has been admitted as a learner with the data directory id {@code directoryId}. Every
     * group that lists the node must list it in this way, and no joint configuration may still count the node among the
     * old voters.
     *
     * <p>Uncommitted configurations count too. That is safe because a leader first commits the node's demotion from
     * voter, and only then appends the configuration with the new directory id.
     */
    boolean admittedAsLearner(long key, long directoryId) {
        return knowsAllStaticGroups()
                && !isMissingFromStaticGroup(key)
                && groups.get().stream()
                        .map(each -> each.membership().member(key))
                        .allMatch(member -> member == null
                                || (member.standing() == Standing.LEARNER
                                        && !member.outgoing()
                                        && MemberInfo.of(member).directoryId() == directoryId));
    }

    /**
     * Returns whether any group's committed configuration lists the node {@code key} with the data directory id {@code
     * directoryId}.
     */
    boolean anyGroupRecords(long key, long directoryId) {
        return groups.get().stream()
                .map(each -> each.committed().member(key))
                .anyMatch(member -> member != null && MemberInfo.of(member).directoryId() == directoryId);
    }

    /**
     * Returns whether any group's configuration lists the node {@code key} with a data directory id other than {@code
     * directoryId}.
     */
    boolean recordsOtherDirectory(long key, long directoryId) {
        return groups.get().stream()
                .map(each -> each.membership().member(key))
                .anyMatch(member -> member != null
                        && MemberInfo.of(member).directoryId() != 0
                        && MemberInfo.of(member).directoryId() != directoryId);
    }

    /**
     * Returns a number that tells how recent this node's view of the membership is. The number is the sum of the log
     * indexes of the committed configurations, over the groups that are declared at startup and list the node {@code
     * key}. Of two nodes, the node with the higher sum has the newer view.
     */
    long membershipVersion(long key) {
        return staticGroups.get().stream()
                .filter(each -> each.membership().member(key) != null)
                .mapToLong(each -> Math.max(
                        Math.min(each.membershipIndex(), each.commit()),
                        isVoter(each, key) ? each.membershipIndex() - 1 : 0))
                .sum();
    }
}
