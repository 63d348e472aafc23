package io.muster.raft;

/**
 * A period in which this replica is the only leader, so no other node can commit an entry.
 *
 * @param endTick the lease ends at the beginning of this tick
 * @param index the read index: no higher index has been reported as committed
 */
public record Lease(long endTick, long index) {}
