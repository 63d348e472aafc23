package io.muster.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * The send buffer of one connection. Frames are encoded directly into it, and all of them go to the socket in one
 * write. It grows for a slow peer, up to a limit that the caller enforces, and shrinks once the peer has kept up for a
 * while.
 */
final class SendBuffer {
    /**
     * The initial buffer size, enough for a handshake and a goodbye. This buffer is on the heap, so that
     * unauthenticated clients cannot use up direct memory.
     */
    private static final int INITIAL_BYTES = 6 << 10;
    /** The minimum size of the direct send buffer that is allocated when the initial buffer becomes too small. */
    private static final int STANDARD_BYTES = 64 << 10;
    /**
     * The largest send buffer size that is kept indefinitely. A larger buffer is replaced by a small one once its
     * capacity has not been needed for a while.
     */
    private static final int RETAINED_BYTES_MAX = 2 << 20;
    /**
     * The number of consecutive flushes of little data after which an enlarged send buffer is replaced by a small one.
     * The delay avoids frequent allocation of direct memory, which only a garbage collection frees.
     */
    private static final int SHRINK_AFTER_FLUSHES = 64;

    private static final int HEAP_WRITE_BYTES = 256 << 10;

    private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);
    /** The index of the first buffered byte that has not been written to the socket. */
    private int sent;

    private int smallFlushes;
    private boolean onHeap;

    int pending() {
        return buffer.position() - sent;
    }

    boolean isEmpty() {
        return pending() == 0;
    }

    /**
     * Returns whether a frame of {@code bytes} bytes can be added without the unsent bytes exceeding {@code bound}. An
     * empty buffer accepts a frame of any size, so that every frame can be sent.
     */
    boolean fits(int bytes, int bound) {
        return isEmpty() || bytes <= bound - pending();
    }

    /**
     * Returns the send buffer, after making room for {@code bytes} more bytes. The caller writes a frame at the
     * buffer's position.
     */
    ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            int needed = Math.addExact(pending(), bytes);
            if (needed <= buffer.capacity() && sent >= buffer.capacity() / 2) {
                buffer.flip().position(sent);
                buffer.compact();
            } else {
                int doubled = (int) Math.min(Integer.MAX_VALUE - 8, buffer.capacity() * 2L);
                ByteBuffer larger = allocate(Math.max(STANDARD_BYTES, Math.max(needed, doubled)));
                larger.put(buffer.flip().position(sent));
                buffer = larger;
            }
            sent = 0;
        }
        return buffer;
    }

    int capacity() {
        return buffer.capacity();
    }

    /** Writes as many pending bytes as the channel accepts in one call, and returns their number. */
    int writeTo(WritableByteChannel channel) throws IOException {
        int end = buffer.position();
        // The JDK copies all that remains of a heap buffer for each write.
        buffer.limit(onHeap ? Math.min(end, sent + HEAP_WRITE_BYTES) : end).position(sent);
        int written;
        try {
            written = channel.write(buffer);
        } finally {
            sent = buffer.position();
            buffer.limit(buffer.capacity()).position(end);
        }
        if (sent == end) {
            sent = 0;
            buffer.clear();
            smallFlushes = end > RETAINED_BYTES_MAX ? 0 : smallFlushes + 1;
            if (buffer.capacity() > RETAINED_BYTES_MAX && smallFlushes >= SHRINK_AFTER_FLUSHES) {
                buffer = allocate(STANDARD_BYTES);
            }
        }
        return written;
    }

    private ByteBuffer allocate(int bytes) {
        return onHeap ? ByteBuffer.allocate(bytes) : ByteBuffer.allocateDirect(bytes);
    }

    /** Makes later buffers heap buffers, which suit a connection that often grows and releases them. */
    void keepOnHeap() {
        onHeap = true;
    }

    /** Returns by how many bytes the buffer exceeds its first size. */
    int grownBytes() {
        return buffer.capacity() - INITIAL_BYTES;
    }

    /** Returns to the first size if nothing waits to be written. */
    void trim() {
        if (isEmpty() && grownBytes() > 0) {
            buffer = ByteBuffer.allocate(INITIAL_BYTES);
            sent = 0;
        }
    }
}
