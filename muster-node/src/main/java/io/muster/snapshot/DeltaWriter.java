package io.muster.snapshot;

import io.muster.raft.SnapshotMark;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A writer that stores a state as a {@linkplain SnapshotDeltas delta}. It stores a snapshot instead if the delta
 * exceeds a budget, or if the state has grown by more than a quarter.
 */
public final class DeltaWriter extends SnapshotWriter {
    private static final int CHUNK_BYTES = 64 << 10;

    private final SnapshotDeltas.Source source;
    private final SnapshotMark mark;
    private final long budget;
    private final Consumer<ByteBuffer> storeDelta;
    private final Supplier<SnapshotWriter> beginSnapshot;
    private final ByteBuffer state;

    private @Nullable SnapshotWriter snapshot;
    private int deltaBytes;

    DeltaWriter(
            SnapshotDeltas.Source source,
            SnapshotMark mark,
            long budget,
            Consumer<ByteBuffer> storeDelta,
            Supplier<SnapshotWriter> beginSnapshot) {
        super("the delta at " + mark.last(), 0, CHUNK_BYTES, null);
        this.source = source;
        this.mark = mark;
        this.budget = budget;
        this.storeDelta = storeDelta;
        this.beginSnapshot = beginSnapshot;
        this.state = ByteBuffer.allocate(source.content().length + source.content().length / 4);
    }

    /** Returns the size of the committed delta, or 0 if this writer has stored a snapshot. */
    public int deltaBytes() {
        return deltaBytes;
    }

    @Override
    protected void put(long number, ByteBuffer sealed) {
        int bytes = sealed.remaining() - SnapshotHeader.SUM;
        if (snapshot == null && bytes <= state.remaining()) {
            state.put(sealed.position(SnapshotHeader.SUM));
        } else {
            byte[] chunk = new byte[bytes];
            sealed.get(SnapshotHeader.SUM, chunk);
            snapshot().write(chunk, 0, bytes);
        }
    }

    /** Returns the writer of the snapshot, which has all bytes so far. */
    private SnapshotWriter snapshot() {
        if (snapshot == null) {
            snapshot = beginSnapshot.get();
            snapshot.write(state.array(), 0, state.position());
        }
        return snapshot;
    }

    @Override
    protected void get(long number, ByteBuffer target) {
        throw new UnsupportedOperationException("a delta is never downloaded");
    }

    @Override
    protected void publish(SnapshotContent content) {
        ByteBuffer delta = snapshot == null ? SnapshotDeltas.encode(source, mark, content, state.array()) : null;
        if (delta == null || delta.capacity() > Math.min(budget, content.bytes())) {
            snapshot().commit();
        } else {
            storeDelta.accept(delta);
            deltaBytes = delta.capacity();
        }
    }

    @Override
    protected void end(boolean keep) {
        if (snapshot != null) {
            snapshot.close();
        }
    }
}
