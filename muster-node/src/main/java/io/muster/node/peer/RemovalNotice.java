package io.muster.node.peer;

import io.muster.wire.Hello;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a peer does not know this node as a member. A node that was removed while it was down still finds
 * itself in its own log, and learns of the removal only in this way.
 *
 * <p>The event loop writes it; any thread may read it.
 */
final class RemovalNotice {

    private volatile @Nullable String peer;
    private long heardAt;

    /** Takes the answer to a probe. A peer whose log is older than this node's may not have seen it join yet. */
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
