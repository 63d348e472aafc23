package io.muster.service.sharding.internal;

/**
 * The identity of a shard.
 *
 * @param group the name of its shard group
 * @param number its position in that group, from 0
 */
public record ShardId(String group, int number) implements Comparable<ShardId> {
    /** The shard group that always exists. */
    public static final String DEFAULT_GROUP = "default";

    /** Returns the name of its Raft group. */
    public String name() {
        return "muster-shard-" + (group.equals(DEFAULT_GROUP) ? "" : group + "-") + number;
    }

    @Override
    public int compareTo(ShardId other) {
        int byGroup = group.compareTo(other.group);
        return byGroup != 0 ? byGroup : Integer.compare(number, other.number);
    }
}
