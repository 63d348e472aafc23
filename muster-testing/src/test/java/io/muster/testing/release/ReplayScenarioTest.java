package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.testing.SimNodes;
import io.muster.testing.release.Till.Edition;
import io.muster.testing.sim.SimDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All nodes crash directly after some writes, and start with another build. */
@Tag("slow")
class ReplayScenarioTest {
    private static final String GROUP = "default";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, Till> tills = new TreeMap<>();
    private Edition edition;
    private SimNodes sim;

    @AfterEach
    void close() {
        sim.close();
    }

    private void start(Edition first) {
        edition = first;
        sim = SimNodes.builder(5)
                .nodes(3)
                .property("muster.release", "auto")
                .groups(id -> {
                    tills.put(id, new Till(edition));
                    return Map.of(GROUP, tills.get(id));
                })
                .start();
        awaitReady();
    }

    private void awaitReady() {
        for (int left = 3_000;
                !sim.ids().stream().allMatch(id -> sim.node(id).glance(GROUP).ready());
                left--) {
            assertTrue(left > 0, this::reason);
            sim.runFor(Duration.ofMillis(10));
        }
    }

    private String reason() {
        return String.valueOf(sim.node("n3").glance(GROUP).reason());
    }

    private void pay(int... amounts) {
        for (int amount : amounts) {
            sim.await(sim.node("n1")
                    .group(GROUP)
                    .submit(new byte[] {(byte) amount}, new WriteOptions(TIMEOUT, null, null, true)));
        }
    }

    private void replaceAll(Edition next, Consumer<String> end) {
        sim.ids().forEach(end);
        edition = next;
        sim.ids().forEach(sim::restart);
    }

    private void cutPower(String id) {
        sim.world().nodes().stream()
                .filter(node -> node.name().equals(id))
                .forEach(node -> node.crash(SimDisk.Loss.ALL));
    }

    private void crashInto(Edition next) {
        replaceAll(next, sim::crash);
        sim.runFor(Duration.ofSeconds(15));
    }

    private Map<String, Long> force(boolean dryRun) {
        return sim.node("n3").administration().forceRelease(GROUP, dryRun, TIMEOUT);
    }

    private void acceptLoss() {
        sim.node("n3").administration().acceptLoss(GROUP, TIMEOUT);
    }

    private void forceWithAcceptance() {
        String refusal =
                assertThrows(ServiceException.class, () -> force(false)).getMessage();
        assertTrue(refusal.contains("accept-loss"), refusal);
        acceptLoss();
        force(false);
    }

    private void assertTotal(int expected) {
        awaitReady();
        tills.values().forEach(till -> assertEquals(expected, till.total));
    }

    /** Accepts the loss on the first node of a rollout. Afterwards, each node has that consent in a snapshot. */
    private void beginLossyRollout(int laterAmount) {
        start(Edition.FIRST);
        pay(1);
        edition = Edition.FORGETFUL;
        sim.restart("n3");
        sim.runFor(Duration.ofSeconds(5));
        assertTrue(reason().contains("lose Till.notes. "), this::reason);
        acceptLoss();
        awaitReady();
        pay(laterAmount);
        sim.ids().forEach(id -> sim.node(id).administration().snapshot(GROUP, TIMEOUT));
    }

    @Test
    void oneConsentServesAWholeRollout() {
        beginLossyRollout(2);
        sim.restart("n2");
        awaitReady();
        sim.restart("n1");
        assertTotal(3);
    }

    @Test
    void aConsentCoversOnlyTheListedFields() {
        beginLossyRollout(10);
        sim.restart("n2");
        sim.runFor(Duration.ofSeconds(15));
        String status = sim.node("n1").administration().release(GROUP).toString();
        assertTrue(status.contains("lose Till.note. "), status);
        pay(1);
        assertEquals(12, tills.get("n1").total);

        acceptLoss();
        awaitReady();
        sim.restart("n1");
        assertTotal(12);
    }

    @Test
    void aConsentWhoseListNoNodeKnowsIsAskedForAgain() {
        beginLossyRollout(10);
        sim.restart("n3");
        sim.restart("n2");
        sim.runFor(Duration.ofSeconds(15));
        String status = sim.node("n1").administration().release(GROUP).toString();
        assertTrue(status.contains("lose Till.note, Till.notes. "), status);

        acceptLoss();
        awaitReady();
        sim.restart("n1");
        assertTotal(11);
    }

    @Test
    void forceListsTheElementsThatItsSwitchMerges() {
        start(Edition.FIRST);
        pay(1, 2);
        crashInto(Edition.MERGING);
        assertEquals(Map.of("pay", 2L, "dropped: elements of Till.total", 1L), force(true));
        forceWithAcceptance();
        assertTotal(2);
    }

    @Test
    void unchangedWritesOfANewClusterNeedNoOperator() {
        start(Edition.FIRST);
        pay(1, Till.COUPON, 2);
        crashInto(Edition.REBUILT);
        assertTotal(3);
    }

    @Test
    void aRecordedResultOverrulesTheOutline() {
        start(Edition.FIRST);
        pay(1, 2);
        crashInto(Edition.DOUBLING);
        assertTrue(reason().contains("changed: pay (2)"), this::reason);
        assertThrows(ServiceException.class, this::acceptLoss);

        assertEquals(Map.of("pay", 2L, "changed: pay", 2L), force(true));
        assertEquals(List.of(), tills.get("n3").unpublished);
        forceWithAcceptance();
        assertTotal(6);
    }

    @Test
    void failedCallsStayWithoutEffectAlthoughOnlyOtherNodesHaveSeenThem() {
        start(Edition.FIRST);
        sim.stop("n3");
        pay(1, Till.COUPON, Till.COUPON, 2);
        crashInto(Edition.FIXED);

        assertEquals(Map.of("pay", 2L, "dropped: failed calls of pay", 2L), force(true));
        forceWithAcceptance();
        assertTotal(3);
        assertEquals(List.of(1, 3), tills.get("n3").unpublished);
    }

    @Test
    void equalOutcomesNeedNoAcceptanceAndARefusedCallStaysRefused() {
        start(Edition.FIRST);
        pay(1, Till.COUPON, Till.SILENT);
        assertThrows(MusterException.class, () -> pay(Till.NEW));
        crashInto(Edition.EXTENDED);

        assertEquals(Map.of("pay", 3L, "unchecked: pay", 1L), force(false));
        assertTotal(1 + Till.SILENT);
    }

    @Test
    void aDryRunListsUnknownCallsAndLeavesTheOldBuildItsState() {
        start(Edition.EXTENDED);
        pay(1, Till.NEW);
        crashInto(Edition.FIRST);
        assertEquals(Map.of("pay", 1L, "dropped: pay", 1L), force(true));

        crashInto(Edition.EXTENDED);
        assertTotal(1 + Till.NEW);
    }

    @Test
    void withoutARecordCallsAreUncheckedOrDropped() {
        start(Edition.EXTENDED);
        pay(1, Till.NEW);
        replaceAll(Edition.FIRST, this::cutPower);
        sim.runFor(Duration.ofSeconds(15));

        assertEquals(Map.of("pay", 1L, "unchecked: pay", 1L, "dropped: pay", 1L), force(true));
        forceWithAcceptance();
        assertTotal(1);
    }

    @Test
    void noReplayCrossesASwitch() {
        start(Edition.FIRST);
        pay(1);
        replaceAll(Edition.MIGRATING, sim::stop);
        awaitReady();
        pay(Till.SILENT);
        replaceAll(Edition.FIRST, this::cutPower);
        sim.runFor(Duration.ofSeconds(15));

        assertTrue(reason().contains("the outcome of the switch"), this::reason);
        assertThrows(ServiceException.class, () -> force(false));
        crashInto(Edition.MIGRATING);
        assertTotal(51 + Till.SILENT);
    }

    @Test
    void noReplaySkipsTheMigrationOfAFirstRelease() {
        start(Edition.MIGRATING);
        pay(Till.SILENT);
        crashInto(Edition.FIRST);

        assertTrue(reason().contains("the outcome of the switch"), this::reason);
        forceWithAcceptance();
        assertTotal(Till.SILENT);
    }
}
