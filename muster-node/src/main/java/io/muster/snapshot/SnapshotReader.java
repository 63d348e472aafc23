package io.muster.snapshot;

import io.muster.raft.SnapshotMark;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * A stream over the content of a snapshot. Each chunk is verified before any of its bytes is returned, so a caller that
 * reaches the end has read exactly what was written. The snapshot is not deleted until the reader is closed. A reader
 * buffers one chunk and is used by one thread at a time.
 *
 * <p>Reads throw {@link SnapshotDamagedException} on damage, which the store records, and
 * {@link java.io.UncheckedIOException} on an I/O error.
 */
public abstract class SnapshotReader extends InputStream {
    private final SnapshotMark mark;
    private final SnapshotContent content;
    private final int seal;
    private final int chunkBytes;
    /**
     * The current chunk, preceded by its checksum. It is allocated lazily, because startup reads only the header of
     * most snapshots.
     */
    private byte[] chunk = {};

    private long loaded = -1;
    /** The running checksum of the snapshot's content, over the chunks read consecutively from the start. */
    private final CRC32C checksum = new CRC32C();

    private long summed;
    private long position;
    private boolean closed;

    /**
     * Creates a reader positioned at the first byte of a snapshot's content.
     *
     * @param mark the last log entry that the snapshot covers, and the group's members at that entry
     * @param content the length and checksum of the content, as passed to {@link SnapshotWriter#publish}
     * @param seal the checksum seed that the writer used
     * @param chunkBytes the chunk size that the writer used
     */
    protected SnapshotReader(SnapshotMark mark, SnapshotContent content, int seal, int chunkBytes) {
        this.mark = mark;
        this.content = content;
        this.seal = seal;
        this.chunkBytes = chunkBytes;
    }

    /**
     * Reads a chunk stored by {@link SnapshotWriter#put}.
     *
     * @param number the chunk number
     * @param target receives the checksum and the content; unchanged if there is no such chunk
     */
    protected abstract void get(long number, ByteBuffer target);

    /**
     * Reports a damaged chunk. The store must record the damage, so that the snapshot is not read again.
     *
     * @param number the chunk number
     * @param what a description of the damage
     * @return the exception to throw
     */
    protected abstract SnapshotDamagedException damaged(long number, String what);

    /**
     * Tells the store that this reader no longer uses the snapshot, so the store may delete it if there is a newer one.
     * Called once, when the reader is closed.
     */
    protected abstract void end();

    /** {@return the last log entry that the snapshot covers, and the group's members at that entry} */
    public final SnapshotMark snapshot() {
        return mark;
    }

    /** {@return the length and checksum of the snapshot's content} */
    public final SnapshotContent content() {
        return content;
    }

    /**
     * Reads a range of the content. Later reads continue after it.
     *
     * @param offset first byte, not negative
     * @param length the number of bytes to read
     * @return the bytes; fewer at the end of the content, and none beyond it
     */
    public final byte[] piece(long offset, int length) {
        position = Math.min(offset, content.bytes());
        byte[] piece = new byte[(int) Math.min(length, content.bytes() - position)];
        int filled = 0;
        while (filled < piece.length) {
            filled += read(piece, filled, piece.length - filled);
        }
        return piece;
    }

    @Override
    public final int read() {
        return load() == 0 ? -1 : chunk[SnapshotHeader.SUM + (int) (position++ % chunkBytes)] & 0xFF;
    }

    @Override
    public final int read(byte[] target, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, target.length);
        int bytes = Math.min(length, load());
        if (bytes == 0) {
            return length == 0 ? 0 : -1;
        }
        System.arraycopy(chunk, SnapshotHeader.SUM + (int) (position % chunkBytes), target, offset, bytes);
        position += bytes;
        return bytes;
    }

    /**
     * Loads and verifies the chunk at the current position, and returns the number of its bytes that remain to be read.
     */
    private int load() {
        if (closed) {
            throw new IllegalStateException("the snapshot at " + mark.last() + " was closed");
        }
        if (position == content.bytes()) {
            return 0;
        }
        long wanted = position / chunkBytes;
        long start = wanted * chunkBytes;
        int length = (int) Math.min(chunkBytes, content.bytes() - start);
        if (wanted != loaded) {
            loaded = -1;
            if (chunk.length == 0) {
                chunk = new byte[SnapshotHeader.SUM + (int) Math.min(chunkBytes, content.bytes())];
            }
            ByteBuffer sealed = ByteBuffer.wrap(chunk, 0, SnapshotHeader.SUM + length);
            get(wanted, sealed);
            if (sealed.getInt(0) != SnapshotHeader.sum(seal, wanted, chunk, SnapshotHeader.SUM, length)) {
                throw damaged(wanted, "chunk " + wanted + " is damaged");
            }
            loaded = wanted;
            sumUp(wanted, length);
        }
        return (int) (start + length - position);
    }

    /**
     * Adds a chunk to the running checksum of the snapshot, and verifies that checksum after the last chunk. Ignores a
     * chunk that is read out of order.
     */
    private void sumUp(long number, int length) {
        if (number == summed) {
            checksum.update(chunk, SnapshotHeader.SUM, length);
            summed++;
            boolean all = number * chunkBytes + length == content.bytes();
            if (all && (int) checksum.getValue() != content.checksum()) {
                loaded = -1;
                throw damaged(number, "the chunks are intact, but do not belong to one snapshot");
            }
        }
    }

    @Override
    public final void close() {
        if (!closed) {
            closed = true;
            end();
        }
    }
}
