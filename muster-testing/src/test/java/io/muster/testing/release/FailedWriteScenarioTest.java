package io.muster.testing.release;

import static io.muster.testing.release.JournalCluster.GROUP;
import static io.muster.testing.release.JournalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.ServiceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a group does when a write throws an error, one rule at a time. */
@Tag("slow")
class FailedWriteScenarioTest {

    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private JournalCluster cluster;
    private String leader;
    private String follower;
    private String other;

    private void start(Map<String, String> properties) {
        start(properties, 0);
    }

    private void start(Map<String, String> properties, int padding) {
        Map<String, String> all = new TreeMap<>(Map.of("muster.release", "off"));
        all.putAll(properties);
        cluster = new JournalCluster(7, 3, padding, all);
        cluster.awaitReady();
        ALL.forEach(id -> cluster.sim.await(cluster.write(id)));
        leader = cluster.sim.leader(GROUP);
        List<String> rest = ALL.stream().filter(id -> !id.equals(leader)).toList();
        follower = rest.getFirst();
        other = rest.getLast();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private MusterException failure(CompletableFuture<?> call) {
        cluster.await("the answer", call::isDone);
        assertTrue(call.isCompletedExceptionally(), cluster::describe);
        return assertInstanceOf(MusterException.class, call.exceptionNow());
    }

    private String reason(String id) {
        return String.valueOf(cluster.sim.node(id).glance(GROUP).reason());
    }

    /** Waits until a node asks for an operator, and returns the index that it names. */
    private long awaitOperator(String id, String obstacle) {
        cluster.await("a request for an operator", () -> reason(id).contains(obstacle));
        cluster.sim.runFor(Duration.ofSeconds(5));
        assertTrue(reason(id).contains("muster void --group default --index "), cluster::describe);
        return Long.parseLong(reason(id).replaceAll(".* ", ""));
    }

    /** Starts a write, and kills {@code other} after the leader has sent it that write. */
    private CompletableFuture<?> submitAndLoseOther(long write) {
        cluster.sim.pause(other, Duration.ofMillis(100));
        var call = cluster.submit(leader, write, null);
        cluster.sim.runFor(Duration.ofMillis(50));
        cluster.sim.crash(other);
        return call;
    }

    /** Lets a write fail on the present members, and counts how often {@code other} runs it. */
    private long failingUnlessOnOther(AtomicInteger runs) {
        return cluster.overflowingOn(id -> !id.equals(other) || runs.incrementAndGet() < 0);
    }

    private void assertHistory(long write, boolean contained) {
        cluster.awaitReady();
        cluster.sim.await(cluster.write(follower));
        assertEquals(contained, cluster.verify(ALL).stream().anyMatch(line -> line.write() == write));
    }

    @Test
    void aWriteThatFailsEverywhereFailsAloneAndStaysVoidedAfterRestarts() {
        start(Map.of());
        long bad = cluster.overflowingOn(id -> true);
        var before = cluster.write(follower);
        var call = cluster.submit(follower, bad, null);
        var after = cluster.write(follower);

        MusterException voided = failure(call);
        assertEquals("MUSTER-0404", voided.code());
        assertEquals(Outcome.DEFINITE, voided.outcome());
        assertTrue(
                voided.getMessage().contains("append threw java.lang.StackOverflowError at index"), voided::getMessage);
        assertEquals(
                cluster.sim.await(before).length() + 1, cluster.sim.await(after).length());
        assertHistory(bad, false);
        assertTrue(cluster.warning(leader).contains("has voided the write"), cluster::describe);

        cluster.overflows.put(bad, id -> {
            throw new IllegalStateException("a voided write has run again");
        });
        ALL.forEach(cluster.sim::crash);
        ALL.forEach(cluster.sim::restart);
        assertHistory(bad, false);
    }

    @Test
    void replicasThatFailTakeTheStateOfTheOneThatDoesNot() {
        start(Map.of());
        long write = cluster.overflowingOn(id -> !id.equals(other));
        cluster.sim.await(cluster.submit(leader, write, null));
        assertHistory(write, true);
    }

    @Test
    void theGroupWaitsForAnAbsentMemberAndVoidsTheWriteWhenThatFailsToo() {
        start(Map.of());
        long bad = cluster.overflowingOn(id -> true);
        assertEquals(Outcome.UNKNOWN, failure(submitAndLoseOther(bad)).outcome());
        awaitOperator(leader, other + " does not answer");
        // The failure is on the disk, so this node stays certain, also as a process that has not reached the write.
        for (int start = 0; start < 3; start++) {
            cluster.sim.crash(follower);
            cluster.sim.restart(follower);
        }
        cluster.sim.restart(other);
        assertHistory(bad, false);
    }

    @Test
    void aMemberThatWasNeverSentAWriteDoesNotHoldUpItsVoidAndNeverRunsIt() {
        start(Map.of());
        cluster.sim.stop(other);
        cluster.sim.runFor(Duration.ofSeconds(1));
        AtomicInteger runs = new AtomicInteger();
        long bad = failingUnlessOnOther(runs);
        assertEquals("MUSTER-0404", failure(cluster.submit(follower, bad, null)).code());
        cluster.sim.restart(other);
        assertHistory(bad, false);
        assertEquals(0, runs.get());
    }

    @Test
    void aSilentMemberIsSentNoWrite() {
        start(Map.of());
        cluster.sim.pause(other, Duration.ofSeconds(20));
        cluster.sim.runFor(Duration.ofSeconds(3));
        long bad = cluster.overflowingOn(id -> true);
        assertEquals("MUSTER-0404", failure(cluster.submit(leader, bad, null)).code());
        assertHistory(bad, false);
    }

    @Test
    void theLeaderAndTheMembersChangeWhileTheGroupWaits() {
        start(Map.of());
        long bad = cluster.overflowingOn(id -> true);
        failure(submitAndLoseOther(bad));
        long index = awaitOperator(leader, "does not answer");
        cluster.administration(leader).transfer(GROUP, follower, TIMEOUT);
        cluster.administration(leader).remove(other, TIMEOUT);
        cluster.sim.runFor(Duration.ofSeconds(5));
        // The member may have answered, so its removal decides nothing.
        assertTrue(reason(follower).contains(other + " does not answer"), cluster::describe);
        cluster.administration(leader).voidWrite(GROUP, index, TIMEOUT);
        cluster.awaitReady();
        assertEquals(2, cluster.sim.node(leader).glance(GROUP).members().size());
    }

    @Test
    void aValueThatSomeReplicasCannotDecodeCountsIfOneCan() {
        start(Map.of("muster.release", "auto"));
        long write = cluster.undecodableOn(id -> !id.equals(other));
        cluster.sim.await(cluster.submit(leader, write, null));
        assertHistory(write, true);
    }

    @Test
    void aValueThatNoReplicaCanDecodeIsVoided() {
        start(Map.of("muster.release", "auto"));
        long write = cluster.undecodableOn(id -> true);
        MusterException voided = failure(cluster.submit(follower, write, null));
        assertTrue(voided.getMessage().contains("cannot be decoded"), voided::getMessage);
        assertHistory(write, false);
    }

    @Test
    void aWriteThatAnEarlierProcessHasAnsweredIsNotVoided() {
        start(Map.of());
        long write = cluster.overflowingOn(id -> false);
        cluster.sim.await(cluster.submit(leader, write, null));
        cluster.overflows.put(write, id -> true);
        ALL.forEach(cluster.sim::crash);
        ALL.forEach(cluster.sim::restart);
        awaitOperator(leader, "may have applied it before a restart");

        cluster.overflows.clear();
        cluster.deploy(other, Build.A);
        assertHistory(write, true);
    }

    @Test
    void aWriteThatWasAnsweredFromALostDirectoryIsNotVoided() {
        start(Map.of());
        cluster.sim.cut(leader, follower);
        cluster.sim.cut(follower, leader);
        long write = cluster.overflowingOn(id -> !id.equals(leader));
        cluster.sim.await(cluster.submit(leader, write, null));
        cluster.sim.crash(leader);
        cluster.sim.wipe(leader);
        cluster.overflows.put(write, id -> true);
        cluster.sim.heal();
        cluster.sim.restart(leader);
        awaitOperator(follower, leader + " may have applied it");

        cluster.overflows.clear();
        cluster.deploy(other, Build.A);
        assertHistory(write, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"100000", "2"})
    void anOperatorVoidsAWriteAndTheAbsentMemberNeverRunsIt(String snapshotEntries) {
        start(Map.of("muster.snapshot.entries", snapshotEntries));
        AtomicInteger runs = new AtomicInteger();
        long bad = failingUnlessOnOther(runs);
        var call = submitAndLoseOther(bad);
        for (int i = 0; i < 10; i++) {
            var _ = cluster.write(leader);
            cluster.sim.runFor(Duration.ofMillis(20));
        }
        failure(call);
        long index = awaitOperator(follower, "does not answer");
        ServiceException wrong = assertThrows(
                ServiceException.class, () -> cluster.administration(follower).voidWrite(GROUP, index - 1, TIMEOUT));
        assertTrue(wrong.getMessage().contains("no replica has stopped there"), wrong::getMessage);

        cluster.administration(follower).voidWrite(GROUP, index, TIMEOUT);
        cluster.administration(leader).voidWrite(GROUP, index, TIMEOUT);
        cluster.sim.restart(other);
        assertHistory(bad, false);
        assertEquals(0, runs.get());
    }

    @Test
    void aSnapshotFromBeforeTheDecisionDoesNotHideThatTheWriteHasRun() {
        start(Map.of());
        long bad = cluster.overflowingOn(id -> !id.equals(leader));
        cluster.sim.await(cluster.repeat(leader, bad));
        cluster.administration(leader).snapshot(GROUP, TIMEOUT);
        cluster.sim.crash(leader);
        long index = awaitOperator(follower, "does not answer");
        cluster.administration(follower).voidWrite(GROUP, index, TIMEOUT.multipliedBy(2));
        cluster.forget(bad);
        cluster.sim.restart(leader);
        assertHistory(bad, false);
    }

    @Test
    void aDeltaWithAVoidedWriteIsGoneBeforeTheReplicaGoesOn() {
        start(Map.of("muster.release", "auto"), Journal.FROZEN_PADDING);
        cluster.sim.runFor(Duration.ofSeconds(5));
        cluster.administration(leader).snapshot(GROUP, TIMEOUT);
        long bad = cluster.overflowingOn(id -> !id.equals(leader));
        cluster.sim.await(cluster.repeat(leader, bad));
        cluster.sim.partition(leader);
        long index = awaitOperator(follower, "does not answer");
        cluster.administration(follower).voidWrite(GROUP, index, TIMEOUT.multipliedBy(2));
        cluster.forget(bad);
        assertTrue(hasDelta(leader));

        long decided = cluster.sim.node(follower).glance(GROUP).commitIndex();
        cluster.sim.heal();
        cluster.await(
                "the rebuild", () -> cluster.sim.node(leader).glance(GROUP).appliedIndex() >= decided);
        cluster.sim.crash(leader);
        assertFalse(hasDelta(leader));
        cluster.sim.restart(leader);
        assertHistory(bad, false);
    }

    private boolean hasDelta(String id) {
        return cluster.sim.world().node(ALL.indexOf(id)).disk().list("snap").stream()
                .anyMatch(name -> name.endsWith(".delta"));
    }

    @Test
    void aRepeatedBadRequestIsRefusedWithoutStoppingTheGroup() {
        start(Map.of());
        long bad = cluster.overflowingOn(id -> true);
        List<CompletableFuture<?>> burst = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            burst.add(cluster.submit(follower, bad, null));
        }
        burst.forEach(call -> assertEquals(Outcome.DEFINITE, failure(call).outcome()));
        assertEquals("MUSTER-0405", failure(cluster.submit(follower, bad, null)).code());
        assertEquals("MUSTER-0405", failure(cluster.submit(leader, bad, null)).code());
        assertEquals(2, cluster.sim.node(leader).metrics().get("muster_apply_stops_total"));
        assertHistory(bad, false);

        cluster.overflows.clear();
        cluster.sim.runFor(Duration.ofSeconds(11));
        cluster.sim.await(cluster.submit(leader, bad, null));
        assertHistory(bad, true);
    }

    @Test
    void aStandbyTakesPartAndTheNextReleaseContinuesWithoutTheWrite() {
        start(Map.of("muster.release", "auto"));
        cluster.deploy(other, Build.B);
        cluster.awaitReady();
        long bad = cluster.overflowingOn(id -> true);
        assertEquals("MUSTER-0404", failure(cluster.submit(other, bad, null)).code());
        cluster.rollOut(Build.B);
        assertHistory(bad, false);
    }

    @Test
    void theStatusNamesAnEarlierWriteThatFailsInTheRebuild() {
        start(Map.of());
        long earlier = cluster.overflowingOn(id -> false);
        cluster.sim.await(cluster.submit(leader, earlier, null));
        cluster.sim.runFor(Duration.ofSeconds(1));
        cluster.overflows.put(earlier, id -> true);
        failure(cluster.submit(leader, cluster.overflowingOn(id -> true), null));
        cluster.await("the reason", () -> reason(leader).contains("cannot be rebuilt: append threw"));

        cluster.overflows.remove(earlier);
        cluster.deploy(other, Build.A);
        assertHistory(earlier, true);
    }

    @Test
    void aDeploymentWhileTheGroupWaitsLosesNoAnsweredWrite() {
        start(Map.of("muster.release", "auto"));
        long bad = cluster.overflowingOn(id -> true);
        cluster.sim.cut(leader, other);
        var call = cluster.submit(leader, bad, null);
        cluster.sim.runFor(Duration.ofMillis(50));
        cluster.sim.stop(other);
        cluster.sim.heal();
        assertEquals(Outcome.UNKNOWN, failure(call).outcome());
        List.of(follower, leader, other).forEach(id -> cluster.deploy(id, Build.B));
        assertHistory(bad, false);
    }
}
