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
    // Proposals in token order, which is the order in which the replica answers.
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

    /** Requests a pause, which replaces the previous one. A time in the past ends it. */
    public void pauseUntil(long nanos) {
        pauseRequested = true;
        pauseEnd = nanos;
    }

    /** Starts or ends the requested pause. A former leader does not pause, so that its callers are redirected. */
    public void updatePause(long now, boolean leads) {
        pauseRequested &= pauseEnd - now > 0;
        paused = pauseRequested && leads;
    }

    /** Gives the batch to the replica, unless the disk has been syncing only since this tick. */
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
     * Returns whether the loop will wake when the disk has synced; on any thread. A caller asks after it has left its
     * write, and the loop looks for writes after it has changed the answer, so one of them sees the other.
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
     * Finds who waits for committed entries.
     *
     * @param lost told about those whose entry was overwritten by another one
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

    /** Entries that were appended here and are not applied yet. */
    public int waiting() {
        return accepted.size() + asked.size();
    }
}
