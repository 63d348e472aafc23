package io.muster.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * The send buffer of one connection. Frames are encoded directly into it, and all of them go to the socket in one
 * write. It grows for a slow peer, up to a limit that the caller enforces, and shrinks once the peer has kept up for a
 * while.
 */
final class Outbox {
    /** The buffer size for a handshake and a goodbye. It is on the heap, because any client gets one. */
    private static final int FIRST = 6 << 10;
    /** Smallest buffer of a connection that has work. */
    private static final int USUAL = 64 << 10;
    /** A larger buffer is given back once it was not needed for a while. */
    private static final int KEEP = 2 << 20;
    /** The number of small flushes before a large buffer shrinks. Only a garbage collection frees direct memory. */
    private static final int PATIENCE = 64;

    private ByteBuffer buffer = ByteBuffer.allocate(FIRST);
    /** Bytes before this are written; bytes from here to the position of the buffer wait. */
    private int sent;

    private int spare;

    int pending() {
        return buffer.position() - sent;
    }

    boolean isEmpty() {
        return pending() == 0;
    }

    /** Returns whether a frame may be added. An empty outbox takes any size, so that every frame can be sent. */
    boolean fits(int bytes, int bound) {
        return isEmpty() || bytes <= bound - pending();
    }

    /** Returns a buffer with space for a frame, which the caller writes at the position. */
    ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            int needed = Math.addExact(pending(), bytes);
            if (needed <= buffer.capacity() && sent >= buffer.capacity() / 2) {
                buffer.flip().position(sent);
                buffer.compact();
            } else {
                int doubled = (int) Math.min(Integer.MAX_VALUE - 8, buffer.capacity() * 2L);
                ByteBuffer larger = ByteBuffer.allocateDirect(Math.max(USUAL, Math.max(needed, doubled)));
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

    /** One write of everything that waits, or of as much as the socket takes. */
    int writeTo(WritableByteChannel channel) throws IOException {
        int end = buffer.position();
        buffer.limit(end).position(sent);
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
            spare = end > KEEP ? 0 : spare + 1;
            if (buffer.capacity() > KEEP && spare >= PATIENCE) {
                buffer = ByteBuffer.allocateDirect(USUAL);
            }
        }
        return written;
    }
}
