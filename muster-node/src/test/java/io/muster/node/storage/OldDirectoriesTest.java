package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.log.FileDevice;
import io.muster.log.IdentityFile;
import io.muster.log.LogDevice;
import io.muster.log.LogOptions;
import io.muster.log.LogOwner;
import io.muster.log.SegmentedLog;
import io.muster.node.peer.NodeMetadata;
import io.muster.node.peer.NodeMetadataFile;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Payload;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import io.muster.wire.ClusterTraits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that this version reads the archived data directories of earlier versions. When a format changes, {@code
 * -Dmuster.directory=NAME} adds an archive of this version. Existing archives are never rewritten.
 */
class OldDirectoriesTest {
    private static final Path CORPUS = Path.of("src/test/resources/directories");
    private static final LogOwner OWNER = new LogOwner(new UUID(1, 2), "n1", 42);
    private static final LogOptions OPTIONS = new LogOptions(32 << 10, 512, true);
    private static final SnapshotMark MARK = new SnapshotMark(new EntryId(40, 1), payload(40));
    private static final byte[] STATE = content(7, 3_000);
    private static final int CHUNK = 1_000;
    private static final NodeMetadata METADATA = new NodeMetadata(
            77,
            2,
            false,
            false,
            Map.of(43L, new NodeMetadata.PeerIdentity(5, 6, 7)),
            false,
            false,
            0,
            List.of(),
            ClusterTraits.NONE);

    private static byte[] content(long seed, int bytes) {
        byte[] content = new byte[bytes];
        new SplittableRandom(seed).nextBytes(content);
        return content;
    }

    private static Payload payload(long seed) {
        return Payload.wrap(content(seed, (int) (seed % 7) * 100));
    }

    /** Returns entries for an index range, cycling through all entry kinds. */
    private static List<Entry> entries(long from, long to, long term) {
        List<Entry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            EntryKind kind = EntryKind.of((int) (index % 4) + 1);
            entries.add(new Entry(index, term, kind, payload(index * term)));
        }
        return entries;
    }

    private static SegmentedLog open(LogDevice device) {
        SplittableRandom random = new SplittableRandom(1);
        IdentityFile identity =
                IdentityFile.openOrCreate(device, OWNER, OPTIONS.blockBytes(), random, () -> Instant.EPOCH);
        return SegmentedLog.open(device, identity, OPTIONS, random, () -> Instant.EPOCH);
    }

    /**
     * Writes two groups over several segments with every record type, a snapshot and metadata, without a clean stop.
     */
    private static void fill(Path directory, Path archive) throws IOException {
        LogDevice device = new FileDevice(directory);
        NodeMetadataFile.open(device, NodeMetadata.fresh(1, true)).write(METADATA);
        SnapshotStore snapshots = SnapshotStore.open(device, OWNER.clusterId(), CHUNK);
        try (SnapshotWriter writer = snapshots.write(1, MARK)) {
            writer.write(STATE, 0, STATE.length);
            writer.commit();
        }
        try (SegmentedLog log = open(device)) {
            for (int i = 0; i < 20; i++) {
                log.write(List.of(new Write.Append(1, i, entries(10L * i + 1, 10L * i + 10, 1))));
                log.prepare();
            }
            log.write(List.of(
                    new Write.CompactPrefix(1, 20, MARK.last()),
                    new Write.TruncateSuffix(1, 21, 191, 2),
                    new Write.Append(1, 22, entries(191, 195, 2)),
                    new Write.SaveHardState(1, 23, new HardState(3, 43, 190)),
                    new Write.Append(2, 1, entries(1, 9, 5))));
            log.force();
            pack(directory, archive);
        }
    }

    private static void pack(Path directory, Path archive) throws IOException {
        Files.createDirectories(archive.toAbsolutePath().getParent());
        try (Stream<Path> files = Files.walk(directory);
                OutputStream out = Files.newOutputStream(archive);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                ZipEntry entry =
                        new ZipEntry(directory.relativize(file).toString().replace('\\', '/'));
                entry.setTime(0);
                zip.putNextEntry(entry);
                zip.write(Files.readAllBytes(file));
            }
        }
    }

    private static void unpack(Path archive, Path directory) throws IOException {
        try (InputStream in = Files.newInputStream(archive);
                ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.write(file, zip.readAllBytes());
            }
        }
    }

    @Test
    void directoriesOfEarlierReleasesAreReadCorrectly(@TempDir Path temp) throws IOException {
        String fresh = System.getProperty("muster.directory");
        if (fresh != null) {
            Path archive = CORPUS.resolve(fresh + ".zip");
            assertFalse(Files.exists(archive), () -> archive + " exists, and what was released stays as it is");
            fill(temp.resolve("fresh"), archive);
        }
        List<Path> archives;
        try (Stream<Path> all = Files.list(CORPUS)) {
            archives = all.sorted().toList();
        }
        assertFalse(archives.isEmpty());
        for (Path archive : archives) {
            Path directory = temp.resolve(String.valueOf(archive.getFileName()));
            unpack(archive, directory);
            assertContent(new FileDevice(directory), archive.toString());
            assertContent(new FileDevice(directory), archive + ", after this version has used it");
        }
    }

    private static void assertContent(LogDevice device, String name) throws IOException {
        try (SegmentedLog log = open(device)) {
            Restored one = log.restored(1);
            assertEquals(new HardState(3, 43, 190), one.hardState(), name);
            assertEquals(MARK.last(), one.terms().base(), name);
            assertEquals(new EntryId(195, 2), one.terms().last(), name);
            assertEquals(entries(41, 190, 1), log.read(1, 41, 190, Long.MAX_VALUE), name);
            assertEquals(entries(191, 195, 2), log.read(1, 191, 999, Long.MAX_VALUE), name);
            assertEquals(entries(1, 9, 5), log.read(2, 1, 999, Long.MAX_VALUE), name);
            List<Entry> live = new ArrayList<>(entries(41, 190, 1));
            live.addAll(entries(191, 195, 2));
            live.removeIf(entry -> entry.kind() != EntryKind.CONFIG);
            assertEquals(live, one.configs(), name);
            for (int i = device.list("log").size(); i >= 0; i--) {
                log.prepare(); // Maintenance checks the segments and writes footers where they fit.
            }
        }
        SnapshotStore snapshots = SnapshotStore.open(device, OWNER.clusterId(), SnapshotStore.CHUNK_BYTES_MAX);
        assertEquals(List.of(MARK), snapshots.marks(1), name);
        try (SnapshotReader reader = snapshots.read(1, MARK.last()).orElseThrow()) {
            assertArrayEquals(STATE, reader.readAllBytes(), name);
        }
        assertEquals(
                METADATA,
                NodeMetadataFile.open(device, NodeMetadata.fresh(2, true)).metadata(),
                name);
    }
}
