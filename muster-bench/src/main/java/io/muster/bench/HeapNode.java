package io.muster.bench;

import io.muster.LargeMap;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.cdi.Cluster;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import org.jboss.weld.environment.se.WeldContainer;

/** A node process with a large bean, which {@link HeapBenchmark} commands. It also runs on the previous release. */
public final class HeapNode {
    private static final int CALLERS = 32;
    private static final int FILL = 20_000;

    private final Records bean;
    private final Cluster cluster;
    private final LongAdder writes = new LongAdder();
    private final LongAdder refusals = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAccumulator longest = new LongAccumulator(Math::max, 0);

    private HeapNode(Records bean, Cluster cluster) {
        this.bean = bean;
        this.cluster = cluster;
    }

    /** A value of several small objects, which a collection has to trace. */
    public record Row(String owner, String text) {}

    /** The bean. */
    @Replicated("Records")
    public static class Records {
        private final Map<String, Row> rows = new LargeMap<>();

        /** Creates a range of rows. */
        @Write
        public void fill(int from, int to) {
            for (int number = from; number < to; number++) {
                put(number, text(number));
            }
        }

        /** Replaces a row. */
        @Write
        public void put(int number, String text) {
            rows.put("row-" + number, new Row("owner-" + number, text));
        }
    }

    private static String text(long seed) {
        return Long.toHexString(seed * 0x9E3779B97F4A7C15L | Long.MIN_VALUE).repeat(6);
    }

    /**
     * Runs one node until its standard input ends.
     *
     * @param args node id, port, peers, data directory
     * @throws Exception if the standard input cannot be read
     */
    public static void main(String[] args) throws Exception {
        Map<String, String> properties = Map.of(
                "muster.node.id", args[0],
                "muster.node.host", "127.0.0.1",
                "muster.peers", args[2],
                "muster.data.dir", args[3],
                "muster.tls.mode", "off");
        try (WeldContainer container = SwitchNode.start(properties, Records.class);
                BufferedReader commands =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            HeapNode program = new HeapNode(
                    container.select(Records.class).get(),
                    container.select(Cluster.class).get());
            SwitchNode.awaitReady(program.cluster);
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String[] words = line.split(" ", -1);
                System.out.println(program.run(words[0], Integer.parseInt(words[1]), Integer.parseInt(words[2])));
            }
        }
    }

    private String run(String verb, int first, int second) {
        return switch (verb) {
            case "fill" -> {
                for (int from = first; from < second; from += FILL) {
                    bean.fill(from, Math.min(second, from + FILL));
                }
                yield "";
            }
            case "snapshot" -> {
                cluster.administration().snapshot(MusterNode.DEFAULT_GROUP, Duration.ofMinutes(5));
                yield "";
            }
            case "collect" -> {
                long began = System.nanoTime();
                System.gc();
                Runtime heap = Runtime.getRuntime();
                yield (System.nanoTime() - began) / 1_000_000 + " "
                        + 1000 * (heap.totalMemory() - heap.freeMemory()) / heap.maxMemory();
            }
            case "term" -> Long.toString(cluster.glance().term());
            case "churn" -> churn(first, Duration.ofSeconds(second));
            default -> throw new IllegalArgumentException("unknown command: " + verb);
        };
    }

    private String churn(int rows, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        Map<String, Long> before = cluster.metrics();
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CALLERS; i++) {
                callers.execute(() -> {
                    while (System.nanoTime() - end < 0) {
                        replace(ThreadLocalRandom.current().nextInt(rows));
                    }
                });
            }
        }
        Map<String, Long> after = cluster.metrics();
        String forced = "muster_heap_measurements";
        return writes.sumThenReset() + " " + refusals.sumThenReset() + " " + failures.sumThenReset() + " "
                + (after.getOrDefault(forced, 0L) - before.getOrDefault(forced, 0L)) + " "
                + longest.getThenReset() / 1_000_000 + " "
                + after.getOrDefault("muster_heap_measurement_max_millis", 0L);
    }

    private void replace(int number) {
        long began = System.nanoTime();
        try {
            bean.put(number, text(began));
            writes.increment();
        } catch (MusterException e) {
            (e instanceof OverloadedException ? refusals : failures).increment();
            System.getLogger(HeapNode.class.getName()).log(System.Logger.Level.WARNING, e.getMessage());
        }
        longest.accumulate(System.nanoTime() - began);
    }
}
