package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.duty.Mailbox;
import io.muster.node.call.Waiter;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.ApplyTask;
import io.muster.raft.Entry;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Status;
import io.muster.raft.Write;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes committed entries to a group's applier, and decides when to wake it.
 *
 * <p>While nothing on this node waits for the entries, the applier is woken at most once a tick. On a busy follower
 * this saves a context switch for each commit.
 */
@ConfinedTo("loop")
final class ApplyHandoff {
    /**
     * The size in bytes of unapplied entries above which the thread that applies them must report its progress to the
     * event loop immediately. With a large backlog, the Raft replica may stop handing out committed entries until it
     * receives such a report.
     */
    private static final long APPLYING_MIN = 1 << 16;

    private final GroupContext group;
    private final GroupOutlets outlets;
    private final @Nullable VoidLookahead lookahead;
    // The batches of committed entries that {@code lookahead} has not yet cleared for the applier. The Raft replica
    // limits the unapplied entries, which bounds this queue.
    private final ArrayDeque<ApplyTask.Entries> held = new ArrayDeque<>();
    private long wokenAt = Long.MIN_VALUE;
    // The applier's mailbox if entries were queued without waking the applier; otherwise null.
    private @Nullable Mailbox<ApplyTask> sleeping;

    ApplyHandoff(GroupContext group, Restored restored, GroupOutlets outlets) {
        this.group = group;
        this.outlets = outlets;
        ApplyGate gate = group.state().gate();
        this.lookahead = gate == null ? null : new VoidLookahead(gate, restored);
    }

    void onWrite(Write write) {
        if (lookahead != null) {
            lookahead.onWrite(write);
        }
    }

    void add(List<Entry> entries, @Nullable Waiter[] waiters) {
        held.add(new ApplyTask.Entries(group.id(), group.state(), entries, waiters));
    }

    /** Queues the restore of a snapshot. The snapshot covers all entries that still wait in {@code held}. */
    void restore(SnapshotMark mark) {
        outlets.applier(group.id()).offer(new ApplyTask.Restore(group.id(), group.state(), mark, List.copyOf(held)));
        held.clear();
    }

    private void release(long upTo) {
        while (!held.isEmpty() && held.getFirst().lastIndex() <= upTo) {
            sleeping = outlets.applier(group.id());
            sleeping.offerWithoutWaking(held.removeFirst());
        }
    }

    /**
     * Wakes the thread that applies committed entries, if any are queued for it. Called at the end of each event loop
     * iteration. A follower wakes the thread at most once per tick, unless a read or a subscriber is waiting or many
     * entries are unapplied.
     *
     * <p>If calls are waiting or many entries are unapplied, the thread is also told to report its progress
     * immediately.
     */
    void finish(boolean leads, boolean callsWait, Status status) {
        release(lookahead == null ? Long.MAX_VALUE : lookahead.cleared(status));
        boolean awaited = callsWait || status.backlog().applying() > APPLYING_MIN;
        group.state().awaited(awaited);
        long tick = outlets.tick();
        if (sleeping != null
                && (leads
                        || awaited
                        || tick != wokenAt
                        || group.state().notices().isAwaited())) {
            sleeping.wakeIfWaiting();
            sleeping = null;
            wokenAt = tick;
        }
    }

    /**
     * Returns whether committed entries were queued without waking the thread that applies them. If so, the next tick
     * must wake that thread.
     */
    boolean hasDeferredEntries() {
        return sleeping != null;
    }
}
