package io.muster.snapshot;

import io.muster.log.LogDevice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads a snapshot from a file. */
final class SnapshotFileReader extends SnapshotReader {
    private final HeldSnapshots snapshots;
    private final HeldSnapshots.Held held;
    private final LogDevice.File file;
    private final SnapshotHeader header;
    private final Runnable onDamage;

    /**
     * The file offset of each compressed chunk located so far, by chunk number. Compressed chunks vary in size, so
     * their offsets cannot be computed.
     */
    private final List<Long> offsets = new ArrayList<>();

    /**
     * Creates a reader of an open snapshot file, which the caller has protected from deletion. {@link #close} closes
     * the file and ends that protection.
     *
     * @param onDamage run when the file is found to be damaged, to record that for the node's next start
     */
    SnapshotFileReader(
            HeldSnapshots snapshots,
            HeldSnapshots.Held held,
            LogDevice.File file,
            SnapshotHeader header,
            Runnable onDamage) {
        super(header.mark(), header.content(file, held.name()), header.seal(), header.chunkBytes());
        this.snapshots = snapshots;
        this.held = held;
        this.file = file;
        this.header = header;
        this.onDamage = onDamage;
        offsets.add((long) header.bytes());
    }

    @Override
    protected void get(long number, ByteBuffer target) {
        if (!header.compressed()) {
            file.read(header.placeOf(number), target);
            return;
        }
        while (offsets.size() <= number + 1) {
            findNext();
        }
        long start = offsets.get((int) number) + Integer.BYTES;
        byte[] packed = new byte[(int) (offsets.get((int) number + 1) - start)];
        file.read(start, ByteBuffer.wrap(packed));
        if (!Deflate.expand(packed, target)) {
            throw damaged(number, "chunk " + number + " is damaged");
        }
    }

    private void findNext() {
        ByteBuffer prefix = ByteBuffer.allocate(Integer.BYTES);
        file.read(offsets.getLast(), prefix);
        int length = prefix.getInt(0);
        if (length <= 0 || length > Deflate.bound(SnapshotHeader.SUM + header.chunkBytes())) {
            int number = offsets.size() - 1;
            throw damaged(number, "the length of chunk " + number + " is damaged");
        }
        offsets.add(offsets.getLast() + Integer.BYTES + length);
    }

    @Override
    protected SnapshotDamagedException damaged(long number, String what) {
        long offset = header.compressed() ? offsets.get((int) number) : header.placeOf(number);
        SnapshotDamagedException damage = new SnapshotDamagedException(held.name(), offset, what);
        held.damaged(damage);
        onDamage.run();
        return damage;
    }

    @Override
    protected void end() {
        file.close();
        snapshots.release(held);
    }
}
