package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends three processes under load a request that overflows the stack, and then one that never returns. */
@Tag("deep")
class FailedWritesIT {

    private static final Path SOURCES = Path.of("src/test/resources/programs/names");
    private static final String TOKEN = "admin-0123456789abcdef0123456789abcdef";
    private static final Duration TIMEOUT = Timeouts.seconds(90);
    private static final String TEXT = "text/plain";
    private static final Pattern COMMAND = Pattern.compile("run: muster (void --group default --index \\d+)");

    @TempDir
    Path directory;

    private ProcessCluster cluster;
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private final AtomicLong added = new AtomicLong();
    private final AtomicLong longestCall = new AtomicLong();
    private volatile boolean loading = true;

    @Test
    void aBadRequestFailsAlone() throws Exception {
        // On a slow machine, the default limit would void the write before the operator's command does.
        List<String> command = ProcessCluster.javaJar(
                jar(), "-Dmuster.management.admin-token=" + TOKEN, "-Dmuster.health.stuck-after=1h");
        try (ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster = started;
            try {
                cluster.awaitReady();
                overflowUnderLoad(threads);
                checkState();
                cluster.nodes().forEach(NodeProcess::kill);
                cluster.nodes().forEach(NodeProcess::start);
                checkState();
                loopForever();
                checkState();
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            } finally {
                loading = false;
                threads.shutdownNow();
            }
        }
    }

    private Path jar() throws IOException {
        Path program = directory.resolve("names");
        for (Path source : ReleasedProgram.filesIn(SOURCES)) {
            Path copy = program.resolve(SOURCES.relativize(source));
            Files.createDirectories(copy.getParent());
            Files.copy(source, copy);
        }
        return ReleasedProgram.compile(program).jar("names", "io.helidon.microprofile.cdi.Main");
    }

    private void overflowUnderLoad(ExecutorService threads) {
        for (NodeProcess node : cluster.nodes()) {
            for (String name : List.of("anna", "ben")) {
                String own = name + "-".repeat(callers.size());
                callers.add(CompletableFuture.runAsync(() -> addUntilStopped(node, own), threads));
            }
        }
        awaitCalls(1_000);
        longestCall.set(0);
        for (NodeProcess node : cluster.nodes()) {
            Answer answer = node.http()
                    .within(TIMEOUT)
                    .post(
                            "/names",
                            TEXT,
                            "some text ".repeat(2_000)
                                    + "x".repeat(cluster.nodes().indexOf(node)),
                            "");
            assertEquals("MUSTER-0404", answer.field("code"), answer::toString);
            assertEquals("DEFINITE", answer.field("outcome"));
            assertTrue(answer.body().contains("Names.add"), answer::toString);
            awaitCalls(300);
        }
        loading = false;
        callers.forEach(CompletableFuture::join);
        System.out.printf(
                "%d calls; the longest beside a bad one took %d ms%n", added.get(), longestCall.get() / 1_000_000);
    }

    /** A call fails after the default timeout of 3 s, so none may wait that long. */
    private void addUntilStopped(NodeProcess node, String name) {
        for (long count = 1; loading; count++) {
            long began = System.nanoTime();
            Answer answer = node.http().within(TIMEOUT).post("/names", TEXT, name, "");
            assertEquals(new Answer(200, Long.toString(count)), answer);
            longestCall.accumulateAndGet(System.nanoTime() - began, Math::max);
            added.incrementAndGet();
        }
    }

    private void awaitCalls(int count) {
        long goal = added.get() + count;
        Await.until("the callers continue", TIMEOUT, () -> {
            // Throws the failure of a caller.
            callers.forEach(caller -> caller.getNow(null));
            return added.get() >= goal;
        });
    }

    private void loopForever() throws IOException, InterruptedException {
        NodeProcess first = cluster.node("n1");
        assertFalse(
                first.http().within(TIMEOUT).post("/names/round", TEXT, "0", "").ok());
        awaitCommand(first);
        // A liveness probe would do this. The new processes must offer the command while they replay the write.
        cluster.nodes().forEach(NodeProcess::kill);
        cluster.nodes().forEach(NodeProcess::start);
        cluster.nodes().forEach(FailedWritesIT::awaitCommand);
        Matcher named = COMMAND.matcher(first.status().body());
        assertTrue(named.find() && first.status().body().contains("Names.roundUp"));
        List<String> command = new ArrayList<>(ProcessCluster.javaJar(Path.of("../muster-cli/target/muster-cli.jar")));
        command.addAll(List.of(named.group(1).split(" ")));
        command.addAll(List.of("--url", "http://127.0.0.1:" + first.httpPort(), "--token", TOKEN));
        Commands.require(directory, directory.resolve("void.log"), command);
        for (NodeProcess node : cluster.nodes()) {
            Await.until(
                    node + " asks for a restart",
                    TIMEOUT,
                    () -> node.firstLine("it ignores interrupts").isPresent());
            assertEquals(503, node.http().get("/health/live").code());
        }
        cluster.nodes().forEach(NodeProcess::kill);
        cluster.nodes().forEach(NodeProcess::start);
    }

    private static void awaitCommand(NodeProcess node) {
        Await.until(
                "the status names the command",
                TIMEOUT,
                () -> COMMAND.matcher(node.status().body()).find());
    }

    private void checkState() {
        cluster.awaitReady();
        for (NodeProcess node : cluster.nodes()) {
            assertEquals(added + " " + added, node.http().get("/names").body());
        }
        cluster.awaitEqualDigests();
    }
}
