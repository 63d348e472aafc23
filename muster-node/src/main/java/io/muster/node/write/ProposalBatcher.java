package io.muster.node.write;

import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.MalformedEnvelopeException;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.OpenBatch;
import io.muster.node.call.RemoteCall;
import io.muster.node.call.Waiter;
import io.muster.raft.Effect;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Input;
import io.muster.raft.Payload;
import io.muster.raft.Proposal;
import io.muster.wire.Call;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Batches this leader's proposals and tracks them until they are applied.
 *
 * <p>All proposals of one loop iteration become one append and one frame per follower. While the leader's disk syncs
 * the previous append, the batch stays open for up to one tick: its entries could not be applied any sooner.
 *
 * <p>A backup pauses the proposals for a few round trips. They wait here, within the limits on open calls.
 */
@ConfinedTo("loop")
public final class ProposalBatcher implements OpenBatch {
    private static final int BATCH_ENTRIES = 4096;
    private static final int BATCH_BYTES = 1 << 20;

    private final BiFunction<EntryKind, byte[], Payload> stamp;
    private final Function<byte[], byte @Nullable []> precedent;
    private final Consumer<Input> replica;
    private List<Proposal> batch = new ArrayList<>();
    private int batchBytes;
    private long tokens;

    private final ArrayDeque<List<Proposal>> closed = new ArrayDeque<>();
    private long closedBytes;
    private boolean pauseRequested;
    private long pauseEnd;
    private boolean paused;

    private long syncingSince;
    private volatile boolean collects;

    // The calls whose proposals the local Raft replica has not yet accepted or refused, oldest first. The replica
    // answers proposals in order, so each answer belongs to the call at the head of this queue.
    private final ArrayDeque<Waiter> asked = new ArrayDeque<>();
    // The appended proposals in index order, and their callers. Two queues save an object for each write.
    private final ArrayDeque<EntryId> accepted = new ArrayDeque<>();
    private final ArrayDeque<Waiter> awaiting = new ArrayDeque<>();

    /**
     * Creates a batcher.
     *
     * @param stamp adds the leader's part to an envelope
     * @param precedent returns a COMMAND envelope that must be logged before another, or null
     */
    public ProposalBatcher(
            BiFunction<EntryKind, byte[], Payload> stamp,
            Function<byte[], byte @Nullable []> precedent,
            Consumer<Input> replica) {
        this.precedent = precedent;
        this.stamp = stamp;
        this.replica = replica;
    }

    /**
     * Adds a proposal to the batch for the next log append. The leader's current time is written into {@code envelope},
     * the encoded command, so the caller must not use the array afterwards.
     */
    void propose(Waiter waiter, EntryKind kind, byte[] envelope) {

        byte[] first = kind == EntryKind.COMMAND ? precedent.apply(envelope) : null;
        if (first != null) {
            propose(RemoteCall.NONE, kind, first);
        }
        asked.addLast(waiter);
        batch.add(new Proposal(++tokens, kind, stamp.apply(kind, envelope)));

        batchBytes += envelope.length;
        if (batch.size() >= BATCH_ENTRIES || batchBytes >= BATCH_BYTES) {
            flush();
        }
    }

    /** Adds a SESSION entry for which no caller waits. */
    public void propose(byte[] envelope) {
        propose(RemoteCall.NONE, EntryKind.SESSION, envelope);
    }

    /**
     * Adds a write that another node forwarded to the next batch of proposals. Returns null on success, or an error
     * message if the write is malformed.
     */
    public @Nullable String propose(RemoteCall call, Call.Propose sent) {
        byte[] envelope = sent.payload().toArray();
        EntryKind kind;
        try {
            kind = EntryKind.of(sent.entryKind());
            Envelope.check(kind, envelope);
        } catch (IllegalArgumentException | MalformedEnvelopeException e) {
            return String.valueOf(e.getMessage());
        }
        propose(call, kind, envelope);
        return null;
    }

    /**
     * Returns the total size in bytes of the proposals that have been collected but not yet passed to the Raft replica.
     */
    public long batched() {
        return batchBytes + closedBytes;
    }

    /**
     * Delays appending new proposals to the log until the monotonic time {@code nanos}. This replaces any time set
     * earlier, so a time in the past ends the delay.
     */
    public void pauseUntil(long nanos) {
        pauseRequested = true;
        pauseEnd = nanos;
    }

    /**
     * Decides whether new proposals are held back. They are held back while this node is the leader and the time set by
     * {@link #pauseUntil} has not passed. After a loss of leadership they are passed to the Raft replica, which refuses
     * them, so that the writes are retried on the new leader.
     */
    public void updatePause(long now, boolean leads) {
        pauseRequested &= pauseEnd - now > 0;
        paused = pauseRequested && leads;
    }

    /**
     * Passes the collected proposals to the Raft replica. If {@code syncing} is true, the previous append is still
     * being synced to disk. The batcher then keeps collecting proposals until the sync ends or the next tick begins.
     */
    public void flush(boolean syncing, long tick) {
        if (!syncing || !collects) {
            syncingSince = tick;
        }
        if (!syncing || syncingSince != tick) {
            syncingSince = tick;
            flush();
        }
        if (collects != syncing) {
            collects = syncing;
        }
    }

    /**
     * Returns whether new writes are being collected into a batch while the log is synced to disk. The end of the sync
     * wakes the event loop. A thread that submits a write therefore does not have to wake the loop if this method
     * returns true. Thread-safe.
     *
     * <p>The submitting thread first queues its write and then calls this method. The loop first changes the flag and
     * then checks the queue. This order ensures that the loop never overlooks a write.
     */
    @Override
    public boolean collects() {
        return collects;
    }

    private void flush() {

        if (!batch.isEmpty()) {
            closed.addLast(batch);

            closedBytes += batchBytes;
            batch = new ArrayList<>(batch.size());
            batchBytes = 0;
        }
        while (!paused && !closed.isEmpty()) {
            closedBytes = 0;
            replica.accept(new Input.Proposed(closed.removeFirst()));
        }
    }

    public void accepted(Effect.Accepted effect) {
        accepted.addLast(effect.id());
        awaiting.addLast(asked.removeFirst());
    }

    /**
     * Removes the oldest proposal that the Raft replica had not answered yet, and returns its waiting caller. Called
     * when the replica refuses a proposal. The replica answers proposals in order, so the refusal applies to the
     * oldest.
     */
    public Waiter refused() {
        return asked.removeFirst();
    }

    /**
     * Returns the callers that wait for the given committed entries, and stops tracking those callers. The array has
     * one element per entry, which is null if no caller waits for that entry.
     *
     * @param lost receives the callers whose entry was overwritten by another leader
     */
    public @Nullable Waiter[] taken(List<Entry> entries, Consumer<Waiter> lost) {
        @Nullable Waiter[] waiters = new @Nullable Waiter[entries.size()];
        long first = entries.get(0).index();
        long last = first + waiters.length - 1;
        while (!accepted.isEmpty() && accepted.peekFirst().index() <= last) {
            EntryId next = accepted.removeFirst();
            Waiter waiter = awaiting.removeFirst();
            int at = (int) (next.index() - first);
            if (at >= 0 && entries.get(at).term() == next.term()) {
                waiters[at] = waiter;
            } else {
                lost.accept(waiter);
            }
        }
        return waiters;
    }

    /**
     * Passes the caller of each appended but unapplied proposal to {@code lost}, after this node has ceased to be the
     * leader. The next leader may commit or overwrite these entries, so their outcome is unknown.
     */
    public void leadershipEnded(Consumer<Waiter> lost) {
        while (!accepted.isEmpty()) {
            accepted.removeFirst();
            lost.accept(awaiting.removeFirst());
        }
    }

    /**
     * Returns the number of writes that this leader has proposed to Raft but has not yet queued for the state machine
     * as committed entries.
     */
    public int waiting() {
        return accepted.size() + asked.size();
    }
}
