package io.muster.service.sharding;

/**
 * One member's share of the shards.
 *
 * @param id its id
 * @param zone the label that names its zone, or empty
 * @param state how the planner treats it
 * @param held the number of shards of which it is a member
 * @param led the number of shards that it leads
 */
public record NodeShards(String id, String zone, State state, int held, int led) {
    /** How the planner treats a member. */
    public enum State {
        /** It takes shards. */
        ACTIVE,
        /** It gives its shards away. */
        DRAINING,
        /** It is unready, or unreachable for less than {@code muster.placement.grace}. It keeps its shards. */
        UNAVAILABLE,
        /** It has been unreachable for {@code muster.placement.grace}, so other nodes get its shards. */
        DEAD,
        /** It runs without placement. No shard moves while any member is in this state. */
        DISABLED,
        /** It keeps no state, and so takes no shards. */
        WITNESS
    }
}
