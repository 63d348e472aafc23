package io.muster.bench;

import io.muster.LargeMap;
import io.muster.MusterNode;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.service.ServiceRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/**
 * Compares the write throughput of a bean with one million entries and with ten million, snapshots included.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the seconds of each.
 */
public final class StateSizeBenchmark {
    private static final int SMALL = 1_000_000;
    private static final int FILL = 100_000;
    private static final int CALLERS = 256;

    private StateSizeBenchmark() {}

    /** The state. */
    @Replicated
    public static class Balances {
        private final Map<Long, Long> entries = new LargeMap<>();

        /** Creates a range of entries. */
        @Write
        public void fill(long from, long to) {
            for (long key = from; key < to; key++) {
                entries.put(key, 0L);
            }
        }

        /** Replaces one entry. */
        @Write
        public void put(long key, long value) {
            entries.put(key, value);
        }
    }

    /**
     * Runs the rounds and prints each and the median ratio.
     *
     * @param args see the class comment
     * @throws IOException if the data cannot be removed
     */
    public static void main(String[] args) throws IOException {
        double[] ratios = new double[args.length > 1 ? Integer.parseInt(args[1]) : 3];
        Duration length = Duration.ofSeconds(args.length > 2 ? Integer.parseInt(args[2]) : 20);
        for (int round = 0; round < ratios.length; round++) {
            double small = measure(Path.of(args[0]), SMALL, length);
            ratios[round] = measure(Path.of(args[0]), 10 * SMALL, length) / small;
        }
        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "ten million / one million: median %.2f (%.2f to %.2f)%n",
                ratios[ratios.length / 2],
                ratios[0],
                ratios[ratios.length - 1]);
    }

    private static double measure(Path directory, int size, Duration length) throws IOException {
        NodeProcesses.clear(directory);
        try (BeanCluster cluster = new BeanCluster(directory, Balances.class)) {
            Balances bean = cluster.onLeader(MusterNode.DEFAULT_GROUP, Balances.class);
            MusterNode node = cluster.onLeader(MusterNode.DEFAULT_GROUP, ServiceRuntime.class)
                    .services()
                    .node();
            for (long from = 0; from < size; from += FILL) {
                bean.fill(from, from + FILL);
            }
            writesPerSecond(bean, size, length.dividedBy(2));
            long snapshots = snapshots(node);
            double rate = writesPerSecond(bean, size, length);
            System.out.printf(
                    Locale.ROOT,
                    "%,d entries: %,.0f writes/s, %d snapshots%n",
                    size,
                    rate,
                    snapshots(node) - snapshots);
            return rate;
        }
    }

    private static long snapshots(MusterNode node) {
        return node.metrics().entrySet().stream()
                .filter(each -> each.getKey().startsWith("muster_snapshot_total"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static double writesPerSecond(Balances bean, int size, Duration length) {
        LongAdder writes = new LongAdder();
        long start = System.nanoTime();
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CALLERS; i++) {
                callers.execute(() -> {
                    while (System.nanoTime() - start < length.toNanos()) {
                        bean.put(
                                ThreadLocalRandom.current().nextInt(size),
                                ThreadLocalRandom.current().nextInt(100));
                        writes.increment();
                    }
                });
            }
        }
        return writes.sum() * 1e9 / (System.nanoTime() - start);
    }
}
