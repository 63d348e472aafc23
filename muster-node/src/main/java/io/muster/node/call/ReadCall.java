package io.muster.node.call;

import io.muster.MusterException;
import org.jspecify.annotations.Nullable;

/** A read that waits until this node has applied enough entries. */
public final class ReadCall extends LoopRequest {
    /** The condition that a read waits for. */
    public enum Need {
        /**
         * The read uses Raft's ReadIndex protocol. It waits until a quorum has confirmed the leader's commit index
         * after the read arrived, and until this node has applied the log up to that index.
         */
        QUORUM,
        /**
         * The read waits only until a quorum has confirmed the leader's commit index, which is then stored in {@link
         * #commitIndex}. The read does not wait for this node to apply the log.
         */
        COMMIT_INDEX,
        /**
         * The read waits until this node has applied the log up to the leader's commit index. A leader that holds a
         * valid lease may supply that index without contacting a quorum.
         */
        LEADER,
        /**
         * The read waits until this node has applied the log up to the index in the client's session token.
         *
         * <p>If this node does not know that the index is committed, it sends a ReadIndex request. The request is
         * faster than waiting for the next heartbeat, and it also exposes a token with a forged index.
         */
        SEEN,
        /**
         * The read waits until this node has applied the log up to {@link ReadCall#index}. No other node is contacted.
         */
        INDEX
    }

    public final Need need;
    /**
     * The log index that this node must have applied before the read may run. Used only by reads of kind {@link
     * Need#SEEN} or {@link Need#INDEX}.
     */
    public final long index;
    /** The future that completes when this node's state is recent enough for the read's query to run. */
    public final CallFuture<Boolean> mayRun;

    public final long deadline;
    /** Why the last read-index request failed, or null. Only the event loop uses it. */
    public @Nullable MusterException refusal;

    /** The commit index that a quorum has confirmed. It is set as the result of a {@link Need#COMMIT_INDEX} read. */
    public volatile long commitIndex;

    public ReadCall(int group, Need need, long index, CallFuture<Boolean> mayRun, long deadline) {
        super(group);
        this.need = need;
        this.index = index;
        this.mayRun = mayRun;
        this.deadline = deadline;
    }
}
