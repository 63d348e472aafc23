package io.muster.node.call;

import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.MusterException;
import io.muster.duty.ConfinedTo;
import io.muster.raft.EntryKind;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * One logical write of this node, across all its attempts.
 *
 * <p>Every attempt has the same command id. The call records whether an attempt may have reached a log, which decides
 * between DEFINITE and UNKNOWN.
 */
public final class WriteCall extends Request implements Waiter {
    private static final AtomicIntegerFieldUpdater<WriteCall> OVER =
            AtomicIntegerFieldUpdater.newUpdater(WriteCall.class, "over");

    public final EntryKind kind;
    /** Size that was admitted. */
    public final int bytes;

    /** The envelope. Its bytes never change once it was {@link #attempted}. */
    public volatile byte[] envelope;

    public volatile CommandId id;
    /** Session of this node, null if the caller brought the id of another. */
    public volatile @Nullable NodeSession session;

    /**
     * Whether the id was drawn for this call alone, so that it may get another one while it has certainly no outcome.
     */
    public final boolean ownId;

    public final long deadline;
    public final boolean forward;
    /** The caller's own key. */
    public final @Nullable String key;

    public final CallFuture<CommandResult> future;
    // the place is free before the caller hears of it: else its next call could find its own place taken
    private volatile int over;
    private final @Nullable CallLimiter admission;

    /** Order of arrival at the loop. */
    @ConfinedTo("loop")
    public long order;

    /** Name of the attempt that another node has, 0 if there is none. */
    @ConfinedTo("loop")
    public long token;

    /** Node key of the leader that has the attempt. */
    @ConfinedTo("loop")
    public long peer;

    /** An attempt may be in a log, and nothing was heard of it. */
    @ConfinedTo("loop")
    public boolean ambiguous;

    /** Whether the envelope has been proposed or forwarded. */
    @ConfinedTo("loop")
    public boolean attempted;
    /** An attempt is on its way. */
    @ConfinedTo("loop")
    public boolean underway;

    /** Not before this time is there another attempt. */
    @ConfinedTo("loop")
    public long retryAt;

    @ConfinedTo("loop")
    public int refusals;

    /** Why the last attempt was refused. */
    @ConfinedTo("loop")
    public @Nullable MusterException refusal;

    /**
     * A call that was admitted.
     *
     * @param options what its attempts need
     * @param future settled with its outcome
     * @param admission told when it is over; null for calls of the node's own
     */
    public WriteCall(int group, Options options, CallFuture<CommandResult> future, @Nullable CallLimiter admission) {
        super(group);
        this.future = future;
        this.kind = options.kind;
        this.bytes = options.envelope.length;
        this.envelope = options.envelope;
        this.id = options.id;
        this.session = options.session;
        this.ownId = options.ownId;
        this.deadline = options.deadline;
        this.forward = options.forward;
        this.key = options.key;
        this.admission = admission;
    }

    /**
     * What a call is made of.
     *
     * @param kind COMMAND, or SESSION for the call that opens one
     * @param envelope without a time, given away
     * @param id of the logical call
     * @param session its session if this node owns it
     * @param ownId whether nobody else knows the id
     * @param deadline in nanoseconds
     * @param forward whether another node may lead
     * @param key the caller's own key, null for none
     */
    @SuppressWarnings("ArrayRecordComponent")
    public // never compared
    record Options(
            EntryKind kind,
            byte[] envelope,
            CommandId id,
            @Nullable NodeSession session,
            boolean ownId,
            long deadline,
            boolean forward,
            @Nullable String key) {}

    /** Whether the caller has its answer. */
    public boolean settled() {
        return over != 0;
    }

    /** Answers the caller with a result. On any thread. */
    public void succeed(long index, byte[] result) {
        if (OVER.compareAndSet(this, 0, 1)) {
            NodeSession own = session;
            if (own != null && kind == EntryKind.COMMAND) {
                own.resolve(id.sequence());
            }
            leave();
            future.settle(new CommandResult(index, result));
        }
    }

    /** Answers the caller with a failure; its id stays reserved for a retry. On any thread. */
    public boolean fail(MusterException failure) {
        boolean first = OVER.compareAndSet(this, 0, 1);
        if (first) {
            leave();
            future.settleFailure(failure);
        }
        return first;
    }

    private void leave() {
        if (admission != null) {
            admission.leave(bytes);
        }
    }
}
