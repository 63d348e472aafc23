package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.ClusterStatus;
import io.muster.MusterException;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.testing.SimNodes;
import io.muster.testing.sim.BlockingWrites;
import io.muster.testing.sim.SimWorld;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Simulated nodes with the production timing, whose writes and digests take as long as a test says. */
final class TallyCluster implements AutoCloseable {
    static final String GROUP = "default";
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Further amounts that {@link Add} rejects, as a stricter build would. */
    static final Set<Integer> WITHDRAWN = ConcurrentHashMap.newKeySet();

    /** A command that its constructor rejects once it has been changed after its creation. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Add(int[] amount) {
        Add {
            if (amount[0] < 0 || WITHDRAWN.contains(amount[0])) {
                throw new IllegalArgumentException("negative or withdrawn");
            }
        }
    }

    /** A sum, and a note that no result shows. Only an amount above 1 takes time. */
    static final class Tally implements StateMachine<Add, Long> {
        long sum;
        int note;
        private final transient TallyCluster cluster;
        private final transient String node;
        private final transient String version;

        Tally(TallyCluster cluster, String node) {
            this.cluster = cluster;
            this.node = node;
            this.version = cluster.version;
        }

        @Override
        public Long apply(Add add, ApplyContext context) {
            cluster.runs++;
            cluster.compute(add.amount[0] > 1 ? cluster.writeSeconds.get(node) : 0);
            return sum += add.amount[0];
        }

        @Override
        public long digest() {
            // Only an applier can take virtual time.
            cluster.compute(Thread.currentThread().equals(cluster.tester) ? 0 : cluster.digestSeconds);
            return 0;
        }

        @Override
        public String codeVersion() {
            return version;
        }
    }

    private final Thread tester = Thread.currentThread();
    final SimNodes sim;
    final Map<String, Tally> tallies = new TreeMap<>();
    final Map<String, Integer> writeSeconds = new TreeMap<>();
    String version = "1";
    int digestSeconds;
    int runs;
    int failedCalls;
    boolean quiet;
    Duration slowestCall = Duration.ZERO;

    TallyCluster(int nodes, Map<String, String> keys) {
        sim = SimNodes.builder(5)
                .nodes(nodes)
                .prepare(SimWorld::compareReplicas)
                .property("muster.election-timeout", "3s")
                .properties(id -> keys)
                .groups(id -> {
                    tallies.put(id, new Tally(this, id));
                    return Map.of(GROUP, TypedStateMachine.of(tallies.get(id)));
                })
                .start();
        sim.world().blockingWrites().allow();
        awaitReady();
        if (!sim.leader(GROUP).equals("n1")) {
            sim.node("n1").administration().transfer(GROUP, "n1", TIMEOUT);
        }
        sim.await(add("n1", 1));
    }

    private void compute(int seconds) {
        for (Duration end = seconds == 0 ? Duration.ZERO : sim.now().plusSeconds(seconds);
                seconds > 0 && sim.now().compareTo(end) < 0; ) {
            try {
                BlockingWrites.sleep(end.minus(sim.now()));
            } catch (InterruptedException e) {
                // A computation notices no interrupt.
            }
        }
    }

    CompletableFuture<Long> add(String id, int amount) {
        Add add = new Add(new int[1]);
        add.amount[0] = amount;
        return sim.node(id).group(GROUP).writeAsync(add, TIMEOUT);
    }

    /** Writes through n1 five times a second until the cluster is {@code quiet}. */
    void load() {
        if (quiet) {
            return;
        }
        Duration began = sim.now();
        var _ = add("n1", 1).whenComplete((sum, failure) -> {
            failedCalls += failure == null ? 0 : 1;
            slowestCall = Collections.max(List.of(slowestCall, sim.now().minus(began)));
        });
        sim.world().scheduler().after(200_000, this::load);
    }

    MusterException failure(CompletableFuture<?> call) {
        await("the answer", call::isDone);
        return assertThrows(MusterException.class, () -> sim.await(call));
    }

    ClusterStatus status(String id) {
        return sim.node(id).glance(GROUP);
    }

    long metric(String id, String name) {
        return sim.node(id).metrics().get(name);
    }

    void run(int seconds) {
        sim.runFor(Duration.ofSeconds(seconds));
    }

    void await(String what, BooleanSupplier condition) {
        for (int left = 1_200; !condition.getAsBoolean(); left--) {
            assertTrue(
                    left > 0,
                    () -> "waited for " + what + ": "
                            + running()
                                    .map(id ->
                                            status(id).role() + " " + status(id).reason() + " "
                                                    + status(id).warning())
                                    .toList());
            sim.runFor(Duration.ofMillis(100));
        }
    }

    Stream<String> running() {
        return sim.ids().stream().filter(sim::isRunning);
    }

    void awaitReady() {
        await("ready nodes", () -> running().allMatch(id -> status(id).ready()));
    }

    @Override
    public void close() {
        sim.close();
    }
}
