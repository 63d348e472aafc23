package io.muster.node.state;

import io.muster.node.call.Waiter;
import io.muster.raft.Entry;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A task from the event loop for an applier. Tasks run in order. */
public sealed interface ApplyTask {
    /** Returns the id of the group. */
    int group();

    /** Returns the state machine of the group. */
    GroupStateMachine state();

    /**
     * A task that applies committed entries to the state machine. It also holds the calls that wait for their results.
     *
     * @param waiters the callers that await the results of the log entries, in the same order as the entries. An
     *     element is null if no caller awaits that entry
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Entries(
            int group,
            GroupStateMachine state,
            List<Entry> entries,
            @Nullable Waiter[] waiters) implements ApplyTask {
        public long lastIndex() {
            return entries.getLast().index();
        }

        Entries slice(int from, int to) {
            return new Entries(group, state, entries.subList(from, to), Arrays.copyOfRange(waiters, from, to));
        }
    }

    /** A task that takes and stores a snapshot of a group at a caller's request. */
    record Snapshot(int group, GroupStateMachine state, Capture capture) implements ApplyTask {}

    /**
     * A task that runs a release step which needs the group's handler, such as a trial. The step reports its progress
     * to the {@code ApplyProgress} that it is given.
     */
    record Run(int group, GroupStateMachine state, Consumer<ApplyProgress> step) implements ApplyTask {}

    /**
     * A request to resume a group that a failed write or a repair has stopped, as far as its entries may be applied.
     *
     * @param mark a stored snapshot to restore first, or null
     * @param saves whether to take a snapshot soon, which shortens the next rebuild
     */
    record Resume(
            int group, GroupStateMachine state, @Nullable SnapshotMark mark, boolean saves) implements ApplyTask {}

    /**
     * A request to discard a group's state, because the group was deleted or this node drops its replica.
     *
     * @param emptied the callback to run after the group's state has been reset and its snapshots have been deleted. It
     *     is set when only this node's replica is removed, and null when the whole group is deleted
     */
    record Forget(
            int group, GroupStateMachine state, @Nullable Runnable emptied) implements ApplyTask {}

    /**
     * A task that replaces a group's state with the content of a stored snapshot.
     *
     * @param skipped the unapplied entries that the snapshot covers. Their callers must still be answered
     */
    record Restore(int group, GroupStateMachine state, SnapshotMark mark, List<Entries> skipped) implements ApplyTask {
        public Restore(int group, GroupStateMachine state, SnapshotMark mark) {
            this(group, state, mark, List.of());
        }
    }

    /**
     * A task that delivers a peer's message to the group's divergence detector, which compares the states of the
     * replicas. A null payload only reports that the peer has connected.
     */
    record FromPeer(
            int group,
            GroupStateMachine state,
            long peer,
            @Nullable Payload payload) implements ApplyTask {}
}
