package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.ClusterEvent;
import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.StateMachine;
import io.muster.node.client.ReplicaQuery;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.read.ReadOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three real nodes whose state machines differ in a way that no analysis of their code can see. */
@Tag("deep")
class DivergenceTest {
    record Add(String key, String padding) {}

    /** A map of counters whose bias simulates a nondeterministic difference between processes. */
    static class Counters implements StateMachine<Add, Integer> {
        final Map<String, Integer> counts = new TreeMap<>();
        transient volatile int bias;
        transient volatile boolean hidden;
        transient volatile long lastIndex;

        @Override
        public Integer apply(Add add, ApplyContext context) {
            lastIndex = context.index();
            int count = counts.merge(add.key() + add.padding(), 1 + bias, Integer::sum);
            return hidden ? 0 : count;
        }
    }

    /** The next release of {@link Counters}, with an added field. */
    static final class CountersWithANote extends Counters {
        String note = "added";
    }

    /** The next release of {@link Counters}, whose digest takes as long as that of a large state. */
    static class LargeCounters extends Counters {
        @Override
        public long digest() {
            long end = System.nanoTime() + Duration.ofMillis(110).toNanos();
            while (end - System.nanoTime() > 0) {
                LockSupport.parkNanos(end - System.nanoTime());
            }
            return 0;
        }
    }

    /** Counters with a slow digest that reveals a difference. */
    static final class LargeHashedCounters extends LargeCounters {
        final transient AtomicInteger digests = new AtomicInteger();

        @Override
        public long digest() {
            long hash = super.digest() + counts.hashCode();
            digests.incrementAndGet();
            return 2 * hash + 1;
        }
    }

    @TempDir
    Path directory;

    private Cluster addresses;
    private final MusterNode[] nodes = new MusterNode[3];
    private final Counters[] machines = new Counters[3];
    private final List<ClusterEvent> events = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        Arrays.stream(nodes).filter(Objects::nonNull).forEach(MusterNode::close);
    }

    private void startAll(String... properties) {
        startAll(Counters::new, properties);
    }

    private void startAll(Supplier<Counters> machine, String... properties) {
        addresses = Cluster.of(directory, 3);
        for (int i = 0; i < 3; i++) {
            start(i, machine.get(), properties);
        }
        nodes[0].awaitLeader(Cluster.TIMEOUT);
    }

    private void start(int i, Counters machine, String... properties) {
        MusterNode.Builder builder = MusterNode.builder()
                .nodeId("n" + (i + 1))
                .host("127.0.0.1")
                .port(addresses.config(i).node().port())
                .peers("n1=" + addresses.address(0) + ",n2=" + addresses.address(1) + ",n3=" + addresses.address(2))
                .dataDirectory(addresses.data(i))
                .electionTimeout(Duration.ofSeconds(1))
                .heartbeatInterval(Duration.ofMillis(100))
                .property("muster.log.segment-size", "8MiB")
                .property("muster.limits.command-size", "1MiB")
                // Without a secret, the production preset always has a warning.
                .property("muster.auth.secret", "0123456789abcdef".repeat(2))
                .group(Cluster.GROUP, machine);
        for (int p = 0; p < properties.length; p += 2) {
            builder.property(properties[p], properties[p + 1]);
        }
        machines[i] = machine;
        nodes[i] = builder.start();
        AutoCloseable _ = nodes[i].listen(events::add);
    }

    private void add(String key) {
        Integer _ = nodes[0].group(Cluster.GROUP).write(new Add(key, ""), Cluster.TIMEOUT);
    }

    private long converged() {
        // The status of every node can trail a write that has returned.
        long index = LongStream.concat(
                        Arrays.stream(nodes).mapToLong(node -> node.status().appliedIndex()),
                        Arrays.stream(machines).mapToLong(machine -> machine.lastIndex))
                .max()
                .orElseThrow();
        Await.until(
                "all have applied " + index,
                () -> Arrays.stream(nodes).allMatch(node -> node.status().appliedIndex() >= index));
        return index;
    }

    private int count(int i, String key) {
        return nodes[i].group(Cluster.GROUP)
                .read(ReadOptions.of(Consistency.LOCAL, Cluster.TIMEOUT), () -> machines[i].counts.get(key));
    }

    private long metric(int i, String name) {
        return nodes[i].metrics().get(name);
    }

    private List<ClusterEvent.Diverged> differences() {
        return events.stream()
                .filter(ClusterEvent.Diverged.class::isInstance)
                .map(ClusterEvent.Diverged.class::cast)
                .toList();
    }

    @Test
    void divergedReplicaReportsTheFirstDifferentResultAndCopiesTheMajoritysState() {
        startAll();
        // More than one chunk.
        for (int i = 0; i < 4; i++) {
            Integer _ = nodes[0].group(Cluster.GROUP).write(new Add("large" + i, "x".repeat(200_000)), Cluster.TIMEOUT);
        }
        add("a");
        converged();
        machines[2].bias = 5;
        add("a");
        long wrong = converged();
        machines[2].bias = 0;
        add("b");
        Await.until("n3 is repaired", () -> metric(2, "muster_divergence_repairs_total") == 1);
        assertEquals(2, count(2, "a"));
        assertEquals(1, count(2, "b"));
        Await.until(
                "n3 has reported",
                () -> differences().stream().anyMatch(each -> each.node().equals("n3")));
        ClusterEvent.Diverged event = differences().stream()
                .filter(each -> each.node().equals("n3"))
                .findFirst()
                .orElseThrow();
        assertEquals(wrong, event.index());
        assertEquals("Add", event.method());
        assertEquals(0, metric(0, "muster_divergence_repairs_total"));
        awaitNoWarning(() -> {});
    }

    private void awaitNoWarning(Runnable meanwhile) {
        List<String> warnings = new ArrayList<>();
        try {
            Await.until("no node warns", () -> {
                meanwhile.run();
                warnings.clear();
                Arrays.stream(nodes).forEach(node -> warnings.add(node.status().warning()));
                return warnings.stream().allMatch(Objects::isNull);
            });
        } catch (AssertionError e) {
            throw new AssertionError("the nodes still warn: " + warnings, e);
        }
    }

    @ParameterizedTest(name = "under load: {0}")
    @ValueSource(booleans = {false, true})
    void peersWithdrawTheirWarningAfterTheRepairOfALargeState(boolean loaded) {
        startWithALargeStateThatDiffersOnN3();
        Await.until("n3 is repaired", () -> {
            add("a");
            return metric(2, "muster_divergence_repairs_total") == 1;
        });

        awaitNoWarning(loaded ? () -> add("a") : () -> {});
    }

    @Test
    void restartedReplicaHashesALargeStateUnderLoadOnlyUntilItsPeersAgree() {
        startWithALargeStateThatDiffersOnN3("muster.divergence", "report");
        Await.until("all have reported", () -> {
            add("a");
            return differences().size() == 3;
        });
        nodes[2].close();
        start(2, new LargeHashedCounters(), "muster.divergence", "report");
        nodes[2].awaitLeader(Cluster.TIMEOUT);
        awaitNoWarning(() -> add("a"));

        int before = digests(2);
        // A replica that differs takes a digest every 8 seconds. The last report of a difference can cause one more.
        writeFor(Duration.ofSeconds(18));
        assertTrue(digests(2) <= before + 1, () -> digests(2) - before + " further digests");
    }

    private void startWithALargeStateThatDiffersOnN3(String... properties) {
        startAll(LargeHashedCounters::new, properties);
        // A replica takes one digest at its start, and learns the cost from two more.
        Await.until("all know what a digest costs", () -> {
            add("a");
            return digests(0) >= 3 && digests(1) >= 3 && digests(2) >= 3;
        });
        converged();
        machines[2].bias = 5;
        add("a");
        converged();
        machines[2].bias = 0;
    }

    private int digests(int i) {
        return ((LargeHashedCounters) machines[i]).digests.get();
    }

    @Test
    void leaderWithADivergedStateButCorrectResultsIsRepairedWhileWritesContinue() {
        startAll();
        add("a");
        converged();
        Arrays.stream(machines).forEach(machine -> machine.hidden = true);
        int leader = nodes[0].awaitLeader(Cluster.TIMEOUT).charAt(1) - '1';
        machines[leader].bias = 5;
        add("a");
        converged();
        machines[leader].bias = 0;
        AtomicInteger writes = new AtomicInteger(2);
        Await.until("the leader is repaired", () -> {
            add("a");
            writes.incrementAndGet();
            return metric(leader, "muster_divergence_repairs_total") == 1;
        });
        converged();
        assertEquals(writes.get(), count(leader, "a"));
    }

    @Test
    void divergenceIsReportedButNotRepairedIfNoMajorityOfReplicasAgrees() {
        startAll();
        machines[1].bias = 1;
        machines[2].bias = 2;
        add("a");
        assertOnlyReported(List.of(1, 2, 3));
        Await.until(
                "one replica answers",
                () -> IntStream.range(0, 3).filter(this::answers).count() == 1);
    }

    private boolean answers(int i) {
        try {
            return count(i, "a") > 0;
        } catch (NotReadyException e) {
            return false;
        }
    }

    @Test
    void divergedReplicaKeepsServingIfDivergenceIsConfiguredToBeOnlyReported() {
        startAll("muster.divergence", "report");
        machines[2].bias = 2;
        add("a");
        assertOnlyReported(List.of(1, 1, 3));
        assertEquals(3, count(2, "a"));
    }

    private void assertOnlyReported(List<Integer> counts) {
        Await.until("all have reported", () -> differences().size() == 3);
        for (int i = 0; i < 3; i++) {
            int node = i;
            ReplicaQuery<Integer> own = () -> machines[node].counts.get("a");
            assertEquals(counts.get(i), nodes[i].group(Cluster.GROUP).read(Consistency.LOCAL, Cluster.TIMEOUT, own));
            assertTrue(nodes[i].status().warning().startsWith("MUSTER-0608"));
            assertEquals(1, metric(i, "muster_diverged{group=\"default\"}"));
            assertEquals(0, metric(i, "muster_divergence_repairs_total"));
        }
    }

    @Test
    void addingAStateFieldInARollingUpgradeIsNotReportedAsDivergence() {
        startAll("muster.snapshot.entries", "100");
        for (int i = 0; i < 3; i++) {
            writeFor(Duration.ofMillis(2_500));
            nodes[i].close();
            start(i, new CountersWithANote(), "muster.snapshot.entries", "100");
            nodes[i].awaitLeader(Cluster.TIMEOUT);
        }
        writeFor(Duration.ofMillis(2_500));
        assertEquals(List.of(), differences());
        converged();
        machines[1].bias = 1;
        add("a");
        Await.until("n2 is repaired", () -> metric(1, "muster_divergence_repairs_total") == 1);
    }

    @Test
    void largeStatesAreComparedUnderLoadOnceARolloutEnds() {
        startAll("muster.divergence", "report");
        Arrays.stream(machines).forEach(machine -> machine.hidden = true);
        for (int i = 0; i < 3; i++) {
            if (i == 2) {
                // The new replicas learn what a digest costs. Then one of them forks with equal results.
                writeFor(Duration.ofSeconds(3));
                machines[1].bias = 1;
                add("b");
                nodes[1].group(Cluster.GROUP).read(ReadOptions.of(Consistency.LINEARIZABLE, Cluster.TIMEOUT), () -> 0);
                machines[1].bias = 0;
            }
            nodes[i].administration().snapshot(Cluster.GROUP, Cluster.TIMEOUT);
            nodes[i].close();
            Counters next = new LargeCounters();
            next.hidden = true;
            start(i, next, "muster.divergence", "report");
            nodes[i].awaitLeader(Cluster.TIMEOUT);
        }

        Await.until("n2 has compared its state", () -> {
            add("a");
            return metric(1, "muster_forked_write{group=\"default\",write=\"Add\"}", 0) == 1;
        });
    }

    private long metric(int i, String name, long absent) {
        return nodes[i].metrics().getOrDefault(name, absent);
    }

    private void writeFor(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            add("a");
        }
    }
}
