package io.muster.snapshot;

import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The header and layout of a snapshot file.
 *
 * <pre>
 * 0        64        H = 64 + membersBytes                                     size - 24      size
 * +--------+---------+-------------+-------------+--     --+-------------------+--------------+
 * | header | members | crc | chunk | crc | chunk |   ...   | crc | last chunk  | trailer      |
 * +--------+---------+-------------+-------------+--     --+-------------------+--------------+
 *
 * header                                                          trailer
 * 0   8  magic "MUSTRSNP"        36  4  chunkBytes                0   8  magic "MUSTREND"
 * 8   4  crc32c of bytes 12..63  40  8  index of the last entry   8   4  crc32c of the header's crc and bytes 12..23
 * 12  2  major = 1               48  8  term of the last entry    12  4  crc32c of the content, all chunks together
 * 14  2  minor = 0               56  4  membersBytes              16  8  bytes of the content
 * 16 16  clusterId               60  4  crc32c of the members
 * 32  4  group
 * </pre>
 *
 * <p>Every chunk except the last has {@code chunkBytes} bytes. A chunk's {@code crc} is the CRC32C of the header's crc,
 * the chunk number (8 bytes, from 0) and its content, so a misplaced chunk or one from another snapshot is detected
 * like a flipped bit.
 *
 * <p>A compressed file has major 2 and minor 1. Each {@code crc | chunk} is then one zlib stream behind its length (4).
 */
record SnapshotHeader(UUID clusterId, int group, SnapshotMark mark, int chunkBytes, boolean compressed) {
    /** The size in bytes of the checksum before each chunk. */
    static final int SUM = Integer.BYTES;
    /**
     * The size in bytes of the trailer, which ends a snapshot file and holds the length and checksum of the content.
     */
    static final int TRAILER = 24;

    private static final int FIXED = 64;
    private static final int CRC_FROM = 12;
    private static final long MAGIC = 0x4D55535452534E50L;
    private static final long END_MAGIC = 0x4D55535452454E44L;

    /** The format version of an uncompressed file, with the major version in the upper 16 bits. */
    private static final int PLAIN = 0x0001_0000;

    private static final int COMPRESSED = 0x0002_0001;

    /** Returns the size of the header with its member list, which is the offset of the first chunk. */
    int bytes() {
        return FIXED + mark.members().size();
    }

    /**
     * Returns the offset at which the chunk with the given number starts in an uncompressed snapshot file. Each chunk
     * starts with its checksum.
     */
    long placeOf(long chunk) {
        return bytes() + chunk * (SUM + chunkBytes);
    }

    /**
     * Returns the offset of the trailer in an uncompressed snapshot file with {@code contentBytes} bytes of content.
     */
    long trailerAt(long contentBytes) {
        return bytes() + contentBytes + (contentBytes + chunkBytes - 1) / chunkBytes * SUM;
    }

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(bytes());
        mark.members().putInto(bytes.position(FIXED));
        bytes.putLong(0, MAGIC).putInt(CRC_FROM, compressed ? COMPRESSED : PLAIN);
        bytes.putLong(16, clusterId.getMostSignificantBits()).putLong(24, clusterId.getLeastSignificantBits());
        bytes.putInt(32, group).putInt(36, chunkBytes);
        bytes.putLong(40, mark.last().index()).putLong(48, mark.last().term());
        bytes.putInt(56, mark.members().size());
        bytes.putInt(60, RecordFormat.crc(bytes, FIXED, mark.members().size()));
        return bytes.putInt(8, RecordFormat.crc(bytes, CRC_FROM, FIXED - CRC_FROM))
                .flip();
    }

    /**
     * Returns the checksum of this header. It is the seed for the checksums of the snapshot file's chunks and trailer.
     */
    int seal() {
        return encode().getInt(8);
    }

    /**
     * Reads and verifies the header at the start of a snapshot file.
     *
     * @throws SnapshotDamagedException if the header is missing or damaged
     * @throws LogFailedException if a newer version wrote it
     */
    static SnapshotHeader read(LogDevice.File file, String name) {
        ByteBuffer fixed = ByteBuffer.allocate(FIXED);
        boolean intact = file.read(0, fixed) == FIXED
                && fixed.getLong(0) == MAGIC
                && fixed.getInt(8) == RecordFormat.crc(fixed, CRC_FROM, FIXED - CRC_FROM);
        if (!intact) {
            throw new SnapshotDamagedException(name, 0, "the header is damaged");
        }
        int major = fixed.getShort(CRC_FROM);
        boolean compressed = fixed.getInt(CRC_FROM) == COMPRESSED;
        if (major != 1 && !compressed) {
            throw new LogFailedException(
                    name, 0, "snapshot of format " + major + ", this version reads 1 and 2.1: upgrade this node", null);
        }
        int chunkBytes = fixed.getInt(36);
        int membersBytes = fixed.getInt(56);
        EntryId last = new EntryId(Math.max(0, fixed.getLong(40)), Math.max(0, fixed.getLong(48)));
        // Check the sizes first, so that a damaged header cannot cause a large allocation.
        boolean plausible = chunkBytes > 0
                && chunkBytes <= SnapshotStore.CHUNK_BYTES_MAX
                && membersBytes >= 0
                && membersBytes <= file.size() - FIXED - TRAILER
                && last.index() > 0
                && last.term() > 0;
        if (!plausible) {
            throw new SnapshotDamagedException(name, 0, "the header is invalid for this version");
        }
        byte[] members = new byte[membersBytes];
        file.read(FIXED, ByteBuffer.wrap(members));
        if (fixed.getInt(60) != RecordFormat.crc(ByteBuffer.wrap(members), 0, membersBytes)) {
            throw new SnapshotDamagedException(name, FIXED, "the members are damaged");
        }
        UUID clusterId = new UUID(fixed.getLong(16), fixed.getLong(24));
        return new SnapshotHeader(
                clusterId, fixed.getInt(32), new SnapshotMark(last, Payload.wrap(members)), chunkBytes, compressed);
    }

    /**
     * Computes the checksum of a snapshot chunk. It covers the file header's checksum ({@code seal}), the chunk number
     * and the given range of bytes.
     */
    static int sum(int seal, long chunk, byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(12).putInt(seal).putLong(chunk).flip());
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    static ByteBuffer trailer(int seal, SnapshotContent content) {
        ByteBuffer bytes = ByteBuffer.allocate(TRAILER);
        bytes.putLong(0, END_MAGIC).putInt(12, content.checksum()).putLong(16, content.bytes());
        return bytes.putInt(8, trailerSum(seal, bytes));
    }

    /**
     * Computes the checksum of a snapshot file's trailer, seeded with {@code seal}, the checksum of the file's header.
     */
    static int trailerSum(int seal, ByteBuffer trailer) {
        return RecordFormat.crc(ByteBuffer.allocate(16).putInt(seal).put(trailer.slice(CRC_FROM, 12)), 0, 16);
    }

    /**
     * Returns the length and checksum of a snapshot's content, read from the trailer at the end of its file.
     *
     * @throws SnapshotDamagedException if the trailer is missing or damaged, or contradicts the size of the file
     */
    SnapshotContent content(LogDevice.File file, String name) {
        ByteBuffer trailer = ByteBuffer.allocate(TRAILER);
        long at = file.size() - TRAILER;
        boolean intact = at >= bytes()
                && file.read(at, trailer) == TRAILER
                && trailer.getLong(0) == END_MAGIC
                && trailer.getInt(8) == trailerSum(seal(), trailer);
        long bytes = trailer.getLong(16);
        // Empty content has no chunk, so no reader would notice a wrong checksum.
        boolean fits = bytes >= 0
                && (compressed ? bytes / chunkBytes <= at : bytes <= at && trailerAt(bytes) == at)
                && (bytes > 0 || trailer.getInt(12) == 0);
        if (!intact || !fits) {
            throw new SnapshotDamagedException(
                    name, Math.max(0, at), "the trailer is damaged, or the file is truncated");
        }
        return new SnapshotContent(bytes, trailer.getInt(12));
    }
}
