package io.muster.node.peer;

import io.muster.wire.Hello;
import org.jspecify.annotations.Nullable;

/**
 * Remembers a peer's report that this node is not a member. A node that was removed while it was down is still listed
 * in its own log, and learns of the removal only from such a report.
 *
 * <p>The event loop writes the state; any thread may read it.
 */
final class RemovalNotice {

    private volatile @Nullable String peer;
    private long heardAt;

    /**
     * Handles the answer to a probe. A report of removal counts only if the peer's membership is newer than this
     * node's, because a peer with an older log may not have seen this node join yet.
     */
    void onAnswer(Hello theirs, long ownVersion, long now) {
        if (!theirs.info().knowsPeer() && theirs.info().membershipVersion() > ownVersion) {
            peer = theirs.nodeId();
            heardAt = now;
        } else if (theirs.nodeId().equals(peer)) {
            peer = null;
        }
    }

    /** Forgets a notice that later probes have not repeated. */
    void tick(long now) {
        if (peer != null && now - heardAt > JoinRequests.TTL_NANOS) {
            peer = null;
        }
    }

    /** Returns the id of a peer that has recently reported the removal, or null if there is none. */
    @Nullable
    String reportedBy() {
        return peer;
    }
}
