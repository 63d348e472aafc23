package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbook that undoes a bad write, on three processes under load. */
@Tag("deep")
class RewindDrillIT {
    private static final Path SOURCES = Path.of("src/test/resources/programs/stock");
    private static final Path RUNBOOK = Path.of("../src/site/markdown/runbooks/undo-write.md");
    private static final String TOKEN = "admin-0123456789abcdef0123456789abcdef";
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final Pattern ENTRY = Pattern.compile("\"key\":\"(\\w+)\",\"value\":(-?\\d+)");

    @TempDir
    Path directory;

    private final Map<String, Long> expected = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong longestCall = new AtomicLong();
    private volatile boolean loading = true;
    private ProcessCluster cluster;

    @Test
    void tenThousandLostEntriesComeBack() throws Exception {
        Path jar = jar("stock", "");
        Path next = jar("next", "class Added {}");
        List<String> command = ProcessCluster.javaJar(
                jar,
                "-XX:TieredStopAtLevel=1",
                "-Dmuster.management.admin-token=" + TOKEN,
                "-Dmuster.management.allow-writes=true",
                "-Dmuster.history.retention=1h",
                "-Dmuster.snapshot.entries=500");
        try (ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster = started;
            try {
                cluster.awaitReady();
                NodeProcess node = cluster.node("n1");
                LongStream.range(0, 100_000).forEach(i -> expected.put("A%05d".formatted(i), i));
                IntStream.range(0, 100).forEach(i -> post(node, "fill", "" + i * 1000));
                post(node, "discontinue", "A0");
                set(node, "A00007", -1);
                deploy(next, jar);
                cluster.nodes().forEach(each -> callers.add(CompletableFuture.runAsync(() -> load(each), threads)));
                awaitCalls(1000);
                drill();
                rewindWithoutRoom();
                loading = false;
                callers.forEach(CompletableFuture::join);
                assertTrue(expected.equals(entries("export", "--bean", "Stock")), "every entry is right");
                cluster.awaitEqualDigests();
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            } finally {
                loading = false;
            }
        }
    }

    /** Replaces the build on one node after the other. A running process keeps the file that it has opened. */
    private void deploy(Path build, Path installed) throws IOException {
        Files.move(build, installed, StandardCopyOption.ATOMIC_MOVE);
        for (NodeProcess node : cluster.nodes()) {
            assertTrue(node.stop(TIMEOUT));
            node.start();
            cluster.awaitReady();
        }
    }

    @Test
    void aMillionEntriesImportWithinASmallHeap() throws Exception {
        List<String> command = ProcessCluster.javaJar(
                jar("stock", ""),
                "-Xmx320m",
                "-Dmuster.management.admin-token=" + TOKEN,
                "-Dmuster.management.allow-writes=true");
        try (ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command)) {
            cluster = started;
            cluster.awaitReady();
            for (int count : new int[] {100_000, 1_000_000}) {
                try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("many.jsonl"))) {
                    for (int i = 0; i < count; i++) {
                        out.write("{\"bean\":\"Stock\",\"field\":\"items\",\"key\":\"%dA%d\",\"value\":%d}\n"
                                .formatted(count / 1_000_000, i, i));
                    }
                }
                long began = System.nanoTime();
                assertTrue(muster(0, "import", "many.jsonl").contains(" " + count + " "));
                System.out.printf("import: %d entries in %d ms%n", count, (System.nanoTime() - began) / 1_000_000);
            }
            try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("many.jsonl"))) {
                for (int i = 0; i < 5000; i++) {
                    out.write("{\"bean\":\"Stock\",\"field\":\"items\",\"key\":\"%s%d\",\"value\":1}\n"
                            .formatted("B".repeat(60_000), i));
                }
            }
            assertTrue(muster(1, "import", "many.jsonl").contains("the heap has no room for this import"));
            assertTrue(muster(0, "beans").contains(" 1100000"));
            cluster.awaitEqualDigests();
        }
    }

    private void drill() throws Exception {
        List<String> steps = Files.readAllLines(RUNBOOK).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("muster "))
                .map(line -> line.substring("muster ".length()))
                .toList();
        long before = calls.get();
        longestCall.set(0);
        long began = System.nanoTime();
        String index = indexIn(step(steps.get(0)));
        String rewind = steps.get(1).replace("INDEX", index);
        assertTrue(muster(1, rewind.split(" ", -1)).contains("A00007"));
        assertFalse(Files.exists(directory.resolve("lost.jsonl")));
        assertTrue(step(rewind + " --partial").contains("9999 entries"));
        set(cluster.node("n1"), "A00008", -1);
        step(steps.get(2));
        Duration time = Duration.ofNanos(System.nanoTime() - began);
        System.out.printf(
                "drill: %d ms, %d other writes, the longest %d ms%n",
                time.toMillis(), calls.get() - before, longestCall.get() / 1_000_000);
        assertTrue(step("rewind Stock --key A00007 --at " + (Long.parseLong(index) - 1))
                .contains("\"value\":7}"));
        assertTrue(step("status").contains("history of muster-data: since "));

        Files.delete(directory.resolve("lost.jsonl"));
        step("collections put prices A00007 1");
        index = indexIn(step(steps.get(0).replace("Stock", "prices").replace("discontinue", "clear")));
        step(steps.get(1).replace("Stock", "prices").replace("INDEX", index) + " --partial");
        step(steps.get(2));
        Map<String, Long> prices = entries("collections", "export", "prices");
        assertEquals(10_000, prices.size());
        prices.forEach(
                (item, price) -> assertEquals(item.equals("A00007") ? 1 : Long.parseLong(item.substring(1)), price));
        assertTrue(step("beans history prices --text A00999").contains("putAll"));
    }

    /** The state takes over half of the heap, so that a second copy cannot fit. */
    private void rewindWithoutRoom() throws Exception {
        IntStream.range(0, 100).forEach(i -> post(cluster.node("n1"), "manuals", "100"));
        longestCall.set(0);
        String refusal = muster(1, "rewind", "Stock", "--at", "now", "--to", "large.jsonl");
        assertTrue(refusal.contains("no room for a second copy"), refusal);
        awaitCalls(100);
        System.out.println(
                "drill: the longest write beside a refused rewind took " + longestCall.get() / 1_000_000 + " ms");
        assertFalse(cluster.node("n2").printed().contains("OutOfMemoryError"));
    }

    private static String indexIn(String table) {
        return Pattern.compile("(?m)^\\d+")
                .matcher(table)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    private Map<String, Long> entries(String... export) throws Exception {
        muster(
                0,
                Stream.concat(Stream.of(export), Stream.of("all.jsonl", "--force"))
                        .toArray(String[]::new));
        try (Stream<String> lines = Files.lines(directory.resolve("all.jsonl"))) {
            return lines.flatMap(line -> ENTRY.matcher(line).results())
                    .collect(Collectors.toMap(entry -> entry.group(1), entry -> Long.parseLong(entry.group(2))));
        }
    }

    private String step(String line) throws Exception {
        String printed = muster(0, line.split(" ", -1));
        System.out.println("$ muster " + line + "\n" + printed);
        return printed;
    }

    private String muster(int code, String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx96m",
                "-jar",
                Path.of("../muster-cli/target/muster-cli.jar").toAbsolutePath().toString()));
        command.addAll(List.of(args));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("MUSTER_TOKEN", TOKEN);
        builder.environment()
                .put("MUSTER_URL", "http://127.0.0.1:" + cluster.node("n2").httpPort());
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(code, process.waitFor(), printed);
        return printed;
    }

    private void load(NodeProcess node) {
        for (long i = 0; loading; i++) {
            long began = System.nanoTime();
            set(node, "A%s%04d".formatted(node.id().substring(1), i % 10_000), -i);
            longestCall.accumulateAndGet(System.nanoTime() - began, Math::max);
            calls.incrementAndGet();
            LockSupport.parkNanos(10_000_000);
        }
    }

    private void awaitCalls(int count) {
        long wanted = calls.get() + count;
        Await.until(
                "more writes",
                TIMEOUT,
                () -> calls.get() >= wanted || callers.stream().anyMatch(CompletableFuture::isDone));
        callers.forEach(caller -> caller.getNow(null));
    }

    private void set(NodeProcess node, String item, long count) {
        post(node, "items/" + item, "" + count);
        expected.put(item, count);
    }

    private static void post(NodeProcess node, String path, String body) {
        Answer answer = node.http().within(TIMEOUT).post("/stock/" + path, "text/plain", body, "");
        assertTrue(answer.ok(), answer::toString);
    }

    /** Builds the program with further source outside its bean. */
    private Path jar(String name, String added) throws IOException {
        Path program = directory.resolve(name);
        for (Path source : ReleasedProgram.filesIn(SOURCES)) {
            Path copy = program.resolve(SOURCES.relativize(source));
            Files.createDirectories(copy.getParent());
            Files.writeString(copy, Files.readString(source) + (source.endsWith("StockResource.java") ? added : ""));
        }
        return ReleasedProgram.compile(program).jar("stock", "io.helidon.microprofile.cdi.Main");
    }
}
