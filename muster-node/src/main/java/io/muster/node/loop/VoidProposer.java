package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.node.call.RemoteCall;
import io.muster.raft.EntryId;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.util.List;

/**
 * Appends the entries that void writes, while this node leads. It does not use the applier, so any leader can void a
 * write.
 *
 * <p>The log must not get two such entries for one write. The leader therefore accepts a proposal only from a replica
 * that has read every entry that earlier leaders may have committed, and every entry that this class has proposed.
 *
 * <p>The members must promise not to apply the write, except those that were never sent it. The leader sends those
 * members nothing more until the entry that voids the write is committed.
 */
@ConfinedTo("loop")
public final class VoidProposer {
    private static final long UNKNOWN = Long.MAX_VALUE;

    /**
     * A request to void a write.
     *
     * @param read the last entry that the proposer has read without finding the write voided
     * @param configuration the index of the configuration whose members have promised, or 0 if an operator has decided
     * @param excused the members that have not promised, because they were never sent the write
     */
    public record Proposal(EntryId write, Payload envelope, EntryId read, long configuration, List<Long> excused) {}

    private final GroupDriver driver;
    private final SentEntries sent;
    private final long self;

    // The term to which the following fields belong.
    private long term;

    // The index up to which the log must have been read before the next proposal.
    private long proposedUpTo;
    private List<Long> withheld = List.of();

    VoidProposer(GroupDriver driver, SentEntries sent, long self) {
        this.driver = driver;
        this.sent = sent;
        this.self = self;
    }

    private void enter(long current) {
        if (current > term) {
            term = current;

            proposedUpTo = 0;
            withheld = List.of();
        }
    }

    /** Returns whether a Raft message may be sent, and if so records its entries in {@code SentEntries}. */
    boolean passes(Message message) {
        enter(message.term());
        return (withheld.isEmpty() || !withheld.contains(message.to())) && sent.record(message);
    }

    /** Returns whether this node is the leader and is certain that a member has never received the given write. */
    public boolean isUninformed(long member, EntryId write) {
        Status status = driver.status();
        return status.role() == Role.LEADER && member != self && sent.isUninformed(member, write, status.term());
    }

    /**
     * Appends the entry that voids a write, or drops the proposal if it cannot be accepted now. The proposer repeats
     * the proposal until the log shows that the write is voided.
     */
    public void propose(Proposal proposal) {
        // Accepts any configuration index up to the write's. Nodes may know the same earlier configuration by different
        // indexes, namely those of their snapshots.
        long surveyed = Math.max(proposal.configuration, proposal.write.index());
        Status status = driver.status();

        enter(status.term());
        if (status.role() == Role.LEADER
                && proposal.read.term() == term
                && proposal.read.index() >= proposedUpTo
                && (proposal.configuration == 0 || status.membershipIndex() <= surveyed)
                && proposal.excused.stream().allMatch(member -> isUninformed(member, proposal.write))) {
            proposedUpTo = UNKNOWN;
            withheld = proposal.excused;
            driver.received(self, RemoteCall.unanswered(driver.id(), proposal.envelope.toArray()));
        }
    }

    /**
     * Records the log index of the last proposal once it is appended, and resumes sending to the excused members once
     * it is committed. Called after the waiting writes have been appended.
     */
    void onAppended() {
        if (proposedUpTo == UNKNOWN && !driver.hasUnappendedProposals()) {
            proposedUpTo = driver.status().last();
        }
        if (!withheld.isEmpty() && driver.status().commit() >= proposedUpTo) {
            withheld = List.of();
        }
    }
}
