package io.muster.mvstore;

import io.muster.log.FileDevice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * The last fsynced version of an MVStore, kept in a file next to it. MVStore silently opens a damaged file at an older
 * version, which only a record outside the store can reveal.
 *
 * <p>The file has two slots, at offsets 0 and 4096, each with a version (8 bytes) and its CRC32C (4 bytes). They are
 * written alternately, so a torn write leaves the previous version. Guarded by the lock of the store's user.
 */
final class ForcedVersion {
    static final String SUFFIX = ".forced";

    /**
     * The version of a store that has no readable record, such as one written before Muster kept a {@code .forced}
     * file.
     */
    static final long UNKNOWN = -1;

    private static final int SLOT_DISTANCE = 4096;
    private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES;

    private final FileChannel channel;
    private long version = UNKNOWN;
    private int nextSlot;

    private ForcedVersion(FileChannel channel) {
        this.channel = channel;
    }

    /** Returns the recorded version of a store, or {@link #UNKNOWN}. */
    static long read(Path store) throws IOException {
        if (Files.notExists(fileOf(store))) {
            return UNKNOWN;
        }
        try (FileChannel channel = FileChannel.open(fileOf(store), StandardOpenOption.READ)) {
            return Math.max(readSlot(channel, 0), readSlot(channel, 1));
        }
    }

    private static long readSlot(FileChannel channel, int slot) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, (long) slot * SLOT_DISTANCE + bytes.position()) < 0) {
                return UNKNOWN;
            }
        }
        return bytes.flip().equals(encode(bytes.getLong(0))) ? bytes.getLong(0) : UNKNOWN;
    }

    /** Opens or creates the file of a store, and records a version that is already durable in both slots. */
    static ForcedVersion open(Path directory, String name, long version) throws IOException {
        ForcedVersion forced = new ForcedVersion(FileChannel.open(
                fileOf(directory.resolve(name)),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE));
        try {
            // the older slot first, so that a torn write cannot lower the record
            forced.nextSlot = readSlot(forced.channel, 0) > readSlot(forced.channel, 1) ? 1 : 0;
            forced.write(version);
            forced.write(version);
            new FileDevice(directory).forceDirectory("");
            return forced;
        } catch (IOException | RuntimeException e) {
            forced.close();
            throw e;
        }
    }

    /** Durably records a version that has been fsynced in the store. */
    void advance(long next) throws IOException {
        if (next != version) {
            write(next);
        }
    }

    private void write(long next) throws IOException {
        ByteBuffer bytes = encode(next);
        while (bytes.hasRemaining()) {
            channel.write(bytes, (long) nextSlot * SLOT_DISTANCE + bytes.position());
        }
        channel.force(false);
        version = next;
        nextSlot ^= 1;
    }

    private static ByteBuffer encode(long version) {
        ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES).putLong(version);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, Long.BYTES);
        return bytes.putInt((int) checksum.getValue()).flip();
    }

    private static Path fileOf(Path store) {
        return store.resolveSibling(store.getFileName() + SUFFIX);
    }

    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            // every write was fsynced, so nothing is lost
            return;
        }
    }
}
