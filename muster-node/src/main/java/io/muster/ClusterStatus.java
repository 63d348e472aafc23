package io.muster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of one group on one node at one moment. All values are local; no other node is contacted.
 *
 * @param nodeId id of this node
 * @param clusterName name of the cluster
 * @param group name of the group
 * @param phase the life-cycle phase of this node
 * @param role {@code LEADER}, {@code FOLLOWER}, {@code CANDIDATE}, {@code LEARNER} or {@code WITNESS};
 *     {@code REMOTE} for a shard that is placed on other nodes, whose leader and members are then those last reported
 * @param term current term, 0 before the first election
 * @param leaderId the leader of the current term, or null if unknown
 * @param members the current configuration, ordered by id
 * @param commitIndex highest index known to be committed
 * @param appliedIndex highest index applied to the state; on a witness, which has no state, the highest local committed
 *     index
 * @param durableIndex highest index that is durable on this node
 * @param lastIndex highest index in the log of this node
 * @param snapshotIndex index of the last snapshot, 0 if there is none
 * @param digest fingerprint of the applied state, equal on all replicas with the same {@code appliedIndex}. If entries
 *     were applied since the last request, computing it reads the whole state and blocks writes. 0 on a witness and in
 *     a {@linkplain MusterNode#glance(String) glance}
 * @param quorumContactMillis age of the latest evidence that a leader has a quorum: the last confirmed quorum contact
 *     on the leader, the last message from the leader elsewhere; -1 if there is none
 * @param lagMillis how long the applied index has been behind the leader's commit index; 0 if caught up
 * @param loopAgeMillis time since the last iteration of the event loop
 * @param logAgeMillis time since the last iteration of the log thread; 0 while it is idle
 * @param applierAgeMillis time since the applier last made progress applying commands or reading or writing a snapshot;
 *     0 while it is idle
 * @param reason why this node is not ready according to {@code muster.health.readiness}, starting with an error code;
 *     null if it is ready
 * @param failure why the event loop, the log or the applier has stopped permanently; null while all three run
 * @param warning conditions that need an operator's attention although the node works, each starting with an error
 *     code: the cluster was recovered from a single node, part of the log is damaged, or the disk is nearly full; null
 *     if there are none
 */
public record ClusterStatus(
        String nodeId,
        String clusterName,
        String group,
        Phase phase,
        String role,
        long term,
        @Nullable String leaderId,
        List<Member> members,
        long commitIndex,
        long appliedIndex,
        long durableIndex,
        long lastIndex,
        long snapshotIndex,
        long digest,
        long quorumContactMillis,
        long lagMillis,
        long loopAgeMillis,
        long logAgeMillis,
        long applierAgeMillis,
        @Nullable String reason,
        @Nullable String failure,
        @Nullable String warning) {

    /** The life-cycle phases of a node, in order. */
    public enum Phase {
        /** The node is opening its data directory, log and port. */
        STARTING,
        /** The node is replaying its log up to the last known commit index. */
        RECOVERING,
        /** The node is participating in the cluster. */
        RUNNING,
        /** The node rejects new calls, transfers leadership and drains calls in flight. */
        STOPPING,
        /** The node has shut down gracefully. */
        STOPPED,
        /** The node has stopped participating after a failure from which it cannot safely continue. */
        HALTED
    }

    /** Creates an instance with an unmodifiable copy of {@code members}. */
    public ClusterStatus {
        members = List.copyOf(members);
    }

    /**
     * Returns whether this node is in the leader role. It may not yet know that another leader has been elected, so
     * base decisions on {@link MusterNode#isLeader()} instead.
     *
     * @return true if the role is leader
     */
    public boolean inLeaderRole() {
        return role.equals("LEADER");
    }

    /** {@return whether this node reaches no majority of the group's voters, so that its view may be out of date} */
    public boolean inMinority() {
        return members.stream().anyMatch(Member::voter) && votersBeyondMajority() < 0;
    }

    /**
     * Returns how many more voters can fail before the group loses its quorum, as far as this node reaches them. A
     * voter that is {@linkplain Member.State#LAGGING lagging} does not count, nor does this node after five seconds of
     * lag. While a voter is {@linkplain Member#STANDBY_LABEL on standby}, one that can apply writes must remain too.
     *
     * @return the voters that count, beyond a majority; 0 also if there is no majority
     */
    public int failuresTolerated() {
        List<Member> voters = members.stream().filter(Member::voter).toList();
        List<Member> sound = voters.stream()
                .filter(voter -> voter.state() == Member.State.SYNCED
                        || (voter.state() == Member.State.SELF && lagMillis <= 5_000))
                .toList();
        int spare = sound.size() - (voters.size() / 2 + 1);
        if (voters.stream().anyMatch(voter -> voter.hasLabel(Member.STANDBY_LABEL))) {
            long applying = sound.stream()
                    .filter(voter -> voter.role() != Member.Role.WITNESS && !voter.hasLabel(Member.STANDBY_LABEL))
                    .count();
            spare = Math.min(spare, (int) applying - 1);
        }
        return Math.max(0, spare);
    }

    private int votersBeyondMajority() {
        List<Member> voters = members.stream().filter(Member::voter).toList();
        long reached = voters.stream()
                .filter(voter -> voter.state() != Member.State.UNREACHABLE && voter.state() != Member.State.UNKNOWN)
                .count();
        return (int) reached - (voters.size() / 2 + 1);
    }

    /**
     * Returns whether this node is ready according to {@code muster.health.readiness}.
     *
     * @return true if {@link #reason()} is null
     */
    public boolean ready() {
        return reason == null;
    }
}
