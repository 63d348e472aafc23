package io.muster.snapshot;

import io.muster.codes.NodeCodes;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.log.NoSpaceException;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The standard {@link SnapshotStore}, which keeps snapshots as files in the data directory. Names contain only numbers:
 *
 * <pre>
 * snap/GROUP-INDEX-TERM.snap                 a snapshot: content, name and directory were forced
 * snap/GROUP-INDEX-TERM.snap.bad             empty: that snapshot was found damaged, so a start reads all of it
 * snap/GROUP-INDEX-TERM.tmp                  of this node's state, in the making; deleted at start
 * snap/GROUP-INDEX-TERM-BYTES-CHECKSUM.part  of another node, in the making; a later download goes on with it
 * </pre>
 */
final class SnapshotFiles implements SnapshotStore {
    private static final Logger LOG = System.getLogger(SnapshotFiles.class.getPackageName());

    private static final String DIRECTORY = "snap";
    private static final String BAD = ".bad";
    private static final Pattern SNAPSHOT =
            Pattern.compile("snap/([0-9a-f]{8})-([0-7][0-9a-f]{15})-([0-7][0-9a-f]{15})\\.snap");
    private static final Pattern TEMP = Pattern.compile("snap/[0-9a-f]{8}-[0-9a-f]{16}-[0-9a-f]{16}\\.tmp");
    private static final Pattern PART =
            Pattern.compile("snap/([0-9a-f]{8})-[0-9a-f]{16}-[0-9a-f]{16}-([0-7][0-9a-f]{15})-([0-9a-f]{8})\\.part");

    private final LogDevice device;
    private final UUID clusterId;
    private final int chunkBytes;
    private final HeldSnapshots snapshots = new HeldSnapshots(this::delete);
    /** The file name of each group's unfinished download. */
    private final Map<Integer, String> parts = new ConcurrentHashMap<>();

    private volatile int compression;

    private SnapshotFiles(LogDevice device, UUID clusterId, int chunkBytes) {
        this.device = device;
        this.clusterId = clusterId;
        this.chunkBytes = chunkBytes;
    }

    /** Opens the snapshots in a data directory, and deletes leftover temporary files. */
    static SnapshotFiles open(LogDevice device, UUID clusterId, int chunkBytes) {
        if (chunkBytes < 1 || chunkBytes > CHUNK_BYTES_MAX) {
            throw new IllegalArgumentException("chunks of " + chunkBytes + " bytes");
        }
        SnapshotFiles store = new SnapshotFiles(device, clusterId, chunkBytes);
        try {
            List<String> names = device.list(DIRECTORY);
            for (String name : names) {
                store.find(DIRECTORY + "/" + name);
            }
            names.stream()
                    .filter(name -> name.endsWith(BAD))
                    .forEach(name -> store.verifyMarked(DIRECTORY + "/" + name));
            if (!names.isEmpty() || device.exists(DIRECTORY)) {
                // Otherwise a power loss could undo a creation or deletion that this run has already seen.
                device.forceDirectory(DIRECTORY);
            }
            return store;
        } catch (UncheckedIOException e) {
            throw new LogFailedException(DIRECTORY, 0, "cannot clean up the snapshot directory", e);
        }
    }

    private void find(String name) {
        Matcher snapshot = SNAPSHOT.matcher(name);
        Matcher part = PART.matcher(name);
        if (snapshot.matches()) {
            int group = Integer.parseUnsignedInt(snapshot.group(1), 16);
            EntryId last = new EntryId(Long.parseLong(snapshot.group(2), 16), Long.parseLong(snapshot.group(3), 16));
            snapshots.add(new HeldSnapshots.Held(name, group, last));
            checkHeader(snapshots.lend(group, last).orElseThrow());
        } else if (part.matches()) {
            String other = parts.put(Integer.parseUnsignedInt(part.group(1), 16), name);
            if (other != null) {
                device.delete(other);
            }
        } else if (TEMP.matcher(name).matches()) {
            device.delete(name);
        }
    }

    private void checkHeader(HeldSnapshots.Held held) {
        try (SnapshotReader reader = open(held)) {
            held.intact(reader.snapshot());
        } catch (SnapshotDamagedException e) {
            held.damaged(e);
        } catch (UncheckedIOException e) {
            throw new LogFailedException(held.name(), 0, "cannot read the snapshot", e);
        }
    }

    /**
     * Rereads the snapshots of a group for which an earlier run left a {@code .bad} marker file. Deletes the marker if
     * they are intact, because the earlier read error may have been transient.
     */
    private void verifyMarked(String marker) {
        String name = marker.substring(0, marker.length() - BAD.length());
        Matcher snapshot = SNAPSHOT.matcher(name);
        try {
            if (snapshot.matches()
                    && check(Integer.parseUnsignedInt(snapshot.group(1), 16)).isEmpty()) {
                device.delete(marker);
            }
        } catch (UncheckedIOException e) {
            throw new LogFailedException(
                    marker, 0, "cannot check the snapshots of the group that this file marks as damaged", e);
        }
    }

    /**
     * Creates a {@code .bad} marker file for a damaged snapshot, which makes the next start verify all of its content.
     * Without the marker, a start checks only the header and trailer and could miss the damage.
     */
    private void markDamaged(String name) {
        try {
            if (!device.exists(name + BAD)) {
                device.create(name + BAD, 0).close();
                device.forceDirectory(DIRECTORY);
            }
        } catch (UnsupportedOperationException untouched) {
            // The directory is open for reading only.
        } catch (UncheckedIOException e) {
            LOG.log(Level.WARNING, NodeCodes.LOG_DAMAGED + " " + name + " is damaged, and cannot be marked as such", e);
        }
    }

    private static String nameOf(int group, EntryId last) {
        return String.format("%s/%08x-%016x-%016x", DIRECTORY, group, last.index(), last.term());
    }

    @Override
    public boolean compress(int level) {
        compression = level;
        return true;
    }

    LogDevice device() {
        return device;
    }

    int compression() {
        return compression;
    }

    @Override
    public List<SnapshotMark> marks(int group) {
        return snapshots.marks(group);
    }

    @Override
    public Optional<SnapshotDamagedException> damage(int group) {
        return snapshots.damage(group);
    }

    @Override
    public Set<Integer> groups() {
        return snapshots.groups();
    }

    @Override
    public List<SnapshotDamagedException> check(int group) {
        return snapshots.check(this, group);
    }

    @Override
    public SnapshotWriter write(int group, SnapshotMark mark) {
        return create(nameOf(group, mark.last()) + ".tmp", group, mark, null);
    }

    @Override
    public SnapshotWriter receive(int group, SnapshotMark mark, SnapshotContent expected) {
        String name =
                String.format("%s-%016x-%08x.part", nameOf(group, mark.last()), expected.bytes(), expected.checksum());
        String left = parts.get(group);
        if (left != null) {
            discard(left);
        }
        long room = device.room(DIRECTORY);
        if (room < expected.bytes()) {
            // Refuse before writing, because a full disk would stop the log too.
            String text = name + ": not enough space, the snapshot needs " + expected.bytes() + " bytes and " + room
                    + " are left";
            throw new NoSpaceException(text, new IOException("no space left"));
        }
        SnapshotWriter writer = create(name, group, mark, expected);
        parts.put(group, name);
        return writer;
    }

    private SnapshotWriter create(String name, int group, SnapshotMark mark, @Nullable SnapshotContent expected) {
        // A download is not compressed, because it resumes at a fixed offset.
        SnapshotHeader header =
                new SnapshotHeader(clusterId, group, mark, chunkBytes, expected == null && compression > 0);
        SnapshotFileWriter writer = new SnapshotFileWriter(this, name, device.create(name, 0), header, expected);
        try {
            writer.begin();
            return writer;
        } catch (UncheckedIOException e) {
            writer.abort();
            throw e;
        }
    }

    @Override
    public Optional<SnapshotWriter> resume(int group, SnapshotMark mark) {
        String name = parts.get(group);
        Matcher matcher = PART.matcher(name == null ? "" : name);
        if (name == null || !matcher.matches() || !name.startsWith(nameOf(group, mark.last()) + "-")) {
            return Optional.empty();
        }
        SnapshotContent expected = new SnapshotContent(
                Long.parseLong(matcher.group(2), 16), Integer.parseUnsignedInt(matcher.group(3), 16));
        SnapshotHeader header = new SnapshotHeader(clusterId, group, mark, chunkBytes, false);
        SnapshotFileWriter writer = new SnapshotFileWriter(this, name, device.open(name), header, expected);
        boolean continues = false;
        try {
            continues = writer.resume();
        } finally {
            if (!continues) {
                writer.abort();
            }
        }
        return continues ? Optional.of(writer) : Optional.empty();
    }

    @Override
    public Optional<SnapshotReader> read(int group, EntryId last) {
        HeldSnapshots.Held found = snapshots.lend(group, last).orElse(null);
        if (found == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(open(found));
        } catch (SnapshotDamagedException e) {
            found.damaged(e);
            throw e;
        }
    }

    /** Opens a reader for a snapshot that the caller has pinned against deletion. Releases the pin if opening fails. */
    private SnapshotReader open(HeldSnapshots.Held held) {
        LogDevice.File file = null;
        try {
            file = device.open(held.name());
            return new SnapshotFileReader(snapshots, held, file, headerOf(held, file), () -> markDamaged(held.name()));
        } catch (RuntimeException e) {
            if (file != null) {
                file.close();
            }
            snapshots.release(held);
            throw e;
        }
    }

    /**
     * Reads a snapshot file's header. Throws unless it names this cluster, and the same group and last entry as the
     * file name.
     */
    private SnapshotHeader headerOf(HeldSnapshots.Held held, LogDevice.File file) {
        SnapshotHeader header = SnapshotHeader.read(file, held.name());
        if (!header.clusterId().equals(clusterId)) {
            throw new LogFailedException(
                    held.name(),
                    0,
                    "snapshot of cluster " + header.clusterId() + ", this node belongs to " + clusterId
                            + ": move the file away",
                    null);
        }
        if (header.group() != held.group() || !header.mark().last().equals(held.last())) {
            throw new SnapshotDamagedException(
                    held.name(),
                    0,
                    "holds the snapshot of group " + header.group() + " at "
                            + header.mark().last());
        }
        return header;
    }

    /**
     * Makes a completed temporary file the group's current snapshot by renaming it durably. The group's other snapshots
     * are deleted once they have no readers.
     */
    void publish(String temporary, SnapshotHeader header) {
        EntryId last = header.mark().last();
        HeldSnapshots.Held fresh = new HeldSnapshots.Held(nameOf(header.group(), last) + ".snap", header.group(), last)
                .intact(header.mark());
        snapshots.publish(fresh, () -> {
            device.rename(temporary, fresh.name());
            device.forceDirectory(DIRECTORY);
            String part = parts.get(header.group());
            if (part != null && part.compareTo(fresh.name()) < 0) {
                parts.remove(header.group(), part);
                if (!part.equals(temporary)) {
                    delete(part); // This is a partial download of an older snapshot.
                }
            }
        });
    }

    @Override
    public void forget(int group) {
        String part = parts.get(group);
        if (part != null) {
            discard(part);
        }
        boolean had = !marks(group).isEmpty();
        snapshots.forget(group);
        if (had) {
            // A snapshot that came back after a power loss would be taken for one of the group's successor.
            device.forceDirectory(DIRECTORY);
        }
    }

    /**
     * Deletes an obsolete snapshot file and returns whether that succeeded. A failure is only logged, because it does
     * not affect the current snapshot.
     */
    private boolean delete(String name) {
        try {
            device.delete(name);
            if (device.exists(name + BAD)) {
                device.delete(name + BAD);
            }
            return true;
        } catch (UncheckedIOException e) {
            String text =
                    NodeCodes.LOG_FAILED + " cannot delete an old snapshot, will retry at the next snapshot or start: ";
            LOG.log(Level.WARNING, text + e.getMessage());
            return false;
        }
    }

    /**
     * Deletes an unfinished snapshot file, if it exists, and fsyncs the directory. Without the fsync, a power loss
     * could bring the file back in place of a newer one with the same name.
     */
    void discard(String temporary) {
        parts.values().remove(temporary);
        if (device.exists(temporary)) {
            device.delete(temporary);
            device.forceDirectory(DIRECTORY);
        }
    }

    @Override
    public void close() {
        // no file is open but those of writers and readers
    }
}
