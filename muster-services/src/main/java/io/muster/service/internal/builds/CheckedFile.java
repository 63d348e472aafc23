package io.muster.service.internal.builds;

import io.muster.MusterConfig;
import io.muster.log.AtomicFiles;
import io.muster.log.FileDevice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads and writes a small file that ends with the checksum of its content. */
final class CheckedFile {
    private CheckedFile() {}

    /** Returns a file in the data directory, or null if the node has no data on the file system. */
    static @Nullable Path locate(MusterConfig config, String name) {
        Path directory = config.storage().dataDirectory();
        return directory != null && Files.exists(directory.resolve("node.id")) ? directory.resolve(name) : null;
    }

    static byte[] read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        byte[] body = Arrays.copyOf(bytes, Math.max(0, bytes.length - Integer.BYTES));
        if (!Arrays.equals(bytes, withChecksum(body))) {
            throw new IOException("its checksum is wrong");
        }
        return body;
    }

    static void replace(Path file, byte[] body) {
        AtomicFiles.replace(
                new FileDevice(file.resolveSibling("")),
                String.valueOf(file.getFileName()),
                ByteBuffer.wrap(withChecksum(body)));
    }

    private static byte[] withChecksum(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return ByteBuffer.allocate(body.length + Integer.BYTES)
                .put(body)
                .putInt((int) crc.getValue())
                .array();
    }
}
