package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.helidon.microprofile.scheduling.FixedRate;
import io.helidon.microprofile.scheduling.Scheduled;
import io.muster.testing.process.Await;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Methods with Helidon's annotations are called on all three processes, and run on one.
 *
 * <p>A timer of the test makes the calls. Helidon's scheduler 4.1.6 does not start on Helidon 4.3, which has removed
 * {@code Prototype.ConfiguredBuilder}.
 */
@Tag("deep")
class AdoptedSchedulesIT {
    private static final Duration TIMEOUT = Timeouts.seconds(90);
    private static final List<String> NAMES = List.of("cron", "rate");

    @TempDir
    Path directory;

    /** Added to the example's class path. */
    @ApplicationScoped
    public static class Legacy {
        @Inject
        Sink sink;

        @Scheduled("* * * * * ?")
        public void cron() {
            sink.send(Sink.Effect.of("run", "cron", 0, 0));
        }

        @FixedRate(1)
        public void rate() {
            sink.send(Sink.Effect.of("run", "rate", 0, 0));
        }
    }

    /** Calls the methods through the bean's client proxy. */
    @ApplicationScoped
    public static class Timer {
        void start(@Observes @Initialized(ApplicationScoped.class) Object event, Legacy legacy) {
            var _ = Executors.newSingleThreadScheduledExecutor(
                            Thread.ofVirtual().factory())
                    .scheduleAtFixedRate(
                            () -> {
                                legacy.cron();
                                legacy.rate();
                            },
                            0,
                            500,
                            TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void eachMethodRunsOnOneNodeAndFailsOver() throws IOException {
        try (TestSink sink = new TestSink();
                ProcessCluster cluster =
                        ProcessCluster.startWithoutProxies(3, directory.resolve("nodes"), command(sink))) {
            cluster.awaitReady();
            for (String name : NAMES) {
                Await.until(name + " runs", TIMEOUT, () -> sink.of(name).size() >= 4);
                assertEquals(
                        1,
                        sink.of(name).stream()
                                .map(TestSink.Arrival::node)
                                .distinct()
                                .count(),
                        name);
            }
            String holder = sink.of("cron").getFirst().node();
            assertTrue(cluster.node(holder).stop(TIMEOUT));
            Await.until(
                    "a successor",
                    TIMEOUT,
                    () -> sink.of("cron").stream()
                                    .filter(run -> !run.node().equals(holder))
                                    .count()
                            >= 3);
            assertEquals(
                    2,
                    sink.of("cron").stream()
                            .map(TestSink.Arrival::node)
                            .distinct()
                            .count());
        }
    }

    private List<String> command(TestSink sink) throws IOException {
        Path beans = directory.resolve("beans");
        for (Class<?> type :
                List.of(Legacy.class, Timer.class, AdoptedSchedulesIT.class, Scheduled.class, FixedRate.class)) {
            String file = type.getName().replace('.', '/') + ".class";
            Files.createDirectories(beans.resolve(file).getParent());
            try (InputStream bytes = type.getResourceAsStream("/" + file)) {
                Files.copy(bytes, beans.resolve(file));
            }
        }
        Files.writeString(Files.createDirectories(beans.resolve("META-INF")).resolve("beans.xml"), "");
        List<String> path = new ArrayList<>(List.of(
                Path.of("target/muster-helidon-example.jar").toAbsolutePath().toString(), beans.toString()));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> jar.matches(".*helidon-scheduling[^/]*\\.jar"))
                .forEach(path::add);
        List<String> command = new ArrayList<>(ProcessCluster.javaJar(
                Path.of(path.getFirst()), "-XX:TieredStopAtLevel=1", sink.option(), "-Dmuster.scheduling.adopt=yes"));
        int jar = command.indexOf("-jar");
        command.subList(jar, jar + 2).clear();
        command.addAll(List.of("-cp", String.join(File.pathSeparator, path), Main.class.getName()));
        return command;
    }
}
