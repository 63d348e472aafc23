package io.muster.snapshot;

import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a snapshot to a file. It fsyncs every few chunks, so that the log, which shares the disk, never waits behind
 * more than those.
 */
final class SnapshotFileWriter extends SnapshotWriter {
    private static final int CHUNKS_PER_FORCE = 2;

    private final SnapshotFiles store;
    private final String name;
    private final LogDevice.File file;
    private final SnapshotHeader header;

    /** The file offset of the next compressed chunk. */
    private long end;

    /**
     * Creates a writer that takes ownership of an open file.
     *
     * @param name its temporary name
     * @param expected the length and checksum of a downloaded snapshot, or null for a locally created one
     */
    SnapshotFileWriter(
            SnapshotFiles store,
            String name,
            LogDevice.File file,
            SnapshotHeader header,
            @Nullable SnapshotContent expected) {
        super(name, header.seal(), header.chunkBytes(), expected);
        this.store = store;
        this.name = name;
        this.file = file;
        this.header = header;
        this.end = header.bytes();
    }

    /** Writes the snapshot header at the start of the file. */
    void begin() {
        file.write(0, header.encode());
    }

    /**
     * Prepares to continue writing the file left by an interrupted download. Returns false if that file is not the
     * beginning of this snapshot.
     */
    boolean resume() {
        boolean continues = continues();
        if (continues) {
            // Like the chunks, the header may exist only in pages that a failed fsync has marked as clean.
            begin();
        }
        return continues;
    }

    private boolean continues() {
        try {
            long most = header.trailerAt(expected().bytes()) + SnapshotHeader.TRAILER;
            return file.size() <= most && SnapshotHeader.read(file, name).equals(header);
        } catch (SnapshotDamagedException | LogFailedException e) {
            return false;
        }
    }

    @Override
    protected void put(long number, ByteBuffer sealed) {
        if (header.compressed()) {
            byte[] packed = Deflate.compress(sealed, store.compression());
            file.write(end, ByteBuffer.allocate(Integer.BYTES).putInt(0, packed.length), ByteBuffer.wrap(packed));
            end += Integer.BYTES + packed.length;
        } else {
            file.write(header.placeOf(number), sealed);
        }
        if ((number + 1) % CHUNKS_PER_FORCE == 0) {
            file.force();
        }
    }

    @Override
    protected void get(long number, ByteBuffer target) {
        file.read(header.placeOf(number), target);
    }

    @Override
    protected void publish(SnapshotContent content) {
        long at = header.compressed() ? end : header.trailerAt(content.bytes());
        file.write(at, SnapshotHeader.trailer(header.seal(), content));
        file.force();
        file.close();
        store.publish(name, header);
    }

    @Override
    protected void end(boolean keep) {
        file.close();
        if (!keep) {
            store.discard(name);
        }
    }
}
