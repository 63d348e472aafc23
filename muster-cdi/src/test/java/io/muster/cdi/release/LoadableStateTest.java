package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Replayable;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** States that no snapshot could restore, and fields that a rollout adds to an argument. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // builds of one application
class LoadableStateTest {
    @TempDir
    Path directory;

    private BeanCluster cluster(int size) {
        BeanCluster cluster = new BeanCluster(directory, size);
        cluster.useSmallSegments();
        return cluster;
    }

    private static void assertFails(String text, Runnable call) {
        String message = assertThrows(RuntimeException.class, call::run).toString();
        assertTrue(message.contains(text), message);
    }

    public abstract static class Lots {
        final Map<String, TreeSet<Long>> bids = new HashMap<>();

        public List<Long> bids() {
            return List.copyOf(bids.getOrDefault("vase", new TreeSet<>()));
        }
    }

    @Replicated("Auction")
    public static class Natural extends Lots {
        @Write
        public void bid(long cents) {
            TreeSet<Long> local = new TreeSet<>(Comparator.comparingLong(Math::abs));
            local.add(cents);
            bids.computeIfAbsent("vase", any -> new TreeSet<>(Comparator.naturalOrder()))
                    .addAll(local);
        }
    }

    @Replicated("Auction")
    public static class Custom extends Lots {
        private static final Comparator<Long> ORDER = Comparator.comparingLong(Math::abs);

        @Write
        public void bid(long cents) {
            bids.computeIfAbsent("vase", any -> new TreeSet<>(ORDER)).add(cents);
        }
    }

    @Test
    void aCustomComparatorIsRefusedAndADeployedOneHasAWayOut() {
        try (BeanCluster cluster = cluster(1)) {
            assertFails("MUSTER-1210", () -> cluster.start(1, Custom.class));
            cluster.startAll(Natural.class);
            assertFails("MUSTER-1210", () -> cluster.start(1, Custom.class));
            cluster.properties.put("muster.checks.determinism", "warn");
            cluster.startAll(Custom.class);
            cluster.administration(1).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
            cluster.on(1, Custom.class).bid(70);
            cluster.await(1, () -> String.valueOf(cluster.status(1).warning()).contains("Lots.bids"));
            cluster.startAll(Custom.class);
            cluster.on(1, Custom.class).bid(80);

            cluster.start(1, Natural.class);
            cluster.awaitReason(1, "MUSTER-0612");
            cluster.administration(1).forceRelease(BeanCluster.GROUP, false, BeanCluster.TIMEOUT);
            cluster.awaitReady(1);
            cluster.startAll(Natural.class);
            assertEquals(List.of(70L, 80L), cluster.on(1, Natural.class).bids());
        }
    }

    /** Rejects the text that it stores. */
    public record Handle(String text) {
        public Handle {
            if (text.startsWith("@")) {
                throw new IllegalArgumentException("give the name only");
            }
            text = "@" + text;
        }
    }

    @Replicated
    public static class Filled {
        private Handle user = new Handle("ann");

        @Write
        public String name() {
            return user.text();
        }
    }

    @Replicated
    @DeterminismReviewed("MUSTER-1137: the test needs a state that cannot be saved")
    public static class Empty {
        private Handle user;

        @Write
        public void set(boolean present) {
            user = present ? new Handle("ann") : null;
        }

        public String name() {
            return user.text();
        }
    }

    @Test
    void aValueThatCannotBeReadBackNeverReplacesTheLog() {
        try (BeanCluster cluster = cluster(1)) {
            assertFails("MUSTER-1118 Filled.user", () -> cluster.start(1, Filled.class));
            cluster.startAll(Empty.class);
            cluster.on(1, Empty.class).set(true);
            cluster.await(1, () -> String.valueOf(cluster.status(1).warning()).matches(".*0660.*Empty.user.*"));
            cluster.startAll(Empty.class);
            assertEquals("@ann", cluster.on(1, Empty.class).name());

            cluster.on(1, Empty.class).set(false);
            cluster.administration(1).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
            assertFalse(String.valueOf(cluster.status(1).warning()).contains("0660"));
        }
    }

    @Test
    void theFirstReleaseWaitsForAStateThatCanBeStored() {
        try (BeanCluster cluster = cluster(1)) {
            cluster.properties.put("muster.release", "off");
            cluster.startAll(Empty.class);
            cluster.on(1, Empty.class).set(true);
            cluster.properties.remove("muster.release");
            cluster.startAll(Empty.class);
            String warning = String.valueOf(cluster.status(1).warning());
            assertTrue(warning.contains("because the state has a value that cannot be stored"), warning);

            cluster.on(1, Empty.class).set(false);
            cluster.administration(1).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
            cluster.await(1, () -> cluster.release(1).active() != null);
        }
    }

    @Replicated("Desk")
    public static class Old {
        public static class Guest {
            String name = "ann";
        }

        public static class Badge {
            String name = "ann";
        }

        private Guest guest;
        private Badge badge;

        @Write(id = "save")
        public void save(Guest given) {
            guest = given;
        }

        @Write(id = "print")
        public void print(Badge given) {
            badge = given;
        }

        public boolean isUsed() {
            return guest != null || badge != null;
        }
    }

    @Replicated("Desk")
    public static class New {
        public static class Guest {
            String name;
            UUID token = Replayable.randomUUID();
            Instant since = Replayable.now();
        }

        public static class Badge {
            String name;
            UUID token = UUID.randomUUID();
        }

        private Guest guest;
        private Badge badge;

        @Write(id = "save")
        public void save(Guest given) {
            guest = given;
        }

        @Write(id = "print")
        public void print(Badge given) {
            badge = given;
        }

        public String show() {
            return guest.token + " " + guest.since + " " + badge;
        }
    }

    @Test
    void aNewFieldOfAnArgumentIsEqualOnAllReplicasOrTheCallFails() {
        try (BeanCluster cluster = cluster(3)) {
            cluster.startAll(Old.class);
            cluster.deploy(3, New.class);
            cluster.deploy(2, New.class);
            cluster.await(
                    1,
                    () -> cluster.release(2).nodes().stream()
                            .allMatch(node -> node.standby() == node.id().equals("n1")));
            cluster.on(1, Old.class).save(new Old.Guest());
            String first = cluster.on(2, New.class).show();
            assertEquals(first, cluster.on(3, New.class).show());

            assertFails("MUSTER-0404", () -> cluster.on(1, Old.class).print(new Old.Badge()));
            cluster.on(1, Old.class).save(new Old.Guest());
            String second = cluster.on(2, New.class).show();
            assertTrue(second.endsWith("null"), second);
            assertNotEquals(first.substring(0, 36), second.substring(0, 36));
        }
    }
}
