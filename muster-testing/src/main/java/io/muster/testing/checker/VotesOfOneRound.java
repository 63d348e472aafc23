package io.muster.testing.checker;

import io.muster.raft.HardState;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.raft.quorum.Electorate;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Checks E3: replies to votes and pre-votes count only for the round, term and role that requested them. A campaign
 * must follow a pre-vote round granted by a majority. A leader must have its own durable vote and a majority in the
 * round of its campaign. A reply must not change the role of a node that is not a candidate.
 */
final class VotesOfOneRound extends Checker {
    /** One round of a candidate's vote or pre-vote requests, and the voters that granted those requests. */
    private static final class Round {
        private long term;
        private long number = -1;
        private final TreeSet<Long> granted = new TreeSet<>();

        void ask(long newTerm, long newNumber) {
            if (newTerm != term || newNumber != number) {
                term = newTerm;
                number = newNumber;
                granted.clear();
            }
        }

        void grant(long from, long round) {
            if (round == number) {
                granted.add(from);
            }
        }

        boolean won(Electorate electorate, long self) {
            return electorate.decidedBy(voter -> voter == self || granted.contains(voter));
        }

        @Override
        public String toString() {
            return "round " + number + " of term " + term + " was granted by " + granted;
        }
    }

    private record Candidacy(Round pre, Round real) {}

    private final Map<Long, Candidacy> candidates = new HashMap<>();

    @Override
    public String id() {
        return "E3";
    }

    @Override
    public void started(NodeView node) {
        candidates.put(node.key(), new Candidacy(new Round(), new Round()));
    }

    private Candidacy of(NodeView node) {
        return candidates.computeIfAbsent(node.key(), _ -> new Candidacy(new Round(), new Round()));
    }

    @Override
    @Only(Message.Vote.class)
    public void sending(NodeView node, Message message) {
        if (message instanceof Message.Vote vote) {
            (vote.pre() ? of(node).pre : of(node).real).ask(vote.term(), vote.round());
        }
    }

    @Override
    @Only(Message.VoteReply.class)
    public void receiving(NodeView node, Message message) {
        if (message instanceof Message.VoteReply reply && reply.granted()) {
            if (reply.pre()) {
                of(node).pre.grant(reply.from(), reply.round());
            } else if (reply.term() == of(node).real.term) {
                of(node).real.grant(reply.from(), reply.round());
            }
        }
    }

    @Override
    public void turned(NodeView node) {
        Status before = node.before();
        Status after = node.status();
        if (node.given() instanceof Input.Received(Message.VoteReply reply)
                && before.role() != Role.CANDIDATE
                && reply.term() <= before.term()) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " is not a candidate but went from " + before + " to " + after + " in response to "
                            + reply);
        }
        if (after.term() != before.term() && node.journal().issuedState().votedFor() == node.key()) {
            campaigned(node);
        }
        if (after.role() == Role.LEADER && (before.role() != Role.LEADER || before.term() != after.term())) {
            elected(node);
        }
    }

    private void campaigned(NodeView node) {
        Round round = of(node).pre;
        // A leadership transfer skips the pre-vote.
        boolean asked = node.given() instanceof Input.Received(Message.TimeoutNow now);
        if (!asked && !round.won(node.before().membership().electorate(), node.key())) {
            throw new InvariantViolation(
                    id(), node.name() + " campaigns for term " + node.status().term() + ", but its pre-vote " + round);
        }
        round.granted.clear();
    }

    private void elected(NodeView node) {
        Round round = of(node).real;
        Electorate electorate = node.before().membership().electorate();
        HardState disk = node.journal().durableState();
        long term = node.status().term();
        boolean own = disk.term() == term && disk.votedFor() == node.key();
        boolean alone = electorate.decidedBy(voter -> voter == node.key());
        boolean others = alone || (round.term == term && round.won(electorate, node.key()));
        if (!own || !others) {
            throw new InvariantViolation(
                    id(), node.name() + " leads term " + term + ", but its disk holds " + disk + " and its " + round);
        }
    }
}
