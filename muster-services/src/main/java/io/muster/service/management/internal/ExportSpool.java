package io.muster.service.management.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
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
import org.jspecify.annotations.Nullable;

/**
 * Buffers the part of an export that is produced while the bean's writes are blocked, so that they never wait for the
 * HTTP client. The beginning is in memory, and the rest in a file of the data directory that only its owner can read. A
 * node without a data directory keeps all in memory.
 */
final class ExportSpool extends OutputStream {
    static final int MEMORY_BYTES = 4 << 20;

    private final ByteArrayOutputStream memory = new ByteArrayOutputStream();
    private final BooleanSupplier late;
    private final @Nullable Path directory;
    private long room = Runtime.getRuntime().maxMemory() / 8;
    private volatile @Nullable FileChannel file;

    /** Creates a spool that refuses bytes once {@code late} is true. */
    ExportSpool(@Nullable Path directory, BooleanSupplier late) {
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
        room -= length;
        if (room < 0) {
            throw new IOException(
                    "it needs more than " + (file == null ? "an eighth of the heap" : "half of the free disk space"));
        }
        if (directory == null || (file == null && memory.size() + length <= MEMORY_BYTES)) {
            memory.write(bytes, offset, length);
            return;
        }
        FileChannel rest = file;
        if (rest == null) {
            // The log needs the same disk.
            room = Files.getFileStore(directory).getUsableSpace() / 2 - length;
            rest = FileChannel.open(
                    Files.createTempFile(directory, "export-", ".tmp"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            file = rest;
        }
        Channels.newOutputStream(rest).write(bytes, offset, length);
    }

    /** Returns all that was written. */
    InputStream read() throws IOException {
        InputStream beginning = new ByteArrayInputStream(memory.toByteArray());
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
