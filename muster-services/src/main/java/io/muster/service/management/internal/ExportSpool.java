package io.muster.service.management.internal;

import io.muster.release.ChunkBuffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the part of an export that is produced while the bean's writes are blocked, so that they never wait for the
 * HTTP client. The beginning is in memory, and the rest in a file of the data directory that only its owner can read. A
 * node without a data directory keeps all in memory.
 */
final class ExportSpool extends OutputStream {
    static final int MEMORY_BYTES = 4 << 20;

    private final ChunkBuffer memory = new ChunkBuffer(64 << 10);
    private final LongPredicate fits;
    private final BooleanSupplier late;
    private final @Nullable Path directory;
    private long size;
    private long room = MEMORY_BYTES;
    private volatile @Nullable FileChannel file;

    /** Creates a spool that refuses bytes once {@code late} is true, or {@code fits} finds no heap for them. */
    ExportSpool(@Nullable Path directory, LongPredicate fits, BooleanSupplier late) {
        this.fits = fits;
        this.directory = directory;
        this.late = late;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (late.getAsBoolean()) {
            throw new IOException("the timeout has passed");
        }
        size += length;
        if (size > room && directory == null && fits.test(length + MEMORY_BYTES)) {
            room = size + MEMORY_BYTES;
        } else if (size > room && directory != null && file == null) {
            // The log needs the same disk.
            room += Files.getFileStore(directory).getUsableSpace() / 2;
            file = FileChannel.open(
                    Files.createTempFile(directory, "export-", ".tmp"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        FileChannel rest = file;
        if (size > room) {
            throw new IOException(
                    "it needs more than " + (rest == null ? "the free heap" : "half of the free disk space"));
        }
        (rest == null ? memory : Channels.newOutputStream(rest)).write(bytes, offset, length);
    }

    /** Returns all that was written. */
    InputStream read() throws IOException {
        InputStream beginning = ChunkBuffer.read(memory.finish(), () -> {});
        FileChannel rest = file;
        return rest == null ? beginning : new SequenceInputStream(beginning, Channels.newInputStream(rest.position(0)));
    }

    /** Deletes the file. Any thread may call this. */
    @Override
    public void close() {
        try {
            FileChannel rest = file;
            if (rest != null) {
                rest.close();
            }
        } catch (IOException e) {
            // Nothing in the file is needed any more.
        }
    }
}
