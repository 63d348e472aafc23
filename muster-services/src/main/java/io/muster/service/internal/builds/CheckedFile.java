package io.muster.service.internal.builds;

import io.muster.MusterConfig;
import io.muster.log.ChecksumLayout;
import io.muster.log.FileDevice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        byte[] body = ChecksumLayout.LAST.content(Files.readAllBytes(file));
        if (body == null) {
            throw new IOException("its checksum is wrong");
        }
        return body;
    }

    static void replace(Path file, byte[] body) {
        ChecksumLayout.LAST.replace(new FileDevice(file.resolveSibling("")), String.valueOf(file.getFileName()), body);
    }
}
