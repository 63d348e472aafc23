package io.muster.record;

import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * The binary format of a log record. It is the same on disk and on the wire, so one checksum protects an entry from the
 * leader's memory to every disk.
 *
 * <pre>
 * 0        4        8        12   13   14    16              24              32            length
 * +--------+--------+--------+----+----+-----+---------------+---------------+-------------+
 * | crc32c | length | group  |type|cdc |flags|     term      |     index     | payload ... |
 * +--------+--------+--------+----+----+-----+---------------+---------------+-------------+
 * </pre>
 *
 * <p>All numbers are big-endian. {@code crc32c} covers bytes 4 to length - 1, and {@code length} is that of the whole
 * record. Types below 0x40 are {@linkplain EntryKind entries}; types from 0x40 are local to one log. {@code cdc} and
 * {@code flags} are reserved and must be zero.
 */
public final class RecordFormat {
    /** The size in bytes of the header that precedes the payload of every log record. */
    public static final int HEADER = 32;
    /** The maximum payload size: 16 MiB. */
    public static final int PAYLOAD_MAX = 16 << 20;
    /**
     * The lowest type code of log records that are not replicated, such as a node's term and vote. Lower codes denote
     * replicated entries.
     */
    public static final int LOCAL_TYPES = 0x40;

    private RecordFormat() {}

    /**
     * {@return the size of an entry's record in bytes, including the header}
     *
     * @param entry the entry
     */
    public static int sizeOf(Entry entry) {
        return HEADER + entry.payload().size();
    }

    /**
     * Writes an entry at the position of a buffer and advances it.
     *
     * @param entry the entry
     * @param group its group
     * @param target big-endian buffer with {@link #sizeOf} bytes left
     */
    public static void put(Entry entry, int group, ByteBuffer target) {
        int start = target.position();
        header(
                target,
                group,
                entry.kind().code(),
                entry.term(),
                entry.index(),
                entry.payload().size());
        entry.payload().putInto(target);
        seal(target, start);
    }

    /**
     * Writes a record that is not a replicated log entry, such as a hard state or checkpoint, at the position of {@code
     * target} and advances that position.
     *
     * @param type its type, {@link #LOCAL_TYPES} or above
     * @param group its group
     * @param term meaning depends on the type
     * @param index meaning depends on the type
     * @param payload its bytes, from position to limit; consumed
     * @param target big-endian buffer with enough bytes left
     */
    public static void putLocal(int type, int group, long term, long index, ByteBuffer payload, ByteBuffer target) {
        int start = target.position();
        header(target, group, type, term, index, payload.remaining());
        target.put(payload);
        seal(target, start);
    }

    private static void header(ByteBuffer target, int group, int type, long term, long index, int payload) {
        target.putInt(0)
                .putInt(HEADER + payload)
                .putInt(group)
                .put((byte) type)
                .put((byte) 0)
                .putShort((short) 0);
        target.putLong(term).putLong(index);
    }

    private static void seal(ByteBuffer target, int start) {
        // The writer owns the buffer, so the range needs no slice.
        int end = target.position();
        int limit = target.limit();
        CRC32C crc = new CRC32C();
        crc.update(target.position(start + 4).limit(end));
        target.limit(limit).putInt(start, (int) crc.getValue());
    }

    /**
     * Checks for a complete, intact record at the buffer's position. Never reads outside the position and limit.
     *
     * @param source big-endian buffer
     * @return the length of the record, or 0 if there is none
     */
    public static int validLength(ByteBuffer source) {
        int start = source.position();
        if (source.remaining() < HEADER) {
            return 0;
        }
        int length = source.getInt(start + 4);
        if (length < HEADER || length > HEADER + PAYLOAD_MAX || length > source.remaining()) {
            return 0;
        }
        boolean intact = source.getInt(start) == crc(source, start + 4, length - 4)
                && source.get(start + 13) == 0
                && source.getShort(start + 14) == 0;
        return intact ? length : 0;
    }

    /**
     * {@return the type of the record at an offset}
     *
     * @param source a buffer with a valid record at that offset
     * @param at offset of the record
     */
    public static int type(ByteBuffer source, int at) {
        return source.get(at + 12) & 0xFF;
    }

    /**
     * {@return the group id of the record at an offset}
     *
     * @param source a buffer with a valid record at that offset
     * @param at offset of the record
     */
    public static int group(ByteBuffer source, int at) {
        return source.getInt(at + 8);
    }

    /**
     * {@return the term field of the record at an offset}
     *
     * @param source a buffer with a valid record at that offset
     * @param at offset of the record
     */
    public static long term(ByteBuffer source, int at) {
        return source.getLong(at + 16);
    }

    /**
     * {@return the index field of the record at an offset}
     *
     * @param source a buffer with a valid record at that offset
     * @param at offset of the record
     */
    public static long index(ByteBuffer source, int at) {
        return source.getLong(at + 24);
    }

    /**
     * {@return a copy of the payload of the record at an offset}
     *
     * @param source a buffer with a valid record at that offset
     * @param at offset of the record
     */
    public static Payload payload(ByteBuffer source, int at) {
        byte[] bytes = new byte[source.getInt(at + 4) - HEADER];
        source.get(at + HEADER, bytes);
        return Payload.wrap(bytes);
    }

    /**
     * Decodes the entry at an offset.
     *
     * @param source a buffer with a valid record of an entry at that offset
     * @param at offset of the record
     * @return the entry
     * @throws IllegalArgumentException if the type is unknown to this build, or index or term are not positive
     */
    public static Entry entry(ByteBuffer source, int at) {
        return new Entry(index(source, at), term(source, at), EntryKind.of(type(source, at)), payload(source, at));
    }

    /**
     * Computes the CRC32C of a range of a buffer, without changing its position.
     *
     * @param source any buffer
     * @param at first byte
     * @param length number of bytes
     * @return the checksum
     */
    public static int crc(ByteBuffer source, int at, int length) {
        CRC32C crc = new CRC32C();
        if (source.hasArray()) {
            Objects.checkFromIndexSize(at, length, source.limit());
            crc.update(source.array(), source.arrayOffset() + at, length);
        } else {
            crc.update(source.slice(at, length));
        }
        return (int) crc.getValue();
    }
}
