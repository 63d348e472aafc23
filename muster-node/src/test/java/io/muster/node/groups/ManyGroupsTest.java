package io.muster.node.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandResult;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.testing.scale.Timeouts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a thousand groups, or as many as {@code -Dmuster.groups} specifies. */
@Tag("deep")
class ManyGroupsTest extends WithCluster {
    private static final List<String> GROUPS = IntStream.range(0, Integer.getInteger("muster.groups", 1_000))
            .mapToObj(i -> "g" + i)
            .toList();

    /** Writes one line to all groups concurrently, and asserts that each then has the given number of lines. */
    private static void writeToAll(Cluster.Member by, int lines) throws Exception {
        List<CompletableFuture<CommandResult>> writes = new ArrayList<>();
        for (String group : GROUPS) {
            byte[] line = (group + " " + lines).getBytes(StandardCharsets.UTF_8);
            writes.add(by.node()
                    .group(group)
                    .submit(line, WriteOptions.of(Cluster.TIMEOUT))
                    .toCompletableFuture());
        }
        for (CompletableFuture<CommandResult> write : writes) {
            byte[] answer =
                    write.get(2 * Cluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS).bytes();
            assertEquals(String.valueOf(lines), new String(answer, StandardCharsets.UTF_8));
        }
    }

    private static long forces(Cluster.Member of) {
        return of.node().metrics().getOrDefault("muster_log_syncs_total", 0L);
    }

    @Test
    void aThousandGroupsShareOneLogAndSurviveTheLossOfANode() throws Exception {
        // Uses production timeouts, because 3,000 replicas in one JVM miss those of the testing preset on a busy
        // machine.
        cluster = Cluster.of(directory, 3)
                .moreGroups(GROUPS)
                .with("muster.election-timeout", Timeouts.scale(3) + "s")
                .with("muster.heartbeat-interval", "300ms");
        cluster.startFirst(3);
        for (String group : GROUPS) {
            Await.until(group, () -> cluster.get(0).node().status(group).ready());
        }
        writeToAll(cluster.get(0), 1);
        long before = forces(cluster.get(0));
        writeToAll(cluster.get(0), 2);
        long forces = forces(cluster.get(0)) - before;
        assertTrue(forces < GROUPS.size() / 4, forces + " forces for " + GROUPS.size() + " groups");
        cluster.stop(2);
        writeToAll(cluster.get(0), 3);
    }
}
