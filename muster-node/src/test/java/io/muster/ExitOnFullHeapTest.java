package io.muster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A write that fills the heap of a JVM that then exits, in processes of their own. */
@Tag("deep")
class ExitOnFullHeapTest {
    private static final Duration TIMEOUT = Timeouts.seconds(40);
    private static final int EXITED_ON_FULL_HEAP = 3;

    static class Hoard implements StateMachine<String, Integer> {
        private final List<byte[]> blocks = new ArrayList<>();

        @Override
        public Integer apply(String text, ApplyContext context) {
            do {
                blocks.add(new byte[1 << 20]);
            } while (text.equals("all"));
            return blocks.size();
        }
    }

    /** Sends the write, or else follows the advice of the node. */
    static final class Service {
        private Service() {}

        public static void main(String[] arguments) throws Exception {
            CompletableFuture<String> stopped = new CompletableFuture<>();
            try (MusterNode node = MusterNode.builder()
                    .preset(Preset.TESTING)
                    .nodeId("n1")
                    .port(0)
                    .dataDirectory(Path.of(arguments[0]))
                    .group("default", new Hoard())
                    .start()) {
                node.listen(event -> {
                    if (event instanceof ClusterEvent.ApplyHalted halted) {
                        stopped.complete(halted.toString());
                    }
                });
                Group group = node.group("default");
                if (arguments[1].equals("send")) {
                    group.write("one", TIMEOUT);
                    group.write("all", TIMEOUT);
                } else if (arguments[1].equals("void")) {
                    Matcher advice = Pattern.compile("muster void --group default --index (\\d+)")
                            .matcher(stopped.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
                    assertTrue(advice.find());
                    node.administration().voidWrite("default", Long.parseLong(advice.group(1)), TIMEOUT);
                }
                System.out.println("blocks: " + group.<Integer>write("one", TIMEOUT));
            }
        }
    }

    @TempDir
    Path directory;

    private String run(String action, int status) throws Exception {
        Path log = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx96m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Service.class.getName(),
                        directory.resolve("data").toString(),
                        action)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertTrue(process.waitFor(Timeouts.scale(2), TimeUnit.MINUTES));
            String output = Files.readString(log);
            assertEquals(status, process.exitValue(), output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void theThirdRestartStaysUpAndLetsAnOperatorVoidTheWrite() throws Exception {
        run("send", EXITED_ON_FULL_HEAP);
        run("void", EXITED_ON_FULL_HEAP);
        run("void", EXITED_ON_FULL_HEAP);

        String voided = run("void", 0);
        assertTrue(voided.contains("has ended two processes"), voided);
        assertTrue(voided.contains("blocks: 2"), voided);
        String restarted = run("write", 0);
        assertTrue(restarted.contains("blocks: 3"), restarted);
    }
}
