package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.muster.cdi.Activity;
import io.muster.cdi.Cluster;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.cdi.Write;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.Rpc;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts what a bean's write, a persisted entity call and a workflow step cost. No bound depends on real time. */
@Tag("slow")
final class CallCostTest {
    private static final int CALLS = 100;
    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final Map<String, String> ONE_SHARD = Map.of("muster.shards", "1");
    private static final Class<?>[] BEANS = {Total.class, SumEntity.class, Steps.class, Chain.class, Client.class};

    @Replicated
    public static class Total {
        private long total;

        @Write
        public long add(long value) {
            total += value;
            return total;
        }
    }

    public interface Sum {
        @Rpc(persisted = true)
        long add(long value);
    }

    @ClusterEntity
    static class SumEntity implements Sum {
        @Inject
        EntityContext context;

        @Override
        public long add(long value) {
            long sum = context.state(Long.class).orElse(0L) + value;
            context.save(sum);
            return sum;
        }
    }

    @ApplicationScoped
    static class Steps {
        @Activity
        public int next(int value) {
            return value + 1;
        }
    }

    @Workflow
    static class Chain implements WorkflowCode<Integer, Integer> {
        @Inject
        Steps steps;

        @Override
        public Integer run(Integer count, WorkflowContext context) {
            int value = 0;
            while (value < count) {
                value = steps.next(value);
            }
            return value;
        }
    }

    @Dependent
    static class Client {
        @Inject
        Total total;

        @Inject
        Entities<Sum> sums;

        @Inject
        Workflows workflows;

        void writes() {
            IntStream.range(0, CALLS).forEach(total::add);
        }

        void calls() {
            IntStream.range(0, CALLS).forEach(sums.get("sum")::add);
        }

        void steps() {
            assertEquals(
                    CALLS,
                    assertDoesNotThrow(() -> workflows.execute(
                            Chain.class, "run-" + RUNS.incrementAndGet(), CALLS, Duration.ofMinutes(1))));
        }
    }

    /** Thread ids are consecutive, for virtual threads too. */
    private static long threadsCreated() {
        return Thread.ofVirtual().unstarted(() -> {}).threadId();
    }

    private static long metric(Sim sim, String prefix) {
        return sim.nodes().stream()
                .flatMap(node -> sim.bean(node, Cluster.class).metrics().entrySet().stream())
                .filter(metric -> metric.getKey().startsWith(prefix))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Returns by how much a call raises each counter in the best of some rounds, because other work only adds. */
    private static double[] cost(int rounds, Runnable calls, LongSupplier... counters) {
        double[] least = new double[counters.length];
        Arrays.fill(least, Double.MAX_VALUE);
        for (int round = 0; round < rounds; round++) {
            long[] before =
                    Stream.of(counters).mapToLong(LongSupplier::getAsLong).toArray();
            calls.run();
            Arrays.setAll(least, i -> Math.min(least[i], (counters[i].getAsLong() - before[i]) / (double) CALLS));
        }
        return least;
    }

    private static void assertAtMost(double[] cost, double... bounds) {
        assertTrue(
                IntStream.range(0, bounds.length).allMatch(i -> cost[i] <= bounds[i]),
                Arrays.toString(cost) + " exceeds " + Arrays.toString(bounds));
    }

    @Test
    void entriesFramesAndVirtualMillisecondsOnThreeNodes() {
        try (Sim sim = Sim.open(1, 3, BEANS)) {
            sim.advance(Duration.ofSeconds(20));
            LongSupplier[] counters = {
                () -> metric(sim, "muster_apply_entries_total") / 3,
                sim::framesSent,
                () -> sim.now().toMillis()
            };
            for (String node : sim.nodes()) {
                Client client = sim.bean(node, Client.class);
                // An entry takes four frames. Forwarding takes two more, and so does announcing a commit.
                assertAtMost(cost(3, client::writes, counters), 1.1, 7);
                // A caller on a follower that waited for the leader's next tick would take 10 ms.
                assertAtMost(cost(3, client::calls, counters), 2.1, 13.5, 6);
                assertAtMost(cost(3, client::steps, counters), 1.1, 5.5);
            }
        }
    }

    @Test
    void threadsAndAllocatedBytesOnOneNode() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (Container container = Container.with(ONE_SHARD, BEANS)) {
            Client client = container.get(Client.class);
            // Both include the fixed costs of a turn of each thread, because there is only one caller.
            // The bounds hold without the optimizing compiler, whose savings differ between starts.
            LongSupplier[] counters = {CallCostTest::threadsCreated, threads::getTotalThreadAllocatedBytes};
            assertAtMost(cost(10, client::writes, counters), 0.5, 8_000);
            assertAtMost(cost(10, client::calls, counters), 2.5, 35_000);
            assertAtMost(cost(10, client::steps, counters), 1.8, 35_000);
        }
    }
}
