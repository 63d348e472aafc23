package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LeaderBalanceTest {
    private static final List<String> GROUPS =
            IntStream.range(0, 30).mapToObj(i -> "g" + i).toList();

    /** Restarts a node, which then leads nothing. */
    private static SimNodes afterRestart(String balance) {
        SimNodes sim = SimNodes.builder(1)
                .nodes(3)
                .property("muster.leadership.balance", balance)
                .groups(id -> {
                    Map<String, CommandHandler> groups = new TreeMap<>();
                    GROUPS.forEach(name -> groups.put(name, CommandHandler.NONE));
                    return groups;
                })
                .start();
        sim.runFor(Duration.ofSeconds(2));
        sim.crash("n1");
        sim.runUntil("the others lead", Duration.ofSeconds(30), () -> led(sim, "n2") + led(sim, "n3") == GROUPS.size());
        sim.restart("n1");
        sim.runFor(Duration.ofSeconds(40));
        return sim;
    }

    private static long led(SimNodes sim, String node) {
        return GROUPS.stream().filter(sim.node(node)::isLeader).count();
    }

    private static long terms(SimNodes sim) {
        return GROUPS.stream()
                .mapToLong(group -> sim.node("n1").group(group).status().term())
                .sum();
    }

    @Test
    void aRestartedNodeComesToLeadItsShareOfGroupsAndLeadershipThenStaysPut() {
        try (SimNodes sim = afterRestart("true")) {
            for (String node : sim.ids()) {
                assertTrue(Math.abs(led(sim, node) - 10) <= 3, node + " leads " + led(sim, node));
            }
            long terms = terms(sim);
            sim.runFor(Duration.ofSeconds(20));
            assertEquals(terms, terms(sim));
        }
    }

    @Test
    void leaderBalancingCanBeTurnedOff() {
        try (SimNodes sim = afterRestart("false")) {
            assertEquals(0, led(sim, "n1"));
        }
    }

    @Test
    void aNodeThatWasAskedToStepDownInAllGroupsIsNotMadeLeaderAgain() {
        try (SimNodes sim = afterRestart("true")) {
            GROUPS.stream()
                    .filter(sim.node("n1")::isLeader)
                    .toList()
                    .forEach(group -> sim.node("n1").administration().stepDown(group, Duration.ofSeconds(10)));
            sim.runFor(Duration.ofSeconds(30));
            assertEquals(0, led(sim, "n1"));
        }
    }
}
