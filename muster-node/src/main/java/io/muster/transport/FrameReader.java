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
    /** The buffer size for the magic and one handshake frame. It is on the heap, because any client gets one. */
    private static final int FIRST = WireVersion.MAGIC_BYTES + HelloCodec.FRAME_BYTES_MAX;
    /** Buffer of an established connection. */
    private static final int USUAL = 64 << 10;

    /** The result of checking the magic bytes. */
    enum Magic {
        COMPLETE,
        INCOMPLETE,
        WRONG
    }

    private final MemoryBudget memory;
    /** Bytes from {@code start} to its position are received and not yet consumed. */
    private ByteBuffer buffer = ByteBuffer.allocate(FIRST);
    /** Over the same bytes, with a position and limit of its own. */
    private ByteBuffer view = buffer.duplicate();

    private int start;
    private @Nullable ByteBuffer large;
    private int granted;
    private boolean starved;

    FrameReader(MemoryBudget memory) {
        this.memory = memory;
    }

    /** Returns the buffer for the next read. It has space unless this reader is starved. */
    ByteBuffer space() {
        return buffer;
    }

    /** Whether the next frame waits for memory, so that the connection must not be read. */
    boolean starved() {
        return starved;
    }

    /** Length of the large frame of which a part has arrived, 0 if there is none. */
    int filling() {
        return large == null ? 0 : large.capacity();
    }

    /** Looks at the first bytes of the connection and consumes them once all are there and right. */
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

    /** Switches to the buffer of an established connection, keeping the received bytes. */
    void establish() {
        if (buffer.capacity() == USUAL) {
            return;
        }
        ByteBuffer larger = ByteBuffer.allocateDirect(USUAL);
        larger.put(buffer.flip().position(start));
        buffer = larger;
        view = buffer.duplicate();
        start = 0;
    }

    /**
     * The next whole frame.
     *
     * @param limits the limits for its header
     * @param frameBytesMax longest frame that is allowed now
     * @return the frame between position and limit, valid until the next call; null if more bytes or memory are needed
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

    /** The next frame if it fits in the buffer of the connection; otherwise takes memory for it, or waits for more. */
    private @Nullable ByteBuffer small(FrameLimits limits, int frameBytesMax) {
        int available = buffer.position() - start;
        if (available < Integer.BYTES) {
            return incomplete();
        }
        view.limit(buffer.position()).position(start);
        int total = FrameCodec.frameBytes(view, frameBytesMax);
        if (total > buffer.capacity() && buffer.capacity() < USUAL) {
            // Only tickets are this long before the handshake, and TLS has authenticated their sender.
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

    /** Compacts the buffer for the rest of a frame. */
    private @Nullable ByteBuffer incomplete() {
        if (start > 0) {
            buffer.flip().position(start);
            buffer.compact();
            start = 0;
        }
        return null;
    }

    /** Releases the memory of the previous frame. */
    private void release() {
        if (granted > 0 && large == null) {
            memory.give(granted);
            granted = 0;
        }
    }

    /** Releases all memory. The reader must not be used afterwards. */
    void close() {
        large = null;
        starved = false;
        release();
    }
}
