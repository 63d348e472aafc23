package io.muster.bench;

import io.muster.Group;
import io.muster.MusterNode;
import io.muster.WriteOptions;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the write throughput of three nodes in one process with and without TLS, in interleaved rounds.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the seconds of each.
 */
public final class TlsBenchmark {
    private static final int CALLERS = 256;
    private static final int PAYLOAD_BYTES = 100;
    private static final double TARGET = 0.75;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final byte[] NOTHING = {};

    private TlsBenchmark() {}

    /**
     * Runs the comparison and prints each round and the median.
     *
     * @param arguments see the class comment
     */
    public static void main(String[] arguments) {
        if (arguments.length < 1 || !Stream.of(arguments).skip(1).allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: TlsBenchmark DIRECTORY [ROUNDS [SECONDS]]");
            System.exit(2);
        }
        Path root = Path.of(arguments[0], "tls-" + System.currentTimeMillis());
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 7;
        Duration length = Duration.ofSeconds(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 3);
        List<Double> ratios = new ArrayList<>();
        // Round 0 warms up the compiler.
        for (int round = 0; round <= rounds; round++) {
            boolean tlsFirst = round % 2 == 0;
            long first = writes(root.resolve(round + "a"), tlsFirst, length);
            long second = writes(root.resolve(round + "b"), !tlsFirst, length);
            long tls = tlsFirst ? first : second;
            long plain = tlsFirst ? second : first;
            if (round > 0) {
                ratios.add((double) tls / plain);
                System.out.printf(
                        Locale.ROOT,
                        "round %d: %d writes with TLS, %d without, ratio %.3f%n",
                        round,
                        tls,
                        plain,
                        ratios.getLast());
            }
        }
        ratios.sort(null);
        System.out.printf(
                Locale.ROOT, "median TLS / plain = %.3f, target %.2f%n", ratios.get((rounds - 1) / 2), TARGET);
    }

    private static long writes(Path directory, boolean tls, Duration length) {
        List<FreePort> ports = Stream.generate(FreePort::lease).limit(3).toList();
        String secret = UUID.randomUUID().toString();
        String peers = IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i).number())
                .collect(Collectors.joining(","));
        List<MusterNode> nodes = IntStream.range(0, 3)
                .mapToObj(i -> MusterNode.builder()
                        .nodeId("n" + i)
                        .host("127.0.0.1")
                        .port(ports.get(i).number())
                        .peers(peers)
                        .dataDirectory(directory.resolve("n" + i))
                        .property(tls ? "muster.auth.secret" : "muster.tls.mode", tls ? secret : "off")
                        .handler(MusterNode.DEFAULT_GROUP, (command, context) -> NOTHING)
                        .start())
                .toList();
        try {
            // Both followers must be connected, or a round would measure two nodes.
            nodes.forEach(node -> node.awaitLeader(TIMEOUT));
            String leader = nodes.getFirst().awaitLeader(TIMEOUT);
            return load(
                    nodes.get(Integer.parseInt(leader.substring(1))).group(MusterNode.DEFAULT_GROUP), CALLERS, length);
        } finally {
            nodes.forEach(MusterNode::close);
            ports.forEach(FreePort::close);
        }
    }

    /** Returns the number of writes that the callers complete in the given time. */
    static long load(Group group, int callers, Duration length) {
        WriteOptions options = WriteOptions.of(TIMEOUT);
        long end = System.nanoTime() + length.toNanos();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Supplier<Long> caller = () -> {
                long count = 0;
                for (; System.nanoTime() - end < 0; count++) {
                    var unused = group.call(new byte[PAYLOAD_BYTES], options);
                }
                return count;
            };
            return Stream.generate(() -> CompletableFuture.supplyAsync(caller, threads))
                    .limit(callers)
                    .toList()
                    .stream()
                    .mapToLong(CompletableFuture::join)
                    .sum();
        }
    }
}
