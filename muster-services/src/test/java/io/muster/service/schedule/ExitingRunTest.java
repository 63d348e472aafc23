package io.muster.service.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run that ends its own process, whose shutdown hook then stops the node in order. */
@Tag("slow")
class ExitingRunTest {
    private static final Duration WAIT = Timeouts.seconds(60);
    private static final int FIRST_STATUS = 10;

    @TempDir
    Path directory;

    /** Exits with a status that tells the attempt, or with 0 once the run has a record. */
    static final class Application {
        private Application() {}

        @SuppressWarnings("SystemExitOutsideMain") // the exit is under test
        public static void main(String[] arguments) {
            Services services = Services.start(
                    MusterNode.builder()
                            .preset(Preset.TESTING)
                            .nodeId("n1")
                            .host("127.0.0.1")
                            .port(0)
                            .dataDirectory(Path.of(arguments[0]))
                            .property("muster.shutdown.grace", "200ms")
                            .property("muster.release", "off"),
                    Service.LOCKS);
            Runtime.getRuntime().addShutdownHook(new Thread(services::close));
            Schedule daily = Schedule.every(Duration.ofDays(1)).withRunAtOnce(true);
            services.schedules().register("batch", daily, run -> System.exit(FIRST_STATUS + run.attempt()));
            Await.until(
                    "a record",
                    WAIT,
                    () -> !services.schedules().records("batch").isEmpty());
            System.exit(0);
        }
    }

    @Test
    void eachExitUsesAnAttempt() throws IOException, InterruptedException {
        List<Integer> statuses = new ArrayList<>();
        for (int start = 0; start < 4; start++) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Application.class.getName(),
                            directory.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                assertTrue(process.waitFor(WAIT.toSeconds(), TimeUnit.SECONDS));
                statuses.add(process.exitValue());
            } finally {
                process.destroyForcibly();
            }
        }
        assertEquals(List.of(FIRST_STATUS + 1, FIRST_STATUS + 2, FIRST_STATUS + 3, 0), statuses);
    }
}
