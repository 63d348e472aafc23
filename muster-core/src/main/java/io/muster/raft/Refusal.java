package io.muster.raft;

/** The reason why a replica rejected a request. A refusal is always definite: nothing was appended. */
public sealed interface Refusal {
    /**
     * This replica is not the leader.
     *
     * @param leader node key of the leader, 0 if unknown
     */
    record NotLeader(long leader) implements Refusal {}

    /**
     * The leader cannot currently reach a majority.
     *
     * @param reachable voters that it reaches, itself included
     * @param needed voters that make a majority
     */
    record NoQuorum(int reachable, int needed) implements Refusal {}

    /**
     * Too many entries or reads are pending.
     *
     * @param limit name of the limit that was hit
     */
    record Overloaded(String limit) implements Refusal {}

    /**
     * The entry exceeds the maximum size of the log and wire formats.
     *
     * @param bytes size of the refused payload
     * @param max largest allowed payload size in bytes
     */
    record TooLarge(int bytes, int max) implements Refusal {}

    /**
     * A leadership transfer is in progress. The next leader can accept the request.
     *
     * @param target node key of the next leader
     */
    record HandingOver(long target) implements Refusal {}

    /**
     * Refuses a membership change because an earlier one is, or may still be, in progress. Only one change may run at a
     * time.
     *
     * @param index index of the pending configuration entry
     */
    record ChangePending(long index) implements Refusal {}

    /**
     * A node cannot become a voter until it has caught up with the log.
     *
     * @param member the key of the node
     * @param held last index that it is known to hold
     * @param needed index that it must hold
     */
    record NotCaughtUp(long member, long held, long needed) implements Refusal {}

    /**
     * The requested membership change is invalid.
     *
     * @param why what is wrong with the change
     */
    record BadChange(String why) implements Refusal {}

    /**
     * This replica has halted.
     *
     * @param reason the reason for the halt
     */
    record Halted(String reason) implements Refusal {}
}
