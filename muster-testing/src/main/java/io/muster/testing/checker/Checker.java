package io.muster.testing.checker;

import io.muster.Consistency;
import io.muster.raft.Entry;
import io.muster.raft.Input;
import io.muster.raft.Message;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;
import java.util.Set;

/**
 * An invariant on replicas. It is notified of events and throws {@link io.muster.raft.InvariantViolation} when it is
 * violated. The input, writes and result of a step are reported together, with no event of another node in between.
 * This is a class because each write causes hundreds of megamorphic calls, which cost more through an interface.
 */
public abstract class Checker implements Invariant {
    Checker() {}

    /**
     * A node was started; its status and journal are those that recovery found.
     *
     * @param node who
     */
    public void started(NodeView node) {}

    /**
     * A replica is about to take a step; its status is still the one before.
     *
     * @param node who
     * @param input what it is given
     */
    public void stepping(NodeView node, Input input) {}

    /**
     * That input is a message.
     *
     * @param node receiver
     * @param message the message
     */
    public void receiving(NodeView node, Message message) {}

    /**
     * A replica asked for a write that is not yet in its journal.
     *
     * @param node who
     * @param write the write
     */
    public void writing(NodeView node, Write write) {}

    /**
     * A replica has taken a step; its writes are in the journal, its messages have not left yet.
     *
     * @param node who
     */
    public void stepped(NodeView node) {}

    /**
     * That step has asked for writes. Told after {@link #stepped}, as are the next ones.
     *
     * @param node who
     */
    public void wrote(NodeView node) {}

    /**
     * That step has changed the role or the term of the replica.
     *
     * @param node who
     */
    public void turned(NodeView node) {}

    /**
     * That step has moved the commit index of the replica.
     *
     * @param node who
     */
    public void committed(NodeView node) {}

    /**
     * That step has left the replica leading.
     *
     * @param leader who
     */
    public void leading(NodeView leader) {}

    /**
     * A message leaves.
     *
     * @param node sender
     * @param message the message
     */
    public void sending(NodeView node, Message message) {}

    /**
     * More of a journal became durable.
     *
     * @param node whose
     */
    public void forced(NodeView node) {}

    /**
     * The state machine of a node applies an entry.
     *
     * @param node who
     * @param entry the entry
     */
    public void applying(NodeView node, Entry entry) {}

    /**
     * The state machine of a node is replaced by a snapshot.
     *
     * @param node who
     * @param mark what the snapshot stands for
     */
    public void restoring(NodeView node, SnapshotMark mark) {}

    /**
     * The state machine of a node has carried a command out.
     *
     * @param node who
     * @param index position of its entry
     * @param digest of the state afterwards
     */
    public void executed(NodeView node, long index, long digest) {}

    /**
     * A read of a node has got its index.
     *
     * @param node who asked
     * @param read id of the question
     * @param index what the read has to wait for
     */
    public void answering(NodeView node, long read, long index) {}

    /**
     * A node lets linearizable reads run.
     *
     * @param node who
     * @param index the index that they had to wait for
     * @param applied what its state has applied
     */
    public void reading(NodeView node, long index, long applied) {}

    /**
     * A caller gets an answer for which nobody was asked: by a lease, by an earlier answer of the quorum, or because
     * its session has seen no more.
     *
     * @param node who answers
     * @param level how fresh the answer has to be
     */
    public void known(NodeView node, Consistency level) {}

    /**
     * Nobody has wanted anything for a while, and nothing was broken meanwhile.
     *
     * @param node one of those that work
     * @param working keys of all of them
     */
    public void resting(NodeView node, Set<Long> working) {}
}
