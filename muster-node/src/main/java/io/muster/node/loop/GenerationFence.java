package io.muster.node.loop;

import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.node.storage.Generation;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Message;
import io.muster.raft.Status;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Drops, in one group, the Raft messages of another {@link Generation}, and decides when this replica must give way.
 *
 * <p>A replica is in one generation at a time, so only one generation can have a majority. A successor therefore gets
 * its first leader only if a majority has retired the group. A node that has merely lost or never had the log joins a
 * successor, but does not help to establish one.
 */
@ConfinedTo("loop")
public final class GenerationFence {
    /** The number of election timeouts after which a leader that still sends has shown that it has a quorum. */
    private static final int TIMEOUTS = 3;

    private final String group;
    private final long patienceNanos;
    private final Supplier<Status> status;
    private long heardTerm;
    private long heardSince;
    private long prevailing;
    private boolean warned;

    GenerationFence(String group, Duration electionTimeout, Supplier<Status> status) {
        this.group = group;
        this.patienceNanos = TIMEOUTS * electionTimeout.toNanos();
        this.status = status;
    }

    /** Returns whether the replica, which is in the term {@code own}, may process a message. */
    boolean accepts(Message message, long own, long now) {
        if (Generation.compare(message.term(), own) == 0) {
            return true;
        }
        return switch (message) {
            case Message.Append append -> acceptsLeader(append.term(), own, now);
            case Message.Heartbeat heartbeat -> acceptsLeader(heartbeat.term(), own, now);
            case Message.SnapshotOffer offer -> acceptsLeader(offer.term(), own, now);
            case Message.Vote vote -> acceptsCandidate(vote, own, now);
            // A pre-vote does not change the term of the node that grants it.
            case Message.VoteReply reply -> reply.pre() && reply.granted();
            default -> false;
        };
    }

    private boolean acceptsCandidate(Message.Vote vote, long own, long now) {
        if (vote.term() > own && Generation.isEstablished(vote.last().index())) {
            return acceptsLeader(vote.term(), own, now);
        }
        if (status.get().leader() == 0 && hasPersisted(vote.term(), now) && !warned) {
            warned = true;
            System.getLogger(NodeLogger.NAME)
                    .log(
                            Level.WARNING,
                            NodeCodes.GROUP_SUPERSEDED + " group '" + group + "' has no leader, and only some members"
                                    + " have retired it. Start the other members. If all run, retire the group on all");
        }
        return false;
    }

    /** Returns whether the replica, which is in the term {@code own}, may follow the leader of a term. */
    boolean acceptsLeader(long term, long own, long now) {
        int order = Generation.compare(term, own);
        if (order == 0) {
            return true;
        }
        boolean established = Generation.isEstablished(status.get().last());
        if (order > 0 ? established : !established && hasPersisted(term, now)) {
            prevailing = term;
        }
        return order > 0 && !established;
    }

    private boolean hasPersisted(long term, long now) {
        if (term != heardTerm) {
            heardTerm = term;
            heardSince = now;
        }
        return now - heardSince > patienceNanos;
    }

    /** Returns a term of the other generation to which this replica must give way, or 0. */
    public long takePrevailing() {
        long term = prevailing;
        prevailing = 0;
        return term;
    }
}
