package io.muster;

import io.muster.config.ConfigText;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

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
 * @param labels the member's labels as last received; empty before the first contact. A member that is on standby in
 *     this group also has {@link #STANDBY_LABEL}
 * @param roundTripMicros the smoothed round-trip time from this node; -1 before the first measurement, 0 for this node
 */
public record Member(
        String id,
        String address,
        Role role,
        State state,
        long matchIndex,
        long lag,
        long lastContactMillis,
        Set<String> labels,
        long roundTripMicros) {
    /** The label that a group's status adds to a member that cannot apply writes, because it runs another release. */
    public static final String STANDBY_LABEL = "muster.standby";

    /** The role of a member. */
    public enum Role {
        /** Votes, and can become leader unless configured otherwise. */
        VOTER,
        /** Votes and stores the log, but keeps no state. */
        WITNESS,
        /** Receives the log but does not vote. */
        LEARNER,
        /** The member is being removed from the group. It still votes until the removal is complete. */
        LEAVING
    }

    /** The replication state of a member. */
    public enum State {
        /** The member is the local node. */
        SELF,
        /** The member is reachable, and its log is at or near the end of the leader's log. */
        SYNCED,
        /** The member is reachable, but its log lags behind the leader's, or it waits for another's state. */
        LAGGING,
        /**
         * This node has no connection to the member, or has received nothing from it for at least an election timeout.
         */
        UNREACHABLE,
        /** The member's state is unknown. A member without a connection is reported as {@link #UNREACHABLE} instead. */
        UNKNOWN
    }

    /** Creates an instance with an unmodifiable copy of {@code labels}. */
    public Member {
        labels = Set.copyOf(labels);
    }

    /**
     * Checks labels by the rules of {@code muster.node.labels}.
     *
     * @param labels the labels of one node
     * @return the labels without duplicates and surrounding white space
     * @throws IllegalArgumentException if a label is not valid, or all together are too long
     */
    public static List<String> checkLabels(Collection<String> labels) {
        return ConfigText.labels(labels.stream().map(String::strip).toList());
    }

    /**
     * {@return whether this member has a label}
     *
     * @param label the whole label, such as {@code zone=a}
     */
    public boolean hasLabel(String label) {
        return labels.contains(label);
    }

    /**
     * {@return whether the round-trip time to this member is known and does not exceed a limit}
     *
     * @param roundTrip the limit
     */
    public boolean isWithin(Duration roundTrip) {
        return roundTripMicros >= 0 && roundTripMicros <= TimeUnit.MICROSECONDS.convert(roundTrip);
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
