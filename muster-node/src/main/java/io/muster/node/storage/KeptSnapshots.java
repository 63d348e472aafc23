package io.muster.node.storage;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.MusterConfig;
import io.muster.log.AtomicFiles;
import io.muster.log.LogDevice;
import io.muster.node.backup.format.BackupFormat;
import io.muster.node.backup.format.BackupKeys;
import io.muster.node.backup.format.BackupManifest;
import io.muster.node.backup.format.BackupOptions;
import io.muster.raft.EntryId;
import io.muster.snapshot.SnapshotReader;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The copies of snapshots that hold values for which the running build has no field. Each copy is a backup file of one
 * group, and stays until an operator deletes it. Thread-safe.
 */
public final class KeptSnapshots {
    private static final String DIRECTORY = "kept";
    private static final String SUFFIX = ".backup";
    private static final String TEMPORARY = DIRECTORY + "/copy.tmp";
    private static final int PER_GROUP_MAX = 16;
    private static final int DESCRIPTION_MAX = 500;
    private static final int MANIFEST_BYTES_MAX = 8 << 10;

    private final LogDevice files;
    private final MusterConfig.Node node;
    private final InstantSource clock;

    /** The names of the values that each file holds, by path. */
    private final ConcurrentSkipListMap<String, String> kept = new ConcurrentSkipListMap<>();

    /** Finds the copies in a data directory. */
    public KeptSnapshots(LogDevice files, MusterConfig.Node node, InstantSource clock) {
        this.files = files;
        this.node = node;
        this.clock = clock;
        files.list(DIRECTORY).stream()
                .filter(name -> name.endsWith(SUFFIX))
                .map(name -> DIRECTORY + "/" + name)
                .forEach(path -> kept.put(path, description(path)));
    }

    private String description(String path) {
        ByteBuffer head = ByteBuffer.allocate(MANIFEST_BYTES_MAX);
        try (LogDevice.File file = files.open(path)) {
            int length = file.read(0, head);
            return BackupManifest.read(new DataInputStream(new ByteArrayInputStream(head.array(), 0, length)))
                    .description();
        } catch (IOException | BackupException e) {
            return "unknown fields";
        }
    }

    private static String prefix(int group) {
        return DIRECTORY + "/" + HexFormat.of().toHexDigits(group) + "-";
    }

    /** Returns the names of the values that each copy of a group holds, by path. Does not touch the disk. */
    public SortedMap<String, String> of(int group) {
        return kept.subMap(prefix(group), prefix(group) + Character.MAX_VALUE);
    }

    /** Forgets those copies of a group whose files an operator has deleted. */
    public void refresh(int group) {
        of(group).keySet().removeIf(path -> !files.exists(path));
    }

    /**
     * Copies a snapshot durably, unless it has been copied before.
     *
     * @param values the names of the values that only the snapshot holds
     * @throws IOException if there is no room for the copy
     */
    public synchronized void keep(String name, int group, SnapshotReader snapshot, String values) throws IOException {
        EntryId last = snapshot.snapshot().last();
        String path = prefix(group) + last.index() + SUFFIX;
        refresh(group);
        if (kept.containsKey(path)) {
            return;
        }
        long bytes = snapshot.content().bytes();
        if (of(group).size() >= PER_GROUP_MAX || files.room("") < bytes) {
            throw new IOException(
                    "the disk is full, or " + DIRECTORY + "/ has " + PER_GROUP_MAX + " copies of the group");
        }
        String description = values.substring(0, Math.min(values.length(), DESCRIPTION_MAX));
        AtomicFiles.replace(
                files,
                path,
                TEMPORARY,
                0,
                file -> BackupFormat.write(
                        appending(file),
                        clock.instant(),
                        node,
                        List.of(new Backup.Part(name, group, last.index(), last.term(), bytes)),
                        new BackupOptions(description, 0, BackupKeys.NONE),
                        (_, out) -> snapshot.transferTo(out)));
        kept.put(path, description);
    }

    private static OutputStream appending(LogDevice.File file) {
        return new OutputStream() {
            private long position;

            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                file.write(position, ByteBuffer.wrap(bytes, offset, length));
                position += length;
            }
        };
    }
}
