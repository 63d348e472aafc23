package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.Replayable;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.scope.ProbeScope;
import io.muster.testing.Sim;
import jakarta.annotation.PostConstruct;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Beans whose constructors and callbacks make another state on each node. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // The stored data has the simple names.
class FirstStateTest {
    @Replicated("Keys")
    public static class Keys {
        final List<UUID> keys = new ArrayList<>(List.of(UUID.randomUUID()));

        @PostConstruct
        void fill() {
            keys.add(UUID.randomUUID());
        }

        @Write
        public void removeFirst() {
            keys.removeFirst();
        }

        public List<UUID> all() {
            return keys;
        }
    }

    @Replicated("Keys")
    public static class MoreKeys extends Keys {
        private UUID spare = UUID.randomUUID();

        @Migrate(1)
        void useSpare() {
            keys.add(spare);
            spare = null;
        }
    }

    /** Its first state takes several chunks. */
    @Replicated
    public static class Noise {
        private final byte[] bytes = new byte[600_000];

        Noise() {
            new Random().nextBytes(bytes);
        }

        public int hash() {
            return Arrays.hashCode(bytes);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void theFirstReadOfANewClusterStaysTrue(String reader) {
        try (Sim sim = Sim.open(1, 3, Keys.class)) {
            List<UUID> first = sim.bean(reader, Keys.class).all();
            sim.bean("n2", Keys.class).removeFirst();
            sim.nodes().forEach(sim::crash);
            sim.restartAll();
            for (String node : sim.nodes()) {
                assertEquals(first.subList(1, 2), sim.bean(node, Keys.class).all());
            }
        }
    }

    public record Row(String text) {}

    public record TokenRow(String text, long token) {
        public TokenRow {
            token = token == 0 ? Replayable.random().nextLong() : token;
        }
    }

    @Replicated("Rows")
    public static class Rows {
        final Map<Integer, Row> rows = new TreeMap<>();

        @Write
        public void fill() {
            for (int i = 0; i < 5_000; i++) {
                rows.put(i, new Row("x".repeat(100)));
            }
        }
    }

    @Replicated("Rows")
    public static class TokenRows {
        final Map<Integer, TokenRow> rows = new TreeMap<>();

        public long token() {
            return rows.get(0).token();
        }
    }

    @Test
    void aNewComponentInALargeMapDrawsFromTheSwitch(@TempDir Path directory) {
        try (BeanCluster cluster = new BeanCluster(directory, 3)) {
            cluster.useSmallSegments();
            cluster.startAll(Rows.class);
            cluster.on(1, Rows.class).fill();

            cluster.deploy(1, TokenRows.class);
            cluster.deploy(2, TokenRows.class);

            long token = cluster.on(2, TokenRows.class).token();
            assertEquals(token, cluster.on(1, TokenRows.class).token());
            assertNotEquals(new ProbeScope().run(() -> new TokenRow("", 0)).token(), token);
        }
    }

    @Test
    void aLaterReleaseTakesItsNewFieldsAndBeansFromOneNode(@TempDir Path directory) {
        try (BeanCluster cluster = new BeanCluster(directory, 3)) {
            cluster.useSmallSegments();
            cluster.startAll(Keys.class);
            cluster.on(1, Keys.class).removeFirst();
            UUID kept = cluster.on(1, Keys.class).all().getFirst();
            cluster.deploy(1, MoreKeys.class, Noise.class);
            cluster.deploy(2, MoreKeys.class, Noise.class);
            cluster.awaitReady(1);
            List<UUID> keys = cluster.on(2, Keys.class).all();
            int hash = cluster.on(2, Noise.class).hash();
            assertEquals(List.of(kept), keys.subList(0, keys.size() - 1));
            assertEquals(keys, cluster.on(1, Keys.class).all());
            assertEquals(hash, cluster.on(1, Noise.class).hash());
            cluster.deploy(3, MoreKeys.class, Noise.class);
            assertEquals(keys, cluster.on(3, Keys.class).all());
            assertEquals(hash, cluster.on(3, Noise.class).hash());
        }
    }
}
