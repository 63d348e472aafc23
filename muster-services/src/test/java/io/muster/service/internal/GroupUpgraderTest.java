package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.ServiceException;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupUpgraderTest {
    private static final String GROUP = "muster-tests";
    private static final Duration SETTLE = Duration.ofSeconds(5);

    private final Map<String, Integer> releases = new HashMap<>(Map.of("n1", 3, "n2", 3, "n3", 2));
    private final Map<String, ServiceState<Integer, Integer>> states = new HashMap<>();
    private final Map<String, ServiceGroup<Integer, Integer>> groups = new HashMap<>();

    /** A command is its own level, and the reply is the level of the group. */
    private record Logic(Tables tables, int level) implements ServiceLogic<Integer, Integer> {
        @Override
        public int level(Integer command) {
            return command;
        }

        @Override
        public Integer apply(Integer command, ApplyContext context) {
            return tables.level();
        }
    }

    private SimNodes start() {
        SimNodes sim = SimNodes.builder(1)
                .nodes(3)
                .groups(id -> {
                    states.put(
                            id,
                            new ServiceState<>(
                                    "tests", Integer.class, Integer.class, new Logic(new Tables(), releases.get(id))));
                    return Map.of(GROUP, states.get(id));
                })
                .onStart(node -> {
                    groups.put(node.id(), new ServiceGroup<>(node, GROUP, states.get(node.id())));
                    groups.get(node.id()).startUpgrade(2);
                })
                .start();
        sim.runFor(SETTLE);
        return sim;
    }

    private void assertWithheld() {
        String message = assertThrows(
                        ServiceException.class, () -> groups.get("n1").call(3))
                .getMessage();
        assertTrue(message.contains("MUSTER-0814") && message.contains("'n3'"), message);
        assertEquals(2, groups.get("n1").call(1));
    }

    @Test
    void aCommandIsWithheldUntilTheOlderMemberIsUpgraded() {
        try (SimNodes sim = start()) {
            assertWithheld();
            sim.ids().forEach(sim::crash);
            List.of("n1", "n2").forEach(sim::restart);
            sim.runFor(SETTLE);
            assertWithheld();
            releases.put("n3", 3);
            sim.restart("n3");
            sim.runFor(SETTLE);
            assertEquals(2, groups.get("n1").call(1), "only a command that needs the level raises it");
            assertEquals(3, groups.get("n1").call(3));
            sim.converge();
        }
    }

    @Test
    void aMemberThatHasConfirmedTheLevelMayBeDownAtItsFirstUse() {
        releases.put("n3", 3);
        try (SimNodes sim = start()) {
            String leader = sim.leader(GROUP);
            sim.crash(leader);
            sim.runFor(SETTLE);
            assertEquals(3, groups.get(sim.leader(GROUP)).call(3));
        }
    }

    private static void restart(SimNodes sim, String... ids) {
        sim.ids().stream().filter(sim::isRunning).toList().forEach(sim::crash);
        List.of(ids).forEach(sim::restart);
        sim.runFor(SETTLE);
    }

    @Test
    void aMajorityRemembersAnAbsentMemberAcrossRestartsEvenIfOnlyOneHasMetItsUpgrade() {
        try (SimNodes sim = start()) {
            releases.put("n3", 3);
            restart(sim, "n2", "n3");
            restart(sim, "n1", "n2");

            assertEquals(3, groups.get("n1").call(3));
        }
    }

    @Test
    void aRollbackThatOnlyAnotherMemberHasSeenOverridesWhatTheCallerRemembers() {
        releases.put("n3", 3);
        try (SimNodes sim = start()) {
            releases.put("n3", 2);
            restart(sim, "n2", "n3");
            restart(sim, "n1", "n2");

            assertWithheld();
        }
    }

    @Test
    void theAnswerOfAnotherReleaseHoldsUntilItsMemberStartsAgain() {
        releases.putAll(Map.of("n1", 5, "n2", 5, "n3", 4));
        try (SimNodes sim = start()) {
            sim.crash("n3");
            sim.runFor(SETTLE);
            assertEquals(3, groups.get("n1").call(3));

            releases.put("n3", 3);
            sim.restart("n3");
            sim.runFor(SETTLE);
            sim.crash("n3");
            sim.runFor(SETTLE);
            assertEquals(
                    "MUSTER-0814",
                    assertThrows(ServiceException.class, () -> groups.get("n1").call(4))
                            .code());
        }
    }
}
