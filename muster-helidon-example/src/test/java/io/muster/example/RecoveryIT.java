package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovers three processes under load: from a large state that differs, and from failed writes during an upgrade. */
@Tag("deep")
class RecoveryIT {
    private static final Path CURRENT = Path.of("target", "muster-helidon-example.jar");
    private static final Duration TIMEOUT = Timeouts.minutes(5);
    private static final String TEXT = "text/plain";
    private static final int DOCUMENTS = 3_000;
    private static final int DOCUMENT_BYTES = 100_000;

    @TempDir
    Path directory;

    private ProcessCluster cluster;
    private CompletableFuture<Void> caller;
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong longestCall = new AtomicLong();
    private volatile NodeProcess target;
    private volatile boolean loading = true;

    private interface Scenario {
        void run(ExecutorService threads) throws IOException;
    }

    @Test
    void aReplicaWith300MegabytesRepairsItselfWhileWritesContinue() throws Exception {
        run(ProcessCluster.javaJar(jar("archive", CURRENT), "-Xmx1g"), threads -> {
            NodeProcess leader = cluster.leader();
            NodeProcess wrong = cluster.nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            for (int first = 0; first < DOCUMENTS; first += 100) {
                String path = "/archive/fill?number=100&bytes=" + DOCUMENT_BYTES + "&first=" + first;
                Await.until(
                        "the documents are stored",
                        TIMEOUT,
                        () -> leader.http().post(path, TEXT, "", "").ok());
            }
            target = leader;
            load(threads, (node, count) -> node.http().post("/archive/count", TEXT, "", "c" + count));
            long began = System.nanoTime();
            assertTrue(wrong.http().post("/archive/miscount", TEXT, "", "").ok());
            await(
                    "the repair",
                    () -> wrong.firstLine("has reinstalled the state of the majority")
                            .isPresent());
            System.out.printf("repaired after %d s%n", (System.nanoTime() - began) / 1_000_000_000);
            finish("/archive", () -> answered + " " + (long) DOCUMENTS * DOCUMENT_BYTES);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "auto"})
    void aWriteThatFailsDuringAnUpgradeFailsAlone(String release) throws Exception {
        Path old = jar("names", ReleasedExample.jar(Releases.PREVIOUS));
        Path current = jar("names", CURRENT);
        for (String id : List.of("n1", "n2", "n3")) {
            Files.createSymbolicLink(directory.resolve(id + ".jar"), old);
        }
        Path link = directory.resolve("{id}.jar");
        run(
                ProcessCluster.javaJar(
                        link, "-XX:TieredStopAtLevel=1", "-Dmuster.release=" + release, "-Dmuster.write.timeout=20s"),
                threads -> {
                    target = cluster.node("n1");
                    load(threads, (node, count) -> node.http().within(TIMEOUT).post("/names", TEXT, "anna", ""));
                    for (NodeProcess node : cluster.nodes().reversed()) {
                        target = cluster.node(node.id().equals("n1") ? "n3" : "n1");
                        awaitCalls();
                        assertTrue(node.stop(TIMEOUT), node + " stops");
                        Files.delete(directory.resolve(node.id() + ".jar"));
                        Files.createSymbolicLink(directory.resolve(node.id() + ".jar"), current);
                        node.start();
                        cluster.awaitReady();
                        Answer failed = node.http()
                                .within(TIMEOUT)
                                .post("/names", TEXT, "some text ".repeat(2_000) + node.id(), "");
                        assertEquals("MUSTER-0404", failed.field("code"), failed::toString);
                        awaitCalls();
                    }
                    finish("/names", () -> answered + " " + answered);
                });
    }

    private Path jar(String name, Path example) throws IOException {
        Path sources = Path.of("src/test/resources/programs", name);
        Path program = Files.createTempDirectory(directory, name);
        for (Path source : ReleasedProgram.filesIn(sources)) {
            Path copy = program.resolve(sources.relativize(source));
            Files.createDirectories(copy.getParent());
            Files.copy(source, copy);
        }
        return ReleasedProgram.compile(program).jar(name, "io.helidon.microprofile.cdi.Main", example);
    }

    private void run(List<String> command, Scenario scenario) throws IOException {
        try (ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster = started;
            try {
                cluster.awaitReady();
                scenario.run(threads);
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            } finally {
                loading = false;
                threads.shutdownNow();
            }
        }
    }

    /** Starts the one caller, whose writes must all succeed and return their own number. */
    private void load(ExecutorService threads, BiFunction<NodeProcess, Long, Answer> write) {
        caller = CompletableFuture.runAsync(
                () -> {
                    for (long count = 1; loading; count++) {
                        long began = System.nanoTime();
                        assertEquals(new Answer(200, Long.toString(count)), write.apply(target, count));
                        longestCall.accumulateAndGet(System.nanoTime() - began, Math::max);
                        answered.set(count);
                        // The pause leaves the processors to a starting node.
                        LockSupport.parkNanos(20_000_000);
                    }
                },
                threads);
        awaitCalls();
    }

    private void awaitCalls() {
        long goal = answered.get() + 20;
        await("the caller continues", () -> answered.get() >= goal);
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, TIMEOUT, () -> {
            // Throws the failure of the caller.
            caller.getNow(null);
            return condition.getAsBoolean();
        });
    }

    private void finish(String path, Supplier<String> totals) {
        awaitCalls();
        loading = false;
        caller.join();
        cluster.awaitReady();
        for (NodeProcess node : cluster.nodes()) {
            assertEquals(totals.get(), node.http().get(path).body(), node.id());
        }
        System.out.printf("%d writes; the longest took %d ms%n", answered.get(), longestCall.get() / 1_000_000);
    }
}
