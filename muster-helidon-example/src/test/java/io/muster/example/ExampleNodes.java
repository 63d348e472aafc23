package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The command line of a node. A build starts dozens of them, so each compiles little and takes its classes from an
 * archive, which the first one writes at its end: that is a third of the time of the processor.
 */
final class ExampleNodes {
    private static final Path JAR = Path.of("target", "muster-helidon-example.jar");
    private static final Path ARCHIVE = Path.of("target", "muster-helidon-example.jsa");
    private static final Path LOCK = Path.of("target", "archive.lock");
    private static final String QUICK = "-XX:TieredStopAtLevel=1";

    private ExampleNodes() {}

    /** For {@link ProcessCluster}, with options of the tests. Another JVM may run tests at the same time. */
    static List<String> command(String... options) {
        List<String> all = new ArrayList<>(quickOptions());
        all.addAll(List.of(options));
        return ProcessCluster.javaJar(JAR, all.toArray(String[]::new));
    }

    /** Returns the options with which a JVM starts the example's jar quickly. */
    static synchronized List<String> quickOptions() {
        try (FileChannel file = FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // given back when the file is closed
            file.lock();
            if (isArchiveStale()) {
                writeArchive();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> all = new ArrayList<>(List.of(QUICK, "-XX:SharedArchiveFile=" + ARCHIVE.toAbsolutePath()));
        // most of what a start runs it runs only then
        all.addAll(List.of("-XX:CompileThresholdScaling=5", "-XX:MetaspaceSize=128m"));
        return all;
    }

    /** Returns whether a jar has changed since the archive was written. A JVM ignores such an archive. */
    private static boolean isArchiveStale() throws IOException {
        try (Stream<Path> libraries = Files.list(JAR.resolveSibling("libs"))) {
            long written = ARCHIVE.toFile().lastModified();
            return Stream.concat(Stream.of(JAR), libraries)
                    .anyMatch(jar -> jar.toFile().lastModified() > written);
        }
    }

    private static void writeArchive() throws IOException {
        Files.deleteIfExists(ARCHIVE);
        Path directory = Files.createTempDirectory(Path.of("target"), "archive");
        List<String> command =
                ProcessCluster.javaJar(JAR, QUICK, "-XX:ArchiveClassesAtExit=" + ARCHIVE.toAbsolutePath());
        try (ProcessCluster alone = ProcessCluster.startWithoutProxies(1, directory, command)) {
            alone.awaitReady();
            assertTrue(alone.nodes().getFirst().stop(Timeouts.minutes(1)), "it writes the archive, and ends");
        }
    }
}
