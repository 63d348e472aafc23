package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Dropped;
import io.muster.Formerly;
import io.muster.Replayable;
import io.muster.cdi.EventsMissed;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.Write;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports into beans through the management API of real nodes. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // two builds of one record
class BeanImportTest {
    private static final String SEAT = "\"field\":\"seats\",\"key\":\"A1\",\"value\":{\"guest\":\"ann\"}";

    @Replicated("Hall")
    public static class Hall {
        public record Seat(String guest) {}

        public record Hold(Instant until) {
            public Hold {
                if (until.isBefore(Replayable.now())) {
                    throw new IllegalArgumentException("expired");
                }
            }
        }

        private final Map<String, Seat> seats = new TreeMap<>();
        private final Map<String, Hold> holds = new TreeMap<>();
        private long lastId;

        @Write
        public long book(String seat, String guest) {
            seats.put(seat, new Seat(guest));
            return ++lastId;
        }

        public String describe() {
            return seats + " " + holds.keySet() + " " + lastId;
        }
    }

    /** Follows {@link Hall}: it renames a field and a component, and adds a component. */
    @Replicated("Hall")
    public static class Renovated {
        public record Seat(@Formerly("guest") String holder, int bags) {}

        @Formerly("seats")
        private final Map<String, Seat> places = new TreeMap<>();

        private final Map<String, Hall.Hold> holds = new TreeMap<>();
        private final List<String> notes = new ArrayList<>();
        private long lastId;

        @Write
        public long book(String seat, String guest) {
            places.put(seat, new Seat(guest, 0));
            return ++lastId;
        }

        public String describe() {
            return places + " " + holds.keySet() + " " + notes;
        }
    }

    /** Derives data from two fields, of which the second refers to the first. */
    @Replicated("Hall")
    public static class Priced {
        private final Map<String, Long> prices = new TreeMap<>();
        private final List<String> sold = new ArrayList<>();
        private transient long revenue;

        @Write
        public void sell(String seat, long price) {
            prices.put(seat, price);
            sold.add(seat);
        }

        @Write
        public void dropPrices() {
            prices.clear();
        }

        @Snapshot
        void save(SnapshotOut out) {}

        @Restore
        void load(SnapshotIn in) {
            revenue = sold.stream().mapToLong(prices::get).sum();
        }

        public String describe() {
            return sold + " " + revenue;
        }
    }

    /** Follows {@link Renovated}: it drops a field and a component, and has a migration. */
    @Replicated("Hall")
    @Dropped("lastId")
    public static class Migrated {
        public enum Row {
            @Formerly("FIRST")
            FRONT
        }

        @Dropped("bags")
        public record Seat(String guest, Row row) {}

        private final Map<String, Seat> seats = new TreeMap<>();

        @Migrate(2)
        void convert() {}

        @Write
        public void clear() {
            seats.clear();
        }

        public String describe() {
            return seats.toString();
        }
    }

    @ApplicationScoped
    public static class Cache {
        private final AtomicInteger reloads = new AtomicInteger();

        void onMissed(@Observes EventsMissed missed) {
            reloads.incrementAndGet();
        }

        public int reloads() {
            return reloads.get();
        }
    }

    @TempDir
    Path directory;

    private BeanCluster cluster;
    private int requests;

    private void start(int size, String release, Class<?>... classes) {
        cluster = new BeanCluster(directory, size);
        cluster.useSmallSegments();
        cluster.properties.putAll(Map.of("muster.release", release, "muster.management.allow-writes", "true"));
        cluster.properties.put("muster.history.retention", "1h");
        cluster.startAll(classes);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String post(int node, String path, String query, String body) {
        ApiResponse response = cluster.on(node, ServiceRuntime.class)
                .management()
                .handle(new ApiRequest(
                        "POST",
                        path,
                        query,
                        Map.of("Muster-Request", "1")::get,
                        new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)),
                        "ada",
                        "muster-admin"::equals));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertDoesNotThrow(() -> response.body().writeTo(out));
        return out.toString(StandardCharsets.UTF_8);
    }

    /** Imports the members of some lines of the bean, and checks that the answer has a text. */
    private void assertImport(String expected, int node, String... lines) {
        String numbered = IntStream.range(0, lines.length)
                .mapToObj(i -> "\"" + (i + 1) + "\":{\"bean\":\"Hall\"," + lines[i] + "}")
                .collect(Collectors.joining(","));
        String answer = post(node, "import", "idempotencyKey=" + ++requests, "{\"lines\":{" + numbered + "}}");
        assertTrue(answer.contains(expected), answer);
    }

    @Test
    void anImportThroughAnyMemberReachesAllOnce() {
        start(3, "auto", Hall.class);
        assertImport("\"AA\"", 1, SEAT, "\"field\":\"lastId\",\"value\":7");
        assertImport("\"UU\"", 2, SEAT, "\"field\":\"lastId\",\"value\":7");
        assertImport("\"UK\"", 3, SEAT, "\"field\":\"lastId\",\"value\":3");
        for (int node = 1; node <= 3; node++) {
            assertEquals(
                    "{A1=Seat[guest=ann]} [] 7", cluster.on(node, Hall.class).describe());
        }
    }

    @Test
    void anOlderLineIsReadAsADeploymentReadsIt() {
        start(1, "off", Renovated.class);
        assertImport("Seat.bags is missing in the file", 1, SEAT);
        assertEquals(
                "{A1=Seat[holder=ann, bags=0]} [] []",
                cluster.on(1, Renovated.class).describe());
        assertImport("under two names", 1, SEAT.replace("}", ",\"holder\":\"bo\"}"));
    }

    @Test
    void aLineMustFollowTheMigrationOfItsBean() {
        start(1, "auto", Migrated.class);
        String seat = SEAT.replace("}", ",\"bags\":2,\"row\":\"FIRST\"}");
        assertImport("line 1: Hall has had @Migrate(2)", 1, seat);
        assertImport("follows migration 1", 1, seat + ",\"migration\":1");
        assertImport("Hall.lastId is @Dropped", 1, "\"field\":\"lastId\",\"value\":7", seat + ",\"migration\":2");
        assertEquals(
                "{A1=Seat[guest=ann, row=FRONT]}", cluster.on(1, Migrated.class).describe());
        String export = post(1, "export", "", "");
        assertTrue(export.contains("\"field\":\"seats\",\"migration\":2,"), export);
    }

    @Test
    void aDryRunRefusesAnImportThatExceedsTheHeap() {
        start(1, "off", Hall.class);
        String body = "{\"input\":{\"bean\":\"Hall\"," + SEAT + "}}";
        String first = post(1, "import", "idempotencyKey=1&dryRun=true", body);
        assertTrue(first.matches("(?s).*\"bytes\":[1-9]\\d.*"), first);

        long heap = Runtime.getRuntime().maxMemory();
        String refusal = post(1, "import", "idempotencyKey=2&dryRun=true&planned=" + heap, body);
        assertTrue(refusal.contains("the heap has no room for this import"), refusal);
        assertImport("\"A\"", 1, SEAT);
    }

    @Test
    void aValueThatHasExpiredReturnsAsFromASnapshot() {
        start(1, "off", Hall.class);
        assertImport("\"A\"", 1, "\"field\":\"holds\",\"key\":\"A1\",\"value\":{\"until\":\"2020-01-01T00:00:00Z\"}");
        assertEquals("{} [A1] 0", cluster.on(1, Hall.class).describe());
    }

    @Test
    void aLaterBuildReadsTheEntryAsStoredData() {
        start(3, "off", Hall.class);
        cluster.stop(3);
        assertImport("\"A\"", 1, SEAT);
        cluster.start(3, Renovated.class);
        cluster.awaitReady(3);
        assertEquals(
                "{A1=Seat[holder=ann, bags=0]} [] []",
                cluster.on(3, Renovated.class).describe());
    }

    @Test
    void anImportWaitsForTheEndOfARolloutWithoutReleases() {
        start(3, "off", Hall.class);
        String note = "\"field\":\"notes\",\"positional\":true,\"key\":0,\"value\":\"new\"";
        cluster.deploy(1, Renovated.class);
        String body = "{\"input\":{\"bean\":\"Hall\"," + note + "}}";
        String refusal = post(1, "import", "timeout=3s&idempotencyKey=first", body);
        assertTrue(refusal.contains("same build"), refusal);
        assertDoesNotThrow(() -> cluster.on(2, Hall.class).book("A1", "ann"));
        cluster.deploy(2, Renovated.class);
        cluster.deploy(3, Renovated.class);
        cluster.await(1, () -> post(1, "import", "idempotencyKey=last", body).contains("\"A\""));
        assertTrue(cluster.on(3, Renovated.class).describe().endsWith("[new]"));
    }

    @Test
    void linesThatARestoreMethodRejectsAreTakenBack() {
        start(1, "auto", Priced.class);
        String sale = "\"field\":\"sold\",\"positional\":true,\"key\":0,\"value\":\"A1\"";
        assertImport("@Restore", 1, sale);
        assertEquals("[] 0", cluster.on(1, Priced.class).describe());
        assertImport("\"AA\"", 1, "\"field\":\"prices\",\"key\":\"A1\",\"value\":5", sale);
        assertEquals("[A1] 5", cluster.on(1, Priced.class).describe());
    }

    @Test
    void aStateThatARestoreMethodRejectsIsRepairedInSteps() {
        start(1, "auto", Priced.class);
        Priced hall = cluster.on(1, Priced.class);
        hall.sell("A1", 5);
        hall.sell("A2", 6);
        hall.dropPrices();
        assertImport("\"A\"", 1, "\"field\":\"prices\",\"key\":\"A1\",\"value\":5");
        assertImport("\"A\"", 1, "\"field\":\"prices\",\"key\":\"A2\",\"value\":6");
        assertEquals("[A1, A2] 11", hall.describe());
    }

    @Test
    void aRewindReplaysAnImport() {
        start(1, "auto", Hall.class);
        assertImport("\"A\"", 1, SEAT);
        String past = post(1, "rewind", "at=now&bean=Hall", "");
        assertTrue(past.contains(SEAT), past);
    }

    @Test
    void observersLearnThatTheStateHasChangedWithoutEvents() {
        start(1, "off", Hall.class, Cache.class);
        Cache cache = cluster.on(1, Cache.class);
        int before = cache.reloads();
        assertImport("\"A\"", 1, SEAT);
        cluster.await(1, () -> cache.reloads() > before);
    }
}
