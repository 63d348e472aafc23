package io.muster.raft;

/**
 * The fixed settings of a replica.
 *
 * @param self own node key, not 0
 * @param group group id
 * @param members the membership that applies before the first configuration in the log or snapshot;
 *     {@link Membership#NONE} for a node that has not been admitted yet
 * @param timing heartbeat and election timing
 * @param limits flow-control limits
 * @param seed seed of this replica's random numbers
 * @param witness whether this node keeps only the log and no state. A witness leads only while a node that could lead
 *     lacks entries of its log. It then accepts no proposals, and its driver must transfer leadership as soon as
 *     possible
 */
public record ReplicaConfig(
        long self,
        int group,
        Membership members,
        ElectionTiming timing,
        ReplicationLimits limits,
        long seed,
        boolean witness) {
    /** Checks that the node key {@code self} is not 0, which is reserved to mean no node. */
    public ReplicaConfig {
        if (self == 0) {
            throw new IllegalArgumentException("node key must not be 0, which means no node");
        }
    }
}
