package io.muster.node.divergence;

import io.muster.duty.ConfinedTo;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the one replica that answers calls during a {@link Dispute}.
 *
 * <p>The first leader that is in dispute records itself, because its state has answered the writes. The replicas tell
 * each other their records, and the earliest one wins. The record is kept in {@link ReplicaBuilds} until the dispute
 * ends. A follower chooses no replica, because the digest of a leader that is not in dispute may still decide it.
 */
@ConfinedTo("apply")
final class AnsweringReplica {
    /** How long a peer's record counts for a dispute that this replica has not noticed yet. */
    private static final long HEARD_NANOS = Duration.ofSeconds(3).toNanos();

    private final ReplicaBuilds builds;
    private PeerMessage.@Nullable Answering heard;
    private long heardAt;

    AnsweringReplica(ReplicaBuilds builds) {
        this.builds = builds;
    }

    /** Takes a peer's record. */
    void onHeard(PeerMessage.Answering theirs, long now) {
        if (heard == null || now - heardAt > HEARD_NANOS || !heard.precedes(theirs)) {
            heard = theirs;
            heardAt = now;
        }
        consider(theirs);
    }

    /**
     * Records an answering replica if a dispute is open and has none.
     *
     * @param leader the key of this replica if it leads and awaits no comparison, and otherwise 0
     * @return whether it has recorded one
     */
    boolean choose(long term, long leader, long now) {
        if (builds.answering() != null) {
            return false;
        }
        if (heard != null && now - heardAt <= HEARD_NANOS) {
            consider(heard);
        } else if (leader != 0) {
            consider(new PeerMessage.Answering(term, leader));
        }
        return builds.answering() != null;
    }

    private void consider(PeerMessage.Answering candidate) {
        PeerMessage.Answering known = builds.answering();
        if (builds.disputedAt() != 0 && (known == null || candidate.precedes(known))) {
            builds.answering(candidate);
        }
    }

    /** Records the donor of a repair, so that the rejected state does not answer after a restart. */
    void onRejected(long donor) {
        heard = null;
        builds.answering(new PeerMessage.Answering(Long.MAX_VALUE, donor));
    }

    void forgetHeard() {
        heard = null;
    }
}
