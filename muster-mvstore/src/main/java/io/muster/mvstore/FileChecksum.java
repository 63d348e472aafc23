package io.muster.mvstore;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Guards a whole file, while no process uses it, with a checksum at its end. */
final class FileChecksum {
    private FileChecksum() {}

    /** Appends the checksum. The file is not forced, because one that a power failure has torn fails the check. */
    static void append(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.writeInt(checksum(file, file.length()));
        }
    }

    /** Removes the checksum from an intact file, and empties any other. */
    static void removeOrClear(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            long length = file.length() - Integer.BYTES;
            file.setLength(length > 0 && checksum(file, length) == file.readInt() ? length : 0);
        }
    }

    private static int checksum(RandomAccessFile file, long length) throws IOException {
        CRC32C sum = new CRC32C();
        byte[] buffer = new byte[1 << 16];
        for (long left = length; left > 0; left -= buffer.length) {
            int count = (int) Math.min(left, buffer.length);
            file.readFully(buffer, 0, count);
            sum.update(buffer, 0, count);
        }
        return (int) sum.getValue();
    }
}
