package io.muster.node.write;

import io.muster.apply.Envelope;
import io.muster.apply.MalformedEnvelopeException;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.RemoteCall;
import io.muster.node.call.Waiter;
import io.muster.raft.Effect;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Input;
import io.muster.raft.Proposal;
import io.muster.wire.Call;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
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
public final class ProposalBatcher {
    private static final int BATCH_ENTRIES = 4096;
    private static final int BATCH_BYTES = 1 << 20;

    private record Accepted(EntryId id, Waiter waiter) {}

    private final InstantSource clock;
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
    // The callers whose proposals the replica has not accepted or refused yet, in the order in which it answers.
    private final ArrayDeque<Waiter> asked = new ArrayDeque<>();
    // Appended proposals in index order.
    private final ArrayDeque<Accepted> accepted = new ArrayDeque<>();

    /** Creates a batcher that stamps entries with the time of the given clock. */
    public ProposalBatcher(InstantSource clock, Consumer<Input> replica) {
        this.clock = clock;
        this.replica = replica;
    }

    /** Adds a proposal to the batch. Takes ownership of the envelope, and stamps it with the leader's time. */
    void propose(Waiter waiter, EntryKind kind, byte[] envelope) {

        batch.add(new Proposal(++tokens, kind, Envelope.stamp(envelope, clock.millis())));
        asked.addLast(waiter);
        batchBytes += envelope.length;
        if (batch.size() >= BATCH_ENTRIES || batchBytes >= BATCH_BYTES) {
            flush();
        }
    }

    /** Adds a forwarded proposal. Returns why it is malformed, or null if it was added. */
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

    /** Returns the size of the proposals that the replica has not received yet. */
    public long batched() {
        return batchBytes + closedBytes;
    }

    /** Holds back proposals until a monotonic time, replacing any earlier pause. A time in the past ends the pause. */
    public void pauseUntil(long nanos) {
        pauseRequested = true;
        pauseEnd = nanos;
    }

    /**
     * Updates whether proposals are held back, as requested by {@link #pauseUntil}. A node that no longer leads holds
     * back nothing, so that its callers are redirected to the new leader.
     */
    public void updatePause(long now, boolean leads) {
        pauseRequested &= pauseEnd - now > 0;
        paused = pauseRequested && leads;
    }

    /**
     * Passes the batch to the replica. While the previous append is being synced, the batch stays open until the next
     * tick at most.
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
     * Returns whether an fsync is in progress whose completion will wake the event loop, so that a new write need not.
     * Thread-safe. No wake-up is lost: a caller reads the flag after queuing its write, and the loop checks the queue
     * after changing the flag.
     */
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
        accepted.addLast(new Accepted(effect.id(), asked.removeFirst()));
    }

    /** Removes and returns the call whose proposal the replica has refused. */
    public Waiter refused() {
        return asked.removeFirst();
    }

    /**
     * Removes and returns the waiting caller of each committed entry, with null for an entry that has none.
     *
     * @param lost receives the callers whose entry was overwritten by another leader
     */
    public @Nullable Waiter[] taken(List<Entry> entries, Consumer<Waiter> lost) {
        @Nullable Waiter[] waiters = new @Nullable Waiter[entries.size()];
        long first = entries.get(0).index();
        long last = first + waiters.length - 1;
        while (!accepted.isEmpty() && accepted.peekFirst().id.index() <= last) {
            Accepted next = accepted.removeFirst();
            int at = (int) (next.id.index() - first);
            if (at >= 0 && entries.get(at).term() == next.id.term()) {
                waiters[at] = next.waiter;
            } else {
                lost.accept(next.waiter);
            }
        }
        return waiters;
    }

    /** Reports all unapplied proposals as lost, because the next leader may overwrite them without notice. */
    public void leadershipEnded(Consumer<Waiter> lost) {
        while (!accepted.isEmpty()) {
            lost.accept(accepted.removeFirst().waiter);
        }
    }

    /** Returns the number of this node's proposals that have not been passed to the applier yet. */
    public int waiting() {
        return accepted.size() + asked.size();
    }
}
