package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.node.storage.Generation;
import io.muster.raft.Message;
import io.muster.raft.Status;
import java.util.function.Supplier;

/**
 * Drops, in one group, the Raft messages of another {@link Generation}. Only an empty replica enters a later one.
 *
 * <p>An empty replica also ignores a candidate that has only the first entry. Such a group has not had a leader, and
 * must get one only from the voters that have written that entry themselves.
 */
@ConfinedTo("loop")
public final class GenerationFence {
    private final Supplier<Status> status;
    private long later;

    GenerationFence(Supplier<Status> status) {
        this.status = status;
    }

    /** Returns whether the replica, which is in the term {@code own}, may process a message. */
    boolean accepts(Message message, long own) {
        return switch (message) {
            case Message.Append _, Message.Heartbeat _, Message.SnapshotOffer _ -> acceptsLeader(message.term(), own);
            case Message.Vote vote
            when Generation.isEstablished(vote.last().index()) -> acceptsLeader(vote.term(), own);
            case Message.Vote vote ->
                Generation.compare(vote.term(), own) == 0 && status.get().last() > 0;
            // A pre-vote does not change the term of the node that grants it.
            case Message.VoteReply reply when reply.pre() && reply.granted() -> true;
            default -> Generation.compare(message.term(), own) == 0;
        };
    }

    /** Returns whether the replica, which is in the term {@code own}, may follow the leader of a term. */
    boolean acceptsLeader(long term, long own) {
        int order = Generation.compare(term, own);
        if (order > 0 && status.get().last() > 0) {
            later = term;
            return false;
        }
        return order >= 0;
    }

    /** Returns a term in which a later generation has had a leader, or 0 if none has appeared since the last call. */
    public long takeLater() {
        long term = later;
        later = 0;
        return term;
    }
}
