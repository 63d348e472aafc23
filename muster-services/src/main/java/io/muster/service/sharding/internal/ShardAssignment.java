package io.muster.service.sharding.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Assigns shards to nodes by rendezvous hashing with bounded load. Equal inputs give equal results on all nodes. */
final class ShardAssignment {
    private record Pair(ShardId shard, String node, long score) {}

    private ShardAssignment() {}

    /** Returns the node for each shard. A node's share is proportional to its positive weight, rounded down or up. */
    static Map<ShardId, String> of(List<ShardId> shards, SortedMap<String, Integer> weights) {
        List<Pair> pairs = new ArrayList<>();
        for (ShardId shard : shards) {
            weights.keySet().forEach(node -> pairs.add(new Pair(shard, node, ShardLayout.hash(shard.name(), node))));
        }
        pairs.sort(Comparator.comparingLong(Pair::score));
        long total = weights.values().stream().mapToLong(Integer::longValue).sum();
        Map<ShardId, String> owners = new TreeMap<>();
        Map<String, Integer> loads = new TreeMap<>();
        for (long rounding : new long[] {0, total - 1}) {
            for (Pair pair : pairs) {
                long share = ((long) shards.size() * weights.getOrDefault(pair.node(), 0) + rounding) / total;
                if (loads.getOrDefault(pair.node(), 0) < share
                        && owners.putIfAbsent(pair.shard(), pair.node()) == null) {
                    loads.merge(pair.node(), 1, Integer::sum);
                }
            }
        }
        return owners;
    }
}
