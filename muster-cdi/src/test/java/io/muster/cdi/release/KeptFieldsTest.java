package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.Dropped;
import io.muster.cdi.Cluster;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.internal.NodeInternals;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds that lack a field of their successor, and builds whose constructors have outgrown the stored values. */
@Tag("slow")
@SuppressWarnings({"SameNameButDifferent", "EnumOrdinal"}) // successive builds of one class
class KeptFieldsTest {
    private static final String KEPT = "to keep it until its object is replaced";

    public static final class Old {
        private Old() {}

        public record Booking(String guest) {}

        public static class Show {
            int sold;
        }

        @Replicated
        public static class Hall {
            final Map<String, Booking> bookings = new HashMap<>();
            final Map<String, Show> shows = new TreeMap<>();

            @Write
            public void book(String seat, int count) {
                IntStream.range(0, count).forEach(i -> bookings.put(seat + i, new Booking("old")));
                shows.computeIfAbsent(seat, any -> new Show()).sold++;
            }

            @Write
            public void cancel(String seat) {
                bookings.remove(seat + 0);
                shows.remove(seat);
            }

            @Write(rollback = true)
            public void fail() {
                bookings.clear();
                shows.clear();
                throw new IllegalStateException("undone");
            }
        }
    }

    public static final class Priced {
        private Priced() {}

        public record Booking(String guest, int cents) {}

        public static class Show {
            int sold;
            boolean open = true;
        }

        @Replicated
        public static class Hall {
            final Map<String, Booking> bookings = new HashMap<>();
            final Map<String, Show> shows = new TreeMap<>();
            long revenue;

            @Write
            public void book(String seat, int count) {
                IntStream.range(0, count).forEach(i -> bookings.put(seat + i, new Booking("new", 45)));
                Show show = shows.computeIfAbsent(seat, any -> new Show());
                show.sold++;
                show.open = false;
                revenue += 45;
            }

            @Write
            public void cancel(String seat) {
                bookings.remove(seat + 0);
                shows.remove(seat);
            }

            @Write(rollback = true)
            public void fail() {
                bookings.clear();
                shows.clear();
                throw new IllegalStateException("undone");
            }

            public String describe(String seat) {
                Booking booking = bookings.get(seat + 0);
                return booking == null ? "none" : booking.cents() + " " + shows.get(seat).open;
            }

            public long revenue() {
                return revenue;
            }
        }
    }

    public static final class Summed {
        private Summed() {}

        @Replicated
        public static class Hall {
            final Map<String, Old.Booking> bookings = new HashMap<>();
            final Map<String, Old.Show> shows = new TreeMap<>();
            long revenue;

            @Migrate(1)
            void sum() {
                revenue += 45L * bookings.size();
            }

            @Write
            public void touch() {}

            public long revenue() {
                return revenue;
            }
        }
    }

    public static final class Erased {
        private Erased() {}

        @Dropped("cents")
        public record Booking(String guest) {}

        @Replicated
        @Dropped("revenue")
        public static class Hall {
            final Map<String, Booking> bookings = new HashMap<>();
            final Map<String, Old.Show> shows = new TreeMap<>();

            @Write
            public void touch() {}
        }
    }

    public static final class Two {
        private Two() {}

        public enum Status {
            OPEN,
            SENT
        }

        @Replicated
        public static class Desk {
            final long[] counts = new long[Status.values().length];
            final Map<Status, Integer> limits = new EnumMap<>(Map.of(Status.OPEN, 1, Status.SENT, 1));
            long[] grown = new long[1];

            @Write
            public void use() {
                counts[Status.SENT.ordinal()]++;
                limits.remove(Status.OPEN);
                grown = new long[5];
            }
        }
    }

    public static final class Three {
        private Three() {}

        public enum Status {
            OPEN,
            PACKED,
            SENT
        }

        @Replicated
        public static class Desk {
            final long[] counts = new long[Status.values().length];
            final Map<Status, Integer> limits = new EnumMap<>(Map.of(Status.OPEN, 1, Status.PACKED, 1, Status.SENT, 1));
            long[] grown = new long[2];

            @Write
            public void use() {}
        }
    }

    public static final class Repaired {
        private Repaired() {}

        @Replicated
        public static class Desk {
            final long[] counts = new long[2];
            final long[] totals = new long[Three.Status.values().length];
            final Map<Three.Status, Integer> limits = new EnumMap<>(Map.of(Three.Status.PACKED, 1));
            long[] grown = new long[2];

            @Migrate(1)
            void addPacked() {
                totals[Three.Status.SENT.ordinal()] = counts[1];
                limits.put(Three.Status.PACKED, 1);
            }

            @Write
            public void use() {}

            public long sent() {
                return totals[Three.Status.SENT.ordinal()];
            }
        }
    }

    @TempDir
    Path directory;

    private BeanCluster cluster;
    private int builds;

    private void start(int size, Class<?> bean) {
        cluster = new BeanCluster(directory, size);
        cluster.useSmallSegments();
        cluster.startAll(bean);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String rollBack(int node, Class<?> bean) {
        cluster.start(node, bean);
        String reason = cluster.awaitReason(node, "it would lose");
        cluster.await(node, () -> cluster.release(node).nodes().stream().anyMatch(each -> each.problem() != null));
        cluster.administration(node).acceptLoss(BeanCluster.GROUP, BeanCluster.TIMEOUT);
        cluster.awaitReady(node);
        return reason;
    }

    private long digest() {
        return NodeInternals.of(cluster.on(1, Cluster.class).telemetry())
                .replicas()
                .read(
                        BeanCluster.GROUP,
                        Consistency.LINEARIZABLE,
                        BeanCluster.TIMEOUT,
                        (beans, index) ->
                                beans.getFirst().state().digest(beans.getFirst().instance()));
    }

    private Priced.Hall priced() {
        return cluster.on(1, Priced.Hall.class);
    }

    @Test
    void objectsKeepTheirFieldsUntilTheyAreReplaced() {
        start(1, Priced.Hall.class);
        List.of("kept", "replaced", "deleted").forEach(seat -> priced().book(seat, 1));

        String reason = rollBack(1, Old.Hall.class);
        assertTrue(reason.contains("Booking.cents, Hall.revenue") && reason.contains(KEPT), reason);
        Old.Hall old = cluster.on(1, Old.Hall.class);
        old.book("replaced", 1);
        old.cancel("deleted");
        old.book("deleted", 1);
        assertThrows(IllegalStateException.class, old::fail);
        long digest = digest();
        cluster.deploy(1, Old.Hall.class);
        assertEquals(digest, digest());
        cluster.properties.put("muster.release", "hotfix");
        cluster.deploy(1, Old.Hall.class);
        cluster.deploy(1, Priced.Hall.class);

        assertEquals(
                List.of("45 false", "0 false", "0 true"),
                Stream.of("kept", "replaced", "deleted").map(priced()::describe).toList());
        assertEquals(135, priced().revenue());
    }

    @Test
    void aDroppedFieldIsErasedEverywhere() {
        start(1, Priced.Hall.class);
        priced().book("kept", 1);
        rollBack(1, Old.Hall.class);

        cluster.deploy(1, Erased.Hall.class);
        cluster.deploy(1, Priced.Hall.class);

        assertEquals("0 false", priced().describe("kept"));
        assertEquals(0, priced().revenue());
    }

    @Test
    void aFieldThatAMigrationHasBuiltIsNotCountedTwice() {
        start(1, Old.Hall.class);
        cluster.on(1, Old.Hall.class).book("a", 2);
        cluster.deploy(1, Summed.Hall.class);

        assertFalse(rollBack(1, Old.Hall.class).contains(KEPT));
        cluster.deploy(1, Summed.Hall.class);

        assertEquals(90, cluster.on(1, Summed.Hall.class).revenue());
    }

    @Test
    void aNewConstantStopsTheTrialUntilAMigrationRepairsTheFields() {
        start(1, Two.Desk.class);
        cluster.on(1, Two.Desk.class).use();

        cluster.start(1, Three.Desk.class);
        String reason = cluster.awaitReason(1, "it would lose");
        assertTrue(
                reason.contains("lose the entry Status.PACKED that the constructor gives Desk.limits, the length 3 that"
                        + " the constructor gives Desk.counts. Keep"),
                reason);

        cluster.deploy(1, Repaired.Desk.class);
        assertEquals(1, cluster.on(1, Repaired.Desk.class).sent());
    }

    /** Live, replayed and restored replicas must agree, whatever the order of the restarts. */
    @Tag("deep")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void generatedHistoriesKeepWhatAModelKeeps(long seed) {
        Random random = new Random(seed);
        start(3, Priced.Hall.class);
        // The map is large enough for a precopy, and for a snapshot that encodes it later.
        priced().book("bulk", 60_000);
        Map<String, String> model = new TreeMap<>(Map.of("bulk", "45 false"));
        for (int round = 0; round < 4; round++) {
            boolean old = round % 2 == 1;
            for (int step = 0; step < 12; step++) {
                act(random, old, model);
            }
            cluster.await(
                    1,
                    () -> IntStream.rangeClosed(1, 3)
                                    .mapToLong(node -> cluster.status(node).digest())
                                    .distinct()
                                    .count()
                            == 1);
            List<Integer> order = new ArrayList<>(List.of(1, 2, 3));
            Collections.shuffle(order, random);
            cluster.properties.put("muster.release", "build-" + ++builds);
            if (!old) {
                rollBack(order.removeFirst(), Old.Hall.class);
            }
            order.forEach(node -> cluster.deploy(node, old ? Priced.Hall.class : Old.Hall.class));
        }
        for (int node = 1; node <= 3; node++) {
            Priced.Hall hall = cluster.on(node, Priced.Hall.class);
            model.forEach((seat, expected) -> assertEquals(expected, hall.describe(seat), seat));
        }
    }

    private void act(Random random, boolean old, Map<String, String> model) {
        int node = 1 + random.nextInt(3);
        String seat = "seat" + random.nextInt(6) + "-";
        int kind = random.nextInt(8);
        if (kind == 0) {
            cluster.deploy(node, old ? Old.Hall.class : Priced.Hall.class);
        } else if (kind == 1) {
            cluster.stop(node);
            assertDoesNotThrow(() -> Files.move(directory.resolve("n" + node), directory.resolve("lost" + ++builds)));
            cluster.deploy(node, old ? Old.Hall.class : Priced.Hall.class);
        } else if (kind == 2) {
            cluster.administration(node).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
        } else if (!old) {
            cluster.on(node, Priced.Hall.class).book(seat, 1);
            model.put(seat, "45 false");
        } else if (kind == 3) {
            cluster.on(node, Old.Hall.class).cancel(seat);
            model.put(seat, "none");
        } else {
            cluster.on(node, Old.Hall.class).book(seat, 1);
            model.merge(seat, "0 true", (before, fresh) -> before.endsWith("false") ? "0 false" : fresh);
        }
    }
}
