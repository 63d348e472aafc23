package io.muster.log;

import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The place of the CRC-32C in a small file that is read and written whole. The caller decides what damage means. */
public enum ChecksumLayout {
    /** The checksum precedes the content. */
    FIRST,

    /** The checksum follows the content. */
    LAST;

    /** Returns the bytes of a file with some content. */
    public ByteBuffer seal(byte[] content) {
        int checksum = RecordFormat.crc(ByteBuffer.wrap(content), 0, content.length);
        ByteBuffer file = ByteBuffer.allocate(content.length + Integer.BYTES);
        return (this == FIRST
                        ? file.putInt(checksum).put(content)
                        : file.put(content).putInt(checksum))
                .flip();
    }

    /** Returns the content of a file, or null if its checksum is missing or wrong. */
    public byte @Nullable [] content(byte[] file) {
        if (file.length < Integer.BYTES) {
            return null;
        }
        int start = this == FIRST ? Integer.BYTES : 0;
        byte[] content = Arrays.copyOfRange(file, start, start + file.length - Integer.BYTES);
        return seal(content).equals(ByteBuffer.wrap(file)) ? content : null;
    }

    /**
     * Returns the content of the first {@code bytesMax} bytes of a file, or null if their checksum is wrong. An empty
     * file has an empty content.
     *
     * @throws java.io.UncheckedIOException if the file is missing or cannot be read
     */
    public byte @Nullable [] read(LogDevice files, String name, int bytesMax) {
        try (LogDevice.File file = files.open(name)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(file.size(), Integer.BYTES, bytesMax));
            file.read(0, bytes);
            return content(bytes.array());
        }
    }

    /**
     * Replaces a file atomically, or creates it.
     *
     * @throws java.io.UncheckedIOException if the new content may not be durable
     */
    public void replace(LogDevice files, String name, byte[] content) {
        AtomicFiles.replace(files, name, seal(content));
    }
}
