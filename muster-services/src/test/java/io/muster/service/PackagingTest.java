package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.service.http.ManagementServer;
import io.muster.testing.scale.Timeouts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Starts a node in a JVM that has only some modules of the JDK, as a jlink image or the module path has. */
@Tag("slow")
class PackagingTest {
    private static final List<String> MODULES =
            List.of("java.management", "java.naming", "java.sql", "jdk.httpserver", "jdk.unsupported");

    @TempDir
    Path directory;

    public static class Batch {
        private int left;

        public Batch(int left) {
            if (left < 1) {
                throw new IllegalArgumentException("a batch must not be empty");
            }
            this.left = left;
        }
    }

    public static class Stock implements StateMachine<String, Integer> {
        private final Map<String, Batch> batches = new TreeMap<>();

        @Override
        public Integer apply(String name, ApplyContext context) {
            return batches.size() + batches.computeIfAbsent(name, any -> new Batch(1)).left--;
        }

        public static void main(String[] arguments) {
            MusterNode.Builder node = MusterNode.builder()
                    .group("default", new Stock())
                    .property("muster.preset", "development")
                    .property("muster.node.port", "0")
                    .property("muster.data.dir", arguments[0]);
            try (Services services = Services.start(node, Service.WORKFLOWS);
                    ManagementServer server = ManagementServer.start(services, 0)) {
                Duration limit = Duration.ofSeconds(30);
                System.out.println("batches: "
                        + services.node().group("default").write(arguments[1], limit) + " at " + server.address());
                services.node().administration().snapshot("default", limit);
            }
        }
    }

    private String run(String without, String batch) throws Exception {
        Path output = directory.resolve("output");
        String modules =
                MODULES.stream().filter(module -> !module.equals(without)).collect(Collectors.joining(","));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--limit-modules",
                        modules,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Stock.class.getName(),
                        directory.resolve("data").toString(),
                        batch)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(Timeouts.scale(2), TimeUnit.MINUTES), "the process has not ended");
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output, StandardCharsets.ISO_8859_1);
    }

    @Test
    void theDocumentedModulesSufficeToRestartFromASnapshot() throws Exception {
        String first = run("", "a");
        assertTrue(first.contains("batches: 1"), first);
        String second = run("", "b");
        assertTrue(second.contains("batches: 2"), second);
    }

    @ParameterizedTest
    @FieldSource("MODULES")
    void theFirstStartNamesAMissingModule(String module) throws Exception {
        String output = run(module, "a");
        assertTrue(output.contains("MUSTER-1513") && output.contains("--add-modules " + module), output);
    }
}
