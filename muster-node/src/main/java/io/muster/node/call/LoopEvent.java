package io.muster.node.call;

import io.muster.raft.Entry;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import java.util.List;

/** A message from another thread of the node to the event loop. */
public sealed interface LoopEvent {
    /** Returns the id of the group. */
    int group();

    /** Tells the event loop that a group's writes to the log are durable, up to the write numbered {@code sequence}. */
    record Persisted(int group, long sequence) implements LoopEvent {}

    /** Hands the event loop entries that were read from the stored log. */
    record Fetched(int group, long reader, List<Entry> entries) implements LoopEvent {}

    /**
     * Tells the event loop that the state machine has applied a batch of entries. Carries the results of the writes
     * that the loop must still answer.
     */
    record Applied(int group, long index, List<AppliedCall> settled) implements LoopEvent {}

    /**
     * Asks the leader to send its commit index to the followers promptly. The leader has applied an entry, and a caller
     * on a follower is waiting for the follower to apply the same entry.
     */
    record CommitAwaited(int group) implements LoopEvent {}

    /** Reports that a snapshot of the local state is durable. */
    record SnapshotTaken(int group, SnapshotMark mark, long retain) implements LoopEvent {}

    /** Reports that a snapshot downloaded from another node is durable. */
    record SnapshotFetched(int group, SnapshotMark mark) implements LoopEvent {}

    /** Asks the event loop to send a peer a message that is used to check whether the replicas' states differ. */
    record ToPeer(int group, long peer, Payload payload) implements LoopEvent {}
}
