package io.muster.cdi;

import java.time.Duration;

/** An injectable view of the leadership of the default group, or of the only group. */
public interface Leadership {

    /**
     * Returns whether this node is the leader and has confirmed contact with a quorum. A leader that loses its majority
     * returns false within one election timeout.
     */
    boolean isLeader();

    /**
     * Returns a number that increases with every new leader. Send it with writes to external systems, and have them
     * reject smaller numbers.
     *
     * @return the token, or 0 if this node is not the leader
     */
    long fencingToken();

    /**
     * Waits until this node knows a leader.
     *
     * @param timeout the maximum time to wait
     * @return the id of the leader
     * @throws io.muster.NoQuorumException if no leader is known in time; the message gives the reason
     * @throws io.muster.NotReadyException if this node stops during the wait
     */
    String awaitLeader(Duration timeout);

    /**
     * Transfers leadership from the current leader to the given node.
     *
     * @param id the id of the transfer target
     * @param timeout the maximum time to wait
     * @throws io.muster.MembershipException if the target cannot lead, or does not become leader in time
     */
    void transferTo(String id, Duration timeout);

    /**
     * Transfers leadership from the current leader to the most suitable voter.
     *
     * @param timeout the maximum time to wait
     * @throws io.muster.MembershipException if no other node can lead
     */
    void stepDown(Duration timeout);

    /**
     * Returns the leadership of another group.
     *
     * @param group the group name
     * @throws IllegalArgumentException if this node has no such group
     */
    Leadership of(String group);
}
