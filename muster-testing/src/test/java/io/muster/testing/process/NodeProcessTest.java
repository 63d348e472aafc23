package io.muster.testing.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests process control, with a small program in place of a node. */
@Tag("slow")
class NodeProcessTest {
    private static final Duration TIMEOUT = Timeouts.seconds(20);
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    /** Wine closes the output of a process shortly after its exit, and Windows deletes no open file. */
    @AfterEach
    void deleteOutput() {
        File output = directory.resolve("n1.log").toFile();
        Await.until("the output is closed", TIMEOUT, () -> output.delete() || !output.exists());
    }

    private NodeProcess node(String script) {
        return node(directory, script);
    }

    private static NodeProcess node(Path directory, String script) {
        return new NodeProcess(
                "n1",
                1,
                2,
                directory.resolve("n1"),
                directory.resolve("n1.log"),
                List.of(
                        JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-PrintWarnings",
                        "-cp",
                        Path.of("target/test-classes").toAbsolutePath().toString(),
                        Script.class.getName(),
                        script));
    }

    /** Performs the steps that its argument lists. */
    static final class Script {
        public static void main(String[] arguments) {
            for (String step : arguments[0].split(",", -1)) {
                switch (step) {
                    case "pid" ->
                        System.out.print("pid " + ProcessHandle.current().pid() + "\n");
                    case "noise" -> System.out.print("noise\n".repeat(20_000));
                    case "ignore-term" ->
                        Runtime.getRuntime().addShutdownHook(new Thread(() -> new CompletableFuture<>().join()));
                    default -> new CompletableFuture<>().join();
                }
                System.out.flush();
            }
        }
    }

    @Test
    void aKilledNodeProcessExitsAndCanBeRestarted() {
        NodeProcess node = node("pid,wait");
        assertFalse(node.alive());
        node.start();
        assertTrue(node.alive());
        assertThrows(IllegalStateException.class, node::start);
        killWhenStarted(node);
        assertFalse(node.alive());
        assertEquals(OptionalInt.of(OS.WINDOWS.isCurrentOs() ? 1 : NodeProcess.KILLED), node.exitCode());
        node.start();
        assertTrue(node.alive());
        killWhenStarted(node);
    }

    /** Wine can leave the output of a process open if it is killed while it starts. */
    private static void killWhenStarted(NodeProcess node) {
        Await.until("the script runs", TIMEOUT, () -> node.printed().contains("pid"));
        node.kill();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aPausedNodeProcessCanBeResumedOrKilled() {
        NodeProcess node = node("wait");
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
    @DisabledOnOs(OS.WINDOWS)
    void stopReportsWhetherTheProcessExitedOnSigterm() {
        NodeProcess stubborn = node("ignore-term,pid,wait");
        stubborn.start();
        Await.until("the trap is set", TIMEOUT, () -> stubborn.printed().contains("pid"));
        assertFalse(stubborn.stop(Duration.ofMillis(300)));
        stubborn.kill();
        NodeProcess polite = node("wait");
        polite.start();
        assertTrue(polite.stop(TIMEOUT));
    }

    @Test
    void processOutputIsAvailableBothForTheLatestRunAndForAllRuns() {
        NodeProcess node = node("pid");
        node.start();
        assertTrue(node.ended(TIMEOUT));
        String first = node.printed();
        node.start();
        assertTrue(node.ended(TIMEOUT));
        String second = node.printed();
        assertTrue(first.startsWith("pid ") && second.startsWith("pid "), first + second);
        assertEquals(first + second, node.tail());
        assertEquals(OptionalInt.of(0), node.exitCode());
    }

    @Test
    void searchingTheProcessOutputFindsALineAmongThousandsOfOthers() {
        NodeProcess node = node("noise,pid,noise");
        node.start();
        assertTrue(node.ended(TIMEOUT));
        String first = node.firstLine("pid").orElseThrow();
        long between = node.printedBytes();
        assertEquals(Optional.empty(), node.firstLine("pid", between));
        node.start();
        assertTrue(node.ended(TIMEOUT));
        String second = node.firstLine("pid", between).orElseThrow();
        assertNotEquals(first, second);
        assertEquals(Optional.of(second), node.firstLine("pid"));
        assertEquals(Optional.of(first), node.firstLine("pid", 0));
    }

    /** Runs in a separate JVM: starts a node, prints its pid and exits without stopping it. */
    static final class Starter {
        public static void main(String[] arguments) {
            NodeProcess node = node(Path.of(arguments[0]), "pid,wait");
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
                        JAVA,
                        "-XX:-PrintWarnings",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Starter.class.getName(),
                        directory.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long pid =
                Long.parseLong(new String(starter.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip());
        Await.until(
                "node " + pid + " is gone",
                TIMEOUT,
                () -> ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty());
    }
}
