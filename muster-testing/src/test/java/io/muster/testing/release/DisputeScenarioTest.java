package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.StateMachine;
import io.muster.read.ReadOptions;
import io.muster.spi.CommandHandler;
import io.muster.spi.NodeFactory;
import io.muster.spi.QueryHandler;
import io.muster.testing.SimNodes;
import io.muster.testing.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a group does while its replicas differ, one rule at a time. */
@Tag("slow")
class DisputeScenarioTest {
    private static final String GROUP = "default";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Hands out codes. Those of version 1 depend on the bias of the node, which is the mistake. */
    public static final class Vouchers implements StateMachine<String, Long>, QueryHandler<String, Long> {
        private final Map<String, Long> codes = new TreeMap<>();
        private final transient int version;
        transient long bias;

        Vouchers(int version) {
            this.version = version;
        }

        @Override
        public Long apply(String customer, ApplyContext context) {
            codes.put(customer, context.index() + (version == 1 ? bias : 0));
            return codes.get(customer);
        }

        @Override
        public Long query(String customer) {
            return codes.get(customer);
        }

        @Override
        public String codeVersion() {
            return Integer.toString(version);
        }
    }

    private final Map<String, Integer> versions = new TreeMap<>();
    private final Map<String, Vouchers> machines = new TreeMap<>();
    private final Map<String, Long> told = new TreeMap<>();
    private SimNodes sim;
    private String leader = "n1";
    private boolean retired;

    private void start(int nodes) {
        start(nodes, nodes);
    }

    private void start(int nodes, int initialVoters) {
        sim = SimNodes.builder(3)
                .nodes(nodes)
                .founders(initialVoters)
                .prepare(SimWorld::compareReplicas)
                .property("muster.release", "auto")
                .property("muster.election-timeout", "1s")
                .property("muster.heartbeat-interval", "200ms")
                .properties(id -> retired ? Map.of("muster.groups.retired", GROUP) : Map.of())
                .groups(id -> {
                    machines.put(id, new Vouchers(versions.getOrDefault(id, 1)));
                    return retired
                            ? Map.of("other", CommandHandler.NONE)
                            : Map.of(GROUP, NodeFactory.installed().typed(machines.get(id)));
                })
                .start();
        running().forEach(this::awaitReady);
        sim.node("n1").administration().transfer(GROUP, "n1", TIMEOUT);
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private List<String> running() {
        return sim.ids().stream().filter(sim::isRunning).toList();
    }

    private void awaitReady(String id) {
        sim.runUntil(
                id + " to be ready", TIMEOUT, () -> sim.node(id).glance(GROUP).ready());
    }

    /** Writes through the leader, while each of the given nodes has a bias of its own. */
    private void writeWithBiasOn(String... biased) {
        for (int i = 0; i < biased.length; i++) {
            machines.get(biased[i]).bias = 1000L * (i + 1);
        }
        String customer = "customer " + told.size();
        told.put(customer, sim.node(leader).group(GROUP).<Long>write(customer, TIMEOUT));
        sim.runFor(Duration.ofMillis(300));
        machines.values().forEach(machine -> machine.bias = 0);
        sim.runFor(Duration.ofSeconds(6));
    }

    private void deploy(String id) {
        sim.stop(id);
        versions.put(id, 2);
        sim.restart(id);
    }

    private void assertAsksForAChoice(String id) {
        sim.runFor(Duration.ofSeconds(10));
        String reason = String.valueOf(sim.node(id).glance(GROUP).reason());
        assertTrue(reason.contains("muster adopt --group default"), reason);
    }

    private void assertAllHaveWhatWasTold() {
        running().forEach(this::awaitReady);
        sim.runFor(Duration.ofSeconds(6));
        for (String id : running()) {
            assertEquals(
                    told,
                    sim.node(id)
                            .group(GROUP)
                            .read(Consistency.LINEARIZABLE, TIMEOUT, () -> Map.copyOf(machines.get(id).codes)),
                    id);
            assertFalse(String.valueOf(sim.node(id).glance(GROUP).warning()).contains("MUSTER-0608"), id);
        }
    }

    private void assertAllAnswerWhatWasTold() {
        for (String id : running()) {
            for (Consistency level : List.of(Consistency.LINEARIZABLE, Consistency.LOCAL)) {
                told.forEach((customer, code) -> assertEquals(
                        code, sim.node(id).group(GROUP).<Long>query(ReadOptions.of(level, TIMEOUT), customer), id));
            }
        }
    }

    @Test
    void theDisputeOfARetiredGroupDoesNotPassToItsSuccessor() {
        start(3);
        writeWithBiasOn("n2", "n3");
        for (boolean next : List.of(true, false)) {
            sim.ids().forEach(sim::stop);
            retired = next;
            sim.ids().forEach(sim::restart);
            sim.runFor(Duration.ofSeconds(5));
        }
        told.clear();
        sim.stop("n1");
        leader = "n2";
        running().forEach(this::awaitReady);
        writeWithBiasOn();
        assertAllHaveWhatWasTold();
    }

    @Test
    void onlyOneReplicaAnswersWhileTheOthersApplyAndShowTheirStates() {
        start(3);
        writeWithBiasOn("n2", "n3");
        sim.node("n1").administration().transfer(GROUP, "n2", TIMEOUT);
        leader = "n2";
        writeWithBiasOn("n2", "n3");

        assertAllAnswerWhatWasTold();
        assertEquals(machines.get("n1").codes, told);
        String refusal = assertThrows(
                        NotReadyException.class,
                        () -> sim.node("n3")
                                .group(GROUP)
                                .read(Consistency.LOCAL, TIMEOUT, () -> Map.copyOf(machines.get("n3").codes)))
                .getMessage();
        assertTrue(refusal.contains("Only node n1 answers"), refusal);
        String shown =
                sim.node("n3").administration().state(GROUP, "", 10, TIMEOUT).toString();
        assertTrue(shown.contains(machines.get("n3").codes.get("customer 1").toString()), shown);

        adopt("n3");
        told.putAll(machines.get("n3").codes);
        sim.crash("n1");
        sim.runFor(Duration.ofSeconds(5));
        writeWithBiasOn();
        assertAllHaveWhatWasTold();
    }

    @Test
    void callsFailWhileTheAnsweringReplicaIsDownAlsoAfterRestarts() {
        start(3);
        writeWithBiasOn("n2", "n3");
        compact();
        sim.ids().forEach(sim::crash);
        List.of("n2", "n3").forEach(sim::restart);
        sim.runFor(Duration.ofSeconds(10));

        for (String id : running()) {
            Group group = sim.node(id).group(GROUP);
            Duration brief = Duration.ofSeconds(2);
            assertFalse(sim.node(id).glance(GROUP).ready(), id);
            assertThrows(NotReadyException.class, () -> group.write("refused", brief));
            assertThrows(
                    NotReadyException.class, () -> group.query(ReadOptions.of(Consistency.LOCAL, brief), "customer 0"));
        }

        sim.restart("n1");
        leader = "n3";
        writeWithBiasOn();
        assertAllAnswerWhatWasTold();
        assertEquals(machines.get("n1").codes, told);
    }

    @Test
    void aMemberThatCannotCatchUpKeepsNoOtherNodeReady() {
        start(3);
        sim.crash("n3");
        writeWithBiasOn("n2");
        compact();
        sim.restart("n3");
        deploy("n1");
        sim.runFor(Duration.ofSeconds(10));

        String reason = String.valueOf(sim.node("n2").glance(GROUP).reason());
        assertTrue(reason.contains("n1 is on standby") && reason.contains("n3 cannot catch up"), reason);
    }

    @Test
    void aRolloutWaitsAtItsFirstNodeUntilAStateIsChosen() {
        start(3);
        writeWithBiasOn("n2", "n3");
        deploy("n3");
        assertAsksForAChoice("n3");
        assertEquals(
                ServiceException.Reason.CONFLICT,
                assertThrows(ServiceException.class, () -> adopt("n3")).reason());
        adopt("n1");
        awaitReady("n3");
        deploy("n1");
        awaitReady("n1");
        deploy("n2");
        assertAllHaveWhatWasTold();
    }

    private void adopt(String source) {
        sim.node("n2").administration().adoptState(GROUP, source, TIMEOUT);
    }

    @Test
    void aDisputeOutlastsTheRestartOfAllNodesWithANewBuild() {
        start(3);
        writeWithBiasOn("n2", "n3");
        List.of("n3", "n2", "n1").forEach(this::deploy);
        assertAsksForAChoice("n2");
        adopt("n1");
        assertAllHaveWhatWasTold();
    }

    @Test
    void theOthersSayWhatAChosenStandbyNeedsAfterACrash() {
        start(3);
        writeWithBiasOn("n2", "n3");
        // No snapshot covers this write, so only the previous build can apply it.
        told.put("last", sim.node("n1").group(GROUP).<Long>write("last", TIMEOUT));
        sim.ids().forEach(sim::crash);
        sim.ids().forEach(id -> versions.put(id, 2));
        sim.ids().forEach(sim::restart);
        assertAsksForAChoice("n2");
        adopt("n1");
        sim.runFor(TIMEOUT);

        String warning = String.valueOf(sim.node("n2").glance(GROUP).warning());
        assertTrue(warning.contains("If it is on standby, start the previous build there"), warning);
        assertFalse(warning.contains("answers calls"), warning);

        sim.stop("n1");
        versions.put("n1", 1);
        sim.restart("n1");
        awaitReady("n2");
        deploy("n1");
        assertAllHaveWhatWasTold();
    }

    @Test
    void aWipedNodeGetsNoDisputedState() {
        start(5);
        writeWithBiasOn("n2", "n3", "n4");
        compact();
        sim.crash("n5");
        sim.wipe("n5");
        sim.restart("n5");
        sim.runFor(Duration.ofSeconds(15));
        assertEquals(Map.of(), machines.get("n5").codes);
        adopt("n1");
        assertAllHaveWhatWasTold();
    }

    @Test
    void standbysDoNotCountAgainstTheMajorityOfAnIdleGroup() {
        start(5);
        for (String id : List.of("n5", "n4")) {
            deploy(id);
            awaitReady(id);
        }
        writeWithBiasOn("n3");
        assertAllHaveWhatWasTold();
        assertEquals(1, repairs("n3"));
    }

    @Test
    void aStandbyThatWaitsForASnapshotDoesNotCountAgainstTheMajority() {
        start(4);
        disputeWithoutN4();
        versions.put("n4", 2);
        sim.restart("n4");
        assertAllHaveWhatWasTold();
        assertEquals(1, repairs("n3"));
    }

    @Test
    void aStandbyThatWaitsForASnapshotLeavesTheGroupIdle() {
        start(4);
        writeWithBiasOn();
        sim.crash("n4");
        disputeAndCompact();
        long before = sim.node("n1").glance(GROUP).lastIndex();
        versions.put("n4", 2);
        sim.restart("n4");
        assertAllHaveWhatWasTold();
        assertEquals(1, repairs("n3"));
        long added = sim.node("n1").glance(GROUP).lastIndex() - before;
        assertTrue(added < 10, added + " entries");
    }

    @Test
    void aStandbyWithALongUncommittedTailDoesNotCountAgainstTheMajority() {
        start(4);
        sim.node("n1").administration().transfer(GROUP, "n4", TIMEOUT);
        told.put("first", sim.node("n4").group(GROUP).<Long>write("first", TIMEOUT));
        sim.partition("n4");
        for (int i = 0; i < 100; i++) {
            var _ = sim.node("n4").group(GROUP).writeAsync("uncommitted " + i, TIMEOUT);
            sim.runFor(Duration.ofMillis(3));
        }
        long tail = sim.node("n4").glance(GROUP).lastIndex();
        sim.crash("n4");
        sim.heal();
        sim.runFor(Duration.ofSeconds(5));
        sim.node("n1").administration().transfer(GROUP, "n1", TIMEOUT);
        disputeAndCompact();
        versions.put("n4", 2);
        sim.restart("n4");
        assertAllHaveWhatWasTold();
        assertEquals(1, repairs("n3"));
        assertTrue(sim.node("n1").glance(GROUP).lastIndex() < tail, "the log must end before the tail");
    }

    @Test
    void aStandbyReportsItsReleaseToALeaderThatItsLogLacks() {
        start(6, 4);
        told.put("first", sim.node("n4").group(GROUP).<Long>write("first", TIMEOUT));
        sim.crash("n4");
        replace("n1", "n5");
        replace("n2", "n6");
        leader = "n5";
        sim.node(leader).administration().transfer(GROUP, leader, TIMEOUT);
        disputeAndCompact();
        versions.put("n4", 2);
        sim.restart("n4");
        assertAllHaveWhatWasTold();
        assertEquals(1, repairs("n3"));
    }

    private void replace(String removed, String added) {
        sim.restart(added);
        awaitReady(added);
        sim.runFor(Duration.ofSeconds(5));
        sim.node(added).administration().remove(removed, TIMEOUT);
        sim.crash(removed);
        sim.runFor(Duration.ofSeconds(5));
    }

    @Test
    void aStandbyThatWaitsForASnapshotRepeatsARefusedReleaseEntry() {
        start(4);
        writeWithBiasOn();
        sim.crash("n4");
        writeWithBiasOn("n2", "n3");
        compact();
        // The leader refuses entries while it waits for the target of a transfer.
        sim.pause("n2", TIMEOUT);
        versions.put("n4", 2);
        sim.restart("n4");
        assertThrows(
                MusterException.class,
                () -> sim.node("n1").administration().transfer(GROUP, "n2", Duration.ofSeconds(1)));
        sim.crash("n2");
        sim.restart("n2");
        sim.runFor(Duration.ofSeconds(5));
        assertFalse(isLoggedAsStandby("n4"));
        sim.runUntil("the repeated entry", TIMEOUT, () -> isLoggedAsStandby("n4"));
        adopt("n1");
        assertAllHaveWhatWasTold();
    }

    private boolean isLoggedAsStandby(String id) {
        return sim.node("n1").administration().release(GROUP).orElseThrow().nodes().stream()
                .anyMatch(node -> node.id().equals(id) && node.standby());
    }

    @Test
    void aWipedNodeOfAnotherReleaseDoesNotCountAgainstTheMajority() {
        start(4);
        disputeWithoutN4();
        sim.wipe("n4");
        versions.put("n4", 2);
        sim.restart("n4");
        assertAllHaveWhatWasTold();
        assertEquals(1, repairs("n3"));
    }

    @Test
    void aReplicaThatWaitsForASnapshotStillCounts() {
        start(4);
        disputeWithoutN4();
        assertN4CountsOnItsReturn();
    }

    @Test
    void aStandbyThatHasMissedTheSwitchToItsReleaseCounts() {
        List.of("n1", "n2", "n3", "n4").forEach(id -> versions.put(id, 0));
        start(4);
        versions.clear();
        for (String id : List.of("n4", "n3", "n2", "n1")) {
            sim.stop(id);
            sim.restart(id);
            awaitReady(id);
            if (id.equals("n4")) {
                sim.crash(id);
            }
        }
        sim.runFor(Duration.ofSeconds(6));
        sim.node("n1").administration().transfer(GROUP, "n1", TIMEOUT);
        disputeAndCompact();
        assertN4CountsOnItsReturn();
    }

    private void assertN4CountsOnItsReturn() {
        sim.restart("n4");
        writeWithBiasOn();
        writeWithBiasOn();
        assertEquals(0, repairs("n3"));
        adopt("n1");
        assertAllHaveWhatWasTold();
    }

    /** Crashes n4 with an entry that it cannot apply after its start. */
    private void disputeWithoutN4() {
        told.put("first", sim.node("n4").group(GROUP).<Long>write("first", TIMEOUT));
        sim.crash("n4");
        disputeAndCompact();
    }

    private void disputeAndCompact() {
        writeWithBiasOn("n3");
        assertEquals(0, repairs("n3"));
        compact();
    }

    private void compact() {
        running().forEach(id -> sim.node(id).administration().compact(GROUP, TIMEOUT));
    }

    @Test
    void aWipedNodeAnswersNoReadOfAStandby() {
        start(3);
        writeWithBiasOn("n2", "n3");
        compact();
        sim.crash("n3");
        sim.wipe("n3");
        sim.restart("n3");
        sim.runFor(Duration.ofSeconds(5));
        List.of("n2", "n1").forEach(this::deploy);
        assertAsksForAChoice("n1");
        assertThrows(
                NotReadyException.class,
                () -> sim.node("n1")
                        .group(GROUP)
                        .read(Consistency.LOCAL, TIMEOUT, () -> Map.copyOf(machines.get("n1").codes)));
        adopt("n1");
        assertAllHaveWhatWasTold();
    }

    @Test
    void aStandbyThatWasOutvotedDoesNotCountAgainstALaterMajority() {
        start(4);
        machines.get("n4").bias = 1000;
        told.put("first", sim.node("n1").group(GROUP).<Long>write("first", TIMEOUT));
        sim.runUntil("the repair", TIMEOUT, () -> repairs("n4") == 1);
        // The peers have not compared the repaired state yet.
        sim.crash("n4");
        versions.put("n4", 2);
        sim.restart("n4");
        awaitReady("n4");
        assertAllHaveWhatWasTold();
        writeWithBiasOn("n3");
        assertEquals(1, repairs("n3"));
        for (String id : List.of("n3", "n2", "n1")) {
            deploy(id);
            awaitReady(id);
        }
        assertAllHaveWhatWasTold();
    }

    @Test
    void aStandbyWithAThirdStateKeepsTheDisputeOpen() {
        start(4);
        writeWithBiasOn("n1", "n4");
        assertTheRolloutDecidesNothing();
    }

    @Test
    void aStandbyKeepsAnEvenSplitOpen() {
        start(4);
        machines.get("n4").bias = 1000;
        writeWithBiasOn("n1");
        assertTheRolloutDecidesNothing();
    }

    private void assertTheRolloutDecidesNothing() {
        deploy("n4");
        assertAsksForAChoice("n4");
        writeWithBiasOn();
        assertEquals(0, repairs("n1"));
        assertTrue(sim.node("n1").glance(GROUP).ready());
        adopt("n1");
        assertAllHaveWhatWasTold();
    }

    private long repairs(String id) {
        return sim.node(id).metrics().get("muster_divergence_repairs_total");
    }

    @Test
    void aRepairedStateSurvivesACrash() {
        start(3);
        sim.node("n1").group(GROUP).<Long>write("first", TIMEOUT);
        told.putAll(machines.get("n1").codes);
        machines.get("n3").codes.put("stray", 1L);
        sim.node("n3").administration().snapshot(GROUP, TIMEOUT);
        sim.runUntil("the repair", TIMEOUT, () -> repairs("n3") == 1);
        sim.crash("n3");
        sim.restart("n3");
        assertAllHaveWhatWasTold();
        assertEquals(0, repairs("n3"));
    }
}
