package io.muster.node.peer;

import io.muster.log.AtomicFiles;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.record.RecordFormat;
import io.muster.wire.ClusterTraits;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link NodeMetadata} of a data directory in the file {@code node.diary}.
 *
 * <p>Two slots of 8 KiB are written alternately, so one is always intact. An unreadable file is recreated. Peers then
 * treat the node as one that has lost its data, which is safe. Not thread-safe.
 *
 * <pre>
 * 0  8 magic "MUSTERDI"    16 8 number of the page    32 8 starts                       44 4 count
 * 8  4 crc32c of 12..8191  24 8 directory id          40 4 flags: 1 quarantined, 2 joins,
 *                                                                        4 witness, 8 has been ready,
 *                                                                        16 to 64 the cluster's traits
 * 12 4 version = 1         48 count times: key u64 | directory id u64 | starts u64 | incarnation u64
 *                          then count times, as far as there is room: hash of the services u32
 *                          7928 32 times: incarnation u64 of one of the last starts
 *                          8184 8 readmission version
 * </pre>
 */
public final class NodeMetadataFile {
    public static final String NAME = "node.diary";

    private static final String NEW = "node.diary.tmp";
    private static final int SLOT = 8 << 10;
    private static final long MAGIC = 0x4D55535445524449L;
    private static final int CRC_FROM = 12;
    private static final int HEAD = 48;
    private static final int READMISSION_VERSION = SLOT - 8;
    private static final int INCARNATIONS = READMISSION_VERSION - 8 * NodeMetadata.INCARNATIONS_MAX;
    private static final int QUARANTINED = 1;
    private static final int JOINS = 2;
    private static final int WITNESS = 4;
    private static final int HAS_BEEN_READY = 8;
    private static final int TRAITS_SHIFT = 4;

    private final @Nullable LogDevice device;
    private long version;
    private NodeMetadata metadata;

    private NodeMetadataFile(@Nullable LogDevice device, NodeMetadata metadata, long version) {
        this.device = device;
        this.metadata = metadata;
        this.version = version;
    }

    /**
     * Returns an instance that keeps the metadata in memory and writes no file, for a node that has no data directory.
     */
    public static NodeMetadataFile inMemory(NodeMetadata metadata) {
        return new NodeMetadataFile(null, metadata, 0);
    }

    /**
     * Opens the metadata file in the node's data directory. If the file is missing or unreadable, creates it with
     * {@code fresh} as its content.
     *
     * @throws LogFailedException if an I/O operation fails
     */
    public static NodeMetadataFile open(LogDevice device, NodeMetadata fresh) {
        try {
            NodeMetadataFile found = device.exists(NAME) ? read(device) : null;
            if (found != null && isWhole(device)) {
                found.confirm(device);
                return found;
            }

            NodeMetadata first = found == null ? fresh : found.metadata;
            AtomicFiles.replace(device, NAME, NEW, 2L * SLOT, file -> {
                file.write(0, encode(first, 2));
                file.write(SLOT, encode(first, 1));
            });
            return new NodeMetadataFile(device, first, 2);
        } catch (UncheckedIOException e) {
            throw new LogFailedException(NAME, 0, "cannot read or create the node metadata of this data directory", e);
        }
    }

    /** Returns whether the file is long enough for both copies of the metadata. A full disk can leave it truncated. */
    private static boolean isWhole(LogDevice device) {
        try (LogDevice.File file = device.open(NAME)) {
            return file.size() >= 2L * SLOT;
        }
    }

    /** Reads the metadata without changing the file. Returns empty if it is missing or unreadable. */
    public static Optional<NodeMetadata> peek(LogDevice device) {
        NodeMetadataFile found = device.exists(NAME) ? read(device) : null;
        return found == null ? Optional.empty() : Optional.of(found.metadata);
    }

    private static @Nullable NodeMetadataFile read(LogDevice device) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * SLOT);
        try (LogDevice.File file = device.open(NAME)) {
            file.read(0, bytes);
        }
        NodeMetadataFile best = null;
        for (int at = 0; at < 2 * SLOT; at += SLOT) {
            boolean whole = bytes.getLong(at) == MAGIC
                    && bytes.getInt(at + 8) == RecordFormat.crc(bytes, at + CRC_FROM, SLOT - CRC_FROM)
                    && bytes.getInt(at + CRC_FROM) == 1;
            if (whole && (best == null || bytes.getLong(at + 16) > best.version)) {
                best = new NodeMetadataFile(device, decode(bytes, at), bytes.getLong(at + 16));
            }
        }
        return best;
    }

    private static NodeMetadata decode(ByteBuffer bytes, int at) {
        Map<Long, NodeMetadata.PeerIdentity> met = new TreeMap<>();
        int count = Math.min(NodeMetadata.PEERS_MAX, bytes.getInt(at + 44));
        for (int entry = at + HEAD; entry < at + HEAD + 32 * count; entry += 32) {
            // The offset of the peer's hash of the services. Versions without this field write zeros there, which
            // resets it to unknown.
            int services = HEAD + 32 * count + (entry - at - HEAD) / 8;
            met.put(
                    bytes.getLong(entry),
                    new NodeMetadata.PeerIdentity(
                            bytes.getLong(entry + 8),
                            bytes.getLong(entry + 16),
                            bytes.getLong(entry + 24),
                            services < INCARNATIONS ? bytes.getInt(at + services) : 0));
        }
        // Versions that record no incarnations wrote zeros in their place, which gives an empty list.
        List<Long> incarnations = IntStream.range(0, NodeMetadata.INCARNATIONS_MAX)
                .mapToObj(start -> bytes.getLong(at + INCARNATIONS + 8 * start))
                .takeWhile(incarnation -> incarnation != 0)
                .toList();
        int flags = bytes.getInt(at + 40);
        return new NodeMetadata(
                bytes.getLong(at + 24),
                bytes.getLong(at + 32),
                (flags & QUARANTINED) != 0,
                (flags & JOINS) != 0,
                met,
                (flags & WITNESS) != 0,
                (flags & HAS_BEEN_READY) != 0,
                bytes.getLong(at + READMISSION_VERSION),
                incarnations,
                ClusterTraits.of(flags >> TRAITS_SHIFT));
    }

    private static ByteBuffer encode(NodeMetadata metadata, long version) {
        ByteBuffer slot = ByteBuffer.allocate(SLOT);
        slot.putLong(0, MAGIC).putInt(CRC_FROM, 1).putLong(16, version);
        slot.putLong(24, metadata.directoryId()).putLong(32, metadata.starts());
        slot.putInt(
                40,
                (metadata.quarantined() ? QUARANTINED : 0)
                        | (metadata.joins() ? JOINS : 0)
                        | (metadata.witness() ? WITNESS : 0)
                        | (metadata.traits().bits() << TRAITS_SHIFT)
                        | (metadata.hasBeenReady() ? HAS_BEEN_READY : 0));
        slot.putInt(44, metadata.peers().size()).putLong(READMISSION_VERSION, metadata.readmissionVersion());
        slot.position(HEAD);
        metadata.peers()
                .forEach((key, peer) -> slot.putLong(key)
                        .putLong(peer.directoryId())
                        .putLong(peer.starts())
                        .putLong(peer.incarnation()));
        metadata.peers().values().stream()
                .limit((INCARNATIONS - slot.position()) / Integer.BYTES)
                .forEach(peer -> slot.putInt(peer.services()));
        slot.position(INCARNATIONS);
        metadata.incarnations().forEach(slot::putLong);
        slot.putInt(8, RecordFormat.crc(slot, CRC_FROM, SLOT - CRC_FROM));
        return slot.clear();
    }

    public NodeMetadata metadata() {
        return metadata;
    }

    /** Returns whether the metadata is stored on disk. */
    boolean isPersistent() {
        return device != null;
    }

    /**
     * Replaces the stored node metadata with {@code next}, and syncs the file to disk before returning.
     *
     * @throws LogFailedException if an I/O operation fails
     */
    public void write(NodeMetadata next) {
        if (device != null) {
            long number = version + 1;
            try (LogDevice.File file = device.open(NAME)) {
                file.write((number & 1) * SLOT, encode(next, number));
                file.force();
            } catch (UncheckedIOException e) {
                throw new LogFailedException(NAME, (number & 1) * SLOT, "cannot write the node metadata", e);
            }
            version = number;
        }
        metadata = next;
    }

    /**
     * Writes the newest metadata to the file again and syncs the file, to ensure that the metadata just read is
     * durable.
     *
     * <p>If the previous process failed to sync the file, the metadata may exist only in the page cache. Linux marks
     * pages as clean after a failed fsync, so another fsync without a new write would store nothing.
     */
    private void confirm(LogDevice directory) {
        try (LogDevice.File file = directory.open(NAME)) {
            file.write((version & 1) * SLOT, encode(metadata, version));
            file.force();
        }
        directory.forceDirectory("");
    }
}
