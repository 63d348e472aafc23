package io.muster.cdi.compatibility;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static io.muster.cdi.compatibility.OldServicesTest.awaitEqual;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Administration;
import io.muster.AlreadyAppliedException;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.Preset;
import io.muster.WriteOptions;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.compatibility.ReleasedData.Sum;
import io.muster.testing.process.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The nodes that hold what only format number 7 can store: the second generation of a group, idempotency keys that have
 * shrunk to receipts, and the kept fields of a build that was rolled back.
 *
 * <p>The archives contain the names of its classes and fields, so change none.
 */
@SuppressWarnings("SameNameButDifferent") // successive builds of one class
final class ReleasedFormat7 {
    private static final String GROUP = "annex";
    private static final Map<String, String> SMALL_FILES =
            Map.of("muster.log.segment-size", "1MiB", "muster.limits.command-size", "64KiB");

    private ReleasedFormat7() {}

    public static final class Plain {
        private Plain() {}

        public record Booking(String guest) {}

        @Replicated
        public static class Hall {
            private final Map<String, Booking> bookings = new TreeMap<>();

            @Write
            public void book(String seat, String guest) {
                bookings.put(seat, new Booking(guest));
            }
        }
    }

    public static final class Priced {
        private Priced() {}

        public record Booking(String guest, int cents) {}

        @Replicated
        public static class Hall {
            private final Map<String, Booking> bookings = new TreeMap<>();
            private long revenue;

            @Write
            public void book(String seat, String guest) {
                bookings.put(seat, new Booking(guest, 45));
                revenue += 45;
            }

            @Read
            public String describe() {
                return bookings + " " + revenue;
            }
        }
    }

    /** Packs the groups as a crash and as an orderly stop leave them, and the bean after an orderly stop. */
    static void record(Path work, Path archives) throws IOException {
        ShiftedClock.set(ServicesRecorder.START);
        Path root = work.resolve("groups");
        try (MusterNode node = groups(root).group(GROUP, new Sum()).start()) {
            assertEquals(1000, add(node, 1000, "retired"));
        }
        groups(root).property("muster.groups.retired", GROUP).start().close();
        try (MusterNode node = groups(root).group(GROUP, new Sum()).start()) {
            assertEquals(42, add(node, 42, "first"));
            shrinkFirstKey(node);
            Archives.pack(root, new Properties(), archives.resolve("format7-log.zip"));
            ServicesRecorder.snapshot(node);
        }
        Archives.pack(root, new Properties(), archives.resolve("format7-stopped.zip"));
        recordRollback(work.resolve("hall"));
        Archives.pack(work.resolve("hall"), new Properties(), archives.resolve("kept-fields.zip"));
    }

    private static void shrinkFirstKey(MusterNode node) {
        assertThrows(OverloadedException.class, () -> {
            for (int key = 0; key < 10_000; key++) {
                add(node, 0, "filler ".repeat(20) + key);
            }
        });
        ShiftedClock.set(ServicesRecorder.START.plus(Duration.ofMinutes(11)));
        awaitEqual(true, () -> {
            try {
                return add(node, 42, "first") != 42;
            } catch (AlreadyAppliedException shrunk) {
                return true;
            }
        });
    }

    private static void recordRollback(Path root) {
        try (Container container = hall(root, "priced", Priced.Hall.class)) {
            container.get(Priced.Hall.class).book("kept", "ann");
            container.get(Priced.Hall.class).book("replaced", "bob");
        }
        try (Container container = hall(root, "plain", Plain.Hall.class)) {
            Administration administration = container.get(Cluster.class).administration();
            Await.until(
                    "the rollback needs consent",
                    TIMEOUT,
                    () -> administration.release(DEFAULT_GROUP).orElseThrow().nodes().stream()
                            .anyMatch(node -> node.problem() != null));
            administration.acceptLoss(DEFAULT_GROUP, TIMEOUT);
            container.get(Plain.Hall.class).book("replaced", "cy");
        }
    }

    /** Checks that the group has only the writes of its second generation, and that a receipt still stops a write. */
    static void checkGroups(Path root) {
        ShiftedClock.set(ServicesRecorder.START.plus(Duration.ofMinutes(15)));
        try (MusterNode node = groups(root)
                .property("muster.idempotency.max-bytes", "1MiB")
                .group(GROUP, new Sum())
                .start()) {
            assertThrows(AlreadyAppliedException.class, () -> add(node, 42, "first"));
            assertEquals(43, add(node, 1, "retired"));
        }
    }

    /** Checks that a build with the fields reads the values that the rollback has kept. */
    static void checkKeptFields(Path root) {
        try (Container container = hall(root, "priced-again", Priced.Hall.class)) {
            assertEquals(
                    "{kept=Booking[guest=ann, cents=45], replaced=Booking[guest=cy, cents=0]} 90",
                    container.get(Priced.Hall.class).describe());
        }
    }

    private static long add(MusterNode node, int amount, String key) {
        TypedStateMachine codec = TypedStateMachine.of(new Sum());
        WriteOptions options = WriteOptions.of(TIMEOUT).withIdempotencyKey(key);
        return codec.<Long>result(node.group(GROUP).call(codec.encode(amount), options));
    }

    private static MusterNode.Builder groups(Path root) {
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(root.resolve("n1"))
                .group(DEFAULT_GROUP, new Sum())
                .property("muster.release", "off")
                .property("muster.clock.step-wait", "1ms")
                .property("muster.idempotency.max-bytes", "8KiB");
        SMALL_FILES.forEach(node::property);
        return node;
    }

    private static Container hall(Path root, String release, Class<?> bean) {
        Map<String, String> properties = new TreeMap<>(SMALL_FILES);
        properties.put("muster.data.dir", root.resolve("n1").toString());
        properties.put("muster.release", release);
        properties.put("muster.write.timeout", "30s");
        properties.put("muster.read.timeout", "30s");
        return Container.with(properties, bean);
    }
}
