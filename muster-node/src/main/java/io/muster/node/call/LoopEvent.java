package io.muster.node.call;

import io.muster.duty.Mailbox;
import io.muster.raft.Entry;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import java.util.List;

/** A message from another thread of the node to the event loop. */
public abstract sealed class LoopEvent extends Mailbox.Item {
    public final int group;

    private LoopEvent(int group) {
        this.group = group;
    }

    /** Tells the event loop that a group's writes to the log are durable, up to the write numbered {@code sequence}. */
    public static final class Persisted extends LoopEvent {
        public final long sequence;

        public Persisted(int group, long sequence) {
            super(group);
            this.sequence = sequence;
        }
    }

    /** Hands the event loop entries that were read from the stored log. */
    public static final class Fetched extends LoopEvent {
        public final long reader;
        public final List<Entry> entries;

        public Fetched(int group, long reader, List<Entry> entries) {
            super(group);
            this.reader = reader;
            this.entries = entries;
        }
    }

    /**
     * Tells the event loop that the state machine has applied a batch of entries. Carries the results of the writes
     * that the loop must still answer.
     */
    public static final class Applied extends LoopEvent {
        public final long index;
        public final List<AppliedCall> settled;

        public Applied(int group, long index, List<AppliedCall> settled) {
            super(group);
            this.index = index;
            this.settled = settled;
        }
    }

    /**
     * Asks the leader to send its commit index to the followers promptly. The leader has applied an entry, and a caller
     * on a follower is waiting for the follower to apply the same entry.
     */
    public static final class CommitAwaited extends LoopEvent {
        public CommitAwaited(int group) {
            super(group);
        }
    }

    /** Reports that a snapshot of the local state is durable. */
    public static final class SnapshotTaken extends LoopEvent {
        public final SnapshotMark mark;
        public final long retain;

        public SnapshotTaken(int group, SnapshotMark mark, long retain) {
            super(group);
            this.mark = mark;
            this.retain = retain;
        }
    }

    /** Reports that a snapshot downloaded from another node is durable. */
    public static final class SnapshotFetched extends LoopEvent {
        public final SnapshotMark mark;

        public SnapshotFetched(int group, SnapshotMark mark) {
            super(group);
            this.mark = mark;
        }
    }

    /** Asks the event loop to send a peer a message that is used to check whether the replicas' states differ. */
    public static final class ToPeer extends LoopEvent {
        public final long peer;
        public final Payload payload;

        public ToPeer(int group, long peer, Payload payload) {
            super(group);
            this.peer = peer;
            this.payload = payload;
        }
    }
}
