package io.muster.raft;

import java.util.List;

/**
 * A message between replicas of one group. Every message carries its group, sender, receiver and the sender's term. The
 * transport verifies the cluster, sender and incarnation before a message reaches the replica.
 */
public sealed interface Message {
    /**
     * Returns the group that this message belongs to.
     *
     * @return the group id
     */
    int group();

    /**
     * Returns the sender.
     *
     * @return node key
     */
    long from();

    /**
     * Returns the receiver.
     *
     * @return node key
     */
    long to();

    /**
     * Returns the sender's term at the time of sending.
     *
     * @return the term
     */
    long term();

    /**
     * Raft's AppendEntries request (Raft thesis, section 3.5). A request without entries only asks whether the
     * follower's log contains {@code prev}.
     *
     * @param request id that the reply echoes, never reused by this leader
     * @param prev index and term of the log entry that precedes {@code entries}
     * @param commit commit index of the leader
     * @param entries consecutive entries, starting at {@code prev.index() + 1}
     */
    record Append(
            int group, long from, long to, long term, long request, EntryId prev, long commit, List<Entry> entries)
            implements Message {
        /** Makes an immutable copy of {@code entries}. */
        public Append {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Reply to {@link Append}: the entries are durable on the follower, or do not match its log.
     *
     * @param request id of the answered request
     * @param accepted whether the follower's log contains the request's {@code prev} entry
     * @param match if accepted, the highest index that is durable and equal to the leader's log; otherwise the rejected
     *     {@code prev} index, or 0 if the reply only reports a newer term
     * @param hint if rejected, the follower's last entry that can still match the leader's log, which is the last one
     *     whose index and term do not exceed those of {@code prev}
     */
    record AppendReply(
            int group, long from, long to, long term, long request, boolean accepted, long match, EntryId hint)
            implements Message {}

    /**
     * Requests a vote or a pre-vote (Raft thesis, section 9.6).
     *
     * @param pre true for a pre-vote: {@code term} is then the sender's current term, and the election would be for the
     *     next term
     * @param round number of this round of requests, which the reply echoes
     * @param last last entry of the sender's log
     * @param asked whether the leader requested this election to transfer its leadership; if so, voters may vote even
     *     while they are in contact with that leader
     */
    record Vote(int group, long from, long to, long term, boolean pre, long round, EntryId last, boolean asked)
            implements Message {}

    /**
     * Reply to {@link Vote}.
     *
     * @param pre copied from the request
     * @param round copied from the request
     * @param granted whether the vote is, or would be, granted
     */
    record VoteReply(int group, long from, long to, long term, boolean pre, long round, boolean granted)
            implements Message {}

    /**
     * A heartbeat that confirms the sender's leadership, or only announces the commit index.
     *
     * @param round number of the confirmation round, increasing and never reused in a term; {@link #NO_ROUND} requests
     *     no reply
     * @param commit commit index of the leader, never above what this follower has acknowledged
     * @param sent last index that the leader has sent to this follower
     * @param binding whether the receiver must withhold its vote for a fixed time, because the leader bases a lease on
     *     it
     * @param resting whether the leader proposes to stop heartbeats while the group is idle
     */
    record Heartbeat(
            int group,
            long from,
            long to,
            long term,
            long round,
            long commit,
            long sent,
            boolean binding,
            boolean resting)
            implements Message {
        /**
         * The round number of a heartbeat that only announces the commit index and needs no reply. Versions of Muster
         * without this constant reply anyway, and the leader ignores those replies.
         */
        public static final long NO_ROUND = 0;
    }

    /**
     * Reply to {@link Heartbeat}. A higher term makes the old leader step down.
     *
     * @param round copied from the heartbeat; 0 if the reply only reports a newer term, or asks a leader of the same
     *     term to resume heartbeats
     * @param sent the last log index that the leader has sent to this follower, copied from the heartbeat
     * @param verified highest index that the follower has received and found equal to the leader's log, durable or not;
     *     a value below {@code sent} tells the leader that a message was lost
     * @param resting whether the follower agrees that heartbeats stop while the group is idle
     */
    record HeartbeatReply(
            int group, long from, long to, long term, long round, long sent, long verified, boolean resting)
            implements Message {
        /**
         * Creates an ordinary heartbeat reply, with {@code resting} set to false. A follower sets that flag only to
         * agree that the leader may suspend heartbeats while the group is idle.
         */
        public HeartbeatReply(int group, long from, long to, long term, long round, long sent, long verified) {
            this(group, from, to, term, round, sent, verified, false);
        }
    }

    /**
     * Offers a snapshot to a follower whose next entries have been compacted from the leader's log. The receiver
     * fetches the snapshot if it needs it. It sends an {@link AppendReply} once it holds everything up to the end of
     * the snapshot.
     *
     * @param request id that the reply echoes
     * @param mark last entry and membership of the snapshot
     */
    record SnapshotOffer(int group, long from, long to, long term, long request, SnapshotMark mark)
            implements Message {}

    /**
     * Tells the target of a leadership transfer to campaign immediately (Raft thesis, section 3.10).
     *
     * @param last last entry of the leader's log, which the receiver holds durably
     */
    record TimeoutNow(int group, long from, long to, long term, EntryId last) implements Message {}

    /**
     * A follower's request for a read index (Raft thesis, section 6.4).
     *
     * @param read id of the read, never reused by the asking node
     * @param lease whether the leader may answer from its lease instead of running a confirmation round
     */
    record ReadIndex(int group, long from, long to, long term, long read, boolean lease) implements Message {}

    /**
     * Reply to {@link ReadIndex}.
     *
     * @param read copied from the request
     * @param granted false if the replying node is not the leader or cannot confirm its leadership
     * @param index the read sees everything up to this index, 0 if refused
     */
    record ReadIndexReply(int group, long from, long to, long term, long read, boolean granted, long index)
            implements Message {}
}
