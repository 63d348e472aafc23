package io.muster.raft;

import java.util.List;

/** The base of the follower and the candidate, which refuse the requests that only a leader serves. */
abstract sealed class NonLeader implements RoleState permits Follower, Candidate {
    final ReplicaState state;

    NonLeader(ReplicaState state) {
        this.state = state;
    }

    /** Returns the leader that a refusal names, or 0. */
    abstract long knownLeader();

    @Override
    public final RoleState onProposed(List<Proposal> proposals) {
        for (Proposal proposal : proposals) {
            state.effects.add(new Effect.RefuseProposal(proposal.token(), new Refusal.NotLeader(knownLeader())));
        }
        return this;
    }

    @Override
    public final RoleState onMembershipAsked(long request, List<Membership.Change> changes) {
        state.effects.add(new Effect.RefuseRequest(request, new Refusal.NotLeader(knownLeader())));
        return this;
    }

    @Override
    public final RoleState onTransferAsked(long request, long target) {
        state.effects.add(new Effect.RefuseRequest(request, new Refusal.NotLeader(knownLeader())));
        return this;
    }

    @Override
    public final RoleState onReadIndex(Message.ReadIndex message) {
        state.effects.sendWhenDurable(
                new Message.ReadIndexReply(
                        message.group(), message.to(), message.from(), state.term(), message.read(), false, 0),
                state.termSequence());
        return this;
    }
}
