package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Cluster;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.release.Builds.First;
import io.muster.cdi.release.Builds.Second;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node without releases that is started again with other beans. */
@Tag("deep")
class UnreleasedRestartTest {
    private static final String REPLAYED = "muster_replayed_write{group=\"default\",write=\"Bank.deposit\"}";

    /** Has the writes of the first build, and has lost its profiles. */
    @Replicated("Bank")
    public static class Forgetful {
        private final Map<String, Long> balances = new TreeMap<>();

        /** The profile without its name. */
        public record Profile() {}

        @Write
        public void describe(String account, Profile profile) {
            balances.put(account, 0L);
        }
    }

    @Replicated
    public static class Directory {
        private final Map<String, First.Profile> profiles = new TreeMap<>();

        public int size() {
            return profiles.size();
        }
    }

    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void start() {
        cluster = new BeanCluster(directory, 1);
        cluster.properties.put("muster.release", "off");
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

    private void snapshot() {
        cluster.administration(1).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
    }

    private void assertRefused(String text, Class<?>... beans) {
        RuntimeException refusal = assertThrows(RuntimeException.class, () -> cluster.start(1, beans));
        assertTrue(String.valueOf(refusal.getMessage()).contains(text), refusal::toString);
    }

    @Test
    void aSnapshotWithValuesThatHaveNoFieldIsKeptAsABackup() throws IOException {
        bank().describe("ada", new First.Profile("Ada"));
        snapshot();
        cluster.startAll(Forgetful.class);
        cluster.on(1, Forgetful.class).describe("bo", new Forgetful.Profile());
        snapshot();

        cluster.startAll(Forgetful.class);
        assertTrue(warning().contains("without the values of Forgetful.profiles, kept in kept/"), this::warning);
        assertEquals(1, metrics().get("muster_values_discarded{group=\"default\"}"));

        Path copy = directory.resolve("copy");
        try (Stream<Path> kept = Files.list(directory.resolve("n1/kept"))) {
            Files.move(kept.findFirst().orElseThrow(), copy);
        }
        cluster.await(1, () -> !warning().contains("MUSTER-0622"));
        try (BeanCluster restored = new BeanCluster(directory.resolve("restored"), 1)) {
            restored.properties.put("muster.release", "off");
            restored.properties.put("muster.restore.from", copy.toString());
            restored.startAll(First.Bank.class);
            assertEquals(
                    new First.Profile("Ada"), restored.on(1, First.Bank.class).profile("ada"));
        }
    }

    @Test
    void aValueThatAReplayedWriteLosesIsReported() {
        bank().describe("ada", new First.Profile("Ada"));

        cluster.startAll(Forgetful.class);

        cluster.await(
                1, () -> warning().contains("MUSTER-0622 group default was loaded without the values of Profile.name"));
    }

    @Test
    void aMovedFieldOrAnUnknownBeanOrWriteIsRefused() {
        bank().describe("ada", new First.Profile("Ada"));
        snapshot();
        assertRefused("Bank.profiles may have moved to Directory", Forgetful.class, Directory.class);
        assertRefused("it contains changes made by Bank.describe", Directory.class);

        cluster.startAll(First.Bank.class);
        bank().bonus("ada");
        assertRefused("calls Bank.bonus(String), which this build does not know", Second.Bank.class);
        assertRefused("@Dropped retires only a write that a snapshot covers", UnreleasedRolloutTest.Retiring.class);

        cluster.startAll(First.Bank.class);
        assertEquals(7, bank().balance("ada"));
    }
}
