package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterException;
import io.muster.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes of a state machine that throw an error or never return, on real nodes. */
@Tag("deep")
class VoidVerbTest {

    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Pattern COMMAND = Pattern.compile("run: muster (void --group default --index \\d+)");

    @TempDir
    Path directory;

    public static final class FaultySum implements StateMachine<TestNode.Add, Long> {
        long total;

        @Override
        public Long apply(TestNode.Add command, ApplyContext context) {
            total += command.amount();
            if (command.item().equals("error")) {
                throw new OutOfMemoryError("on purpose");
            }
            if (command.item().equals("wait")) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    // The write continues, and must not become visible.
                    total += 1_000;
                }
            }
            return total;
        }
    }

    private static void start(TestCluster cluster, String id) {
        cluster.deploy(id, new FaultySum(), "muster.release", "off");
    }

    private static TestCluster started(TestCluster cluster) {
        ALL.forEach(id -> start(cluster, id));
        cluster.awaitReady();
        assertEquals(7, cluster.on("n1").add("pear", 7));
        return cluster;
    }

    private static CompletableFuture<Long> add(TestCluster cluster, String item) {
        return cluster.on("n1").node().group("default").writeAsync(new TestNode.Add(item, 100), TestCluster.TIMEOUT);
    }

    private static String[] awaitCommand(TestCluster cluster) {
        TestCluster.until("the status names a command", () -> command(cluster).find());
        Matcher named = command(cluster);
        assertTrue(named.find());
        return named.group(1).split(" ");
    }

    private static Matcher command(TestCluster cluster) {
        return COMMAND.matcher(
                TestCluster.run(Map.of("MUSTER_URL", cluster.url("n1"), "MUSTER_TOKEN", TestNode.ADMIN), "status")
                        .toString());
    }

    private static void assertVoided(CompletableFuture<Long> call) {
        Throwable failure = assertThrows(ExecutionException.class, call::get).getCause();
        assertEquals("MUSTER-0404", ((MusterException) failure).code(), failure::toString);
    }

    @Test
    void anErrorNeedsNoOperatorWhileAMemberIsAbsent() {
        try (TestCluster cluster = started(new TestCluster(directory, "n1", "n2", "n3"))) {
            assertVoided(add(cluster, "error"));
            assertEquals(8, cluster.on("n2").add("fig", 1));

            cluster.stop("n3");
            assertVoided(add(cluster, "error"));

            start(cluster, "n3");
            cluster.awaitReady();
            assertEquals(9, cluster.on("n3").add("fig", 1));
            assertEquals(
                    "{\"FaultySum.total\":9}",
                    cluster.muster("state", "--url", cluster.url("n3")).strip());
        }
    }

    @Test
    void theCommandEndsAWriteThatNeverReturns() {
        try (TestCluster cluster = started(new TestCluster(directory, "n1", "n2", "n3"))) {
            CompletableFuture<Long> call = add(cluster, "wait");
            String[] command = awaitCommand(cluster);
            cluster.muster(MusterCli.DENIED, "void", "--index", command[4], "--token", TestNode.MONITOR);
            cluster.muster(MusterCli.USAGE, "void");
            assertTrue(cluster.muster(MusterCli.FAILED, "void", "--index", "5000000000")
                    .err()
                    .contains("no replica has stopped there"));
            assertTrue(cluster.muster(command).contains("is voided"));
            assertVoided(call);
            for (String id : ALL) {
                assertEquals(7, cluster.on(id).add("fig", 0));
            }
        }
    }
}
