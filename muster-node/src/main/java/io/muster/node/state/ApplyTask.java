package io.muster.node.state;

import io.muster.duty.Mailbox;
import io.muster.node.call.Waiter;
import io.muster.raft.Entry;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A task from the event loop for an applier. Tasks run in order. */
public abstract sealed class ApplyTask extends Mailbox.Item {
    final int group;
    final GroupStateMachine state;

    private ApplyTask(int group, GroupStateMachine state) {
        this.group = group;
        this.state = state;
    }

    /**
     * A task that applies committed entries to the state machine. It also holds the calls that wait for their results.
     */
    public static final class Entries extends ApplyTask {
        final List<Entry> entries;
        /**
         * The callers that await the results of the log entries, in the same order as the entries. An element is null
         * if no caller awaits that entry.
         */
        final @Nullable Waiter[] waiters;

        public Entries(int group, GroupStateMachine state, List<Entry> entries, @Nullable Waiter[] waiters) {
            super(group, state);
            this.entries = entries;
            this.waiters = waiters;
        }

        public long lastIndex() {
            return entries.getLast().index();
        }

        Entries slice(int from, int to) {
            return new Entries(group, state, entries.subList(from, to), Arrays.copyOfRange(waiters, from, to));
        }
    }

    /** A task that takes and stores a snapshot of a group at a caller's request. */
    public static final class Snapshot extends ApplyTask {
        final Capture capture;

        public Snapshot(int group, GroupStateMachine state, Capture capture) {
            super(group, state);
            this.capture = capture;
        }
    }

    /**
     * A task that runs a release step which needs the group's handler, such as a trial. The step reports its progress
     * to the {@code ApplyProgress} that it is given.
     */
    public static final class Run extends ApplyTask {
        final Consumer<ApplyProgress> step;

        public Run(int group, GroupStateMachine state, Consumer<ApplyProgress> step) {
            super(group, state);
            this.step = step;
        }
    }

    /**
     * A request to resume a group that a failed write or a repair has stopped, as far as its entries may be applied.
     */
    public static final class Resume extends ApplyTask {
        /** A stored snapshot to restore first, or null. */
        final @Nullable SnapshotMark mark;

        /** Whether to take a snapshot soon, which shortens the next rebuild. */
        final boolean saves;

        public Resume(int group, GroupStateMachine state, @Nullable SnapshotMark mark, boolean saves) {
            super(group, state);
            this.mark = mark;
            this.saves = saves;
        }
    }

    /** A request to discard a group's state, because the group was deleted or this node drops its replica. */
    public static final class Forget extends ApplyTask {
        /**
         * The callback to run after the group's state has been reset and its snapshots have been deleted. It is set
         * when only this node's replica is removed, and null when the whole group is deleted.
         */
        final @Nullable Runnable emptied;

        public Forget(int group, GroupStateMachine state) {
            this(group, state, null);
        }

        public Forget(int group, GroupStateMachine state, @Nullable Runnable emptied) {
            super(group, state);
            this.emptied = emptied;
        }
    }

    /** A task that replaces a group's state with the content of a stored snapshot. */
    public static final class Restore extends ApplyTask {
        final SnapshotMark mark;

        /** The unapplied entries that the snapshot covers. Their callers must still be answered. */
        final List<Entries> skipped;

        public Restore(int group, GroupStateMachine state, SnapshotMark mark) {
            this(group, state, mark, List.of());
        }

        public Restore(int group, GroupStateMachine state, SnapshotMark mark, List<Entries> skipped) {
            super(group, state);
            this.skipped = skipped;
            this.mark = mark;
        }
    }

    /**
     * A task that delivers a peer's message to the group's divergence detector, which compares the states of the
     * replicas. A null payload only reports that the peer has connected.
     */
    public static final class FromPeer extends ApplyTask {
        final long peer;
        final @Nullable Payload payload;

        public FromPeer(int group, GroupStateMachine state, long peer, @Nullable Payload payload) {
            super(group, state);
            this.peer = peer;
            this.payload = payload;
        }
    }
}
