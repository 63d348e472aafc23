package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.Replayable;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster with data tolerates the mistakes that it runs already, and no others. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // The stored data has the simple names.
class NewMistakeTest {
    @TempDir
    Path directory;

    interface Correct {
        @Replicated
        class Coupons {
            private final List<String> codes = new ArrayList<>();

            @Write
            public void issue() {
                codes.add(Replayable.randomUUID().toString());
            }

            public int size() {
                return codes.size();
            }
        }
    }

    interface Wrong {
        @Replicated
        class Coupons {
            private final List<String> codes = new ArrayList<>();

            @Write
            public void issue() {
                codes.add(UUID.randomUUID().toString());
            }

            public int size() {
                return codes.size();
            }
        }
    }

    interface StillWrong {
        @Replicated
        class Coupons {
            private final List<String> codes = new ArrayList<>();

            @Write
            public void clear() {
                codes.clear();
            }

            @Write
            public void issue() {
                codes.add(UUID.randomUUID().toString());
            }

            public int size() {
                return codes.size();
            }
        }
    }

    interface Worse {
        @Replicated
        class Coupons {
            private final List<String> codes = new ArrayList<>();

            @Write
            public void issue() {
                codes.add(UUID.randomUUID().toString());
            }

            @Write
            public void stamp() {
                codes.add(Instant.now().toString());
            }

            public int size() {
                return codes.size();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "off"})
    void aBuildThatAddsAMistakeDoesNotStart(String releases) {
        try (BeanCluster cluster = cluster(1)) {
            cluster.properties.put("muster.release", releases);
            cluster.startAll(Correct.Coupons.class);
            cluster.on(1, Correct.Coupons.class).issue();
            assertRefused(cluster, Wrong.Coupons.class, "issue");
            assertRefused(cluster, Wrong.Coupons.class, "issue");
            cluster.startAll(Correct.Coupons.class);
            assertEquals(1, cluster.on(1, Correct.Coupons.class).size());
        }
    }

    @Test
    void aDeployedMistakeSurvivesOtherChangesAndARollback() {
        try (BeanCluster cluster = cluster(1)) {
            cluster.properties.put("muster.checks.determinism", "warn");
            cluster.startAll(Wrong.Coupons.class);
            cluster.on(1, Wrong.Coupons.class).issue();
            cluster.properties.remove("muster.checks.determinism");
            cluster.startAll(StillWrong.Coupons.class);
            assertRefused(cluster, Worse.Coupons.class, "stamp");
            cluster.startAll(Correct.Coupons.class);
            cluster.startAll(StillWrong.Coupons.class);
            assertEquals(1, cluster.on(1, StillWrong.Coupons.class).size());
        }
    }

    @Test
    void aNodeWithoutDataStopsTheRollout() throws IOException {
        try (BeanCluster cluster = cluster(3)) {
            cluster.startAll(Correct.Coupons.class);
            cluster.stop(3);
            Files.move(directory.resolve("n3"), directory.resolve("lost"));
            cluster.start(3, Wrong.Coupons.class);
            cluster.awaitReason(3, "it adds a mistake: MUSTER-1121 Coupons.issue()");
            assertFalse(cluster.status(3).ready());
        }
    }

    private BeanCluster cluster(int size) {
        BeanCluster cluster = new BeanCluster(directory, size);
        cluster.useSmallSegments();
        return cluster;
    }

    private static void assertRefused(BeanCluster cluster, Class<?> bean, String write) {
        List<String> problems = assertThrows(DeploymentRejectedException.class, () -> cluster.start(1, bean))
                .problems();
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.getFirst().startsWith("MUSTER-1121 Coupons." + write), problems::toString);
    }
}
