package io.muster.node.call;

import io.muster.MusterException;
import org.jspecify.annotations.Nullable;

/** A read that waits until this node has applied enough entries. */
public final class ReadCall extends Request {
    /** What it waits for. */
    public enum Need {
        /** A round of the quorum that begins after it came, and all that was committed then is applied here. */
        QUORUM,
        /** The same round without the wait for this node's state. It sets {@link #commitIndex}. */
        COMMIT_INDEX,
        /** The same by the word of a leader that has a lease. */
        LEADER,
        /**
         * An index that was committed when the read began, as its session says. If this node does not know of that yet,
         * it asks the quorum: that brings the news sooner than the next heartbeat, and shows what was made up.
         */
        SEEN,
        /** An index is applied here. */
        INDEX
    }

    public final Need need;
    /** For {@link Need#SEEN} and {@link Need#INDEX}. */
    public final long index;
    /** Settled when the query may run. */
    public final CallFuture<Boolean> mayRun;

    public final long deadline;
    /** Why the last round failed. Loop only. */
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
