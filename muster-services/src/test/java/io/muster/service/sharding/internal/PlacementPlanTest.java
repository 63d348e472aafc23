package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.sharding.NodeShards.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PlacementPlanTest {
    private static PlacementPlan.Node node(String id, State state, String zone) {
        return new PlacementPlan.Node(id, state, zone, Set.of(ShardId.DEFAULT_GROUP), 1);
    }

    /** Returns a plan for four shards on n1, n2 and n3, which are in the zones a, b and c. */
    private static PlacementPlan plan(State third, PlacementPlan.Node... others) {
        List<PlacementPlan.Node> nodes = new ArrayList<>(
                List.of(node("n1", State.ACTIVE, "a"), node("n2", State.ACTIVE, "b"), node("n3", third, "c")));
        nodes.addAll(List.of(others));
        List<PlacementPlan.Shard> shards = new ArrayList<>();
        for (int number = 0; number < 4; number++) {
            shards.add(shard(number, "n1", "n2", "n3"));
        }
        return new PlacementPlan(nodes, shards, 3);
    }

    private static PlacementPlan.Shard shard(int number, String... voters) {
        return new PlacementPlan.Shard(
                new ShardId(ShardId.DEFAULT_GROUP, number), voters[0], new TreeSet<>(List.of(voters)), new TreeSet<>());
    }

    private static Optional<Set<String>> repair(PlacementPlan plan) {
        return plan.repair(shard -> false).map(PlacementPlan.Move::nodes);
    }

    @Test
    void anUnreachableNodeKeepsItsReplicasUntilItsGraceIsOver() {
        PlacementPlan.Node spare = node("n4", State.ACTIVE, "c");
        assertEquals(Optional.empty(), repair(plan(State.UNAVAILABLE, spare)));
        assertEquals(Optional.of(Set.of("n1", "n2", "n4")), repair(plan(State.DEAD, spare)));
    }

    @Test
    void noShardIsRepairedWhileAMemberRunsWithoutPlacement() {
        PlacementPlan plan = plan(State.DEAD, node("n4", State.ACTIVE, "c"), node("n5", State.DISABLED, "a"));
        assertEquals(4, plan.repairs().size());
        assertEquals(Optional.empty(), repair(plan));
    }

    @Test
    void nodesAreEvenedOutOnlyIfNoZoneGetsASecondReplica() {
        List<PlacementPlan.Node> nodes = List.of(
                node("n1", State.ACTIVE, "a"),
                node("n2", State.ACTIVE, "b"),
                node("n3", State.ACTIVE, "c"),
                node("n4", State.ACTIVE, "c"));
        List<PlacementPlan.Shard> shards = List.of(
                shard(0, "n1", "n2", "n3"),
                shard(1, "n1", "n2", "n3"),
                shard(2, "n1", "n2", "n4"),
                shard(3, "n1", "n2", "n4"));
        assertEquals(Optional.empty(), new PlacementPlan(nodes, shards, 3).improvement());

        PlacementPlan uneven = plan(State.ACTIVE, node("n4", State.ACTIVE, "c"));
        assertEquals(
                Set.of("n1", "n2", "n4"), uneven.improvement().orElseThrow().nodes());
    }
}
