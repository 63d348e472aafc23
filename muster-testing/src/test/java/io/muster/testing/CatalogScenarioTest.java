package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Member;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.spi.CommandHandler;
import io.muster.wire.FormatNumber;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the catalog decides: its own birth, the members that leave, and the groups that begin and are retired. */
@Tag("slow")
class CatalogScenarioTest {
    private static final String MAIN = MusterNode.DEFAULT_GROUP;
    private static final String ADDED = "added";
    private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Longer than the 20 election timeouts after which a silent member is removed. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private final Set<String> withAdded = new TreeSet<>();
    private final Set<String> retiring = new TreeSet<>();
    private final Map<String, String> keys =
            new TreeMap<>(Map.of("muster.election-timeout", "500ms", "muster.heartbeat-interval", "125ms"));
    private boolean withMain = true;
    private SimNodes sim;

    static final class Sum implements StateMachine<Integer, Integer> {
        private int sum;

        @Override
        public Integer apply(Integer number, ApplyContext context) {
            sum += number;
            return sum;
        }
    }

    private void start(long seed, int format) {
        sim = SimNodes.builder(seed)
                .nodes(5)
                .founders(3)
                .prepare(world -> {
                    world.askPeersAtStart();
                    world.nodes().forEach(node -> node.announceFormat(format));
                })
                .properties(this::properties)
                .groups(this::groups)
                .start();
        FOUNDERS.forEach(this::awaitReady);
    }

    private void start() {
        start(1, FormatNumber.CURRENT);
    }

    private Map<String, String> properties(String id) {
        Map<String, String> own = new TreeMap<>(keys);
        own.put("muster.groups.retired", retiring.contains(id) ? ADDED : "");
        return own;
    }

    private Map<String, CommandHandler> groups(String id) {
        Map<String, CommandHandler> groups =
                new LinkedHashMap<>(withMain ? Map.of(MAIN, TypedStateMachine.of(new Sum())) : Map.of());
        if (withAdded.contains(id)) {
            groups.put(ADDED, TypedStateMachine.of(new Sum()));
        }
        return groups;
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private String reason(String id) {
        MusterNode node = sim.node(id);
        return node.groups().stream()
                .flatMap(group -> Stream.ofNullable(node.glance(group).reason()))
                .findFirst()
                .orElse("");
    }

    private void awaitReady(String id) {
        for (int step = 0; step < 600 && !reason(id).isEmpty(); step++) {
            sim.runFor(Duration.ofMillis(100));
        }
        assertEquals("", reason(id), id);
    }

    private void roll(String... ids) {
        for (String id : ids) {
            sim.world().node(sim.ids().indexOf(id)).announceFormat(FormatNumber.CURRENT);
            sim.restart(id);
            awaitReady(id);
        }
    }

    private int add(String id, String group, int number) {
        return sim.await(sim.node(id).group(group).<Integer>writeAsync(number, TIMEOUT));
    }

    private void assertVoters(String... ids) {
        for (String group : sim.node(ids[0]).groups()) {
            assertEquals(
                    List.of(ids),
                    sim.node(ids[0]).glance(group).members().stream()
                            .filter(Member::voter)
                            .map(Member::id)
                            .sorted()
                            .toList(),
                    group);
        }
    }

    private void assertWaitsFor(String member) {
        sim.runFor(Duration.ofSeconds(3));
        Duration before = sim.now();
        String message =
                assertThrows(NotReadyException.class, () -> add("n1", ADDED, 1)).getMessage();
        assertTrue(message.contains("'" + member + "'"), message);
        assertTrue(sim.now().minus(before).toMillis() < 100, "the call fails at once");
    }

    @Test
    void aSilentSurplusVoterLeavesAndReturnsByItself() {
        start();
        roll("n4");
        sim.crash("n2");
        sim.runFor(SILENCE);
        assertVoters("n1", "n3", "n4");
        roll("n2");
        assertVoters("n1", "n2", "n3", "n4");
        sim.stop("n3");
        sim.runFor(Duration.ofSeconds(1));
        assertVoters("n1", "n2", "n4");
    }

    @Test
    void ofTwoSilentVotersOnlyTheSurplusLeaves() {
        keys.put("muster.autopilot.min-voters", "4");
        start();
        roll("n4", "n5");
        sim.crash("n4");
        sim.crash("n5");
        sim.runFor(SILENCE);
        assertEquals(4, sim.node("n1").glance(MAIN).members().size());
    }

    @Test
    void ofTwoVotersThatStopTogetherOnlyTheSurplusLeaves() {
        keys.put("muster.autopilot.min-voters", "4");
        start();
        roll("n4", "n5");
        Stream.of("n4", "n5").map(sim::node).forEach(node -> node.host().start("stop", node::close));
        sim.runFor(SILENCE);
        assertEquals(4, sim.node("n1").glance(MAIN).members().size());
    }

    @Test
    void aVoterThatStopsTakesSilentOnesWithItSoThatTheOthersKeepTheirQuorum() {
        start();
        roll("n4", "n5");
        sim.crash("n4");
        sim.crash("n5");
        sim.stop("n1");
        assertEquals(1, add("n2", MAIN, 1));
        roll("n1");
        sim.runFor(SILENCE);
        assertVoters("n1", "n2", "n3");
    }

    @Test
    void aSilentVoterStaysIfTheRemovalIsOff() {
        keys.put("muster.autopilot.dead-after", "never");
        start();
        roll("n4");
        sim.crash("n2");
        sim.runFor(SILENCE);
        assertVoters("n1", "n2", "n3", "n4");
    }

    @Test
    void aDemotedMemberReturnsAsALearnerUntilItIsPromoted() {
        start();
        roll("n4");
        sim.node("n1").administration().demote("n4", TIMEOUT);
        for (List<String> voters : List.of(FOUNDERS, List.of("n1", "n2", "n3", "n4"))) {
            sim.crash("n4");
            sim.runFor(SILENCE);
            assertEquals(3, sim.node("n1").glance(MAIN).members().size());
            roll("n4");
            sim.runFor(Duration.ofSeconds(2));
            assertVoters(voters.toArray(String[]::new));
            sim.node("n1").administration().promote("n4", TIMEOUT);
        }
    }

    @Test
    void callsThatFillTheQueueDoNotKeepTheirNodeFromVoting() {
        keys.put("muster.limits.queue", "20");
        start();
        FOUNDERS.forEach(sim::crash);
        sim.restart("n1");
        List<CompletableFuture<Integer>> calls = IntStream.range(0, 20)
                .mapToObj(_ -> sim.node("n1").group(MAIN).<Integer>writeAsync(1, TIMEOUT))
                .toList();
        sim.runFor(Duration.ofSeconds(2));
        sim.restart("n2");
        sim.runFor(Duration.ofSeconds(5));
        assertEquals(
                20,
                calls.stream()
                        .filter(call -> call.state() == Future.State.SUCCESS)
                        .count());
    }

    @Test
    void aClusterWhoseVotersListEachOtherKeepsThemAll() {
        start();
        roll("n4");
        keys.put("muster.peers", "n1=n1:9993,n2=n2:9993,n3=n3:9993,n4=n4:9993");
        roll("n1", "n2", "n3", "n4");
        sim.runFor(Duration.ofSeconds(2));
        sim.stop("n2");
        sim.runFor(SILENCE);
        assertVoters("n1", "n2", "n3", "n4");
    }

    @Test
    void aMemberThatAnOperatorHasRemovedDoesNotReturn() {
        start();
        roll("n4");
        sim.node("n1").administration().remove("n4", TIMEOUT);
        sim.restart("n4");
        sim.runFor(SILENCE);
        assertVoters("n1", "n2", "n3");
        assertTrue(reason("n4").contains("was removed"), reason("n4"));
    }

    @Test
    void aNewMachineIsNotReadyWhileTheClusterCannotLoseAVoter() {
        keys.put("muster.autopilot.dead-after", "never");
        start();
        sim.crash("n2");
        sim.restart("n4");
        sim.runFor(SILENCE);
        assertTrue(reason("n4").matches("MUSTER-0659 .*\\[n2].*"), reason("n4"));
        roll("n2");
        awaitReady("n4");
        sim.crash("n2");
        roll("n4");
    }

    @Test
    void aMachineThatWaitsBesideADeadVoterMayBeKilled() {
        start();
        sim.crash("n2");
        sim.restart("n4");
        sim.runFor(Duration.ofSeconds(5));
        assertTrue(reason("n4").matches("MUSTER-0659 .*\\[n2].*"), reason("n4"));

        sim.crash("n4");

        assertEquals(1, add("n1", MAIN, 1));
        roll("n5");
        sim.crash("n5");
        assertEquals(2, add("n1", MAIN, 1));
    }

    @Test
    void removingADeadVoterReleasesTheMachineThatWaitsBesideIt() {
        keys.put("muster.autopilot.dead-after", "never");
        start();
        sim.crash("n2");
        sim.restart("n4");
        sim.runFor(SILENCE);

        sim.node("n1").administration().remove("n2", TIMEOUT);

        awaitReady("n4");
        assertVoters("n1", "n3", "n4");
    }

    @Test
    void machinesAreReplacedForTheUpgradeByRemovingTheOldOnes() {
        start(1, FormatNumber.PREVIOUS);
        assertEquals(1, add("n1", MAIN, 1));
        for (List<String> step : List.of(List.of("n4", "n3"), List.of("n5", "n2"))) {
            roll(step.getFirst());
            sim.stop(step.getLast());
            sim.node("n1").administration().remove(step.getLast(), TIMEOUT);
        }
        withAdded.addAll(List.of("n1", "n4", "n5"));
        roll("n1", "n4", "n5");

        assertEquals(List.of(2, 1), List.of(add("n5", MAIN, 1), add("n5", ADDED, 1)));
        assertVoters("n1", "n4", "n5");
    }

    @Test
    void aGroupBeginsWithTheLastVoterAndIsRetiredByTheLast() {
        start();
        withAdded.addAll(List.of("n1", "n2"));
        roll("n1", "n2");
        assertWaitsFor("n3");
        withAdded.add("n3");
        roll("n3");
        assertEquals(5, add("n3", ADDED, 5));

        retire("n1", "n2");
        restore();
        assertEquals(5, add("n1", ADDED, 0));

        retire("n1", "n2", "n3");
        restore();
        assertEquals(1, add("n1", ADDED, 1));
    }

    private void retire(String... ids) {
        withAdded.removeAll(List.of(ids));
        retiring.addAll(List.of(ids));
        roll(ids);
        sim.runFor(Duration.ofSeconds(5));
    }

    private void restore() {
        withAdded.addAll(retiring);
        retiring.clear();
        FOUNDERS.forEach(sim::restart);
        FOUNDERS.forEach(this::awaitReady);
    }

    @Test
    void aNewMachineWhoseBuildLacksAGroupIsNotReady() {
        withAdded.addAll(FOUNDERS);
        start();
        sim.restart("n4");
        sim.runFor(SILENCE);
        assertTrue(reason("n4").contains("lacks group 'added'"), reason("n4"));
        assertVoters("n1", "n2", "n3");
    }

    @Test
    void allGroupsCanBeReplacedInTwoDeploymentsAfterAnUpgrade() {
        start(1, FormatNumber.PREVIOUS);
        assertEquals(1, add("n1", MAIN, 1));
        sim.converge();
        withAdded.addAll(FOUNDERS);
        roll("n1", "n2", "n3");
        assertEquals(1, add("n1", ADDED, 1));
        withMain = false;
        roll("n1", "n2", "n3");
        assertEquals(2, add("n1", ADDED, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBirthWaitsUntilAMemberReturnsOrIsRemoved(boolean returns) {
        start(1, FormatNumber.PREVIOUS);
        assertEquals(1, add("n1", MAIN, 1));
        sim.crash("n3");
        withAdded.addAll(FOUNDERS);
        Stream.of("n1", "n2")
                .forEach(id -> sim.world().node(sim.ids().indexOf(id)).announceFormat(FormatNumber.CURRENT));
        Stream.of("n1", "n2").forEach(sim::restart);
        Stream.of("n1", "n2").forEach(this::awaitReady);
        assertEquals(2, add("n1", MAIN, 1));
        assertWaitsFor("n3");
        if (returns) {
            roll("n3");
        } else {
            sim.node("n1").administration().remove("n3", TIMEOUT);
        }
        sim.runFor(Duration.ofSeconds(5));
        assertEquals(List.of(3, 1), List.of(add("n1", MAIN, 1), add("n1", ADDED, 1)));
    }

    /** Each run crashes the nodes a little later, until the added group has begun before the crash. */
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3", "n1,n2,n3"})
    void aCrashAtEachStepOfTheBirthLosesNothing(String victims) {
        boolean born = false;
        for (int millis = 0; !born; millis += 20) {
            assertTrue(millis < 10_000, "the catalog is not born");
            withAdded.clear();
            start(millis, FormatNumber.PREVIOUS);
            assertEquals(1, add("n1", MAIN, 1));
            withAdded.addAll(FOUNDERS);
            roll("n1", "n2");
            assertEquals(2, add("n1", MAIN, 1));
            sim.world().node(2).announceFormat(FormatNumber.CURRENT);
            sim.restart("n3");
            sim.runFor(Duration.ofMillis(millis));
            born = sim.node("n1").glance(ADDED).leaderId() != null;
            Stream.of(victims.split(",")).forEach(sim::crash);
            Stream.of(victims.split(",")).forEach(sim::restart);
            sim.runFor(Duration.ofSeconds(6));
            FOUNDERS.forEach(this::awaitReady);
            assertEquals(List.of(3, 1), List.of(add("n3", MAIN, 1), add("n2", ADDED, 1)), millis + " ms");
            if (!born) {
                sim.close();
            }
        }
    }
}
