package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks E6: a repeated vote request from the same candidate in the same term gets the same answer. A voter that has
 * not voted and refuses only because of its log is exempt, since a leader may still change that log.
 */
final class SameAnswer extends Checker {
    // The first reply to each vote request, by voter and then by a hash of candidate, term and round.
    private final Map<Long, Recent<Message.VoteReply>> answers = new HashMap<>();

    @Override
    public String id() {
        return "E6";
    }

    @Override
    @Only(Message.VoteReply.class)
    public void sending(NodeView node, Message message) {
        if (!(message instanceof Message.VoteReply reply)
                || reply.pre()
                || (!reply.granted() && node.journal().issuedState().votedFor() == 0)) {
            return;
        }
        long question = (reply.to() * 31 + reply.term()) * 31 ^ reply.round();
        Message.VoteReply first =
                answers.computeIfAbsent(node.key(), _ -> new Recent<>()).putIfAbsent(question, reply);
        if (first != null && first.granted() != reply.granted()) {
            throw new InvariantViolation(id(), node.name() + " answers " + reply + " after " + first);
        }
    }
}
