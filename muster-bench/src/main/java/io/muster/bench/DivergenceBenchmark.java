package io.muster.bench;

import io.muster.ApplyContext;
import io.muster.Group;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.node.RuntimeFactory;
import io.muster.node.env.NodeEnvironment;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import io.muster.testing.proxy.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures write throughput with and without the divergence checks, on three nodes in one process, in alternation. */
public final class DivergenceBenchmark {
    private static final int ROUNDS = 7;
    private static final int CALLERS = 256;
    private static final int KEYS = 10_000;
    private static final Duration ROUND = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private DivergenceBenchmark() {}

    /** Counts the writes to each key. */
    static final class Counters implements StateMachine<Integer, Long> {
        private final Map<Integer, Long> counts = new HashMap<>();

        @Override
        public Long apply(Integer key, ApplyContext context) {
            return counts.merge(key, 1L, Long::sum);
        }
    }

    /**
     * Prints each round and the median ratio.
     *
     * @param arguments a directory for the data of the nodes
     */
    public static void main(String[] arguments) {
        Path root = Path.of(arguments[0], "divergence-" + System.currentTimeMillis());
        List<Double> ratios = new ArrayList<>();
        // Round 0 warms up the compiler.
        for (int round = 0; round <= ROUNDS; round++) {
            boolean onFirst = round % 2 == 0;
            long first = writes(root.resolve(round + "a"), onFirst);
            long second = writes(root.resolve(round + "b"), !onFirst);
            double ratio = onFirst ? (double) first / second : (double) second / first;
            if (round > 0) {
                ratios.add(ratio);
                System.out.printf(
                        Locale.ROOT,
                        "round %d: %d and %d writes, with checks / without = %.3f%n",
                        round,
                        first,
                        second,
                        ratio);
            }
        }
        ratios.sort(null);
        System.out.printf(Locale.ROOT, "median with checks / without = %.3f%n", ratios.get(ROUNDS / 2));
    }

    private static long writes(Path directory, boolean checks) {
        List<FreePort> ports = Stream.generate(FreePort::lease).limit(3).toList();
        List<RunningNode> nodes = IntStream.range(0, 3)
                .mapToObj(i -> start(directory, ports, i, checks))
                .toList();
        try {
            String leader = nodes.getFirst().awaitLeader(MusterNode.DEFAULT_GROUP, TIMEOUT);
            Group group = nodes.get(Integer.parseInt(leader.substring(1))).group(MusterNode.DEFAULT_GROUP);
            LongAdder writes = new LongAdder();
            long end = System.nanoTime() + ROUND.toNanos();
            try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
                IntStream.range(0, CALLERS)
                        .forEach(caller -> callers.execute(() -> {
                            for (int key = caller; System.nanoTime() - end < 0; key += CALLERS) {
                                Long unused = group.write(key % KEYS, TIMEOUT);
                                writes.increment();
                            }
                        }));
            }
            return writes.sum();
        } finally {
            nodes.forEach(RunningNode::close);
            ports.forEach(FreePort::close);
        }
    }

    private static RunningNode start(Path directory, List<FreePort> ports, int index, boolean checks) {
        String peers = IntStream.range(0, ports.size())
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i).number())
                .collect(Collectors.joining(","));
        Map<String, String> keys = Map.of(
                "muster.node.id",
                "n" + index,
                "muster.node.host",
                "127.0.0.1",
                "muster.node.port",
                String.valueOf(ports.get(index).number()),
                "muster.peers",
                peers,
                "muster.data.dir",
                directory.resolve("n" + index).toString());
        RuntimeFactory factory = new RuntimeFactory(new NodeEnvironment() {
            @Override
            public boolean comparesReplicas() {
                return checks;
            }
        });
        return factory.start(
                MusterConfig.read(keys::get, keys.keySet()).orThrow(),
                Map.of(MusterNode.DEFAULT_GROUP, factory.typed(new Counters())),
                Map.of(),
                0,
                Storage.STANDARD);
    }
}
