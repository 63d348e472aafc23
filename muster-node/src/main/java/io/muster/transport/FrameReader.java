package io.muster.transport;

import io.muster.wire.FrameCodec;
import io.muster.wire.FrameKind;
import io.muster.wire.FrameLimits;
import io.muster.wire.HelloCodec;
import io.muster.wire.WireVersion;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits the byte stream of one connection into frames. A frame that fits in the connection's buffer is read in place.
 * A larger one gets its own buffer once its header is validated and the memory budget allows it.
 */
final class FrameReader {
    /**
     * The initial buffer size, enough for the magic bytes and one handshake frame. This buffer is on the heap, so that
     * unauthenticated clients cannot use up direct memory.
     */
    private static final int INITIAL_BYTES = WireVersion.MAGIC_BYTES + HelloCodec.FRAME_BYTES_MAX;
    /** The size in bytes of a connection's receive buffer after the handshake. */
    private static final int STANDARD_BYTES = 64 << 10;

    /** The result of checking the magic bytes, the fixed prefix with which every connection must start. */
    enum Magic {
        COMPLETE,
        INCOMPLETE,
        WRONG
    }

    private MemoryBudget memory;
    private boolean onHeap;
    /** The receive buffer. The unconsumed bytes lie between {@code start} and its position. */
    private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);
    /** A duplicate of {@code buffer} with an independent position and limit, used to return frames without copying. */
    private ByteBuffer view = buffer.duplicate();

    private int start;
    private @Nullable ByteBuffer large;
    private int granted;
    private boolean starved;

    FrameReader(MemoryBudget memory) {
        this.memory = memory;
    }

    /** Returns the buffer for the next socket read. It has free space unless a large frame is waiting for memory. */
    ByteBuffer space() {
        return buffer;
    }

    /**
     * Returns whether the next frame cannot be received because the shared budget for frame buffers is used up. While
     * this is true, the connection must not be read.
     */
    boolean starved() {
        return starved;
    }

    /** Returns the total length of the large frame that is being received, or 0 if there is none. */
    int filling() {
        return large == null ? 0 : large.capacity();
    }

    /** Checks the magic bytes at the start of the connection, and consumes them once they are complete and correct. */
    Magic magic() {
        int available = Math.min(buffer.position() - start, WireVersion.MAGIC_BYTES);
        for (int i = 0; i < available; i++) {
            if (buffer.get(start + i) != (byte) (WireVersion.MAGIC >>> (56 - 8 * i))) {
                return Magic.WRONG;
            }
        }
        if (available < WireVersion.MAGIC_BYTES) {
            return Magic.INCOMPLETE;
        }
        start += WireVersion.MAGIC_BYTES;
        return Magic.COMPLETE;
    }

    /** Replaces the small handshake buffer with the full-size receive buffer, keeping any unconsumed bytes. */
    void establish() {
        if (buffer.capacity() == STANDARD_BYTES) {
            return;
        }
        ByteBuffer larger = onHeap ? ByteBuffer.allocate(STANDARD_BYTES) : ByteBuffer.allocateDirect(STANDARD_BYTES);
        larger.put(buffer.flip().position(start));
        buffer = larger;
        view = buffer.duplicate();
        start = 0;
    }

    /**
     * Returns the next complete frame, or null if more bytes or memory are needed. The buffer is valid until the next
     * call.
     *
     * @throws io.muster.wire.FrameException if the frame is invalid or exceeds the limits
     */
    @Nullable
    ByteBuffer next(FrameLimits limits, int frameBytesMax) {
        release();
        if (large == null) {
            ByteBuffer small = small(limits, frameBytesMax);
            if (small != null) {
                return small;
            }
        }
        return large == null ? null : fill(large);
    }

    /**
     * Returns the next frame if it is complete in the receive buffer, and otherwise null. For a frame that is too large
     * for that buffer, tries to allocate a separate one.
     */
    private @Nullable ByteBuffer small(FrameLimits limits, int frameBytesMax) {
        int available = buffer.position() - start;
        if (available < Integer.BYTES) {
            return incomplete();
        }
        view.limit(buffer.position()).position(start);
        int total = FrameCodec.frameBytes(view, frameBytesMax);
        if (total > buffer.capacity() && buffer.capacity() < STANDARD_BYTES) {
            // Only tickets are this long before the handshake, and TLS has authenticated their sender. The buffer of a
            // client grows here too.
            establish();
            return incomplete();
        }
        if (total <= buffer.capacity()) {
            if (available < total) {
                return incomplete();
            }
            view.limit(start + total);
            start += total;
            return view;
        }
        if (available < FrameKind.HEADER_BYTES_MAX) {
            return incomplete();
        }
        FrameCodec.checkHeader(view, limits);
        starved = !memory.take(total);
        if (starved) {
            return null;
        }
        granted = total;
        large = ByteBuffer.allocate(total);
        return null;
    }

    private @Nullable ByteBuffer fill(ByteBuffer frame) {
        int bytes = Math.min(buffer.position() - start, frame.remaining());
        view.limit(start + bytes).position(start);
        frame.put(view);
        start += bytes;
        if (frame.hasRemaining()) {
            return incomplete();
        }
        large = null;
        return frame.flip();
    }

    /**
     * Compacts the receive buffer to make space for the rest of a partly received frame. Always returns null, which the
     * caller returns to mean that no complete frame is available.
     */
    private @Nullable ByteBuffer incomplete() {
        if (start > 0) {
            buffer.flip().position(start);
            buffer.compact();
            start = 0;
        }
        return null;
    }

    /**
     * Returns the memory that was reserved for a large frame to the shared budget, unless that frame is still arriving.
     */
    private void release() {
        if (granted > 0 && large == null) {
            memory.give(granted);
            granted = 0;
        }
    }

    /**
     * Discards any partly received large frame and returns its memory to the budget that all connections share. The
     * reader must not be used afterwards.
     */
    void close() {
        large = null;
        starved = false;
        release();
    }

    /** Takes the memory for large frames from the clients' budget, and keeps later buffers on the heap. */
    void useMemory(MemoryBudget ofClients) {
        // A frame before the handshake is never large, so nothing is owed to the first budget.
        memory = ofClients;
        onHeap = true;
    }

    /** Returns to the first size if no bytes wait to be parsed. */
    void trim() {
        if (buffer.capacity() > INITIAL_BYTES && buffer.position() == 0 && large == null) {
            buffer = ByteBuffer.allocate(INITIAL_BYTES);
            view = buffer.duplicate();
        }
    }
}
