package io.muster.cdi.compatibility;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static io.muster.cdi.compatibility.ReleasedJournal.BAD;
import static io.muster.cdi.compatibility.ReleasedJournal.BAD_RUNS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.Consistency;
import io.muster.DataDirectory;
import io.muster.IdempotencyConflictException;
import io.muster.MusterNode;
import io.muster.cdi.CallOptions;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.compatibility.ReleasedJournal.Diary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the data that {@link ReleasesRecorder} wrote, which has an active release, a voided write and idempotency keys.
 * The voided write of the journal would succeed now, so only the stored data keeps it out of the state.
 */
@Tag("slow")
@Isolated("sets the clock of every node in the JVM")
class OldReleasesTest {
    private static final List<String> LINES = List.of("one by v1", "two by v2", "three by v2");
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final Properties facts = new Properties();

    @TempDir
    Path root;

    @BeforeEach
    void setClock() {
        ShiftedClock.set(ServicesRecorder.START.plus(Duration.ofMinutes(5)));
        BAD_RUNS.set(0);
    }

    @AfterEach
    void resetClock() {
        ShiftedClock.reset();
    }

    @ParameterizedTest
    @ValueSource(strings = {"4539715e", "775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3"})
    void thePromisesKeepAReplayFromRunningTheVoidedWrite(String commit) throws IOException {
        unpack(commit + "/journal-log.zip");
        try (ReleasedJournal cluster = new ReleasedJournal(root, 3)) {
            cluster.startAll("v2");
            assertRecordedRelease(cluster.administration());
            checkLines(cluster);
            assertEquals(0, BAD_RUNS.get());
            checkKeys(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"4539715e", "775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3"})
    void theLogAloneKeepsTheWriteVoid(String commit) throws IOException {
        unpack(commit + "/journal-log.zip");
        for (String node : NODES) {
            Files.delete(root.resolve(node).resolve("promises"));
        }
        try (ReleasedJournal cluster = new ReleasedJournal(root, 3)) {
            cluster.startAll("v2");
            checkLines(cluster);
            assertNotEquals(0, BAD_RUNS.get(), "the replay meets the write before the entry that voids it");
            checkKeys(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"4539715e", "775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3"})
    void theActiveReleaseContinuesFromItsSnapshots(String commit) throws IOException {
        unpack(commit + "/journal-stopped.zip");
        try (ReleasedJournal cluster = new ReleasedJournal(root, 3)) {
            cluster.startAll("v2");
            assertRecordedRelease(cluster.administration());
            checkLines(cluster);
            assertEquals(0, BAD_RUNS.get());
            assertEquals(List.of(), stopRecords(), "a replica that applies writes again has deleted its record");
            checkKeys(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"4539715e", "775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3"})
    void anotherReleaseTakesOverAfterAnOrderlyStop(String commit) throws IOException {
        unpack(commit + "/journal-stopped.zip");
        List<Path> records = stopRecords();
        assertEquals(NODES.size(), records.size());
        try (ReleasedJournal cluster = new ReleasedJournal(root, 3)) {
            cluster.start(1, "v3");
            assertEquals(records, stopRecords(), "a node deletes a record that it cannot read");
            cluster.start(2, "v3");
            cluster.start(3, "v3");
            cluster.awaitActive();
            assertNotEquals(
                    facts.get("release"), release(cluster.administration()).active());
            checkLines(cluster);
            checkKeys(cluster);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "4539715e, v2",
        "4539715e, v3",
        "775dac3b, v2",
        "775dac3b, v3",
        "6b11f25f, v2",
        "6b11f25f, v3",
        "d479194e, v2",
        "d479194e, v3",
        "465c704d, v2",
        "465c704d, v3",
        "34d9aed3, v2",
        "34d9aed3, v3"
    })
    void aBackupIsRestoredForItsReleaseAndForAnother(String commit, String version) throws IOException {
        unpack(commit + "/journal-backup.zip");
        try (ReleasedJournal cluster = new ReleasedJournal(root, 1)) {
            cluster.startAll(version);
            checkLines(cluster);
            checkKeys(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "4539715e/diary-stopped.zip",
                "4539715e/diary-backup.zip",
                "775dac3b/diary-stopped.zip",
                "775dac3b/diary-backup.zip",
                "6b11f25f/diary-stopped.zip",
                "6b11f25f/diary-backup.zip",
                "d479194e/diary-stopped.zip",
                "d479194e/diary-backup.zip",
                "465c704d/diary-stopped.zip",
                "465c704d/diary-backup.zip",
                "34d9aed3/diary-stopped.zip",
                "34d9aed3/diary-backup.zip"
            })
    void aNewBuildOfABeanTakesOverWithoutRepeatingItsMigration(String archive) throws IOException {
        unpack(archive);
        try (Container container = ReleasedJournal.diary(root, "next")) {
            Diary diary = container.get(Diary.class);
            assertEquals(2, CallOptions.key("one").call(() -> diary.add("one")));
            assertEquals(3, CallOptions.key("two").call(() -> diary.add("two")));
            assertThrows(
                    IdempotencyConflictException.class,
                    () -> CallOptions.key("one").run(() -> diary.add("other")));
            assertEquals(List.of("migrated", "one", "two"), diary.lines());
            assertEquals(
                    4, CallOptions.key(BAD).call(() -> diary.add("three")), "the key of the voided write is unused");
            Administration.ReleaseStatus release =
                    release(container.get(Cluster.class).administration());
            assertTrue(ReleasedJournal.isSettled(release), release::toString);
            assertNotEquals(facts.get("release"), release.active());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3"})
    void aPreparedSwitchEndsWithThePrecopyAndTheChangesInItsLog(String commit) throws IOException {
        unpack(commit + "/prices-prepared.zip");
        AtomicInteger patches = new AtomicInteger();
        Map<String, Integer> expected = new TreeMap<>();
        IntStream.range(0, ReleasedPrices.ITEMS)
                .forEach(item -> expected.put("item " + item, item < 3 ? 3 : ReleasedPrices.ITEMS));
        try (ReleasedJournal cluster = new ReleasedJournal(root, 3)) {
            Map<MusterNode, ReleasedPrices> handlers = new LinkedHashMap<>();
            for (int number = 1; number <= 3; number++) {
                ReleasedPrices handler = new ReleasedPrices("v2", () -> {}, patches::incrementAndGet);
                handlers.put(cluster.start(number, handler), handler);
            }
            cluster.awaitActive();
            assertNotEquals(
                    facts.get("release"), release(cluster.administration()).active());
            handlers.forEach((node, handler) -> assertEquals(
                    expected,
                    node.group(DEFAULT_GROUP)
                            .read(
                                    Consistency.LINEARIZABLE,
                                    ReleasedCluster.TIMEOUT,
                                    () -> Map.copyOf(handler.prices.byItem))));
            assertNotEquals(0, patches.get());
        }
    }

    /** Unpacks an archive, and restores its backup as {@code n1} if it has one. */
    private void unpack(String archive) throws IOException {
        Archives.unpack(archive, root);
        try (InputStream in = Files.newInputStream(root.resolve(ServicesRecorder.FACTS))) {
            facts.load(in);
        }
        Path backup = root.resolve(ReleasesRecorder.BACKUP);
        if (Files.exists(backup)) {
            try (InputStream in = Files.newInputStream(backup)) {
                DataDirectory.at(root.resolve("n1")).restore(in);
            }
        }
    }

    private List<Path> stopRecords() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(".stop"))
                    .sorted()
                    .toList();
        }
    }

    private static Administration.ReleaseStatus release(Administration administration) {
        return administration.release(DEFAULT_GROUP).orElseThrow();
    }

    private void assertRecordedRelease(Administration administration) {
        Administration.ReleaseStatus release = release(administration);
        assertEquals(facts.get("release"), release.active());
        assertEquals(facts.get("opened"), Long.toString(release.openedIndex()));
    }

    private static void checkLines(ReleasedJournal cluster) {
        for (MusterNode node : cluster.nodes()) {
            assertEquals(LINES, cluster.lines(node), node.id());
        }
    }

    private static void checkKeys(ReleasedJournal cluster) {
        assertEquals(
                List.of(1, 2, 3),
                Stream.of("one", "two", "three").map(cluster::add).toList());
        assertThrows(IdempotencyConflictException.class, () -> cluster.add("other", "one"));
        assertEquals(4, cluster.add(BAD), "the key of the voided write is unused");
    }
}
