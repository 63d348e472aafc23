package io.muster.bench;

import io.muster.Group;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.testing.proxy.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares persisted entity calls with plain writes on three nodes in one process, in interleaved rounds.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the seconds of each.
 */
public final class EntityBenchmark {
    private static final int CALLERS = 256;
    private static final double TARGET = 0.3;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The entity: a saved sum. */
    public interface Sum {
        /** Adds to the sum and returns it. */
        @Rpc(persisted = true)
        long add(long value);
    }

    private EntityBenchmark() {}

    /**
     * Runs the comparison and prints each round and the median.
     *
     * @param arguments as described for the class
     */
    public static void main(String[] arguments) {
        if (arguments.length < 1 || !Stream.of(arguments).skip(1).allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: EntityBenchmark DIRECTORY [ROUNDS [SECONDS]]");
            System.exit(2);
        }
        Path root = Path.of(arguments[0], "entities-" + System.currentTimeMillis());
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 7;
        Duration length = Duration.ofSeconds(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 3);
        List<FreePort> ports = Stream.generate(FreePort::lease).limit(3).toList();
        List<Services> nodes = start(root, ports);
        try {
            compare(nodes, rounds, length);
        } finally {
            nodes.forEach(Services::close);
            ports.forEach(FreePort::close);
        }
    }

    private static List<Services> start(Path root, List<FreePort> ports) {
        String secret = UUID.randomUUID().toString();
        String peers = IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i).number())
                .collect(Collectors.joining(","));
        return IntStream.range(0, 3)
                .mapToObj(i -> Services.start(
                        MusterNode.builder()
                                .nodeId("n" + i)
                                .host("127.0.0.1")
                                .port(ports.get(i).number())
                                .peers(peers)
                                .dataDirectory(root.resolve("n" + i))
                                .property("muster.auth.secret", secret)
                                .handler(MusterNode.DEFAULT_GROUP, (command, context) -> command),
                        Service.ENTITIES))
                .toList();
    }

    private static void compare(List<Services> nodes, int rounds, Duration length) {
        EntityType<Sum> type = EntityType.<Sum>builder("sum", Sum.class, self -> value -> {
                    long sum = self.state(Long.class).orElse(0L) + value;
                    self.save(sum);
                    return sum;
                })
                .build();
        List<Entities<Sum>> sums =
                nodes.stream().map(node -> node.entities().register(type)).toList();
        // In both cases the callers are spread over the nodes, as behind a load balancer.
        IntFunction<Runnable> entity = caller -> {
            Sum sum = sums.get(caller % 3).ref("sum-" + caller).timeout(TIMEOUT).client();
            return () -> sum.add(1);
        };
        IntFunction<Runnable> plain = caller -> {
            Group group = nodes.get(caller % 3).node().group(MusterNode.DEFAULT_GROUP);
            return () -> {
                var unused = group.call(new byte[Long.BYTES], WriteOptions.of(TIMEOUT));
            };
        };
        // The warm-up also outlasts the balancing of the shards.
        load(entity, Duration.ofSeconds(20));
        load(plain, Duration.ofSeconds(5));
        List<Double> ratios = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            boolean entityFirst = round % 2 == 0;
            long first = load(entityFirst ? entity : plain, length);
            long second = load(entityFirst ? plain : entity, length);
            long calls = entityFirst ? first : second;
            long writes = entityFirst ? second : first;
            ratios.add((double) calls / writes);
            System.out.printf(
                    Locale.ROOT,
                    "round %d: %d persisted calls, %d plain writes, ratio %.3f%n",
                    round,
                    calls,
                    writes,
                    ratios.getLast());
        }
        ratios.sort(null);
        System.out.printf(
                Locale.ROOT, "median persisted / plain = %.3f, target %.2f%n", ratios.get((rounds - 1) / 2), TARGET);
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
