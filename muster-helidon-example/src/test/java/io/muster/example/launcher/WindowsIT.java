package io.muster.example.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs tests and a cluster on the Windows JDK in {@code WINDOWS_JDK}, under Wine. */
@Tag("external")
class WindowsIT {
    private static final String JDK = System.getenv("WINDOWS_JDK");

    @TempDir
    static Path directory;

    private static Map<String, String> environment;
    private static List<String> java;

    /** Runs in the Windows JVM: runs the tests of each package or class, and fails if one fails or none runs. */
    static final class Runner {
        public static void main(String[] names) {
            boolean passed = System.getProperty("os.name").startsWith("Windows");
            for (String name : names) {
                SummaryGeneratingListener listener = new SummaryGeneratingListener();
                LauncherFactory.create()
                        .execute(
                                LauncherDiscoveryRequestBuilder.request()
                                        .selectors(
                                                name.endsWith("Test")
                                                        ? DiscoverySelectors.selectClass(name)
                                                        : DiscoverySelectors.selectPackage(name))
                                        .filters(
                                                ClassNameFilter.includeClassNamePatterns(".*Test"),
                                                TagFilter.excludeTags("deep"))
                                        .build(),
                                listener);
                TestExecutionSummary summary = listener.getSummary();
                summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8), 8);
                System.out.println(name + ": " + summary.getTestsSucceededCount() + " passed, "
                        + summary.getTotalFailureCount() + " failed, "
                        + (summary.getTestsSkippedCount() + summary.getTestsAbortedCount()) + " skipped");
                passed &= summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0;
            }
            System.exit(passed ? 0 : 1);
        }
    }

    @BeforeAll
    static void prepareWine() throws Exception {
        assumeTrue(
                JDK != null
                        && Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                                .anyMatch(path -> Files.isExecutable(Path.of(path, "wine"))),
                "needs wine and WINDOWS_JDK");
        // A JVM crashes under Wine 8 when it lists the network interfaces. The default SecureRandom and IPv6 do that.
        Path security = Files.writeString(
                directory.resolve("wine.security"), "security.provider.1=SunMSCAPI\nsecurity.provider.12=SUN\n");
        environment = Map.of(
                "WINEPREFIX",
                directory.resolve("wine").toString(),
                "WINEDEBUG",
                "-all",
                "WINEDLLOVERRIDES",
                "mscoree,mshtml=",
                "_JAVA_OPTIONS",
                "-XX:TieredStopAtLevel=1 -XX:-PrintWarnings -Djava.net.preferIPv4Stack=true"
                        + " -Djava.security.properties=Z:"
                        + security);
        java = List.of("wine", JDK + "/bin/java.exe");
        run(directory, "wineboot", "--init").end(0);
    }

    @AfterAll
    static void stopWine() throws Exception {
        if (environment != null) {
            assertTrue(run(directory, "wineserver", "--kill").process().waitFor(Timeouts.scale(1), TimeUnit.MINUTES));
            run(directory, "wineserver", "--wait").end(0);
        }
    }

    private static Launcher.Run run(Path in, String... command) throws IOException {
        Path log = Files.createTempFile(directory, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(in.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        return new Launcher.Run(process, log);
    }

    @ParameterizedTest
    @CsvSource({
        "muster-node, io.muster.log io.muster.snapshot io.muster.tls io.muster.transport",
        "muster-testing, io.muster.testing.storage io.muster.testing.proxy io.muster.testing.process.NodeProcessTest",
        "muster-helidon-example, io.muster.example.CountersTest"
    })
    void theTestsOfStorageTransportAndTestKitPass(String module, String tests) throws Exception {
        Path root = Path.of("..", module).toRealPath();
        String classPath = Stream.concat(
                        Stream.of(root.resolve("target/test-classes").toString()),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1)))
                .distinct()
                .map(entry -> "Z:" + entry)
                .collect(Collectors.joining(";"));
        String options = environment.get("_JAVA_OPTIONS");
        Path arguments = Files.writeString(
                directory.resolve("arguments"),
                "-ea -Xmx1g " + options + " -cp \"" + classPath + "\" " + Runner.class.getName() + " " + tests);
        // A JVM announces these options in its output, which some tests read.
        Launcher.Run run = run(root, "env", "-u", "_JAVA_OPTIONS", "wine", java.getLast(), "@Z:" + arguments);
        run.end(0).lines().filter(line -> line.endsWith(" skipped")).forEach(System.out::println);
    }

    @Test
    void threeNodesKeepTheirWritesWhenTheLeaderIsKilled() throws Exception {
        Launcher launcher = new Launcher(directory, java, environment);
        try {
            launcher.run("start").end(0);
            for (int i = 1; i <= 30; i++) {
                assertTrue(launcher.http(1 + i % 3).put("/kv/k" + i, "v" + i).ok());
            }
            String leader = launcher.http(1).get("/muster/status").field("leaderId");
            int killed = Integer.parseInt(leader.substring(1));
            run(
                            directory,
                            "wine",
                            "taskkill",
                            "/f",
                            "/pid",
                            Files.readString(launcher.data().resolve(leader + ".pid"))
                                    .strip())
                    .end(0);
            Await.until(
                    "the leader is gone",
                    Launcher.TIMEOUT,
                    () -> !launcher.http(killed).get("/health/ready").ok());
            Await.until(
                    "a write succeeds",
                    Launcher.TIMEOUT,
                    () -> launcher.http(1 + killed % 3).put("/kv/k31", "v31").ok());
            assertTrue(launcher.run("start").end(0).contains("Starting 1 node"));
            for (int i = 1; i <= 31; i++) {
                assertEquals("v" + i, launcher.http(killed).get("/kv/k" + i).field("value"));
            }
        } finally {
            assertFalse(launcher.run("stop").end(0).contains("is killed"));
        }
        assertEquals(Answer.NOT_SENT, launcher.http(1).get("/health/ready").code());
    }
}
