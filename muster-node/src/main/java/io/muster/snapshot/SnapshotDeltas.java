package io.muster.snapshot;

import io.muster.codes.NodeCodes;
import io.muster.log.AtomicFiles;
import io.muster.log.LogDevice;
import io.muster.log.MemoryDevice;
import io.muster.log.NoSpaceException;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The files that hold a group's state as a delta: its differences from the newest snapshot. The next start turns a
 * delta into a snapshot.
 *
 * <p>A delta is never the only copy of a write, because the log is not compacted for it. A node can therefore discard
 * a delta that is damaged or outdated, and an earlier version can ignore it.
 *
 * <pre>
 * snap/GROUP.delta, one gzip stream:
 *   version u8 = 1
 *   of the snapshot:  index u64 | term u64 | crc32c of the content u32
 *   of the state:     index u64 | term u64 | membersBytes u32 | members | crc32c of the content u32 | its bytes u32
 *   the content, as {@link ByteDiff} encodes it
 * </pre>
 */
public final class SnapshotDeltas {
    private static final Logger LOG = System.getLogger(SnapshotDeltas.class.getPackageName());

    private static final String DIRECTORY = "snap";
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{8})\\.delta(\\.tmp)?");
    private static final int VERSION = 1;

    /** The size up to which a snapshot costs the disk little more than a delta. */
    private static final int SNAPSHOT_BYTES_MIN = 64 << 10;
    /** The largest snapshot that a delta refers to. The comparison holds the snapshot and the state in memory. */
    private static final int SNAPSHOT_BYTES_MAX = 4 << 20;
    /** The limit of each size that is read from a file. */
    private static final int READ_BYTES_MAX = 4 * SNAPSHOT_BYTES_MAX;

    /** The snapshot that a delta refers to. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
    record Source(EntryId last, int checksum, byte[] content) {}

    private final LogDevice files;
    private final SnapshotStore store;

    /**
     * Keeps the deltas beside the snapshot files. Any other store gets none, because it may encrypt or move the state.
     */
    public SnapshotDeltas(SnapshotStore store) {
        this.files = store instanceof SnapshotFiles standard ? standard.device() : new MemoryDevice();
        this.store = store;
    }

    private static String name(int group) {
        return "%s/%08x.delta".formatted(DIRECTORY, group);
    }

    /**
     * Starts to save a state, with a {@link DeltaWriter} if the group has a suitable snapshot.
     *
     * @param spent the bytes of all deltas since that snapshot. A snapshot is written once they would exceed its size.
     */
    public SnapshotWriter write(int group, SnapshotMark mark, long spent) {
        Source source;
        try {
            source = store instanceof SnapshotFiles ? source(group) : null;
        } catch (SnapshotDamagedException | UncheckedIOException e) {
            LOG.log(Level.WARNING, NodeCodes.LOG_DAMAGED + " an unreadable snapshot is replaced: " + e.getMessage());
            source = null;
        }
        return source == null
                ? store.write(group, mark)
                : new DeltaWriter(
                        source,
                        mark,
                        source.content.length - spent,
                        delta -> AtomicFiles.replace(files, name(group), delta),
                        () -> store.write(group, mark));
    }

    private @Nullable Source source(int group) {
        List<SnapshotMark> marks = store.marks(group);
        try (SnapshotReader reader = marks.isEmpty()
                ? null
                : store.read(group, marks.getFirst().last()).orElse(null)) {
            if (reader == null) {
                return null;
            }
            long bytes = reader.content().bytes();
            return bytes <= SNAPSHOT_BYTES_MIN || bytes > SNAPSHOT_BYTES_MAX
                    ? null
                    : new Source(reader.snapshot().last(), reader.content().checksum(), reader.piece(0, (int) bytes));
        }
    }

    /** Returns the file for the state that {@code content} describes, and with which {@code state} begins. */
    static ByteBuffer encode(Source source, SnapshotMark mark, SnapshotContent content, byte[] state) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(file))) {
            out.writeByte(VERSION);
            out.writeLong(source.last.index());
            out.writeLong(source.last.term());
            out.writeInt(source.checksum);
            out.writeLong(mark.last().index());
            out.writeLong(mark.last().term());
            out.writeInt(mark.members().size());
            out.write(mark.members().toArray());
            out.writeInt(content.checksum());
            out.writeInt((int) content.bytes());
            new ByteDiff(source.content).encode(state, (int) content.bytes(), out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(file.toByteArray());
    }

    /**
     * Turns each valid delta into a snapshot, and deletes all deltas. The node calls this method at its start.
     *
     * @param logged tells whether the log of a group has an entry
     */
    public void recover(BiPredicate<Integer, EntryId> logged) {
        for (String file : files.list(DIRECTORY)) {
            Matcher matcher = NAME.matcher(file);
            if (!matcher.matches()) {
                continue;
            }
            String name = DIRECTORY + "/" + file;
            try {
                if (matcher.group(2) == null) {
                    expand(Integer.parseUnsignedInt(matcher.group(1), 16), read(name), logged);
                }
            } catch (IOException | SnapshotDamagedException | NoSpaceException e) {
                LOG.log(
                        Level.WARNING,
                        NodeCodes.NO_SNAPSHOT + " cannot make a snapshot of " + name + " (" + e.getMessage()
                                + "): its writes are replayed from the log");
            }
            files.delete(name);
            // A discarded delta must not come back, because this process may reach another state from the log.
            files.forceDirectory(DIRECTORY);
        }
    }

    /** Reads a file to its end, so that its checksum is verified before any of it is used. */
    private DataInputStream read(String name) throws IOException {
        ByteBuffer packed;
        try (LogDevice.File file = files.open(name)) {
            packed = ByteBuffer.allocate((int) Math.min(file.size(), READ_BYTES_MAX));
            file.read(0, packed);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(packed.array()))) {
            byte[] content = in.readNBytes(READ_BYTES_MAX);
            if (in.read() >= 0) {
                throw new IOException("the file is too large");
            }
            return new DataInputStream(new ByteArrayInputStream(content));
        }
    }

    private void expand(int group, DataInputStream in, BiPredicate<Integer, EntryId> logged) throws IOException {
        if (in.readByte() != VERSION) {
            throw new IOException("a newer version has written the file");
        }
        EntryId from = new EntryId(in.readLong(), in.readLong());
        int fromChecksum = in.readInt();
        EntryId last = new EntryId(in.readLong(), in.readLong());
        Source source = source(group);
        // A repair or a later snapshot has replaced the state from which the delta was made.
        if (source == null || !source.last.equals(from) || source.checksum != fromChecksum) {
            return;
        }
        // The offline tools judge a directory without its deltas, so a delta must not add to what the log has.
        if (!logged.test(group, last)) {
            return;
        }
        Payload members = Payload.wrap(in.readNBytes(ByteDiff.readSize(in, READ_BYTES_MAX)));
        int checksum = in.readInt();
        byte[] state = ByteDiff.decode(source.content, ByteDiff.readSize(in, READ_BYTES_MAX), in);
        CRC32C found = new CRC32C();
        found.update(state);
        if ((int) found.getValue() != checksum) {
            throw new IOException("the state has a wrong checksum");
        }
        try (SnapshotWriter writer = store.write(group, new SnapshotMark(last, members))) {
            writer.write(state);
            writer.commit();
        }
    }

    /** Deletes the delta of a group durably, because its state must not return. */
    public void discard(int group) {
        if (files.exists(name(group))) {
            files.delete(name(group));
            files.forceDirectory(DIRECTORY);
        }
    }

    /** Deletes the delta of a group whose snapshot has been replaced or deleted. */
    public void forget(int group) {
        try {
            if (files.exists(name(group))) {
                files.delete(name(group));
            }
        } catch (UncheckedIOException e) {
            LOG.log(Level.DEBUG, "the next start deletes the file", e);
        }
    }

    /** Deletes a group's delta, and makes all deletions of snapshot files durable. */
    public void erase(int group) {
        discard(group);
        if (!files.list(DIRECTORY).isEmpty()) {
            files.forceDirectory(DIRECTORY);
        }
    }
}
