package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Role;
import java.util.HashMap;
import java.util.Map;

/** Checks RD5: a follower read uses an index from a leader whose term is at least the follower's. */
final class FollowerReadFromLeader extends Checker {
    private final Map<Long, Long> leaderOf = new HashMap<>();

    @Override
    public String id() {
        return "RD5";
    }

    @Override
    public void turned(NodeView node) {
        if (node.status().role() == Role.LEADER && node.before().role() != Role.LEADER) {
            leaderOf.put(node.status().term(), node.key());
        }
    }

    @Override
    public void answering(NodeView node, long read, long index) {
        if (node.status().role() == Role.LEADER) {
            return;
        }
        boolean told = node.given() instanceof Input.Received(Message.ReadIndexReply reply)
                && reply.granted()
                && reply.read() == read
                && reply.index() <= index
                && reply.term() >= node.before().term()
                && leaderOf.getOrDefault(reply.term(), 0L) == reply.from();
        if (!told) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " follows in term " + node.before().term() + " and takes index " + index
                            + " for read " + read + " from " + node.given());
        }
    }
}
