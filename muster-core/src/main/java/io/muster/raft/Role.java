package io.muster.raft;

/** The current role of a replica in its group. */
public enum Role {
    /** Accepts entries from a leader, or waits for one. */
    FOLLOWER,
    /** Requests pre-votes or votes. */
    CANDIDATE,
    /** Appends and replicates the entries of its term. */
    LEADER,
    /** Receives the log but does not vote. */
    LEARNER,
    /** Votes and stores the log, but keeps no state machine. */
    WITNESS
}
