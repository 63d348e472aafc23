package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests when a service group reaches its floor, and when a level above it. */
class FloorTest {
    private static final String GROUP = "muster-tests";
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final int UPGRADE = 2;
    private static final int FLOOR = 3;
    private static final int NEWER = 4;

    private final Map<String, List<Integer>> applied = new HashMap<>();
    private final Map<String, ServiceState<Integer, Integer>> states = new HashMap<>();
    private final Map<String, ServiceGroup<Integer, Integer>> groups = new HashMap<>();

    /** A command is its own level, and the reply is the level of the group. */
    private record Logic(Tables tables, List<Integer> applied) implements ServiceLogic<Integer, Integer> {
        @Override
        public int level() {
            return NEWER;
        }

        @Override
        public int floor() {
            return FLOOR;
        }

        @Override
        public int level(Integer command) {
            return command;
        }

        @Override
        public Integer apply(Integer command, ApplyContext context) {
            applied.add(command);
            return tables.level();
        }
    }

    private SimNodes startWithout(String absent) {
        SimNodes sim = SimNodes.builder(1)
                .nodes(3)
                .groups(id -> {
                    applied.put(id, new ArrayList<>());
                    Logic logic = new Logic(new Tables(), applied.get(id));
                    states.put(id, new ServiceState<>("tests", Integer.class, Integer.class, logic));
                    return Map.of(GROUP, states.get(id));
                })
                .onStart(node ->
                        groups.put(node.id(), new ServiceGroup<>(node, GROUP, states.get(node.id()), () -> UPGRADE)))
                .start();
        sim.crash(absent);
        sim.runFor(SETTLE);
        return sim;
    }

    @Test
    void theFirstCommandRunsAtTheFloorAlthoughAMemberHasNeverStarted() {
        try (SimNodes sim = startWithout("n3")) {
            assertEquals(FLOOR, groups.get("n1").call(1));
            sim.runFor(SETTLE);
            assertEquals(FLOOR, groups.get("n2").call(1));
            sim.runFor(SETTLE);
            assertEquals(List.of(UPGRADE, 1, 1), applied.get("n1"));
        }
    }

    @Test
    void commandsThatDoNotWaitShareOneUpgrade() {
        try (SimNodes sim = startWithout("n3")) {
            List<CompletableFuture<Integer>> replies =
                    List.of(groups.get("n1").submit(1), groups.get("n1").submit(1));
            sim.runFor(SETTLE);
            replies.forEach(reply -> assertEquals(FLOOR, reply.resultNow()));
            assertEquals(List.of(UPGRADE, 1, 1), applied.get("n1"));
        }
    }

    @Test
    void aCommandThatWasNeverSentFailsAsDefiniteAndTheNextOneRaisesTheGroup() {
        try (SimNodes sim = startWithout("n3")) {
            String leader = sim.leader(GROUP);
            String follower = leader.equals("n1") ? "n2" : "n1";
            // Opens the session, so that the upgrade reaches the leader's log and has no known outcome.
            sim.node(leader)
                    .group(GROUP)
                    .call(states.get(leader).encode(1), groups.get(leader).options());
            sim.crash(follower);
            MusterException failure =
                    assertThrows(MusterException.class, () -> groups.get(leader).call(FLOOR));
            assertEquals(Outcome.DEFINITE, failure.outcome());

            sim.restart(follower);
            sim.runFor(SETTLE);
            assertEquals(FLOOR, groups.get(leader).call(1));
            assertEquals(-1, applied.get(leader).indexOf(FLOOR));
        }
    }

    @Test
    void aNewerLevelWaitsForEveryMemberUntilItsFirstCommand() {
        try (SimNodes sim = startWithout("n3")) {
            MusterException refusal =
                    assertThrows(MusterException.class, () -> groups.get("n1").call(NEWER));
            assertTrue(refusal.getMessage().contains("member 'n3'"), refusal.getMessage());
            assertEquals(Outcome.DEFINITE, refusal.outcome());

            sim.restart("n3");
            sim.runFor(SETTLE);
            assertEquals(FLOOR, groups.get("n1").call(1), "only a command that needs the level raises it");
            assertEquals(NEWER, groups.get("n1").call(NEWER));

            sim.ids().forEach(sim::crash);
            List.of("n1", "n2").forEach(sim::restart);
            sim.runFor(SETTLE);
            assertEquals(NEWER, groups.get("n1").call(NEWER));
        }
    }
}
