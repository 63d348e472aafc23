package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static io.muster.lite.StrictnessTest.messages;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.cache.CacheBuilder;
import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each cause gets one message with all its places, and the change that fixes most comes first. */
@Tag("slow")
class OneMessageTest {
    @ApplicationScoped
    public static class Stamps {
        private final List<Instant> all = new ArrayList<>();
        private Instant last;
        private int count;

        @Replicated
        public void open() {
            all.add(Instant.now());
            last = Instant.now();
        }

        @Replicated
        public void close() {
            all.add(Instant.now());
        }

        public Instant reset() {
            all.clear();
            count++;
            return count > 1 ? last : null;
        }
    }

    @Test
    void oneMessageNamesAllPlacesOfACause() {
        List<String> found = messages("error", Stamps.class);
        assertEquals(
                List.of("error MUSTER-1105 Stamps.reset", "error MUSTER-1121 Stamps.close"),
                heads("error", Stamps.class));
        assertEquals(
                3,
                Pattern.compile("\\.java:\\d+")
                        .matcher(found.getLast())
                        .results()
                        .count(),
                found::toString);
    }

    @ApplicationScoped
    @SuppressWarnings("FutureReturnValueIgnored")
    public static class Cache {
        private final Map<String, Long> ends = new TreeMap<>();
        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

        @PostConstruct
        void start() {
            timer.scheduleAtFixedRate(this::purge, 1, 1, TimeUnit.HOURS);
            timer.scheduleAtFixedRate(() -> ends.put("", System.currentTimeMillis()), 1, 1, TimeUnit.HOURS);
        }

        private void purge() {
            ends.values().removeIf(end -> end < System.currentTimeMillis());
        }

        @Replicated
        public void put(String key) {
            ends.put(key, System.currentTimeMillis());
        }

        public boolean has(String key) {
            return ends.get(key) > System.currentTimeMillis() || ends.remove(key) == null;
        }
    }

    @Test
    void theClockOfAFutureWriteIsAPlaceOfTheSameCause() {
        assertEquals(
                List.of(
                        "error MUSTER-1120 Cache.has",
                        "error MUSTER-1121 Cache.put",
                        "error MUSTER-1147 Cache.start",
                        "error MUSTER-1147 Cache.start"),
                heads("error", Cache.class));
        String clock = messages("error", Cache.class).get(1);
        assertTrue(clock.matches(".*The same cause affects Cache.has.*Cache.lambda.*Cache.purge.*"), clock);
    }

    @ApplicationScoped
    public static class Uploads {
        private final List<String> names = new ArrayList<>();

        @Replicated
        public void add(String name) {
            names.add(name + Instant.now());
        }

        @Replicated
        public void upload(String name) throws IOException {
            Files.writeString(Path.of(name), name);
            names.add(name);
        }
    }

    @Test
    void aClassThatMixesStateWithIoIsFirstToldToSplit() {
        String refusal = assertThrows(
                        RuntimeException.class,
                        () -> Container.with(Map.of("muster.checks.determinism", "error"), Uploads.class))
                .toString();
        String first = refusal.lines()
                .filter(line -> line.startsWith("  MUSTER-"))
                .findFirst()
                .orElseThrow();
        assertTrue(
                first.contains(
                        "Move the fields Uploads.names, and what add, upload do to them, into a bean of their own"),
                refusal);
    }

    @ApplicationScoped
    public static class Mailer {
        @Job
        public void send(String guest) throws IOException {
            Files.writeString(Path.of("spool"), guest + Instant.now());
        }
    }

    @ApplicationScoped
    public static class Seats {
        private final List<String> guests = new ArrayList<>();

        @Inject
        Mailer mailer;

        @Replicated
        public void book(String guest) throws IOException {
            guests.add(guest);
            mailer.send(guest);
        }
    }

    @Test
    void aDirectCallOfAJobIsToldOnlyToEnqueueIt() throws IOException {
        List<String> found = DeploymentMessages.deployBoth(Seats.class, Mailer.class);
        assertEquals(1, found.size(), found::toString);
        DeploymentMessages.assertEntry(
                found, "MUSTER-1140 Seats.book(String): uses", "jobs.enqueue(Mailer::send, argument)", "mailer.send");
    }

    @ApplicationScoped
    public static class Views {
        private final com.google.common.cache.Cache<String, Integer> recent =
                CacheBuilder.newBuilder().build();

        @Replicated
        public void count(String page) {
            recent.put(page, 1);
        }
    }

    @Test
    void aClassWithoutStorableDataIsNotToldToSplit() {
        List<String> found = messages("error", Views.class);
        assertEquals(1, found.size(), found::toString);
        assertFalse(found.getFirst().contains("of their own"), found::toString);
    }

    public static class Parcel {
        final List<Consumer<String>> watchers = new ArrayList<>();
    }

    @ApplicationScoped
    public static class Depot {
        private final Parcel next = new Parcel();

        public Parcel next() {
            return next;
        }
    }

    @ApplicationScoped
    public static class Couriers {
        private final List<String> onDuty = new ArrayList<>();

        @Inject
        Depot depot;

        @Replicated
        public void signIn(String courier) {
            onDuty.add(courier);
        }

        public Parcel pickUp() {
            return depot.next();
        }
    }

    @Test
    void aClassThatHandsOnALiveObjectIsToldToSplit() {
        List<String> found = DeploymentMessages.deployBoth(Couriers.class, Depot.class);
        assertEquals(1, found.size(), found::toString);
        assertTrue(found.getFirst().contains("Move the fields Couriers.onDuty"), found::toString);
    }

    @ApplicationScoped
    public static class Accounts {
        private final List<byte[]> hashes = new ArrayList<>();

        @Replicated
        public void enrol(String password) throws NoSuchAlgorithmException {
            hashes.add(digest(password));
        }

        @Replicated
        public void index(String document) throws NoSuchAlgorithmException {
            hashes.add(digest(document));
        }

        @Replicated
        public void register(byte[] passwordHash, String address) throws NoSuchAlgorithmException {
            hashes.add(passwordHash);
            hashes.add(digest(address));
        }

        @Replicated
        @DeterminismReviewed("MUSTER-1148: the hint is public")
        public void remind(String passwordHint) throws NoSuchAlgorithmException {
            hashes.add(digest(passwordHint));
        }

        private static byte[] digest(String text) throws NoSuchAlgorithmException {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void aPasswordBelongsInNoArgument() {
        assertEquals(List.of("error MUSTER-1148 Accounts.enrol"), heads("error", Accounts.class));
        assertEquals(List.of("warning MUSTER-1148 Accounts.enrol"), heads("warn", Accounts.class));
        assertTrue(messages("error", Accounts.class).getFirst().contains("(\"MUSTER-1148: why\")"));
    }
}
