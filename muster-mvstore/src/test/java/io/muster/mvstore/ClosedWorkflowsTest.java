package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node with closed workflows is killed, restarts and answers for each. With {@code -Dmuster.closed-workflows=1000000}
 * its heap is 512 MiB. By default it has a tenth of the workflows, and a tenth of that heap beyond a fixed part.
 */
@Tag("deep")
class ClosedWorkflowsTest {
    private static final int COUNT = Integer.getInteger("muster.closed-workflows", 100_000);

    /** The empty node, the store's cache and the newest log entries of each shard. */
    private static final int FIXED_MEGABYTES = 48;

    @TempDir
    Path directory;

    private String run(String phase) throws Exception {
        Path log = directory.resolve(phase + ".log");
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + (FIXED_MEGABYTES + Math.ceilDiv((512L - FIXED_MEGABYTES) * COUNT, 1_000_000)) + "m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ClosedWorkflowsNode.class.getName(),
                        phase,
                        directory.resolve("data").toString(),
                        Integer.toString(COUNT))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = node.waitFor(Timeouts.scale(300 + COUNT / 500), TimeUnit.SECONDS);
            String output = Files.readString(log);
            System.out.println(output);
            assertTrue(ended, output);
            assertEquals(0, node.exitValue(), output);
            return output;
        } finally {
            node.destroyForcibly();
        }
    }

    @Test
    void theyFitTheHeapAndSurviveAKill() throws Exception {
        run("fill");
        assertTrue(run("check").contains("correct answers: " + COUNT + ";"));
    }
}
