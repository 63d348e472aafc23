package io.muster.testing.checker;

import io.muster.raft.HardState;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;

/**
 * Checks E1: requesting or granting a pre-vote changes neither term nor vote, and a higher term in a rejection is
 * adopted. A sole voter needs no replies and campaigns in the same step.
 */
final class PreVoteHarmless extends Checker {
    @Override
    public String id() {
        return "E1";
    }

    @Override
    @Only(Write.SaveHardState.class)
    public void writing(NodeView node, Write write) {
        Input given = node.given();
        if (given == null || !(write instanceof Write.SaveHardState save)) {
            return;
        }
        HardState before = node.journal().issuedState();
        HardState after = save.state();
        if (after.term() == before.term() && after.votedFor() == before.votedFor()) {
            return;
        }
        // A start or a fetched snapshot may reveal a later term, which is then saved.
        long known = given instanceof Input.SnapshotFetched(SnapshotMark mark)
                ? mark.last().term()
                : node.status().term();
        boolean found = before.term() < after.term() && after.term() == known && after.votedFor() == 0;
        if (found) {
            return;
        }
        boolean alone = node.status().membership().electorate().decidedBy(voter -> voter == node.key());
        boolean asked = given instanceof Input.Received(Message.Vote vote) && vote.pre();
        if (asked || !(given instanceof Input.Received || alone)) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " goes from " + before + " to " + after + " without a reply, in response to "
                            + given);
        }
    }

    @Override
    @Only(Message.VoteReply.class)
    public void stepped(NodeView node) {
        HardState state = node.journal().issuedState();
        if (node.given() instanceof Input.Received(Message.VoteReply reply)
                && reply.pre()
                && !reply.granted()
                && state.term() < reply.term()) {
            throw new InvariantViolation(id(), node.name() + " stays at " + state + " after " + reply);
        }
    }
}
