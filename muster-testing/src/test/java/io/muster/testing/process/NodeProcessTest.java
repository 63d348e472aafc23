package io.muster.testing.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests process control, with a shell in place of a node. */
@Tag("slow")
class NodeProcessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private NodeProcess node(String script) {
        return node(directory, script);
    }

    private static NodeProcess node(Path directory, String script) {
        return new NodeProcess(
                "n1", 1, 2, directory.resolve("n1"), directory.resolve("n1.log"), List.of("sh", "-c", script));
    }

    @Test
    void aKilledNodeProcessExitsAndCanBeRestarted() {
        NodeProcess node = node("exec sleep 1000");
        assertFalse(node.alive());
        node.start();
        assertTrue(node.alive());
        assertThrows(IllegalStateException.class, node::start);
        node.kill();
        assertFalse(node.alive());
        assertEquals(OptionalInt.of(NodeProcess.KILLED), node.exitCode());
        node.start();
        assertTrue(node.alive());
        node.kill();
    }

    @Test
    void aPausedNodeProcessCanBeResumedOrKilled() {
        NodeProcess node = node("exec sleep 1000");
        node.start();
        assertFalse(node.paused());
        node.pause();
        assertTrue(node.paused() && node.alive());
        node.resume();
        assertFalse(node.paused());
        node.pause();
        node.kill();
        assertFalse(node.alive());
    }

    @Test
    void stopReportsWhetherTheProcessExitedOnSigterm() {
        NodeProcess stubborn = node("trap '' TERM; echo up; while true; do sleep 1; done");
        stubborn.start();
        Await.until("the trap is set", TIMEOUT, () -> stubborn.printed().contains("up"));
        assertFalse(stubborn.stop(Duration.ofMillis(300)));
        stubborn.kill();
        NodeProcess polite = node("exec sleep 1000");
        polite.start();
        assertTrue(polite.stop(TIMEOUT));
    }

    @Test
    void processOutputIsAvailableBothForTheLatestRunAndForAllRuns() {
        NodeProcess node = node("echo life $$");
        node.start();
        assertTrue(node.ended(TIMEOUT));
        String first = node.printed();
        node.start();
        assertTrue(node.ended(TIMEOUT));
        String second = node.printed();
        assertTrue(first.startsWith("life ") && second.startsWith("life "), first + second);
        assertEquals(first + second, node.tail());
        assertEquals(OptionalInt.of(0), node.exitCode());
    }

    @Test
    void searchingTheProcessOutputFindsALineAmongThousandsOfOthers() {
        String noise = "yes noise | head -n 20000; ";
        NodeProcess node = node(noise + "echo life $$; " + noise);
        node.start();
        assertTrue(node.ended(TIMEOUT));
        String first = node.firstLine("life").orElseThrow();
        long between = node.printedBytes();
        assertEquals(Optional.empty(), node.firstLine("life", between));
        node.start();
        assertTrue(node.ended(TIMEOUT));
        String second = node.firstLine("life", between).orElseThrow();
        assertNotEquals(first, second);
        assertEquals(Optional.of(second), node.firstLine("life"));
        assertEquals(Optional.of(first), node.firstLine("life", 0));
    }

    /** Runs in a separate JVM: starts a node, prints its pid and exits without stopping it. */
    static final class Starter {
        public static void main(String[] arguments) {
            NodeProcess node = node(Path.of(arguments[0]), "echo pid $$; exec sleep 1000");
            node.start();
            Await.until(
                    "the node has told its pid", TIMEOUT, () -> node.printed().endsWith("\n"));
            System.out.println(node.printed().strip().substring("pid ".length()));
            System.out.flush();
            Runtime.getRuntime().halt(1);
        }
    }

    @Test
    void noNodeOutlivesTheJvmThatStartedIt() throws IOException {
        Process starter = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Starter.class.getName(),
                        directory.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long pid =
                Long.parseLong(new String(starter.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip());
        Await.until("node " + pid + " is gone", TIMEOUT, () -> ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .isEmpty());
    }
}
