package io.muster.raft;

import java.util.List;

/**
 * A point-in-time view of a replica's state.
 *
 * @param role current role
 * @param term current term
 * @param leader node key of the leader, 0 if unknown
 * @param commit highest index known to be committed
 * @param applied highest index that the state machine has reported as applied
 * @param durable highest index that is durable here
 * @param last last index of the log
 * @param leaderCommit highest commit index announced by the leader of this term; on the leader, its own
 * @param quorumContact tick of the last evidence that the leader reaches a majority: the leader's own count, or on a
 *     follower the last message from the leader; negative if there was none; a future tick while the group is
 *     quiescent, since its nodes are in contact
 * @param membership the newest configuration in the log, committed or not
 * @param membershipIndex index of that configuration, 0 if it never was an entry
 * @param committed the newest configuration known to be committed
 * @param snapshot index of the last entry that the newest durable snapshot covers, 0 if there is none
 * @param successor node key of the target of a leadership transfer, 0 if there is none; the leader accepts no writes
 *     during a transfer
 * @param backlog work that this replica has started and not finished
 * @param peers the leader's view of the other members; empty on other roles
 */
public record Status(
        Role role,
        long term,
        long leader,
        long commit,
        long applied,
        long durable,
        long last,
        long leaderCommit,
        long quorumContact,
        Membership membership,
        long membershipIndex,
        Membership committed,
        long snapshot,
        long successor,
        Backlog backlog,
        List<PeerStatus> peers) {
    public Status {
        peers = List.copyOf(peers);
    }

    /**
     * A leader's view of one peer.
     *
     * @param peer node key
     * @param match highest index known to be durable there
     * @param next index of the next entry to send, above {@code match}
     * @param contact tick of its last message in this term, negative if none
     * @param inflight bytes of entries that were sent there and not acknowledged
     * @param restoring whether it responds, was offered a snapshot, and has the later entries kept for it
     */
    public record PeerStatus(long peer, long match, long next, long contact, long inflight, boolean restoring) {}

    /**
     * The unfinished work of a replica. The values are never negative, and all are 0 when the group is idle (invariant
     * S22).
     *
     * @param uncommitted bytes that a leader has appended and not committed
     * @param reads reads that wait for a confirmation by the quorum
     * @param held outgoing messages that wait for a storage write to become durable
     * @param writes writes that storage has not reported as durable
     * @param applying bytes that the state machine was given and has not reported as applied
     */
    public record Backlog(long uncommitted, int reads, int held, int writes, long applying) {
        /** The backlog of a replica that has no pending work, with all counts zero. */
        public static final Backlog NONE = new Backlog(0, 0, 0, 0, 0);
    }
}
