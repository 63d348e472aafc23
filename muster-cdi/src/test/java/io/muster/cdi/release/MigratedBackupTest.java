package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.release.Builds.First;
import io.muster.cdi.release.Builds.Profiles;
import io.muster.cdi.release.Builds.Split;
import io.muster.cdi.release.Builds.Tidied;
import io.muster.testing.files.Directories;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores and deploys builds with migrations, on a node without {@code muster.release}. */
@Tag("slow")
class MigratedBackupTest {
    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void start() {
        cluster = new BeanCluster(directory, 1);
        cluster.properties.clear();
        cluster.useSmallSegments();
        cluster.startAll(First.Bank.class);
        cluster.on(1, First.Bank.class).deposit("ada", 7);
        cluster.on(1, First.Bank.class).describe("ada", new First.Profile("Ada"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void keepOnlyABackup() throws IOException {
        Path file = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            cluster.administration(1).backup(out, BeanCluster.TIMEOUT);
        }
        cluster.stop(1);
        Directories.delete(directory.resolve("n1"));
        cluster.properties.put("muster.restore.from", file.toString());
    }

    private void assertSkippingStops() {
        cluster.start(1, Tidied.Bank.class, Profiles.class);
        cluster.await(
                1,
                () -> cluster.status(1).ready()
                        || cluster.administration(1)
                                .release(BeanCluster.GROUP)
                                .filter(status -> status.nodes().stream().anyMatch(node -> node.problem() != null))
                                .isPresent());
        assertFalse(cluster.status(1).ready());
        assertTrue(cluster.awaitReason(1, "accept-loss").contains("Bank.profiles before @Migrate(2) of Bank"));
    }

    @Replicated(group = "later")
    public static class Later {
        private int count;

        @Write
        public int add() {
            return ++count;
        }
    }

    @Test
    void aBackupRestoresWithItsBuildAndKeepsItsMode() throws IOException {
        cluster.startAll(Split.Bank.class, Profiles.class);
        keepOnlyABackup();

        cluster.startAll(Split.Bank.class, Profiles.class);
        assertEquals(700, cluster.on(1, Split.Bank.class).balance("ada"));

        cluster.startAll(Split.Bank.class, Profiles.class, Later.class);
        assertEquals(1, cluster.on(1, Later.class).add());
        assertTrue(cluster.administration(1).release("later").isPresent());
    }

    @Test
    void aDeploymentWaitsForTheSkippedBuild() {
        assertSkippingStops();

        cluster.startAll(Split.Bank.class, Profiles.class);
        cluster.startAll(Tidied.Bank.class, Profiles.class);
        assertEquals(1, cluster.on(1, Profiles.class).copyTo(new ArrayList<>()));
    }

    @Test
    void aRestoreSkipsABuildOnlyWithConsent() throws IOException {
        keepOnlyABackup();
        assertSkippingStops();

        cluster.administration(1).acceptLoss(BeanCluster.GROUP, BeanCluster.TIMEOUT);
        assertEquals(700, cluster.on(1, Tidied.Bank.class).balance("ada"));
    }
}
