package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.management.ManagementClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures {@code muster export} and {@code import} in a heap without room for a second copy. It runs only by name. */
final class ExportBenchmark {
    private static final int ROUNDS = 5;

    @TempDir
    Path directory;

    @Test
    void run() throws Exception {
        for (List<String> each : List.of(List.of("bean", "-Xmx256m"), List.of("map", "-Xmx512m"))) {
            Path log = directory.resolve("log");
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            each.getLast(),
                            "-XX:+UseG1GC",
                            "-XX:+ExitOnOutOfMemoryError",
                            "-cp",
                            System.getProperty("java.class.path"),
                            ExportBenchmark.class.getName(),
                            each.getFirst(),
                            directory.resolve(each.getFirst()).toString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertTrue(process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0, Files.readString(log));
            } finally {
                process.destroyForcibly();
            }
            Files.readAllLines(log).stream()
                    .filter(line -> line.startsWith("|"))
                    .forEach(System.out::println);
        }
    }

    /** Runs a node and the command line in one heap. The arguments are the kind of data and a directory. */
    public static void main(String[] args) throws IOException {
        try (TestCluster cluster = new TestCluster(Path.of(args[1]), "n1")) {
            cluster.deploy(
                    "n1",
                    new Customers(),
                    "muster.release",
                    "off",
                    "muster.preset",
                    "development",
                    TestNode.COLLECTIONS,
                    "",
                    "muster.management.allow-unmasked",
                    "true",
                    "muster.management.allow-writes",
                    "true",
                    "muster.collections.max-bytes",
                    "1GiB");
            cluster.awaitReady();
            TestNode node = cluster.on("n1");
            Map<String, Customers.Customer> map =
                    node.services.collections().map("m", String.class, Customers.Customer.class);
            boolean bean = args[0].equals("bean");
            int size = 0;
            for (int goal : List.of(100_000, 1_000_000)) {
                for (; size < goal; size += 1000) {
                    if (bean) {
                        node.add("pro", 1000);
                    } else {
                        map.putAll(IntStream.range(size, size + 1000)
                                .boxed()
                                .collect(Collectors.toMap(
                                        i -> "customer-" + i, i -> new Customers.Customer("pro", i, "secret-card"))));
                    }
                }
                measure(cluster, args[0], size, Path.of(args[1], "export.jsonl"));
                if (!bean) {
                    measureImport(cluster, map, Path.of(args[1], "export.jsonl"));
                }
            }
        }
    }

    private static void measureImport(TestCluster cluster, Map<?, ?> map, Path file) {
        int size = map.size();
        cluster.muster("collections", "export", "m", file.toString(), "--force", "--unmasked");
        map.clear();
        long began = System.nanoTime();
        cluster.muster("import", file.toString());
        long millis = (System.nanoTime() - began) / 1_000_000;
        assertEquals(size, map.size());
        System.out.printf(Locale.ROOT, "| import into a map | %,d | %,d ms |%n", size, millis);
    }

    private static void measure(TestCluster cluster, String kind, int size, Path file) throws IOException {
        long[] millis = new long[ROUNDS];
        // The first rounds warm up, and are overwritten.
        for (int round = 0; round < ROUNDS + 2_000_000 / size; round++) {
            long began = System.nanoTime();
            cluster.muster("export", file.toString(), "--force");
            millis[round % ROUNDS] = (System.nanoTime() - began) / 1_000_000;
        }
        Arrays.sort(millis);
        long capture;
        try (ManagementClient client = new ManagementClient(List.of(cluster.urls()), TestNode.ADMIN)) {
            long began = System.nanoTime();
            try (InputStream in = client.unwrap(OperationSender.class).open(Operation.EXPORT.with())) {
                capture = (System.nanoTime() - began) / 1_000_000;
                in.transferTo(OutputStream.nullOutputStream());
            }
        }
        ManagementFactory.getMemoryMXBean().gc();
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %d of %d MiB | %d MiB | %d ms | %,d ms (%,d to %,d) |%n",
                kind,
                size,
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20,
                Runtime.getRuntime().maxMemory() >> 20,
                Files.size(file) >> 20,
                capture,
                millis[ROUNDS / 2],
                millis[0],
                millis[ROUNDS - 1]);
    }
}
