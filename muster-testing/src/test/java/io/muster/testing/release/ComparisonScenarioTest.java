package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When replicas under load compare their states, one rule at a time. */
@Tag("slow")
class ComparisonScenarioTest {
    private TallyCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Starts the load, and lets the replicas learn that a digest takes two seconds. */
    private void startLarge() {
        startLarge(Map.of());
    }

    private void startLarge(Map<String, String> keys) {
        cluster = new TallyCluster(3, keys);
        cluster.load();
        cluster.digestSeconds = 2;
        cluster.run(8);
        cluster.slowestCall = Duration.ZERO;
    }

    private void awaitRepairOf(String wrong) {
        cluster.await("the repair", () -> cluster.metric(wrong, "muster_divergence_repairs_total") == 1);
        cluster.await(
                "the end of the warnings",
                () -> cluster.running()
                        .noneMatch(id ->
                                String.valueOf(cluster.status(id).warning()).contains("MUSTER-0608")));
        assertEquals(
                1,
                cluster.running()
                        .mapToLong(id -> cluster.metric(id, "muster_divergence_repairs_total"))
                        .sum());
        assertTrue(cluster.slowestCall.toMillis() < 500, cluster.slowestCall::toString);
        assertEquals(0, cluster.failedCalls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void aLargeStateWithWrongResultsIsRepairedWithoutAPause(String wrong) {
        startLarge();
        cluster.tallies.get(wrong).sum += 1_000;
        awaitRepairOf(wrong);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void aLargeStateThatDiffersSilentlyIsFoundInTurns(String wrong) {
        startLarge();
        cluster.tallies.get(wrong).note = 1;
        cluster.sim.jump(Duration.ofMinutes(31));
        cluster.run(1);
        cluster.slowestCall = Duration.ZERO;
        cluster.failedCalls = 0;
        awaitRepairOf(wrong);
    }

    @Test
    void oneOfThreeLargeStatesThatDifferSilentlyAnswers() {
        startLarge();
        cluster.tallies.get("n2").note = 1;
        cluster.tallies.get("n3").note = 2;
        cluster.sim.jump(Duration.ofMinutes(31));

        cluster.await(
                "one answering replica",
                () -> cluster.running()
                        .anyMatch(chosen -> cluster.running()
                                .allMatch(
                                        id -> String.valueOf(cluster.status(id).warning())
                                                .contains("Only node " + chosen))));
        cluster.failedCalls = 0;
        cluster.run(30);

        assertEquals(0, cluster.failedCalls);
    }

    @Test
    void oneRoundAfterARepairEndsTheWarningOfItsLeaderToo() {
        startLarge();
        cluster.tallies.get("n3").sum += 1_000;
        cluster.await("the repair", () -> cluster.metric("n3", "muster_divergence_repairs_total") == 1);
        // A round takes two seconds. Its leader does not hash, so a direct comparison would need a second round.
        cluster.run(4);
        cluster.running().forEach(id -> assertNull(cluster.status(id).warning(), id));
    }

    @Test
    void aRolloutWaitsForAComparison() {
        startLarge();
        assertRolloutWaits();
    }

    @Test
    void aStandbyThatNeedsNoCopyWaitsForTheComparisonToo() {
        startLarge();
        cluster.quiet = true;
        cluster.run(1);
        assertRolloutWaits();
    }

    private void assertRolloutWaits() {
        cluster.tallies.get("n1").note = 1;
        cluster.version = "2";
        cluster.sim.restart("n3");
        cluster.await("a request for a choice", () -> {
            assertFalse(cluster.status("n3").ready());
            return cluster.status("n3").reason().contains("muster adopt");
        });
    }

    @Test
    void theFirstReleaseWaitsUntilTheLeaderIsComparedToo() {
        Map<String, String> keys = new HashMap<>(Map.of("muster.release", "off"));
        startLarge(keys);
        keys.put("muster.release", "auto");
        for (String id : List.of("n1", "n2")) {
            cluster.sim.restart(id);
            cluster.awaitReady();
            cluster.run(8);
        }
        if (!cluster.sim.leader(TallyCluster.GROUP).equals("n1")) {
            cluster.sim.node("n1").administration().transfer(TallyCluster.GROUP, "n1", TallyCluster.TIMEOUT);
        }
        cluster.run(8);
        cluster.tallies.get("n1").note = 1;
        cluster.sim.restart("n3");
        awaitNoNotes();
    }

    @Test
    void aStandbyThatIsRolledBackHasNoUncomparedState() {
        startLarge();
        cluster.tallies.get("n1").note = 1;
        cluster.sim.crash("n3");
        cluster.run(5);
        cluster.version = "2";
        cluster.sim.restart("n3");
        List.of("n1", "n2")
                .forEach(id -> cluster.sim.node(id).administration().compact(TallyCluster.GROUP, TallyCluster.TIMEOUT));
        cluster.run(20);
        cluster.version = "1";
        cluster.sim.restart("n3");
        cluster.run(20);
        assertEquals(0, cluster.tallies.get("n2").note);
        assertEquals(0, cluster.tallies.get("n3").note);
        cluster.sim.node("n2").administration().adoptState(TallyCluster.GROUP, "n2", TallyCluster.TIMEOUT);
        awaitNoNotes();
    }

    private void awaitNoNotes() {
        cluster.await("the right state", () -> cluster.tallies.values().stream().allMatch(tally -> tally.note == 0));
        cluster.awaitReady();
    }

    @Test
    void aLaggingNodeGetsNoUncomparedStateAndCountsAsNoReserve() {
        startLarge();
        assertEquals(1, cluster.status("n1").failuresTolerated());
        cluster.tallies.get("n2").note = 1;
        cluster.sim.crash("n3");
        cluster.run(5);
        List.of("n1", "n2")
                .forEach(id -> cluster.sim.node(id).administration().compact(TallyCluster.GROUP, TallyCluster.TIMEOUT));
        cluster.sim.restart("n3");
        cluster.run(20);
        assertEquals(0, cluster.tallies.get("n3").note);
        assertTrue(cluster.status("n1").warning().contains("muster adopt"));
        cluster.running().forEach(id -> assertEquals(0, cluster.metric(id, "muster_failures_tolerated"), id));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicasAreComparedWhileLogTimeStandsStill(boolean large) {
        if (large) {
            startLarge();
        } else {
            cluster = new TallyCluster(3, Map.of());
            cluster.load();
        }
        cluster.running().forEach(id -> cluster.sim.clockOffset(id, Duration.ofHours(-1)));
        cluster.run(3);
        cluster.tallies.get("n2").note = 1;
        cluster.tallies.get("n2").sum += large ? 1 : 0;
        awaitRepairOf("n2");
    }
}
