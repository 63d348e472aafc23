package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ApplyContext;
import io.muster.Sensitive;
import io.muster.StateMachine;
import io.muster.cli.ImportVerbTest.Cart;
import io.muster.cli.ImportVerbTest.Login;
import io.muster.cli.ImportVerbTest.SavedCart;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports the exports of released versions. {@code -Dmuster.export=COMMIT} adds the export of this version. */
@Tag("slow")
class OldExportsTest {
    private static final Path FILES = Path.of("src/test/resources/exports");
    private static final Seat KEPT = new Seat("A", 1);
    private static final Seat EXPIRING = new Seat("B", 2);
    private static final Ticket TICKET = new Ticket(
            new UUID(1, 2),
            "Zoë \"Z\"\n",
            new BigDecimal("12.50"),
            Instant.parse("2026-01-01T00:10:00.123456789Z"),
            Optional.of(Duration.ofMinutes(90)),
            Map.of(KEPT, List.of(DayOfWeek.MONDAY)),
            "4111");
    private static final Login LOGIN = new Login(Map.of("id", 42L, "credit", new BigDecimal("19.90"), "visits", 3));

    record Seat(String row, int number) {}

    record Ticket(
            UUID id,
            String holder,
            BigDecimal price,
            Instant sold,
            Optional<Duration> validity,
            Map<Seat, List<DayOfWeek>> days,
            @Sensitive String card) {}

    public static final class Orders implements StateMachine<TestNode.Add, Long> {
        private final Map<String, TestNode.Add> items = new TreeMap<>();

        @Override
        public Long apply(TestNode.Add command, ApplyContext context) {
            items.put(command.item(), command);
            return command.amount();
        }
    }

    @BeforeAll
    static void record(@TempDir Path directory) throws IOException {
        String release = System.getProperty("muster.export");
        if (release != null) {
            try (TestCluster cluster = new TestCluster(directory, "n1")) {
                ReplicatedMap<Seat, Ticket> tickets = start(cluster);
                tickets.put(KEPT, TICKET);
                tickets.put(EXPIRING, TICKET, Duration.ofDays(36_000));
                cluster.on("n1").add("nails", Long.MAX_VALUE);
                cluster.on("n1").add("screws", -1);
                Path file = Files.createDirectories(FILES).resolve(release + ".jsonl");
                cluster.muster("export", "--unmasked", file.toString());
                recordParts(cluster, Files.createDirectories(FILES.resolve(release)));
            }
        }
    }

    /** Adds the data that only an import restores, and records the file of each verb that exports a part. */
    private static void recordParts(TestCluster cluster, Path files) {
        cluster.muster("beans", "export", "Orders", files.resolve("bean.json").toString());
        logins(cluster).put("s1", LOGIN);
        cluster.on("n1").services.collections().list("list", String.class).addAll(List.of("a", "b", "a"));
        carts(cluster).get("ann").add(250);
        for (String name : List.of("logins", "list")) {
            cluster.muster(
                    "collections",
                    "export",
                    name,
                    files.resolve(name + ".jsonl").toString());
        }
        cluster.muster("entities", "export", "cart", files.resolve("cart.jsonl").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"465c704d", "34d9aed3"})
    void theExportsOfPartsAreImported(String release, @TempDir Path directory) {
        Path files = FILES.resolve(release);
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            var _ = start(cluster);
            Map<String, Login> logins = logins(cluster);
            Entities<Cart> carts = carts(cluster);
            for (String name : List.of("logins", "list", "cart")) {
                cluster.muster("import", files.resolve(name + ".jsonl").toString());
            }
            cluster.muster(
                    "beans",
                    "call",
                    "Orders",
                    "apply",
                    "--from",
                    files.resolve("bean.json").toString());
            assertEquals(Map.of("s1", LOGIN), Map.copyOf(logins));
            assertEquals(
                    List.of("a", "b", "a"),
                    List.copyOf(cluster.on("n1").services.collections().list("list", String.class)));
            assertEquals(251, carts.get("ann").add(1));
            assertEquals(
                    "{\"item\":\"nails\",\"amount\":" + Long.MAX_VALUE + "}",
                    cluster.muster("beans", "get", "Orders.items", "nails").replaceAll("\\s", ""));
        }
    }

    private static Map<String, Login> logins(TestCluster cluster) {
        return cluster.on("n1").services.collections().map("logins", String.class, Login.class);
    }

    private static Entities<Cart> carts(TestCluster cluster) {
        return cluster.on("n1")
                .services
                .entities()
                .register(EntityType.builder("cart", Cart.class, SavedCart::new).build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"d479194e", "465c704d", "34d9aed3"})
    void anExportIsPutBackWholeAndExportedAlike(String release, @TempDir Path directory) throws IOException {
        Path file = FILES.resolve(release + ".jsonl");
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            ReplicatedMap<Seat, Ticket> tickets = start(cluster);
            cluster.muster("collections", "put", "tickets", "--from", file.toString());
            cluster.muster("beans", "call", "Orders", "apply", "--field", "items", "--from", file.toString());
            assertEquals(Map.of(KEPT, TICKET, EXPIRING, TICKET), Map.copyOf(tickets));
            assertEquals(entries(Files.readString(file)), entries(cluster.muster("export", "--unmasked")));
        }
    }

    /** The first line has the time of the export. */
    private static List<String> entries(String export) {
        return export.lines().skip(1).sorted().toList();
    }

    private static ReplicatedMap<Seat, Ticket> start(TestCluster cluster) {
        cluster.deploy(
                "n1",
                new Orders(),
                TestNode.COLLECTIONS,
                "",
                "muster.management.allow-writes",
                "true",
                "muster.management.allow-unmasked",
                "true");
        cluster.awaitReady();
        return cluster.on("n1").services.collections().map("tickets", Seat.class, Ticket.class);
    }
}
