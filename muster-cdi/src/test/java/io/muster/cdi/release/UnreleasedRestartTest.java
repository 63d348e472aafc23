package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Cluster;
import io.muster.cdi.release.Builds.First;
import io.muster.cdi.release.Builds.Second;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node without {@code muster.release} that is started again with other beans. */
class UnreleasedRestartTest {
    private static final String REPLAYED = "muster_replayed_write{group=\"default\",write=\"Bank.deposit\"}";

    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void start() {
        cluster = new BeanCluster(directory, 1);
        cluster.properties.clear();
        cluster.startAll(First.Bank.class);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private First.Bank bank() {
        return cluster.on(1, First.Bank.class);
    }

    private String warning() {
        return String.valueOf(cluster.status(1).warning());
    }

    private Map<String, Long> metrics() {
        return cluster.on(1, Cluster.class).metrics();
    }

    @Test
    void aReplayWithAnotherOutcomeIsReportedUntilTheFirstBuildReturns() {
        bank().deposit("ada", 5_000);

        for (int start = 0; start < 2; start++) {
            cluster.startAll(Second.Bank.class);
            assertEquals(100, cluster.on(1, Second.Bank.class).balance("ada"));
            assertTrue(warning().contains("MUSTER-0621 group default has replayed Bank.deposit("), this::warning);
            assertTrue(warning().contains("The results and the state differ"), this::warning);
            assertEquals(1, metrics().get(REPLAYED));
        }

        cluster.startAll(First.Bank.class);
        assertEquals(5_000, bank().balance("ada"));
        assertFalse(warning().contains("MUSTER-0621"), this::warning);
    }

    @Test
    void aReplayWithTheSameOutcomeIsNotReported() {
        bank().deposit("ada", 50);

        cluster.startAll(Second.Bank.class);

        assertEquals(50, cluster.on(1, Second.Bank.class).balance("ada"));
        assertFalse(warning().contains("MUSTER-0621"), this::warning);
        assertFalse(metrics().containsKey(REPLAYED));
    }

    @Test
    void aReplayAfterACrashIsAlwaysReported() throws IOException {
        bank().deposit("ada", 50);
        Path builds = directory.resolve("n1/builds");
        byte[] whileRunning = Files.readAllBytes(builds);
        cluster.stop(1);
        Files.write(builds, whileRunning);

        cluster.startAll(Second.Bank.class);

        assertEquals(50, cluster.on(1, Second.Bank.class).balance("ada"));
        assertTrue(warning().contains("cannot be checked"), this::warning);
    }
}
