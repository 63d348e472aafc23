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
 * Appends the entries that void writes, while this node leads. It needs no applier, so any leader can void.
 *
 * <p>The log must get no second entry for one write. The leader therefore accepts a proposal only from a replica that
 * has read all that earlier leaders can have committed, and all that this one has proposed.
 *
 * <p>A member that was never sent the write need not promise. The leader sends it nothing more until the entry that
 * voids the write is committed.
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

    /** Returns whether a message may go out, and records the entries in it. */
    boolean passes(Message message) {
        enter(message.term());
        return (withheld.isEmpty() || !withheld.contains(message.to())) && sent.record(message);
    }

    /** Returns whether this node is certain that a member has never had a write. */
    public boolean isUninformed(long member, EntryId write) {
        Status status = driver.status();
        return status.role() == Role.LEADER && member != self && sent.isUninformed(member, write, status.term());
    }

    /** Appends the entry of a proposal, or drops it. The proposer repeats it until the log shows the write voided. */
    public void propose(Proposal proposal) {
        // Nodes may know a configuration before the write by different indexes, those of their snapshots.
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

    /** Follows the last proposal into the log, and to its commit. Called after the waiting writes were appended. */
    void onAppended() {
        if (proposedUpTo == UNKNOWN && !driver.hasUnappendedProposals()) {
            proposedUpTo = driver.status().last();
        }
        if (!withheld.isEmpty() && driver.status().commit() >= proposedUpTo) {
            withheld = List.of();
        }
    }
}
