package io.muster;

import java.util.Set;

/**
 * A member of a group's configuration, as seen by this node.
 *
 * @param id stable id of the node
 * @param address the advertised host and port, or empty if this node does not know them
 * @param role the member's role in the group
 * @param state the replication state; nodes other than the leader know only whether a member is reachable
 * @param matchIndex the highest index known to be replicated to the member, or 0 if unknown
 * @param lag the number of the leader's entries that the member is not known to have, or -1 if this node is not the
 *     leader
 * @param lastContactMillis the time since the last contact; -1 if there was none, 0 for this node
 * @param labels the member's {@code muster.node.labels} as last received; empty before the first contact
 */
public record Member(
        String id,
        String address,
        Role role,
        State state,
        long matchIndex,
        long lag,
        long lastContactMillis,
        Set<String> labels) {
    /** The role of a member. */
    public enum Role {
        /** Votes, and can become leader unless configured otherwise. */
        VOTER,
        /** Votes and stores the log, but keeps no state. */
        WITNESS,
        /** Receives the log but does not vote. */
        LEARNER,
        /** Is being removed, and votes until that change completes. */
        LEAVING
    }

    /** The replication state of a member. */
    public enum State {
        /** This node. */
        SELF,
        /** Reachable and close to the end of the leader's log. */
        SYNCED,
        /** Reachable but behind. */
        LAGGING,
        /** Silent for an election timeout. */
        UNREACHABLE,
        /** Unknown, because this node is not the leader and has no connection to the member. */
        UNKNOWN
    }

    /** Copies the labels. */
    public Member {
        labels = Set.copyOf(labels);
    }

    /**
     * Returns whether this member votes.
     *
     * @return false for a learner
     */
    public boolean voter() {
        return role != Role.LEARNER;
    }
}
