package io.muster.snapshot;

import io.muster.log.NoSpaceException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A stream that writes a snapshot, which takes effect on {@link #commit}. A writer buffers one chunk and is used by one
 * thread at a time. On an I/O error it throws {@link java.io.UncheckedIOException} and becomes unusable.
 *
 * <p>Closing without a commit discards a snapshot of this node's own state. A partial download is kept, and
 * {@link SnapshotStore#resume} continues it, even after a restart.
 *
 * <p>A subclass stores the chunks. It receives each with its checksum as a prefix and must return it unchanged.
 */
public abstract class SnapshotWriter extends OutputStream {
    private static final int FIRST_BYTES = 8 << 10;

    private final String name;
    private final int seal;
    private final int chunkBytes;
    private final @Nullable SnapshotContent expected;
    private final CRC32C checksum = new CRC32C();
    /** The buffer for the snapshot chunk being filled. Its first four bytes are reserved for the chunk's checksum. */
    private byte[] chunk;

    private int filled;
    private long chunks;
    private long length;
    /** Whether this writer is still usable; false after an I/O error, when the stored content is unknown. */
    private boolean usable = true;

    private boolean closed;
    private @Nullable UncheckedIOException refused;

    /**
     * Creates a writer for a snapshot that has no content yet.
     *
     * @param name the name of the snapshot in messages
     * @param seal a seed included in each checksum, so that a chunk of another snapshot is detected
     * @param chunkBytes the content size of every chunk except the last
     * @param expected the length and checksum announced by the node that sends the snapshot, or null if this node
     *     creates the snapshot itself
     */
    protected SnapshotWriter(String name, int seal, int chunkBytes, @Nullable SnapshotContent expected) {
        this.name = name;
        this.seal = seal;
        this.chunkBytes = chunkBytes;
        this.expected = expected;
        this.chunk = new byte[Math.min(SnapshotHeader.SUM + chunkBytes, FIRST_BYTES)];
    }

    /**
     * Stores a chunk, replacing any with the same number.
     *
     * @param number the chunk number, consecutive from 0
     * @param sealed the checksum and content; the buffer is reused after this call
     */
    protected abstract void put(long number, ByteBuffer sealed);

    /**
     * Reads a chunk stored by an earlier download.
     *
     * @param number the chunk number
     * @param target receives the checksum and the content; unchanged if there is no such chunk
     */
    protected abstract void get(long number, ByteBuffer target);

    /**
     * Publishes the chunks as a snapshot, atomically. It must be durable when this method returns.
     *
     * @param content the length and checksum of the content
     */
    protected abstract void publish(SnapshotContent content);

    /**
     * Abandons an unfinished snapshot. Called if {@link #publish} failed or was never called.
     *
     * @param keep true to keep the chunks for a later download, false to delete them
     */
    protected abstract void end(boolean keep);

    /** {@return the number of bytes of snapshot content written so far} */
    public final long length() {
        return length;
    }

    /**
     * {@return the length and checksum that the sender announced when the download started}
     *
     * @throws IllegalStateException if it is a snapshot of this node's own state
     */
    public final SnapshotContent expected() {
        if (expected == null) {
            throw new IllegalStateException(name + " is not sent by another node");
        }
        return expected;
    }

    /**
     * Verifies and keeps the next chunk that an interrupted download has stored. Call this method until it returns
     * false, and then write the remaining bytes.
     *
     * @return false if there is no further intact chunk
     */
    public final boolean recover() {
        checkOpen();
        if (length + chunkBytes > expected().bytes()) {
            return false;
        }
        reserve(chunkBytes);
        ByteBuffer sealed = ByteBuffer.wrap(chunk, 0, SnapshotHeader.SUM + chunkBytes);
        get(chunks, sealed);
        if (sealed.getInt(0) != SnapshotHeader.sum(seal, chunks, chunk, SnapshotHeader.SUM, chunkBytes)) {
            return false;
        }
        // Write it again, because the page cache may hold bytes that a failed fsync did not store.
        writeChunk(chunkBytes);
        length += chunkBytes;
        return true;
    }

    @Override
    public final void write(int value) {
        checkOpen();
        reserve(filled + 1);
        chunk[SnapshotHeader.SUM + filled] = (byte) value;
        added(1);
    }

    @Override
    public final void write(byte[] source, int offset, int count) {
        Objects.checkFromIndexSize(offset, count, source.length);
        checkOpen();
        int from = offset;
        int end = offset + count;
        while (from < end) {
            int bytes = Math.min(end - from, chunkBytes - filled);
            reserve(filled + bytes);
            System.arraycopy(source, from, chunk, SnapshotHeader.SUM + filled, bytes);
            from += bytes;
            added(bytes);
        }
    }

    private void added(int bytes) {
        length += bytes;
        filled += bytes;
        if (filled == chunkBytes) {
            filled = 0;
            writeChunk(chunkBytes);
        }
    }

    private void reserve(int bytes) {
        int wanted = SnapshotHeader.SUM + bytes;
        if (wanted > chunk.length) {
            int most = SnapshotHeader.SUM + chunkBytes;
            chunk = Arrays.copyOf(chunk, (int) Math.min(most, Math.max(wanted, 2L * chunk.length)));
        }
    }

    /** Writes {@code count} buffered bytes, preceded by their checksum, as the next chunk of the snapshot. */
    private void writeChunk(int count) {
        ByteBuffer sealed = ByteBuffer.wrap(chunk, 0, SnapshotHeader.SUM + count);
        sealed.putInt(0, SnapshotHeader.sum(seal, chunks, chunk, SnapshotHeader.SUM, count));
        checksum.update(chunk, SnapshotHeader.SUM, count);
        usable = false;
        onDisk(() -> put(chunks, sealed));
        chunks++;
        usable = true;
    }

    private void onDisk(Runnable action) {
        try {
            action.run();
        } catch (UncheckedIOException e) {
            refused = refused == null || refused instanceof NoSpaceException ? e : refused;
            throw e;
        }
    }

    /**
     * Returns the I/O error that occurred while this writer stored the snapshot. Exceptions from the application's save
     * code do not reliably identify a disk error, because that code may wrap the error or throw similar exceptions
     * itself.
     *
     * @return the error, or null if there was none; a {@link NoSpaceException} only if that was the only error
     */
    public final @Nullable UncheckedIOException refusal() {
        return refused;
    }

    private void checkOpen() {
        if (closed || !usable) {
            throw new IllegalStateException(name + (closed ? " was closed" : " cannot be written any more"));
        }
    }

    /**
     * Publishes the written bytes as a snapshot, which is durable under its name when this method returns. Older
     * snapshots are deleted.
     *
     * @throws SnapshotDamagedException if the received content differs from what was announced; it must be fetched
     *     again
     */
    public final void commit() {
        checkOpen();
        if (filled > 0) {
            writeChunk(filled);
        }
        usable = false;
        SnapshotContent content = new SnapshotContent(length, (int) checksum.getValue());
        if (expected != null && !expected.equals(content)) {
            close();
            throw new SnapshotDamagedException(
                    name, 0, "received " + content + ", but expected " + expected + "; it will be fetched again");
        }
        onDisk(() -> publish(content));
        closed = true;
    }

    /** Aborts the snapshot and deletes everything written, including resumable data. */
    public final void abort() {
        usable = false;
        close();
    }

    @Override
    public final void close() {
        if (!closed) {
            closed = true;
            onDisk(() -> end(expected != null && usable));
        }
    }
}
