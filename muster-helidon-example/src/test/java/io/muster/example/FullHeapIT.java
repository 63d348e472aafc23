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
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills the heaps of real processes under each garbage collector. No node may run out of memory. */
@Tag("deep")
class FullHeapIT {
    private static final String TOKEN = "admin-0123456789abcdef0123456789abcdef";
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final String VALUE = "x".repeat(20_000);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"Serial", "G1", "Z"})
    void everyKindOfDataIsRefusedAndKept(String collector) throws Exception {
        Path sources = Files.createDirectory(directory.resolve("sources"));
        ReleasedProgram.copyMain(Path.of("src/test/resources/programs/limits"), sources);
        Path jar = ReleasedProgram.compile(sources).jar("current", "limits.Main");
        Path log = directory.resolve("output.log");
        List<String> command = new ArrayList<>(List.of(JAVA, "-XX:TieredStopAtLevel=1"));
        command.addAll(heap(collector));
        command.addAll(List.of("-jar", jar.toString(), "EACH=30"));
        assertTrue(Commands.succeeds(directory, log, command), "see " + log);
        Map<String, Integer> counts = new TreeMap<>();
        Files.readAllLines(directory.resolve("counts"))
                .forEach(line -> counts.put(line.split("=", 2)[0], Integer.valueOf(line.split("=", 2)[1])));
        System.out.println(collector + ": " + counts);
        for (String kind : List.of(
                "MAP_ENTRY",
                "UNREAD_MESSAGE",
                "RETAINED_MESSAGE",
                "DELAYED_JOB",
                "FAILURE",
                "ENTITY_STATE",
                "KEYED_CALL",
                "KEYED_WRITE")) {
            assertEquals(counts.get(kind + " accepted"), counts.get(kind + " kept"), kind);
        }
        assertTrue(counts.get("MAP_ENTRY accepted") < 30 * 16, "the heap was full");
    }

    private static List<String> heap(String collector) {
        return List.of("-Xmx192m", "-XX:-UseSerialGC", "-XX:+Use" + collector + "GC", "-XX:+ExitOnOutOfMemoryError");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Serial", "G1", "Z"})
    void aBeanFillsThreeNodesWhichStayOperable(String collector) throws Exception {
        List<String> options = new ArrayList<>(heap(collector));
        options.addAll(List.of(
                "-XX:TieredStopAtLevel=1",
                "-Dmuster.management.admin-token=" + TOKEN,
                "-Dmuster.compaction.retain-entries=0"));
        List<String> command =
                ProcessCluster.javaJar(Path.of("target", "muster-helidon-example.jar"), options.toArray(String[]::new));
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(3, directory, command)) {
            try {
                cluster.awaitReady();
                operate(cluster);
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            }
        }
    }

    private void operate(ProcessCluster cluster) throws Exception {
        NodeProcess first = cluster.node("n1");
        NodeProcess last = cluster.node("n3");
        int count = 0;
        Answer answer = first.http().within(TIMEOUT).put("/kv/k0", VALUE);
        while (answer.ok()) {
            count++;
            answer = first.http().within(TIMEOUT).put("/kv/k" + count, VALUE);
        }
        assertTrue(answer.body().contains("the heap of the members"), answer.toString());
        assertTrue(count > 3000, count + " values");
        assertTrue(first.http().get("/kv/k0").ok());
        String status = muster(first, "status");
        assertTrue(status.contains("MUSTER-0879") && status.matches("(?s).*heap: .*evictable; beans .*"), status);
        muster(first, "backup", "full.backup");

        // The returning node loads its own full state first, and then a snapshot of the leader.
        muster(last, "snapshot");
        assertTrue(last.stop(TIMEOUT));
        cluster.leader(cluster.others(last));
        delete(first, 0, 10);
        muster(first, "snapshot");
        muster(cluster.node("n2"), "snapshot");
        last.start();
        cluster.awaitReady();
        first.kill();
        first.start();
        cluster.awaitReady();

        delete(first, 10, count / 4);
        Await.until(
                "writes resume",
                TIMEOUT,
                () -> first.http().put("/kv/again", VALUE).ok());
        cluster.awaitEqualDigests();
        cluster.nodes().forEach(node -> assertFalse(node.printed().contains("OutOfMemoryError"), node.id()));
    }

    private static void delete(NodeProcess node, int from, int to) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (int i = from; i < to; i++) {
                HttpRequest request = HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + node.httpPort() + "/kv/k" + i))
                        .header("Idempotency-Key", UUID.randomUUID().toString())
                        .timeout(TIMEOUT)
                        .DELETE()
                        .build();
                HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
                assertEquals(200, response.statusCode(), response.body());
            }
        }
    }

    private String muster(NodeProcess node, String... args) throws IOException, InterruptedException {
        Path token = Files.writeString(directory.resolve("admin.token"), TOKEN);
        Path log = Files.createTempFile(directory, args[0], ".log");
        List<String> command = new ArrayList<>(List.of(
                JAVA,
                "-XX:TieredStopAtLevel=1",
                "-jar",
                Path.of("../muster-cli/target/muster-cli.jar").toAbsolutePath().toString()));
        command.addAll(List.of(args));
        command.addAll(List.of("--url", "127.0.0.1:" + node.httpPort(), "--token-file", token.toString()));
        boolean succeeded = Commands.succeeds(directory, log, command);
        assertTrue(succeeded, Files.readString(log));
        return Files.readString(log);
    }
}
