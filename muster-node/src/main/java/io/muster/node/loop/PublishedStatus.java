package io.muster.node.loop;

import io.muster.raft.Membership;
import io.muster.raft.Status;
import org.jspecify.annotations.Nullable;

/**
 * The status of a group as the event loop publishes it to other threads.
 *
 * @param status the replica's own view
 * @param leadingTerm the current term if this node is the leader and has committed an entry in it; otherwise 0
 * @param recovered whether everything is applied that was known to be committed before the last stop
 * @param lag how far the state is behind the leader's commits
 * @param proposals entries that this node proposed as leader and that are not applied yet
 * @param quorumContact tick of the last proof that a leader of any term has a quorum; negative if there was none
 * @param remote null if this node serves the group from its own replica, otherwise what its leader has reported
 */
public record PublishedStatus(
        Status status,
        long leadingTerm,
        boolean recovered,
        ApplyLag.Seen lag,
        int proposals,
        long quorumContact,
        @Nullable LeaderReport remote) {
    /** Returns the group's members: from this node's log if it serves the group, otherwise from the leader's report. */
    public Membership members() {
        return remote == null ? status.membership() : remote.members();
    }

    /**
     * Returns a copy of this status in which the last contact with a quorum is no later than {@code tick}.
     *
     * <p>An idle group that has suspended its heartbeats records a contact time in the future, because contact is
     * assumed to continue. This method cancels that assumption, for example after a process pause.
     */
    PublishedStatus heardUntil(long tick) {
        return new PublishedStatus(
                status, leadingTerm, recovered, lag, proposals, Math.min(quorumContact, tick), remote);
    }
}
