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

    /** Called after a node has started and recovered its state from disk. */
    public void started(NodeView node) {}

    /** Called before a replica handles an input. */
    public void stepping(NodeView node, Input input) {}

    /** Called before a replica handles a message. */
    public void receiving(NodeView node, Message message) {}

    /** Called when a replica issues a storage write, before {@link NodeView#journal} records the write. */
    public void writing(NodeView node, Write write) {}

    /**
     * Called after a replica has handled an input. {@link NodeView#journal} already shows the resulting storage writes,
     * but the resulting messages are not sent yet.
     */
    public void stepped(NodeView node) {}

    /** Called when handling an input has made the replica issue storage writes. The call follows {@link #stepped}. */
    public void wrote(NodeView node) {}

    /** Called when handling an input has changed the node's Raft role or term. The call follows {@link #stepped}. */
    public void turned(NodeView node) {}

    /** Called after {@link #stepped} if the commit index changed. */
    public void committed(NodeView node) {}

    /** Called after {@link #stepped} if the replica is the leader. */
    public void leading(NodeView leader) {}

    /** Called when a node sends a message. */
    public void sending(NodeView node, Message message) {}

    /** Called after an fsync of the node's log. */
    public void forced(NodeView node) {}

    /** Called when a node applies an entry. */
    public void applying(NodeView node, Entry entry) {}

    /** Called when a node restores its state machine from a snapshot. */
    public void restoring(NodeView node, SnapshotMark mark) {}

    /** Called after a command was applied, with the digest of the resulting state. */
    public void executed(NodeView node, long index, long digest) {}

    /**
     * Called when a node learns the log index that it must apply before it serves the linearizable read with the id
     * {@code read}.
     */
    public void answering(NodeView node, long read, long index) {}

    /** Called when a node runs linearizable reads, with their read index and its applied index. */
    public void reading(NodeView node, long index, long applied) {}

    /**
     * Called when a node serves a read without first confirming the commit index with other nodes. Depending on {@code
     * level}, the node relies on a leader lease, on a recent confirmation, or on the highest log index that the client
     * has already seen.
     */
    public void known(NodeView node, Consistency level) {}

    /**
     * Called for each running, connected node after the cluster has had no client requests and no injected faults for a
     * while.
     *
     * @param working the keys of all nodes that are running and connected
     */
    public void resting(NodeView node, Set<Long> working) {}
}
