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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script that knows only readiness replaces all three machines twice, under load. Each build adds a service. */
@Tag("deep")
class ReplacedMachinesIT {
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final Set<Integer> UNANSWERED = Set.of(Answer.NOT_SENT, Answer.LOST, 503, 504);
    private static final String MAIN = "io.helidon.microprofile.cdi.Main";

    private final List<NodeProcess> live = new CopyOnWriteArrayList<>();
    private final AtomicInteger payments = new AtomicInteger();
    private volatile boolean loading = true;

    @TempDir
    Path directory;

    @Test
    void eachPaymentAppliesOnceAndTheNewMachinesCanLoseOne() throws Exception {
        Path first = build("till");
        Path second = build("till", "door");
        for (int number = 1; number <= 9; number++) {
            Files.createSymbolicLink(directory.resolve("n" + number + ".jar"), number <= 3 ? first : second);
            Files.writeString(directory.resolve("n" + number + ".options"), "-Dmuster.shards=2");
        }
        List<String> command = ProcessCluster.javaJar(
                directory.resolve("{id}.jar"),
                "-XX:TieredStopAtLevel=1",
                "-Dmuster.bootstrap.join=auto",
                "-Dmuster.election-timeout=1s",
                "@" + directory.resolve("{id}.options"));
        try (ProcessCluster cluster = ProcessCluster.startFounders(9, 3, directory, command);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                cluster.awaitReady();
                live.addAll(cluster.nodes().subList(0, 3));
                CompletableFuture<Void> load = CompletableFuture.runAsync(this::payUntilStopped, threads);
                replace(cluster, 3, "", node -> assertTrue(node.stop(TIMEOUT)));
                long token = Long.parseLong(post("/door", ""));
                replace(cluster, 6, " -Dmuster.services=entities", NodeProcess::kill);
                Await.until(
                        "only live voters remain",
                        TIMEOUT,
                        () -> live.stream()
                                .allMatch(node ->
                                        node.ready() && !node.status().body().contains("\"n6\"")));
                live.removeFirst().kill();
                assertTrue(Long.parseLong(post("/door", "")) > token);
                loading = false;
                load.join();
                pay();
                assertEquals("1", post("/till/direct", "payment 1"));
                System.out.println(payments + " payments");
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            } finally {
                loading = false;
            }
        }
    }

    private Path build(String... programs) throws IOException {
        Path sources = directory.resolve(String.join("-", programs));
        for (String program : programs) {
            ReleasedProgram.copyMain(Path.of("src/test/resources/programs", program), sources);
        }
        return ReleasedProgram.compile(sources).jar("app", MAIN);
    }

    /** Launches three machines in turn, each with the peers that will remain, and ends an old one when it is ready. */
    private void replace(ProcessCluster cluster, int from, String options, Consumer<NodeProcess> end)
            throws IOException {
        for (NodeProcess next : cluster.nodes().subList(from, from + 3)) {
            String peers = Stream.concat(live.stream().skip(1), Stream.of(next))
                    .map(node -> node.id() + "=127.0.0.1:" + node.clusterPort())
                    .collect(Collectors.joining(","));
            Files.writeString(
                    directory.resolve(next.id() + ".options"), "-Dmuster.shards=2 -Dmuster.peers=" + peers + options);
            next.start();
            cluster.awaitReady(next);
            live.add(next);
            end.accept(live.removeFirst());
        }
    }

    private void payUntilStopped() {
        while (loading) {
            pay();
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    /** The n-th payment returns n only if no earlier one is lost or doubled. */
    private void pay() {
        int number = payments.incrementAndGet();
        assertEquals(Integer.toString(number), post("/till/direct", "payment " + number));
    }

    private String post(String path, String key) {
        AtomicReference<Answer> last = new AtomicReference<>();
        Await.until("a node answers " + path, TIMEOUT, () -> {
            List<NodeProcess> nodes = List.copyOf(live);
            last.set(nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()))
                    .http()
                    .post(path, "text/plain", "", key));
            return !UNANSWERED.contains(last.get().code());
        });
        assertTrue(last.get().ok(), last.get()::toString);
        return last.get().body().strip();
    }
}
