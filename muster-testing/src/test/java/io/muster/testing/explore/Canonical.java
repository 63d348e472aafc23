package io.muster.testing.explore;

import io.muster.raft.EntryId;
import io.muster.raft.Message;
import io.muster.raft.Role;
import org.jspecify.annotations.Nullable;

/** Normalizes equivalent messages by replacing round and request numbers with canonical values. */
final class Canonical {
    private Canonical() {}

    /** Returns the canonical form of a message, or null if it can be dropped. */
    static @Nullable Message of(Message message) {
        if (saysNothing(message)) {
            return null;
        }
        if (teaches(message)) {
            return new Message.HeartbeatReply(message.group(), message.from(), message.to(), message.term(), 0, 0, 0);
        }
        if (message instanceof Message.Vote vote) {
            return new Message.Vote(
                    vote.group(), vote.from(), vote.to(), vote.term(), vote.pre(), vote.term(), vote.last(), false);
        }
        if (message instanceof Message.Heartbeat beat) {
            return new Message.Heartbeat(
                    beat.group(), beat.from(), beat.to(), beat.term(), 1, beat.commit(), 0, false, false);
        }
        if (message instanceof Message.Append append) {
            EntryId prev = append.prev();
            return new Message.Append(
                    append.group(),
                    append.from(),
                    append.to(),
                    append.term(),
                    prev.index() << 8 | append.entries().size(),
                    prev,
                    append.commit(),
                    append.entries());
        }
        return message;
    }

    /** Returns whether a message only reports a term. The round of a refused vote holds the requested term. */
    static boolean teaches(Message message) {
        return switch (message) {
            case Message.AppendReply reply -> !reply.accepted() && reply.match() == 0;
            case Message.HeartbeatReply reply -> reply.round() == 0;
            case Message.VoteReply reply -> !reply.granted() && reply.term() != reply.round();
            case Message.Append m -> false;
            case Message.Heartbeat m -> false;
            case Message.Vote m -> false;
            case Message.ReadIndex m -> false;
            case Message.SnapshotOffer m -> false;
            case Message.TimeoutNow m -> false;
            case Message.ReadIndexReply m -> false;
        };
    }

    /**
     * Returns whether a message can be dropped without losing reachable states. A vote refused in its own term only
     * prevents a later grant from counting. A heartbeat reply only causes resends, confirms reads and prevents a
     * step-down; the search has no reads, and leaders step down only by explicit moves.
     */
    static boolean saysNothing(Message message) {
        return (message instanceof Message.VoteReply reply && !reply.granted() && reply.term() == reply.round())
                || (message instanceof Message.HeartbeatReply answer && answer.round() > 0);
    }

    /**
     * Returns whether a message is permanently obsolete for its receiver. A durable term never decreases, and a node
     * that is neither candidate nor leader in that term never will be.
     */
    static boolean isOver(Message message, LocalState receiver) {
        if (message.term() > receiver.durableTerm) {
            return false;
        }
        boolean earlier = message.term() < receiver.durableTerm;
        return switch (message) {
            case Message.AppendReply reply -> earlier || receiver.role != Role.LEADER;
            case Message.HeartbeatReply reply -> earlier || reply.round() == 0 || receiver.role != Role.LEADER;
            case Message.VoteReply reply -> earlier || receiver.role != Role.CANDIDATE;
            case Message.Vote vote -> !earlier && receiver.durableVote != 0 && receiver.durableVote != vote.from();
            case Message.Append m -> false;
            case Message.Heartbeat m -> false;
            case Message.ReadIndex m -> false;
            case Message.SnapshotOffer m -> false;
            case Message.TimeoutNow m -> false;
            case Message.ReadIndexReply m -> false;
        };
    }
}
