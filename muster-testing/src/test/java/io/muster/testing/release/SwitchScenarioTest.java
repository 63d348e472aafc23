package io.muster.testing.release;

import static io.muster.testing.release.Build.A;
import static io.muster.testing.release.Build.B;
import static io.muster.testing.release.Build.C;
import static io.muster.testing.release.JournalCluster.GROUP;
import static io.muster.testing.release.JournalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.node.storage.GroupIds;
import io.muster.read.ReadOptions;
import io.muster.testing.SimNodes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of a switch between releases, each in a situation that needs it. */
@Tag("slow")
class SwitchScenarioTest {

    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Map<String, String> SLOW_COPY =
            Map.of("muster.limits.command-size", "8KiB", "muster.limits.inflight-bytes", "64KiB");

    private JournalCluster cluster;
    private SimNodes sim;

    private void start(int padding, Map<String, String> properties, String... witnesses) {
        cluster = new JournalCluster(7, 3, padding, properties, witnesses);
        sim = cluster.sim;
        cluster.awaitReady();
        write("n2");
        sim.runFor(Duration.ofSeconds(2));
    }

    private void start() {
        start(0, Map.of());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void write(String id) {
        sim.await(cluster.write(id));
    }

    private List<Build> builds() {
        cluster.awaitReady();
        return cluster.verify(ALL).stream().map(Journal.Line::build).toList();
    }

    private void startAll(Build build) {
        ALL.forEach(id -> cluster.deploy(id, build));
    }

    private void assertWaitsForUndo(String id) {
        sim.runFor(Duration.ofSeconds(20));
        assertTrue(cluster.warning(id).contains("rollout undo"), cluster::describe);
        assertFalse(cluster.isReady(id));
    }

    private void awaitProgress(String id, String step) {
        cluster.await(step, () -> String.valueOf(cluster.status(id).progress()).startsWith(step));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1 n2 n3", "n3 n2 n1", "n2 n3 n1"})
    void aNodeThatWasReadyStaysReadyThroughASwitch(String order) {
        start();
        for (Build build : List.of(B, Build.A)) {
            for (String id : order.split(" ", -1)) {
                cluster.deploy(id, build);
                for (int millis = 0; millis < 3000 || !cluster.isReady(id); millis++) {
                    sim.runFor(Duration.ofMillis(1));
                    assertTrue(millis < 60_000, cluster::describe);
                    assertTrue(
                            ALL.stream().allMatch(each -> each.equals(id) || cluster.isReady(each)), cluster::describe);
                }
            }
            assertTrue(cluster.isActive("n1", build));
        }
    }

    @Test
    void aCanaryGetsTheResultsOfTheActiveRelease() {
        start();
        cluster.deploy("n3", B);
        cluster.awaitReady();

        write("n3");

        assertEquals(
                2, sim.await(cluster.read("n3", Consistency.LINEARIZABLE, true)).length());
        assertEquals(
                2,
                sim.await(cluster.read("n3", Consistency.LINEARIZABLE, false)).length());
        assertThrows(
                MembershipException.class, () -> cluster.administration("n3").transfer(GROUP, "n3", TIMEOUT));
        cluster.deploy("n3", A);
        assertEquals(List.of(A, A), builds());
    }

    @Test
    void theSecondNodeHoldsTheRolloutUntilTheSwitchIsDone() {
        start(200_000, SLOW_COPY);
        cluster.deploy("n3", B);
        cluster.awaitReady();

        cluster.deploy("n2", B);
        cluster.await("n2 to be ready", () -> cluster.isReady("n2"));

        assertTrue(cluster.isActive("n2", B));
    }

    @Test
    void writesDuringASwitchRunOnceUnderOneRelease() {
        start(200_000, SLOW_COPY);
        cluster.deploy("n3", B);
        cluster.deploy("n2", B);

        cluster.await("the switch", () -> {
            for (int i = 0; i < 3; i++) {
                var _ = cluster.write("n1");
            }
            return cluster.isActive("n1", B);
        });
        write("n1");
        cluster.deploy("n1", B);

        assertEquals(B, builds().getLast());
    }

    @Test
    void aWriteThatTheActiveReleaseLacksKeepsItsKey() {
        start();
        cluster.deploy("n3", C);
        cluster.awaitReady();

        MusterException refusal = assertThrows(NotReadyException.class, () -> sim.await(cluster.submit("n3", 16, "k")));
        cluster.rollOut(C);

        assertEquals(Outcome.DEFINITE, refusal.outcome());
        assertEquals(2, sim.await(cluster.submit("n3", 16, "k")).length());
    }

    @Test
    void aFailedAsynchronousReadKeepsItsException() {
        start();
        cluster.deploy("n3", B);
        cluster.awaitReady();
        IllegalStateException thrown = new IllegalStateException("from the query");

        for (String id : List.of("n1", "n3")) {
            var read = sim.node(id).group(GROUP).readAsync(ReadOptions.of(Consistency.LINEARIZABLE, TIMEOUT), () -> {
                throw thrown;
            });
            assertEquals(thrown, sim.await(read.handle((answer, failure) -> failure)), id);
        }
    }

    @Test
    void anOldGroupWithoutCommandsDoesNotWaitForAnAbsentMember() {
        cluster = new JournalCluster(7, 3, 0, Map.of("muster.release", "off"));
        sim = cluster.sim;
        cluster.awaitReady();
        sim.stop("n3");

        for (String id : List.of("n1", "n2")) {
            cluster.configure(id, Map.of("muster.release", "auto"));
            cluster.deploy(id, A);
        }
        cluster.await("the first release", () -> cluster.isActive("n1", A));

        // A member takes part in an open release, whatever its key says.
        cluster.deploy("n3", A);
        cluster.await("the release on the absent member", () -> cluster.isActive("n3", A));
    }

    @Test
    void anIdempotencyKeyOutlastsASwitch() {
        start();
        Journal.Position first = sim.await(cluster.submit("n1", 5, "k"));

        cluster.rollOut(B);

        assertEquals(first, sim.await(cluster.submit("n2", 5, "k")));
    }

    @Test
    void aStandbyCompactsBehindTheSnapshotsOfReplicas() {
        start(0, Map.of("muster.snapshot.entries", "20"));
        cluster.deploy("n3", B);
        cluster.awaitReady();

        for (int i = 0; i < 100; i++) {
            write("n1");
        }
        sim.runFor(Duration.ofSeconds(5));

        assertTrue(cluster.administration("n3").log(GROUP, 1, 1, TIMEOUT).firstIndex() > 80);
    }

    @Test
    void aFailedTrialHoldsTheFirstNode() {
        start();

        cluster.deploy("n3", Build.BROKEN);
        sim.runFor(Duration.ofSeconds(30));

        assertFalse(cluster.isReady("n3"));
        assertTrue(cluster.warning("n1").contains("the migration fails"));
        write("n1");
    }

    @Test
    void aTrialSeesTheWritesThatItsNodeHasMissed() {
        start();
        sim.stop("n3");
        write("n1");

        cluster.deploy("n3", Build.LOSSY);

        cluster.await("the trial to fail", () -> {
            assertFalse(cluster.isReady("n3"));
            return cluster.warning("n1").contains("Line.note");
        });
    }

    @Test
    void aCanaryRepeatsItsTrialBeforeItPausesWrites() {
        start(200_000, SLOW_COPY);
        cluster.deploy("n3", Build.LOSSY);
        cluster.awaitReady();
        write("n1");

        cluster.deploy("n2", Build.LOSSY);

        cluster.await("the canary's trial to fail", () -> {
            assertNull(cluster.status("n1").progress());
            return cluster.status("n1").nodes().getLast().problem() != null;
        });
    }

    @Test
    void aReleaseThatWouldLoseValuesOfTheBaseIsAbortedAlthoughItsTrialPassed() {
        cluster = JournalCluster.ofThree(7);
        sim = cluster.sim;
        cluster.deploy("n3", Build.LOSSY);
        cluster.awaitReady();
        sim.stop("n2");
        write("n1");
        long first = sim.node("n1").glance(GROUP).commitIndex();
        cluster.deploy("n2", Build.LOSSY);
        cluster.await(
                "the state of the trial", () -> sim.node("n3").glance(GROUP).snapshotIndex() >= first);
        write("n1");
        sim.runFor(Duration.ofSeconds(30));

        assertEquals(JournalCluster.name(A), cluster.status("n1").active());
        assertTrue(cluster.warning("n1").contains("on node 'n")
                && cluster.warning("n1").contains("Line.note"));
        write("n1");
    }

    @Test
    void aSwitchWhoseTargetsDieIsAborted() {
        start(200_000, SLOW_COPY, "n1");
        cluster.deploy("n3", B);
        awaitProgress("n2", "copying");

        sim.crash("n3");
        sim.runFor(Duration.ofSeconds(10));

        write("n2");
        assertEquals(2, cluster.verify(List.of("n2")).size());
    }

    @Test
    void theLastReplicaMayStopWhileItCopiesTheBase() {
        start(200_000, SLOW_COPY);
        cluster.deploy("n3", B);
        cluster.awaitReady();
        write("n1");
        cluster.deploy("n2", B);
        awaitProgress("n1", "copying");

        cluster.deploy("n1", B);

        assertEquals(List.of(A, A), builds());
    }

    @Test
    void afterAnOrderlyStopNothingIsReplayedWithNewCode() {
        start();
        write("n1");
        ALL.forEach(sim::stop);

        startAll(B);

        assertEquals(List.of(A, A), builds());
    }

    @Test
    void aWriteThatNoNodeHadAppliedAtTheStopIsDroppedOnceAllHaveReported() {
        start();
        String leader = sim.leader(GROUP);
        List<String> others = ALL.stream().filter(id -> !id.equals(leader)).toList();
        write(leader);
        // The others would elect a leader while one of them tries to hand the catalog to this one.
        sim.node(leader).administration().transfer(GroupIds.CATALOG_NAME, leader, Duration.ofSeconds(5));
        sim.partition(leader);
        var unanswered = cluster.write(leader);
        sim.runFor(Duration.ofMillis(20));
        others.forEach(sim::stop);
        sim.stop(leader);
        sim.heal();

        // The old leader has the longer log, so it wins the election and commits the write.
        cluster.deploy(leader, B);
        cluster.deploy(others.getFirst(), B);
        assertWaitsForUndo(leader);
        cluster.deploy(others.getLast(), B);

        assertTrue(unanswered.isCompletedExceptionally());
        assertEquals(List.of(A, A), builds());
    }

    @Test
    void afterACrashTheGroupWaitsForThePreviousBuild() {
        start();
        sim.stop("n3");
        write("n1");
        ALL.forEach(sim::crash);

        startAll(B);
        assertWaitsForUndo("n3");
        MusterException refusal = assertThrows(MusterException.class, () -> write("n3"));
        cluster.deploy("n3", A);
        cluster.awaitReady();
        cluster.deploy("n3", B);

        assertEquals(Outcome.DEFINITE, refusal.outcome());
        assertEquals(List.of(A, A), builds());
    }

    @Test
    void theRecordOfAStopEndsWithTheNextStartOfThatRelease() {
        start();
        ALL.forEach(sim::stop);
        startAll(A);
        cluster.awaitReady();
        write("n1");
        ALL.forEach(sim::crash);

        startAll(B);

        assertWaitsForUndo("n1");
    }

    @Test
    void aProcessThatHasNotCaughtUpLeavesNoRecordOfItsStop() {
        start();
        write(sim.leader(GROUP));
        ALL.forEach(sim::crash);
        for (String id : ALL) {
            sim.restart(id);
            sim.runFor(Duration.ofMillis(500));
            sim.stop(id);
        }

        startAll(B);

        assertWaitsForUndo("n1");
    }

    @Test
    void aReplicaServesNoReplayedWriteUntilItKnowsThatNoSwitchDropsIt() {
        start();
        write("n1");
        sim.runFor(Duration.ofSeconds(2));
        ALL.forEach(sim::crash);

        sim.restart("n1");
        sim.runFor(Duration.ofSeconds(1));
        assertThrows(NotReadyException.class, () -> sim.await(cluster.read("n1", Consistency.LOCAL, true)));
        sim.restart("n2");
        cluster.awaitReady();

        assertEquals(2, sim.await(cluster.read("n1", Consistency.LOCAL, true)).length());
    }

    @Test
    void anOperatorCanForceTheReplayWithNewCode() {
        start();
        write("n1");
        assertThrows(ServiceException.class, () -> cluster.administration("n1").forceRelease(GROUP, true, TIMEOUT));
        ALL.forEach(sim::crash);
        startAll(B);
        assertWaitsForUndo("n2");

        Map<String, Long> listed = cluster.administration("n2").forceRelease(GROUP, true, TIMEOUT);
        assertWaitsForUndo("n2");
        cluster.administration("n2").acceptLoss(GROUP, TIMEOUT);
        assertEquals(listed, cluster.administration("n2").forceRelease(GROUP, false, Duration.ofSeconds(30)));
        cluster.awaitReady();

        assertEquals(2, cluster.history("n1").size());
        assertEquals(
                Map.of(
                        "changed: append",
                        1L,
                        "append",
                        cluster.history("n1").stream()
                                .filter(line -> line.build() == B)
                                .count()),
                listed);
    }

    @Test
    void aBackupIsRestoredUnderAnotherRelease(@TempDir Path directory) throws IOException {
        start();
        Path file = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            cluster.administration("n1").backup(out, TIMEOUT);
        }
        ALL.forEach(sim::stop);
        sim.restore(file);

        startAll(B);
        cluster.awaitReady();
        write("n3");

        assertEquals(List.of(A, B), builds());
    }

    @Test
    void aForcedRecoveryStartsUnderAnotherRelease() {
        start();
        ALL.forEach(sim::stop);
        sim.forceNewCluster("n1");

        cluster.deploy("n1", B);
        cluster.awaitReady();
        write("n1");

        assertEquals(
                List.of(A, B),
                cluster.verify(List.of("n1")).stream().map(Journal.Line::build).toList());
    }
}
