package io.muster.node.write;

import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.MalformedEnvelopeException;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.ServiceRules;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.RefusalCode;
import io.muster.node.peer.NodePorts;
import io.muster.node.state.GroupStateMachine;
import io.muster.raft.Entry;
import io.muster.raft.Payload;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Lets a leader's writes wait in front of the log, where they delay no read and can still be refused.
 *
 * <p>The log takes what fits into the {@link ApplyWindow} and the {@link StorageWindow}, and all urgent commands. The
 * others wait in order. A write is refused only at its deadline, because the cost of those ahead of it is unknown.
 */
@ConfinedTo("loop")
public final class WriteQueue {
    private static final int FORWARDED_MAX = 65_536;

    /** The longest wait in a standing queue with {@code muster.limits.when-full=refuse}. */
    private static final long SHORT_WAIT_NANOS = 500_000_000;

    private static final long RETRY_NANOS_MIN = 100_000_000;

    /** The time for an answer to reach its caller is an eighth of the timeout, up to this. */
    private static final long MARGIN_NANOS_MAX = 250_000_000;

    private record Waiting(QueuedWrite write, long since) {
        long margin() {
            return Math.clamp((write.deadline() - since) / 8, 0, MARGIN_NANOS_MAX);
        }
    }

    private final NodePorts node;
    private final GroupStateMachine state;
    private final IntSupplier proposals;
    private final ApplyWindow applying;
    private final StorageWindow storing;
    private final QueuePace pace = new QueuePace();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long committedIndex;
    private long forwardedBytes;
    private long updatedAt;
    private boolean refused;
    private boolean reported;

    /** Creates the queue of a group. {@code proposals} counts the proposals that are not committed yet. */
    public WriteQueue(NodePorts node, GroupStateMachine state, IntSupplier proposals) {
        this.node = node;
        this.state = state;
        this.proposals = proposals;
        this.applying = new ApplyWindow(() -> committedIndex + proposals.getAsInt(), state.cost()::nanos);
        this.storing = new StorageWindow(node.config().timing().electionTimeout());
    }

    /** Returns whether a new command may be proposed at once. Otherwise it must be passed to {@link #add}. */
    public boolean admits(long now) {
        if (now != updatedAt) {
            update(now);
        }
        return waiting.isEmpty() && !isLogFull(now);
    }

    private void update(long now) {
        updatedAt = now;
        long applied = state.applied();
        // A snapshot moves the state without any committed entries.
        committedIndex = Math.max(committedIndex, applied);
        applying.update(applied, now);
        if (!waiting.isEmpty()) {
            pace.onPressure(applying.applied(), now);
        } else if (applying.openEntries() == 0) {
            pace.reset();
        }
        pace.update(applying.applied(), now);
    }

    private boolean isLogFull(long now) {
        return applying.awaitsStep() || isSaturated(now);
    }

    private boolean isSaturated(long now) {
        return applying.isFull(storing.commitNanos()) || storing.isFull(now);
    }

    /** Lets a write proceed, wait or fail, and returns whether it waits. */
    public boolean add(QueuedWrite write, long now) {
        if (isUrgent(write.envelope())) {
            write.proceed().accept(now);
        } else if (!node.config().limits().waits() && waiting.size() * pace.nanos() > SHORT_WAIT_NANOS) {
            refuse(write, RefusalKind.LOAD, RefusalCode.STANDING_PHRASE, waiting.getFirst().since, now);
        } else if (write.id() == null && hasNoRoomForForwarded()) {
            refuse(
                    write,
                    RefusalKind.FORWARDED,
                    RefusalCode.FORWARDED_PHRASE + " (twice muster.limits.inflight-bytes)",
                    waiting.getFirst().since,
                    now);
        } else if (waiting.isEmpty() && !isLogFull(now)) {
            write.proceed().accept(now);
        } else {
            waiting.add(new Waiting(write, now));
            forwardedBytes += write.forwardedBytes();
            return true;
        }
        return false;
    }

    /** The bound has room for all open calls of two followers. */
    private boolean hasNoRoomForForwarded() {
        return waiting.size() >= FORWARDED_MAX + node.config().limits().queue()
                || forwardedBytes >= 2 * node.config().limits().inflightBytes();
    }

    @SuppressWarnings("ReferenceEquality") // other groups need not decode their writes
    private boolean isUrgent(Payload envelope) {
        ServiceRules rules = HandlerTraits.of(state.handler()).service();
        try {
            return rules != ServiceRules.NONE
                    && !Envelope.isBulk(envelope)
                    && rules.isUrgent(Envelope.commands(envelope.toArray()).getFirst());
        } catch (MalformedEnvelopeException e) {
            // It is rejected when it proceeds.
            return false;
        }
    }

    /** Records a proposal, which {@code proposals} already counts. */
    public void onProposed(int bytes, int commandCount) {
        applying.onProposed(commandCount);
        storing.onProposed(bytes + Entry.OVERHEAD);
    }

    /** Records entries that are committed and on this node's disk. */
    public void onCommitted(List<Entry> entries, long now) {
        committedIndex = entries.getLast().index();
        storing.onCommitted(Entry.bytes(entries), now);
    }

    /** Lets the writes proceed for which the log has room. */
    public void release(long now) {
        update(now);
        if (proposals.getAsInt() == 0) {
            storing.measure(false, now);
        }
        while (!waiting.isEmpty() && !isLogFull(now)) {
            Waiting next = waiting.remove();
            forwardedBytes -= next.write.forwardedBytes();
            if (isLate(next, now)) {
                refuse(next.write, RefusalKind.DEADLINE, RefusalCode.DEADLINE_PHRASE, next.since, now);
            } else {
                next.write.proceed().accept(now);
            }
        }
        if (!waiting.isEmpty() && !isSaturated(now)) {
            // A window that is still growing says nothing about the group's capacity.
            pace.reset();
        }
        applying.measure(now);
        storing.measure(proposals.getAsInt() > 0, now);
    }

    /** Lets all writes proceed in their order, after this node has ceased to lead. */
    public void releaseAll(long now) {
        pace.reset();
        for (int left = waiting.size(); left > 0; left--) {
            Waiting next = waiting.remove();
            forwardedBytes -= next.write.forwardedBytes();
            next.write.proceed().accept(now);
        }
    }

    /**
     * Returns whether a write has too little time left to pass the log, where it could no longer be refused. A standing
     * queue lets every write proceed at its last moment, so the margin is then larger.
     */
    private boolean isLate(Waiting each, long now) {
        long left = each.write.deadline() - now;
        if (pace.nanos() == 0) {
            return left <= Math.min(applying.openNanos(), ApplyWindow.WORK_NANOS) + each.margin();
        }
        // The pace may be that of slower writes than the open ones, which the windows bound.
        long ahead =
                Math.min(applying.openEntries() * pace.nanos(), 2 * (ApplyWindow.WORK_NANOS + storing.commitNanos()));
        return left <= ahead + pace.nanos() + each.margin() * 3 / 2;
    }

    /** Refuses the writes whose time has run out, and publishes the state of the queue. */
    public void tick(long now) {
        if (!needsTicks()) {
            return;
        }
        update(now);
        for (int left = waiting.size(); left > 0; left--) {
            Waiting next = waiting.remove();
            if (isLate(next, now)) {
                forwardedBytes -= next.write.forwardedBytes();
                refuse(next.write, RefusalKind.DEADLINE, RefusalCode.DEADLINE_PHRASE, next.since, now);
            } else {
                waiting.add(next);
            }
        }
        state.overload().record(waiting.isEmpty() ? 0 : now - waiting.getFirst().since, pace.nanos(), refused, now);
        refused = false;
        reported = !waiting.isEmpty() || pace.isRunning();
    }

    /** Refuses a write, whose caller should stay away for as long as writes have waited since {@code since}. */
    private void refuse(QueuedWrite write, RefusalKind kind, String limit, long since, long now) {
        refused = true;
        node.metrics().overloadRefused();
        Duration retryAfter = Duration.ofNanos(Math.max(RETRY_NANOS_MIN, now - since));
        write.refuse().accept(kind.overload(limit, retryAfter, write.id()), now);
    }

    public boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    public boolean needsTicks() {
        return !waiting.isEmpty() || pace.isRunning() || reported;
    }
}
