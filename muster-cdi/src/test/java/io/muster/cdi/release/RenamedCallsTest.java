package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Warnings;
import io.muster.cdi.release.Editions.Annotated;
import io.muster.cdi.release.Editions.Extended;
import io.muster.cdi.release.Editions.Original;
import java.nio.file.Path;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts over three nodes without the key, whose state is too large to be copied for a read. */
@Tag("slow")
class RenamedCallsTest {
    private static final int ITEMS = 5_000;

    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void start() {
        cluster = new BeanCluster(directory, 3);
        cluster.properties.remove("muster.release");
        cluster.useSmallSegments();
        cluster.startAll(Original.class);
        cluster.on(1, Original.class).stock(ITEMS, 1_000);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertStops(Class<?> build, String advice) {
        cluster.start(3, build);
        cluster.await(
                3,
                () -> cluster.status(3).ready()
                        || String.valueOf(cluster.status(3).reason()).contains("MUSTER-0611"));
        assertFalse(cluster.status(3).ready());
        String reason = cluster.awaitReason(3, "MUSTER-0611");
        assertTrue(reason.contains(advice), reason);
        assertFalse(cluster.status(3).ready());
    }

    @Test
    void theFirstNodeStopsWithTheLineToAdd() {
        assertStops(Editions.RenamedWrite.class, "Add @Write(id = \"stock(int,int)\") to Shelf.restock(int,int)");
        assertStops(Editions.RenamedRead.class, "Add @Formerly(\"count\") to Shelf.size()");
        assertStops(Editions.RenamedException.class, "Add @Formerly(\"Full\") to Crowded");
        assertStops(Editions.Retyped.class, "Shelf.due from LocalDateTime to Instant");
        assertEquals(ITEMS + 1, cluster.on(1, Original.class).stock(1, 1));
    }

    @Test
    void anAddedParameterStopsTheFirstNodeUntilARemedyIsApplied() {
        assertStops(Editions.AddedParameter.class, "add @Dropped(\"stock(int,int)\")");
        assertStops(Editions.AddedParameterWithOldId.class, "the parameters of Shelf.stock(int,int) have changed");
        cluster.deploy(3, Editions.AcceptedParameter.class);

        for (int node = 3; node >= 1; node--) {
            cluster.deploy(node, Editions.Overloaded.class);
            assertEquals(ITEMS, cluster.on(1, Original.class).stock(0, 1));
            assertEquals(ITEMS, cluster.on(3, Original.class).stock(0, 1));
        }
        assertEquals(ITEMS + 1, cluster.on(3, Editions.Overloaded.class).stock(1, 1, "x"));
    }

    @Test
    void annotatedNamesAreServedOnBothSidesOfTheSwitch() {
        cluster.deploy(3, Annotated.class);
        Annotated canary = cluster.on(3, Annotated.class);
        assertEquals(ITEMS + 1, canary.restock(1, 1));
        assertEquals(ITEMS + 1, canary.size());
        assertThrows(Editions.Packed.class, () -> canary.check(0));
        cluster.deploy(2, Annotated.class);
        Original old = cluster.on(1, Original.class);
        assertEquals(ITEMS + 2, old.stock(1, 1));
        assertEquals(ITEMS + 2, old.count());
        assertThrows(Editions.Full.class, () -> old.check(0));
    }

    @Test
    void aLargeMapIsCopiedWhileWritesContinue() {
        cluster.deploy(3, Extended.class);
        Original old = cluster.on(1, Original.class);
        int[] items = {ITEMS};
        // The status shows the copy only while it lasts, which may be between two calls.
        try (Warnings log = new Warnings(Level.INFO)) {
            cluster.start(2, Extended.class);
            cluster.await(2, () -> {
                assertEquals(++items[0], old.stock(1, 1));
                return cluster.status(2).ready();
            });
            cluster.await(2, () -> !log.with("while writes continue").isEmpty());
        }
        cluster.deploy(1, Extended.class);
        for (int node = 1; node <= 3; node++) {
            assertEquals(items[0], cluster.on(node, Extended.class).count());
            assertEquals(1_000, cluster.on(node, Extended.class).first().length());
        }
    }
}
