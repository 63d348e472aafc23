package io.muster.bench;

import com.sun.management.ThreadMXBean;
import io.muster.LargeMap;
import io.muster.cdi.Cluster;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.Rpc;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares persisted entity calls with the writes of a replicated bean, in interleaved rounds.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the seconds of each.
 */
public final class EntityBenchmark {
    private static final int CALLERS = 256;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The entity: a saved sum. */
    public interface Sum {
        /** Adds to the sum and returns it. */
        @Rpc(persisted = true)
        long add(long value);
    }

    @ClusterEntity(name = "sum")
    static class SumEntity implements Sum {
        private final EntityContext self;

        @Inject
        SumEntity(EntityContext self) {
            this.self = self;
        }

        @Override
        public long add(long value) {
            long sum = self.state(Long.class).orElse(0L) + value;
            self.save(sum);
            return sum;
        }
    }

    /** The baseline: a bean that does what the entities do. */
    @Replicated
    public static class Plain {
        private final Map<String, Long> sums = new LargeMap<>();

        /** Called by the container. */
        public Plain() {}

        /** Adds to a sum and returns it. */
        @Write
        public long add(String id, long value) {
            return sums.merge(id, value, Long::sum);
        }
    }

    @Dependent
    static class Client {
        final Entities<Sum> sums;
        final Cluster cluster;

        @Inject
        Client(Entities<Sum> sums, Cluster cluster) {
            this.sums = sums;
            this.cluster = cluster;
        }
    }

    /** The rate of the calls in one round, and what a call has cost on all nodes together. */
    record Cost(double perSecond, double cpuMicros, double kilobytes, double entries, double frames) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%.0f a second, each %.1f us of CPU time, %.1f kB, %.2f entries and %.2f frames",
                    perSecond,
                    cpuMicros,
                    kilobytes,
                    entries,
                    frames);
        }
    }

    private EntityBenchmark() {}

    static BeanCluster start(Path directory) {
        return new BeanCluster(directory, Plain.class, SumEntity.class, Client.class);
    }

    /**
     * Runs the comparison and prints each round and the median.
     *
     * @param arguments as described for the class
     */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length < 1 || !Stream.of(arguments).skip(1).allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: EntityBenchmark DIRECTORY [ROUNDS [SECONDS]]");
            System.exit(2);
        }
        Path root = Path.of(arguments[0], "entities-" + System.currentTimeMillis());
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
        Duration length = Duration.ofSeconds(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 3);
        try (BeanCluster cluster = start(root)) {
            compare(cluster.all(Client.class), cluster.all(Plain.class), rounds, length);
        }
    }

    /** Runs persisted calls for a time. The callers are spread over the nodes, as behind a load balancer. */
    static Cost calls(List<Client> clients, Duration length) {
        IntFunction<Runnable> entity = caller -> {
            Sum sum = clients.get(caller % 3)
                    .sums
                    .ref("sum-" + caller)
                    .timeout(TIMEOUT)
                    .client();
            return () -> sum.add(1);
        };
        long[] before = counters(clients);
        long calls = load(entity, length);
        long[] used = counters(clients);
        Arrays.setAll(used, i -> used[i] - before[i]);
        return new Cost(
                calls * 1e9 / used[0],
                used[1] / 1e3 / calls,
                used[2] / 1e3 / calls,
                used[3] / 3.0 / calls,
                (double) used[4] / calls);
    }

    /** Returns the time, the CPU time, the allocated bytes, the applied entries and the sent frames. */
    private static long[] counters(List<Client> clients) {
        return new long[] {
            System.nanoTime(),
            ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos(),
            ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getTotalThreadAllocatedBytes(),
            metric(clients, "muster_apply_entries_total"),
            metric(clients, "muster_transport_messages_total{dir=\"out\"")
        };
    }

    private static long metric(List<Client> clients, String prefix) {
        return clients.stream()
                .flatMap(client -> client.cluster.metrics().entrySet().stream())
                .filter(metric -> metric.getKey().startsWith(prefix))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static void compare(List<Client> clients, List<Plain> beans, int rounds, Duration length) throws Exception {
        IntFunction<Runnable> plain = caller -> {
            Plain bean = beans.get(caller % 3);
            String id = "sum-" + caller;
            return () -> bean.add(id, 1);
        };
        Rounds.warmUp("the bean", () -> load(plain, Duration.ofSeconds(1)));
        Rounds.warmUp(
                "the entities", () -> calls(clients, Duration.ofSeconds(1)).perSecond());
        List<Double> ratios = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            boolean entityFirst = round % 2 == 0;
            long writes = entityFirst ? 0 : load(plain, length);
            Cost calls = calls(clients, length);
            writes = (entityFirst ? load(plain, length) : writes) / length.toSeconds();
            ratios.add(calls.perSecond() / writes);
            System.out.printf(
                    Locale.ROOT,
                    "round %d: persisted calls %s; bean writes %d a second; ratio %.3f%n",
                    round,
                    calls,
                    writes,
                    ratios.getLast());
        }
        System.out.println("persisted calls / bean writes: " + Rounds.summary(ratios));
    }

    private static long load(IntFunction<Runnable> callers, Duration length) {
        long end = System.nanoTime() + length.toNanos();
        LongAdder count = new LongAdder();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, CALLERS)
                    .mapToObj(callers)
                    .map(call -> CompletableFuture.runAsync(
                            () -> {
                                for (; System.nanoTime() - end < 0; count.increment()) {
                                    call.run();
                                }
                            },
                            threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return count.sum();
    }
}
