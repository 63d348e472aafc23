package io.muster.testing.overload;

import static io.muster.testing.overload.SlowCluster.GROUP;
import static io.muster.testing.overload.SlowCluster.PATIENT;
import static io.muster.testing.overload.SlowCluster.command;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.OverloadedException;
import io.muster.WriteOptions;
import io.muster.testing.overload.SlowCluster.Failure;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives a group more writes than it can apply, in virtual time. */
@Tag("slow")
class OverloadScenarioTest {
    private SlowCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertOnlyAnsweredWritesAreApplied() {
        cluster.awaitOutcomes();
        cluster.sim.runFor(ofSeconds(1));
        assertEquals(List.of(), cluster.unknown);
        assertEquals(
                cluster.answered.stream().sorted().toList(),
                cluster.applied("n2").stream().sorted().toList());
    }

    private String warning() {
        return String.valueOf(cluster.sim.node("n1").glance(GROUP).warning());
    }

    private long metric(String name) {
        return cluster.sim.node("n1").metrics().get(name);
    }

    @Test
    void theGroupAnswersWhatItCanAndRefusesTheRestAtTheirDeadline() {
        cluster = new SlowCluster(1, Map.of());
        cluster.overload(4, ofSeconds(2));
        int answered = cluster.answered.size();
        int refused = cluster.refused.size();
        cluster.overload(4, ofSeconds(2));

        assertTrue(cluster.answered.size() - answered >= 72, "of 80: " + (cluster.answered.size() - answered));
        assertTrue(cluster.isReady() && cluster.backlog() <= 8, "backlog " + cluster.backlog());
        List<Failure> later = cluster.refused.subList(refused, cluster.refused.size());
        assertTrue(later.size() > 220, later::toString);
        for (Failure each : later) {
            assertTrue(each.after().toMillis() > 1_000, each::toString);
            Duration retry = assertInstanceOf(OverloadedException.class, each.cause())
                    .retryAfter()
                    .orElseThrow();
            assertEquals(1_500, (double) retry.toMillis(), 500, "the time that the queue needs");
        }
        cluster.sim.runFor(ofSeconds(2));
        assertEquals(0, cluster.backlog());
        assertOnlyAnsweredWritesAreApplied();
    }

    @Test
    void slowWritesCauseNoRefusalOfTheQuickOnesBehindThem() {
        cluster = new SlowCluster(16, Map.of());
        cluster.burst("n1", 120, 50, ofSeconds(9));
        for (int i = 0; i < 60; i++) {
            cluster.burst("n" + (1 + i % 3), 15, 0, ofSeconds(9));
            cluster.sim.runFor(ofMillis(100));
        }
        assertOnlyAnsweredWritesAreApplied();
        assertEquals(List.of(), cluster.refused);
    }

    @Test
    void thePaceOfSlowWritesIsNotChargedToEachQuickOneInTheLog() {
        cluster = new SlowCluster(17, Map.of());
        cluster.burst("n1", 60, 100, ofSeconds(9));
        cluster.burst("n1", 2_000, 0, ofSeconds(8));
        assertOnlyAnsweredWritesAreApplied();
        assertEquals(List.of(), cluster.refused);
    }

    @Test
    void aBurstThatCannotFinishHasNoUnknownOutcome() {
        cluster = new SlowCluster(2, Map.of());
        cluster.burst("n2", 200, 50, ofSeconds(3));
        assertOnlyAnsweredWritesAreApplied();
        assertTrue(cluster.answered.size() >= 50, cluster.answered.size() + " of 60");
    }

    @Test
    void aShortTimeoutAllowsForTheWorkInTheLog() {
        cluster = new SlowCluster(13, Map.of());
        cluster.burst("n2", 20, 50, PATIENT);
        cluster.awaitOutcomes();
        cluster.burst("n2", 40, 50, ofMillis(800));
        cluster.overload(3, ofMillis(800));
        assertOnlyAnsweredWritesAreApplied();
    }

    @Test
    void aFormerLeaderPassesItsWritesOnAlthoughItsApplierIsBusy() {
        cluster = new SlowCluster(14, Map.of());
        cluster.sim.world().node(0).slowness().apply(60_000_000);
        cluster.burst("n1", 100, 0, PATIENT);
        cluster.sim.runFor(ofMillis(100));
        assertTrue(cluster.applied("n2").size() < 100);
        cluster.sim.node("n2").administration().transfer(GROUP, "n2", PATIENT);
        cluster.sim.runFor(ofMillis(500));
        assertEquals(100, cluster.applied("n2").size());
    }

    @Test
    void callersInALoopWaitAsLongAsTheirTimeoutAllows() {
        cluster = new SlowCluster(3, Map.of());
        for (int i = 0; i < 80; i++) {
            loop("n" + (1 + i % 3), 3);
        }
        assertOnlyAnsweredWritesAreApplied();
        assertEquals(List.of(), cluster.refused);
    }

    private void loop(String id, int left) {
        if (left > 0) {
            cluster.write(id, 100, ofSeconds(9), () -> loop(id, left - 1));
        }
    }

    @Test
    void refuseShedsAStandingQueueButNoBurst() {
        cluster = new SlowCluster(4, Map.of("muster.limits.when-full", "refuse"));
        cluster.burst("n2", 60, 50, PATIENT);
        cluster.awaitOutcomes();
        assertEquals(List.of(), cluster.refused);

        cluster.overload(8, PATIENT);
        assertTrue(metric("muster_write_wait_milliseconds{group=\"default\"}") < 700);
        assertTrue(cluster.refused.size() > 400, cluster.refused.size() + " refusals");
        assertOnlyAnsweredWritesAreApplied();
    }

    @Test
    void anImportAfterQuickWritesStaysInFrontOfTheLog() {
        cluster = new SlowCluster(5, Map.of());
        cluster.burst("n1", 300, 0, PATIENT);
        cluster.sim.runFor(ofSeconds(3));
        cluster.burst("n1", 200, 20, PATIENT);
        cluster.sim.runFor(ofMillis(100));
        assertTrue(cluster.backlog() <= 32, "backlog " + cluster.backlog());
        assertOnlyAnsweredWritesAreApplied();
        assertEquals(500, cluster.answered.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait", "refuse"})
    void slowCommitsAloneRefuseNoWriteOfABurst(String whenFull) {
        cluster = new SlowCluster(11, Map.of("muster.limits.when-full", whenFull));
        Duration[] pausedAt = {Duration.ZERO};
        Runnable delayNextCommit = () -> {
            if (cluster.sim.now().minus(pausedAt[0]).toMillis() >= 400) {
                pausedAt[0] = cluster.sim.now();
                List.of("n2", "n3").forEach(id -> cluster.sim.pause(id, ofMillis(400)));
            }
        };
        delayNextCommit.run();
        for (int i = 0; i < 4_000; i++) {
            cluster.write("n1", 0, ofSeconds(4), delayNextCommit);
        }
        for (int i = 0; i < 20; i++) {
            cluster.sim.runFor(ofMillis(100));
            cluster.write("n1", 0, ofSeconds(4), delayNextCommit);
        }
        cluster.awaitOutcomes();
        assertEquals(4_020, cluster.answered.size());
    }

    @Test
    void aBulkOfQuickCommandsIsNotRefusedAtThePaceOfSlowWrites() {
        cluster = new SlowCluster(12, Map.of());
        cluster.overload(3, ofSeconds(2));
        cluster.group("n2").callAll(Collections.nCopies(1_000, command(0, 0)), WriteOptions.of(ofSeconds(9)));
        assertEquals(1_000, Collections.frequency(cluster.applied("n1"), 0));
    }

    @Test
    void aBulkWriteCountsForAllItsCommands() {
        cluster = new SlowCluster(6, Map.of());
        for (int i = 0; i < 6; i++) {
            var _ = cluster.group("n2").submitAll(Collections.nCopies(40, command(i, 10)), WriteOptions.of(PATIENT));
        }
        for (int i = 0; i < 30; i++) {
            cluster.sim.runFor(ofMillis(100));
            assertTrue(cluster.backlog() <= 1, "backlog " + cluster.backlog());
        }
        assertEquals(240, cluster.applied("n1").size());
    }

    @Test
    void twoFollowersAtTheirLimitsGetNoRefusalAndKeepTheirOrder() {
        cluster = new SlowCluster(
                15, Map.of("muster.limits.command-size", "16KiB", "muster.limits.inflight-bytes", "64KiB"));
        List<CompletableFuture<CommandResult>> calls = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            byte[] padded = Arrays.copyOf(command(i, 50), 1_100);
            calls.add(cluster.group(i % 2 == 0 ? "n2" : "n3").submit(padded, WriteOptions.of(PATIENT)));
        }
        calls.forEach(cluster.sim::await);
        for (int parity : new int[] {0, 1}) {
            assertEquals(
                    IntStream.range(0, 50).mapToObj(i -> 2 * i + parity).toList(),
                    cluster.applied("n1").stream().filter(i -> i % 2 == parity).toList());
        }
    }

    @Test
    void anUrgentWritePassesTheQueueAndTheNodesLimit() {
        cluster = new SlowCluster(7, Map.of("muster.limits.queue", "256"));
        cluster.burst("n2", 300, 10, PATIENT);
        cluster.group("n2").call(command(-1_000, 0), WriteOptions.of(ofSeconds(1)));
        assertTrue(cluster.answered.size() < 100);
    }

    @Test
    void aGroupThatFillsTheNodeTakesNothingFromAnother() {
        cluster = new SlowCluster(8, Map.of("muster.limits.queue", "256"));
        cluster.burst("n2", 300, 10, PATIENT);
        var other = cluster.sim.node("n2").group(SlowCluster.OTHER).submit(command(1, 0), WriteOptions.of(PATIENT));
        assertTrue(cluster.sim.await(other).index() > 0);
        assertEquals(300 - 256, cluster.refused.size());
    }

    @Test
    void aRefusalHoldsNoResultsAndItsIdWorksOnEveryNode() {
        cluster = new SlowCluster(9, Map.of("muster.limits.queue", "100"));
        cluster.burst("n2", 101, 50, ofSeconds(2));
        cluster.awaitOutcomes();
        long session = cluster.group("n2").newCommand().session();
        // The first was refused by its node, and the last by the leader.
        for (Failure each : List.of(cluster.refused.getFirst(), cluster.refused.getLast())) {
            CommandId id = each.cause().commandId().orElseThrow();
            assertNotEquals(session, id.session());
            cluster.sim.runFor(each.cause().retryAfter().orElseThrow());
            for (String node : List.of("n3", "n2", "n1")) {
                cluster.group(node)
                        .call(command(each.write(), 0), WriteOptions.of(PATIENT).withCommandId(id));
            }
            assertEquals(1, Collections.frequency(cluster.applied("n1"), each.write()));
        }
    }

    @Test
    void aLastingOverloadNamesTheSlowWriteUntilItEnds() {
        cluster = new SlowCluster(10, Map.of());
        for (int second = 0; second < 13; second++) {
            assertFalse(second < 10 && warning().contains("MUSTER-0104"), this::warning);
            cluster.burst("n1", 3, 0, PATIENT);
            cluster.overload(1, ofSeconds(3));
        }
        assertTrue(warning().matches(".*MUSTER-0104 group default .* goes to Journal.slow.*"), this::warning);
        assertTrue(metric("muster_write_wait_milliseconds{group=\"default\"}") > 1_000);

        cluster.sim.runFor(ofSeconds(9));
        assertFalse(warning().contains("MUSTER-0104"), this::warning);
        assertEquals(0, metric("muster_write_wait_milliseconds{group=\"default\"}"));
        assertEquals(cluster.refused.size(), metric("muster_overload_refused_total"));
    }

    static long[] seeds() {
        return SeedRange.of(6, 200).toArray();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anImportKeepsItsOrderThroughAChangeOfLeader(long seed) {
        cluster = new SlowCluster(seed, Map.of());
        cluster.burst("n" + (1 + seed % 3), 100, 20, PATIENT);
        cluster.sim.runFor(ofMillis(new SplittableRandom(seed).nextInt(50, 1_200)));
        assertTrue(cluster.answered.size() + cluster.backlog() < 100, "writes wait in front of the log");
        if (seed % 2 == 0) {
            cluster.sim.node("n1").administration().transfer(GROUP, "n2", PATIENT);
        } else {
            cluster.sim.partition("n1");
            cluster.sim.runFor(ofSeconds(9));
            assertTrue(Set.of("n2", "n3").contains(cluster.sim.leader(GROUP)));
            cluster.sim.heal();
        }
        assertOnlyAnsweredWritesAreApplied();
        assertEquals(IntStream.rangeClosed(1, 100).boxed().toList(), cluster.applied("n2"));
    }
}
