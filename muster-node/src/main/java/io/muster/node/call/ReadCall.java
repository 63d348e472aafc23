package io.muster.node.call;

import io.muster.MusterException;
import org.jspecify.annotations.Nullable;

/** A read that waits until this node has applied enough entries. */
public final class ReadCall extends Request {
    /** The condition that a read waits for. */
    public enum Need {
        /** A quorum confirms the commit index after the read has arrived, and this node applies that index. */
        QUORUM,
        /** Like {@link #QUORUM}, but only sets {@link #commitIndex} and does not wait until it is applied. */
        COMMIT_INDEX,
        /** Like {@link #QUORUM}, but a leader with a lease may answer alone. */
        LEADER,
        /**
         * This node applies the index that the client's session has seen. If that index is not known to be committed,
         * the quorum is asked, which is faster than the next heartbeat and detects a forged token.
         */
        SEEN,
        /** This node applies a given index. */
        INDEX
    }

    public final Need need;
    /** The log index to wait for, if the need is {@link Need#SEEN} or {@link Need#INDEX}. */
    public final long index;
    /** Completes when the query may run. */
    public final CallFuture<Boolean> mayRun;

    public final long deadline;
    /** Why the last read-index request failed, or null. Only the event loop uses it. */
    public @Nullable MusterException refusal;

    /** The answer to {@link Need#COMMIT_INDEX}. */
    public volatile long commitIndex;

    public ReadCall(int group, Need need, long index, CallFuture<Boolean> mayRun, long deadline) {
        super(group);
        this.need = need;
        this.index = index;
        this.mayRun = mayRun;
        this.deadline = deadline;
    }
}
