package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.StateFindings;
import io.muster.node.telemetry.NodeLogger;
import io.muster.read.ReadOptions;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who leads and who warns when simulated replicas of a plain state machine write snapshots. */
@Tag("slow")
class SimulatedTurnTest {
    private static final String GROUP = MusterNode.DEFAULT_GROUP;
    private static final int LARGE = 50_001;
    private static final int ENTRIES = 8;

    private final Logger log = Logger.getLogger(NodeLogger.NAME);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private @Nullable Filter outer;

    record Open(int count) {}

    /** Counts as too large to copy from {@code LARGE} accounts on. */
    static final class Bank implements StateMachine<Open, Integer> {
        private int accounts;

        @Override
        public Integer apply(Open command, ApplyContext context) {
            accounts += command.count;
            return accounts;
        }

        @Override
        public void save(SnapshotOut out) {
            if (accounts >= LARGE) {
                StateFindings.addLarge("Bank.accounts");
            }
            out.value("accounts", Integer.class, accounts);
        }

        @Override
        public void load(SnapshotIn in) {
            accounts = in.value("accounts", Integer.class);
        }
    }

    /** The simulator's filter keeps the lines of its nodes from every handler. */
    @BeforeEach
    void listen() throws ClassNotFoundException {
        Class.forName("io.muster.testing.sim.SimLogging");
        Filter simulator = log.getFilter();
        outer = simulator;
        log.setFilter(line -> {
            if (String.valueOf(line.getMessage()).contains("MUSTER-0662")) {
                warnings.add(line.getMessage());
            }
            return simulator.isLoggable(line);
        });
    }

    @AfterEach
    void stopListening() {
        log.setFilter(outer);
    }

    private static SimNodes start(int nodes, Function<String, Map<String, String>> keys) {
        return SimNodes.builder(1)
                .nodes(nodes)
                .groups(id -> Map.of(GROUP, TypedStateMachine.of(new Bank())))
                .property("muster.snapshot.entries", "" + ENTRIES)
                .properties(keys)
                .start();
    }

    /** Makes a snapshot due on every replica, and waits until each of {@code replicas} has written one. */
    private static void round(SimNodes sim, int accounts, List<String> replicas) {
        List<Long> before = replicas.stream().map(id -> snapshots(sim, id)).toList();
        for (int i = 0; i < ENTRIES; i++) {
            sim.await(sim.node(replicas.getFirst())
                    .group(GROUP)
                    .writeAsync(new Open(i == 0 ? accounts : 0), Duration.ofSeconds(10)));
        }
        for (int i = 0; i < replicas.size(); i++) {
            String id = replicas.get(i);
            long earlier = before.get(i);
            sim.runUntil("a snapshot of " + id, Duration.ofSeconds(10), () -> snapshots(sim, id) > earlier);
        }
    }

    private static long snapshots(SimNodes sim, String id) {
        return sim.node(id).metrics().entrySet().stream()
                .filter(each -> each.getKey().startsWith("muster_snapshot_total"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static long term(SimNodes sim) {
        return sim.node(sim.leader(GROUP)).group(GROUP).status().term();
    }

    @Test
    void leadershipMovesOnceForALargeStateAndNotForASmallOne() {
        try (SimNodes sim = start(3, id -> Map.of())) {
            long term = term(sim);
            round(sim, 100, sim.ids());
            assertEquals(term, term(sim));
            round(sim, LARGE, sim.ids());
            assertEquals(term + 1, term(sim));
            assertEquals(List.of(), warnings);
        }
    }

    static final class Document {
        String text = "";
    }

    static final class Library implements StateMachine<Open, Integer> {
        private final List<Document> documents = new ArrayList<>();

        @Override
        public Integer apply(Open command, ApplyContext context) {
            String text = "x".repeat(1_400);
            for (int i = 0; i < command.count; i++) {
                documents.add(new Document());
                documents.getLast().text = text;
            }
            return documents.size();
        }
    }

    @Test
    void aLargeStateThatCanBeCopiedNeedsNoTurn() {
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(1)
                .groups(id -> Map.of(GROUP, TypedStateMachine.of(new Library())))
                .property("muster.snapshot.entries", "" + ENTRIES)
                .start()) {
            round(sim, LARGE, sim.ids());
            assertEquals(List.of(), warnings);
        }
    }

    @Test
    void replicasThatCopySaveAtDifferentEntriesAndEquallyOften() {
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(3)
                .groups(id -> Map.of(GROUP, TypedStateMachine.of(new Library())))
                .property("muster.snapshot.entries", "9")
                .start()) {
            Group group = sim.node(sim.leader(GROUP)).group(GROUP);
            List<Long> totals = new ArrayList<>();
            for (int i = 0; i <= 45; i++) {
                sim.await(group.writeAsync(new Open(i == 0 ? 1000 : 0), Duration.ofSeconds(10)));
                sim.runFor(Duration.ofMillis(200));
                totals.add(
                        sim.ids().stream().mapToLong(id -> snapshots(sim, id)).sum());
            }
            IntStream.range(27, 45).forEach(i -> assertTrue(totals.get(i + 1) - totals.get(i) <= 1, totals::toString));
            assertEquals(6, totals.get(45) - totals.get(27));
        }
    }

    @Test
    void aClientWritesAndReadsWhileTheReplicasTakeTurns() {
        Map<String, Bank> banks = new HashMap<>();
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(4)
                .founders(3)
                .groups(id -> Map.of(GROUP, TypedStateMachine.of(banks.computeIfAbsent(id, key -> new Bank()))))
                .property("muster.snapshot.entries", "" + ENTRIES)
                .properties(id -> id.equals("n4") ? Map.of("muster.role", "client") : Map.of())
                .start()) {
            long term = term(sim);
            sim.restart("n4");
            sim.runFor(Duration.ofSeconds(2));
            Group client = sim.node("n4").group(GROUP);
            Duration timeout = Duration.ofSeconds(5);
            int total = sim.await(client.writeAsync(new Open(LARGE), timeout));
            for (int i = 0; Stream.of("n1", "n2", "n3").anyMatch(id -> snapshots(sim, id) == 0); i++) {
                assertTrue(i < 100, "a replica has had no turn");
                assertEquals(++total, (int) sim.await(client.<Integer>writeAsync(new Open(1), timeout)));
                assertEquals(total, (int) sim.await(client.readAsync(
                        ReadOptions.of(Consistency.LINEARIZABLE, timeout),
                        () -> Objects.requireNonNull(banks.get("n4")).accounts)));
                sim.runFor(Duration.ofMillis(100));
            }
            assertNotEquals(term, term(sim));
            assertEquals(List.of(), warnings);
        }
    }

    @Test
    void nobodyWaitsForAMemberThatIsDown() {
        try (SimNodes sim = start(3, id -> Map.of())) {
            sim.leader(GROUP);
            sim.crash("n3");
            String leader = sim.leader(GROUP);
            round(sim, LARGE, List.of("n1", "n2"));
            assertNotEquals(leader, sim.leader(GROUP));
            assertEquals(List.of(), warnings);
        }
    }

    @Test
    void nobodyWaitsForAMemberThatHangs() {
        try (SimNodes sim = start(3, id -> Map.of("muster.leadership.priority", id.equals("n3") ? "0" : "1"))) {
            sim.runFor(Duration.ofSeconds(10));
            sim.pause("n3", Duration.ofSeconds(25));
            round(sim, LARGE, List.of("n1", "n2"));
            assertEquals(List.of(), warnings);
        }
    }

    @Test
    void thePreferredLeaderReturnsAsFastAfterEveryTurn() {
        try (SimNodes sim = start(2, id -> Map.of("muster.leadership.priority", id.equals("n1") ? "9" : "0"))) {
            for (int round = 0; round < 3; round++) {
                sim.runUntil(
                        "n1 leads",
                        Duration.ofSeconds(9),
                        () -> "n1".equals(sim.node("n1").group(GROUP).status().leaderId()));
                round(sim, round == 0 ? LARGE : 0, sim.ids());
                assertEquals("n2", sim.leader(GROUP));
            }
        }
    }

    @Test
    void aReplicaWithOnlyAWitnessKeepsLeadingAndWarns() {
        try (SimNodes sim = start(2, id -> Map.of("muster.role", id.equals("n2") ? "witness" : "voter"))) {
            sim.runFor(Duration.ofSeconds(10));
            long term = term(sim);
            round(sim, LARGE, List.of("n1"));
            assertEquals(term, term(sim));
            assertEquals(1, warnings.size());
        }
    }

    @Test
    void aSingleNodeNamesTheFieldOnce() {
        try (SimNodes sim = start(1, id -> Map.of())) {
            round(sim, 100, sim.ids());
            assertEquals(List.of(), warnings);
            round(sim, LARGE, sim.ids());
            round(sim, 0, sim.ids());
            assertEquals(1, warnings.size());
            assertTrue(warnings.getFirst().contains("Bank.accounts"), warnings.getFirst());
        }
    }
}
