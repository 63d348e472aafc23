package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.example.LocalImage.Container;
import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A soak of three members of the example with the image's options and every kind of data full, which compares the
 * memory of each process with its container's limit. {@code muster.soak.minutes} is its length after the filling, and
 * {@code muster.soak.memory} the limit in MiB.
 */
@Tag("deep")
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "muster.soak.minutes", matches = ".+")
class FullExampleIT {
    private static final Duration TIMEOUT = Timeouts.minutes(3);

    /** The kinds that a full node may evict instead of refusing them. */
    private static final Set<String> HISTORY = Set.of("HANDLED_MESSAGE", "RETAINED_MESSAGE", "RESULT");

    /** This many refusals in a row show that nearly all shards refuse a kind. */
    private static final int REFUSALS = 24;

    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final Map<String, Integer> refusalsInARow = new TreeMap<>();
    private final List<String> receipts = new ArrayList<>();
    private int round;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void fullMembersStayWithinTheirContainers() throws Exception {
        Duration length = Duration.ofMinutes(Long.parseLong(System.getProperty("muster.soak.minutes")));
        int limit = Integer.parseInt(System.getProperty("muster.soak.memory", "512"));
        Container container = LocalImage.containers().stream()
                .filter(each -> each.mebibytes() == limit)
                .findFirst()
                .orElse(new Container(limit, List.of()));
        List<String> command = new LocalImage(jar(), directory.resolve("app")).nodeCommand(container);
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(3, directory.resolve("nodes"), command);
                MemoryWatch memory = new MemoryWatch(cluster.nodes())) {
            try {
                cluster.awaitReady();
                report("ready", memory, limit);
                fill(cluster, 8 * limit);
                report("full", memory, limit);
                for (long minute = 1; minute <= length.toMinutes(); minute++) {
                    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
                    while (end - System.nanoTime() > 0) {
                        offerAll(cluster);
                    }
                    report("minute " + minute, memory, limit);
                }
                NodeClient client = cluster.nodes().getLast().http().within(TIMEOUT);
                receipts.forEach(path -> assertEquals("true", read(client, path), path));
                report(receipts.size() + " values read back", memory, limit);
                cluster.nodes().forEach(node -> assertFalse(node.printed().contains("OutOfMemoryError"), node.id()));
                assertTrue(memory.peak() <= limit, memory::toString);
            } catch (AssertionError | RuntimeException e) {
                report("failed", memory, limit);
                throw cluster.failure(e);
            }
        }
    }

    /** Builds the example with the routes that fill it. */
    private Path jar() throws IOException {
        Path sources = directory.resolve("sources");
        for (String program : List.of(".", "src/test/resources/programs/limits", "src/test/resources/programs/soak")) {
            ReleasedProgram.copyMain(Path.of(program), sources);
        }
        return ReleasedProgram.compile(sources).jarWithLibraries("muster-helidon-example", Main.class.getName());
    }

    private void fill(ProcessCluster cluster, int roundsMax) {
        // The first request registers the program's code on a node.
        for (NodeProcess node : cluster.nodes()) {
            List.of(read(node.http().within(TIMEOUT), "/filler").split(" "))
                    .forEach(kind -> refusalsInARow.put(kind, 0));
        }
        List<String> open = new ArrayList<>(refusalsInARow.keySet());
        open.removeAll(HISTORY);
        while (!open.isEmpty()) {
            assertTrue(round < roundsMax, () -> open + " are never refused");
            offerAll(cluster);
            open.removeIf(kind -> refusalsInARow.get(kind) >= REFUSALS);
        }
    }

    /** Offers one value of each kind, so that any room is taken again, and calls the example's own routes. */
    private void offerAll(ProcessCluster cluster) {
        NodeProcess node = cluster.nodes().get(++round % cluster.nodes().size());
        assertTrue(node.alive(), node + " has ended");
        NodeClient client = node.http().within(TIMEOUT);
        refusalsInARow.replaceAll((kind, refusals) -> {
            String path = "/filler/" + kind + "/" + round;
            Answer answer = client.put(path, "");
            boolean refused = answer.body().equals("refused");
            outcomes.merge(kind + " " + (refused ? "refused" : answer.code()), 1, Integer::sum);
            if (answer.ok() && !refused && !HISTORY.contains(kind)) {
                receipts.add(path + "/" + answer.body());
            }
            return refused ? refusals + 1 : 0;
        });
        outcomes.merge("kv " + client.put("/kv/k" + round % 100, "value").code(), 1, Integer::sum);
        outcomes.merge("members " + client.put("/members/m" + round, "").code(), 1, Integer::sum);
        outcomes.merge(
                "orders " + client.put("/orders/o" + round, "{\"cents\":900}").code(), 1, Integer::sum);
    }

    private static String read(NodeClient client, String path) {
        List<Answer> answers = new ArrayList<>();
        Await.until(path + " is answered", TIMEOUT, () -> {
            answers.add(client.get(path));
            return answers.getLast().code() != 503 && answers.getLast().code() != 504;
        });
        assertTrue(answers.getLast().ok(), answers.getLast()::toString);
        return answers.getLast().body();
    }

    private void report(String phase, MemoryWatch memory, int limit) {
        System.out.println("soak, " + phase + ", limit " + limit + " MiB: " + memory + "; calls " + outcomes);
    }
}
