package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills three processes of a released example under load, and starts an example with this build's Muster. */
@Tag("deep")
class KilledUpgradeIT {
    private static final String EXAMPLE = "muster-helidon-example";
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final String ONE_NODE = "Start the previous build on one node";
    private static final String ALL_NODES = "Start the previous build on all nodes";
    private static final String TEXT = "text/plain";
    private static final String JSON = "application/json";

    private final Load puts = new Load((client, round) -> client.put("/kv/key" + round, "value" + round));
    private final Load appends = new Load(KilledUpgradeIT::append);
    private final Load additions = new Load(
            (client, round) -> client.post("/counters/sum/add?delta=1", TEXT, "", RequestKeys.of("add" + round)));
    private final Load transfers = new Load((client, round) -> client.post(
            "/bank/transfers",
            JSON,
            "{\"from\":\"rich\",\"to\":\"poor\",\"amount\":1}",
            RequestKeys.of("transfer" + round)));
    private final List<Load> loads = List.of(puts, appends, additions, transfers);
    private volatile boolean loading = true;

    @TempDir
    Path directory;

    /** A caller that repeats each write until it is acknowledged. */
    private static final class Load {
        final AtomicInteger acknowledged = new AtomicInteger();
        private final BiFunction<NodeClient, Integer, Answer> write;

        Load(BiFunction<NodeClient, Integer, Answer> write) {
            this.write = write;
        }

        Answer step(ProcessCluster cluster) {
            int round = acknowledged.get();
            Answer answer = write.apply(cluster.nodes().get(round % 3).http(), round);
            if (answer.ok()) {
                acknowledged.incrementAndGet();
            }
            return answer;
        }
    }

    static List<String> releases() {
        return Releases.newest(Releases.ALL.size());
    }

    @Test
    void theSameExampleServesEveryAcknowledgedWriteAtOnce() throws Exception {
        Path sources = directory.resolve("sources");
        ReleasedExample.extractUpgraded(sources);
        Path upgraded =
                ReleasedProgram.compile(sources.resolve(EXAMPLE)).jarWithLibraries(EXAMPLE, "io.muster.example.Main");
        assertEquals("", killAndUpgrade(Releases.PREVIOUS, upgraded));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void thisExampleServesEveryAcknowledgedWriteAfterTheStepThatItNames(String release) throws Exception {
        String step = killAndUpgrade(release, Path.of("target", EXAMPLE + ".jar"));
        System.out.println(release + ": " + (step.isEmpty() ? "at once" : step));
        assertTrue(step.isEmpty() || step.equals(release.equals(Releases.PREVIOUS) ? ONE_NODE : ALL_NODES), step);
    }

    /** Returns the step that the new build has asked for, or an empty text. */
    private String killAndUpgrade(String release, Path upgraded) throws Exception {
        Path released = ReleasedExample.jar(release);
        List<String> command = new ArrayList<>(ProcessCluster.javaJar(install(released), "-XX:TieredStopAtLevel=1"));
        if (!release.equals(Releases.ALL.getLast())) {
            command.add(1, "-Dmuster.shards=4");
        }
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(3, directory, command)) {
            try {
                cluster.awaitReady();
                NodeClient client = cluster.leader().http();
                requireOk(client.post("/bank/accounts/rich", JSON, "{\"balance\":1000000}", ""));
                requireOk(client.post("/bank/accounts/poor", JSON, "{\"balance\":0}", ""));
                killUnderLoad(cluster);

                restart(cluster.nodes(), upgraded);
                Await.until(
                        "all nodes are ready, or ask for a step",
                        TIMEOUT,
                        () -> cluster.nodes().stream()
                                .allMatch(node -> node.ready() || !stepOf(node).isEmpty()));
                String step = stepOf(cluster.nodes().getFirst());
                if (!step.isEmpty()) {
                    List<NodeProcess> asked = cluster.nodes().subList(0, step.equals(ONE_NODE) ? 1 : 3);
                    restart(asked, released);
                    asked.forEach(cluster::awaitReady);
                    restart(asked, upgraded);
                }
                cluster.awaitReady();
                // The kill has left one write of each caller without an answer.
                loads.forEach(load -> requireOk(load.step(cluster)));
                cluster.nodes().forEach(node -> check(node.http()));
                cluster.awaitEqualDigests();
                return step;
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            }
        }
    }

    private void restart(List<NodeProcess> nodes, Path jar) throws IOException {
        nodes.stream().filter(NodeProcess::alive).forEach(node -> assertTrue(node.stop(TIMEOUT), node::toString));
        install(jar);
        nodes.forEach(NodeProcess::start);
    }

    private static String stepOf(NodeProcess node) {
        String health = node.http().get("/health/ready").body();
        return Stream.of(ONE_NODE, ALL_NODES)
                .filter(health::contains)
                .findFirst()
                .orElse("");
    }

    /** The route takes no idempotency key, so a caller must look whether its unanswered call was applied. */
    private static Answer append(NodeClient client, int round) {
        Answer list = client.get("/kv/list");
        boolean absent = list.ok() ? !("," + list.field("value")).endsWith("," + round) : list.code() == 404;
        return absent ? client.post("/kv/list/append", TEXT, "" + round, "") : list;
    }

    private Path install(Path jar) throws IOException {
        Path link = directory.resolve("example.jar");
        Files.deleteIfExists(link);
        return Files.createSymbolicLink(link, jar.toAbsolutePath());
    }

    private void killUnderLoad(ProcessCluster cluster) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Void>> callers = loads.stream()
                    .map(load -> CompletableFuture.runAsync(() -> repeat(load, cluster), threads))
                    .toList();
            try {
                Await.until(
                        "each caller has 100 answers",
                        TIMEOUT,
                        () -> loads.stream().allMatch(load -> load.acknowledged.get() >= 100));
                cluster.nodes().forEach(NodeProcess::kill);
            } finally {
                loading = false;
            }
            callers.forEach(CompletableFuture::join);
        }
    }

    private void repeat(Load load, ProcessCluster cluster) {
        while (loading) {
            load.step(cluster);
        }
    }

    private void check(NodeClient client) {
        for (int round = 0; round < puts.acknowledged.get(); round++) {
            assertEquals("value" + round, client.get("/kv/key" + round).field("value"));
        }
        assertEquals(
                IntStream.range(0, appends.acknowledged.get())
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(",")),
                client.get("/kv/list").field("value"));
        assertEquals(
                additions.acknowledged.toString(), client.get("/counters/sum").field("value"));
        assertEquals(
                transfers.acknowledged.toString(),
                client.get("/bank/accounts/poor").field("balance"));
    }

    private static void requireOk(Answer answer) {
        assertTrue(answer.ok(), answer::toString);
    }
}
