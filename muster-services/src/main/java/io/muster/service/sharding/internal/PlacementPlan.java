package io.muster.service.sharding.internal;

import io.muster.codes.NodeCodes;
import io.muster.service.sharding.NodeShards;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next move from one view of the nodes and shards. It is a pure function, so a new planner continues where
 * the last one stopped.
 *
 * <p>The order is: finish a move, restore the number of healthy replicas, spread over zones, even out the replicas,
 * even out the leaders. While a node has been unreachable for less than {@code muster.placement.grace}, only the first
 * two happen.
 */
final class PlacementPlan {
    private final Map<String, Node> nodes = new TreeMap<>();
    private final List<Shard> shards;
    private final int replicas;
    private final Map<String, Integer> held = new TreeMap<>();
    private final Map<String, Integer> led = new TreeMap<>();

    /**
     * A member of the cluster.
     *
     * @param zone its zone, or empty if it counts as a zone of its own
     * @param groups the shard groups that it may run
     */
    record Node(String id, NodeShards.State state, String zone, Set<String> groups, int weight) {}

    record Shard(ShardId id, @Nullable String leader, NavigableSet<String> voters, NavigableSet<String> learners) {
        NavigableSet<String> members() {
            NavigableSet<String> all = new TreeSet<>(voters);
            all.addAll(learners);
            return all;
        }
    }

    /** A planned change after which exactly the given nodes hold the replicas of a shard. */
    record Move(Shard shard, NavigableSet<String> nodes) {
        @Override
        public String toString() {
            return shard.id().name() + " from " + shard.voters() + " to " + nodes;
        }
    }

    record Handover(Shard shard, String to) {}

    PlacementPlan(List<Node> members, List<Shard> shards, int replicas) {
        members.forEach(node -> nodes.put(node.id(), node));
        this.shards = shards;
        this.replicas = replicas;
        for (Shard shard : shards) {
            shard.members().forEach(id -> held.merge(id, 1, Integer::sum));
            if (shard.leader() != null) {
                led.merge(shard.leader(), 1, Integer::sum);
            }
        }
    }

    List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    List<Shard> shards() {
        return shards;
    }

    int held(String id) {
        return held.getOrDefault(id, 0);
    }

    int led(String id) {
        return led.getOrDefault(id, 0);
    }

    private List<String> in(NodeShards.State state) {
        return nodes.keySet().stream().filter(id -> is(id, state)).toList();
    }

    private boolean is(String id, NodeShards.State state) {
        Node node = nodes.get(id);
        return node != null && node.state() == state;
    }

    /** Returns whether no member is temporarily unavailable or runs without placement. */
    boolean calm() {
        return in(NodeShards.State.UNAVAILABLE).isEmpty()
                && in(NodeShards.State.DISABLED).isEmpty();
    }

    private boolean accepts(String id, Shard shard) {
        return is(id, NodeShards.State.ACTIVE)
                && Objects.requireNonNull(nodes.get(id))
                        .groups()
                        .contains(shard.id().group());
    }

    private boolean keeps(String id, Shard shard) {
        return accepts(id, shard)
                || (is(id, NodeShards.State.UNAVAILABLE) && shard.voters().contains(id));
    }

    private String zone(String id) {
        Node node = nodes.get(id);
        return node == null || node.zone().isEmpty() ? " " + id : node.zone();
    }

    private long inZoneOf(String id, Set<String> among) {
        return among.stream().filter(other -> zone(other).equals(zone(id))).count();
    }

    /**
     * Returns the nodes that should hold a shard: those of its healthy replicas, reduced or extended to the configured
     * number as far as nodes are available.
     */
    private NavigableSet<String> repaired(Shard shard) {
        NavigableSet<String> chosen = shard.members();
        chosen.removeIf(id -> !keeps(id, shard));
        while (chosen.size() > replicas) {
            chosen.remove(Collections.max(
                    chosen,
                    Comparator.comparing((String id) -> !accepts(id, shard))
                            .thenComparingLong(id -> inZoneOf(id, chosen))
                            .thenComparingInt(this::held)
                            .thenComparing(id -> !id.equals(shard.leader()))
                            .thenComparingLong(id -> ShardLayout.hash(shard.id().name(), id))));
        }
        for (int missing = replicas - chosen.size(); missing > 0; missing--) {
            nodes.keySet().stream()
                    .filter(id -> accepts(id, shard) && !chosen.contains(id))
                    .min(Comparator.comparingLong((String id) -> inZoneOf(id, chosen))
                            .thenComparingInt(this::held)
                            .thenComparingLong(id -> ShardLayout.hash(shard.id().name(), id)))
                    // Without a replacement, keep a voter that should leave: it is better than no replica.
                    .or(() -> shard.voters().stream()
                            .filter(id -> nodes.containsKey(id) && !chosen.contains(id))
                            .min(Comparator.comparing(id -> is(id, NodeShards.State.DEAD))))
                    .ifPresent(chosen::add);
        }
        return chosen;
    }

    /** Returns the shards that need a change of their replicas, whether or not it can be made now. */
    List<Move> repairs() {
        return shards.stream()
                .map(shard -> new Move(shard, repaired(shard)))
                .filter(move -> !move.nodes().isEmpty()
                        && !(move.shard().learners().isEmpty()
                                && move.nodes().equals(move.shard().voters())))
                .sorted(Comparator.comparing(
                                (Move move) -> move.shard().learners().isEmpty())
                        .thenComparingLong(move -> move.shard().voters().stream()
                                .filter(id -> nodes.containsKey(id) && !is(id, NodeShards.State.DEAD))
                                .count()))
                .toList();
    }

    /** Returns whether a repair that can be made now concerns a shard of the given node. */
    boolean canRelieve(String id) {
        return repair(shard -> shards.stream()
                        .noneMatch(each ->
                                each.id().equals(shard) && each.members().contains(id)))
                .isPresent();
    }

    /** Returns the most urgent repair that can be made now. */
    Optional<Move> repair(Predicate<ShardId> postponed) {
        if (!in(NodeShards.State.DISABLED).isEmpty()) {
            return Optional.empty();
        }
        boolean calm = calm();
        return repairs().stream()
                .filter(move -> move.shard().leader() != null
                        && !postponed.test(move.shard().id()))
                // Remove spare replicas only when every member is available, and so is known to run with placement.
                .filter(move -> calm || move.shard().members().size() <= replicas + 1)
                .filter(move -> calm
                        || !move.shard().learners().isEmpty()
                        || !move.shard().voters().containsAll(move.nodes()))
                .findFirst();
    }

    /** Returns the exchange of one replica that best spreads a shard over zones, or else evens out the nodes. */
    Optional<Move> improvement() {
        Move best = null;
        long bestGain = 0;
        for (Shard shard : shards) {
            for (String from : shard.leader() == null ? Set.<String>of() : shard.voters()) {
                for (String to : nodes.keySet()) {
                    long gain = accepts(to, shard) && !shard.voters().contains(to) ? gain(shard, from, to) : 0;
                    if (gain > bestGain) {
                        NavigableSet<String> next = new TreeSet<>(shard.voters());
                        next.remove(from);
                        next.add(to);
                        best = new Move(shard, next);
                        bestGain = gain;
                    }
                }
            }
        }
        return Optional.ofNullable(best);
    }

    /**
     * Returns the benefit of moving a replica, or 0. A positive gain means fewer replicas in one zone or a more even
     * load, so the moves terminate.
     */
    private long gain(Shard shard, String from, String to) {
        NavigableSet<String> rest = new TreeSet<>(shard.voters());
        rest.remove(from);
        long zones = inZoneOf(from, rest) - inZoneOf(to, rest);
        long load = held(from) - held(to) - 1L;
        if (zones < 0 || (zones == 0 && load <= 0)) {
            return 0;
        }
        // Among equal moves, prefer that of a follower's replica, which does not interrupt the shard's work.
        return (zones << 32) + 2 * load + (from.equals(shard.leader()) ? 0 : 1);
    }

    /** Returns a change of leader that brings the leader counts of two nodes closer to the ratio of their weights. */
    Optional<Handover> handover(Predicate<ShardId> skipped) {
        return shards.stream()
                .filter(shard -> !skipped.test(shard.id()))
                .flatMap(shard -> shard.voters().stream().map(to -> new Handover(shard, to)))
                .filter(handover -> relief(handover) > 0)
                .max(Comparator.comparingDouble(this::relief));
    }

    private double relief(Handover handover) {
        String leader = handover.shard().leader();
        Node from = leader == null ? null : nodes.get(leader);
        Node to = nodes.get(handover.to());
        if (from == null
                || to == null
                || from.weight() == 0
                || to.weight() == 0
                || !accepts(to.id(), handover.shard())) {
            return 0;
        }
        return (double) led(from.id()) / from.weight() - (led(to.id()) + 1.0) / to.weight();
    }

    /**
     * Describes what blocks the placement until an operator acts or time passes. The text starts with an error code.
     */
    Optional<String> problem() {
        List<String> disabled = in(NodeShards.State.DISABLED);
        if (!disabled.isEmpty()) {
            return Optional.of(NodeCodes.MEMBER_WITHOUT_PLACEMENT + " no shard moves while the members " + disabled
                    + " run without placement:"
                    + " upgrade them, set muster.placement.enabled=true there and restart them");
        }
        for (Shard shard : shards) {
            long present = shard.voters().stream()
                    .filter(id -> nodes.containsKey(id) && !is(id, NodeShards.State.DEAD))
                    .count();
            // A shard seems to have no voters until this node gets the first report of its replicas.
            boolean known =
                    !shard.voters().isEmpty() || !in(NodeShards.State.DEAD).isEmpty();
            if (shard.leader() == null && known && 2 * present <= shard.voters().size()) {
                return Optional.of(
                        NodeCodes.SHARD_LOST_MAJORITY + " " + shard.id().name()
                                + " has no leader, and no majority of its replicas " + shard.voters()
                                + " is running: start those nodes with their data, or restore a backup");
            }
        }
        for (Shard shard : shards) {
            List<String> poor = repaired(shard).stream()
                    .filter(id -> !keeps(id, shard) && !is(id, NodeShards.State.WITNESS))
                    .toList();
            if (!poor.isEmpty()) {
                return Optional.of(NodeCodes.NO_NODE_FOR_REPLICA + " no node can take "
                        + shard.id().name() + " from " + poor + ", because it needs " + replicas
                        + " replicas: add a node that may run it");
            }
        }
        return Optional.empty();
    }
}
