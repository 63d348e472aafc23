package io.muster.log;

import java.nio.ByteBuffer;

/** A growing read-ahead buffer over a file, used for all reads of segments. */
final class Window {
    private final int readAhead;
    private ByteBuffer buffer;
    private LogDevice.File file;
    private long start;
    private int filled;

    Window(LogDevice.File file, int readAhead) {
        this.readAhead = readAhead;
        this.buffer = ByteBuffer.allocateDirect(0); // The buffer starts small, because many logs are.
        this.file = file;
    }

    /** Switches to a file, and discards the buffered bytes. */
    void reset(LogDevice.File next) {
        file = next;
        filled = 0;
    }

    /**
     * Loads a range of the file and returns its index in {@link #buffer}, or -1 if the file is too short. The caller
     * must bound the length.
     */
    int find(long offset, int bytes) {
        if (offset < start || offset + bytes > start + filled) {
            load(offset, bytes);
        }
        return offset + bytes <= start + filled ? (int) (offset - start) : -1;
    }

    private void load(long offset, int bytes) {
        // The file size is the limit, so that a damaged header cannot cause a large allocation.
        int wanted = (int) Math.min(Math.max(bytes, readAhead), Math.max(0, file.size() - offset));
        if (wanted > buffer.capacity()) {
            buffer = ByteBuffer.allocateDirect(wanted);
        }
        buffer.clear().limit(wanted);
        start = offset;
        filled = 0; // Cleared first, in case the read throws.
        filled = file.read(offset, buffer);
        buffer.clear();
    }

    /** Returns the buffer, to be read at the absolute indexes that {@link #find} returns. */
    ByteBuffer buffer() {
        return buffer;
    }

    /** Returns a view of a range of the buffer. */
    ByteBuffer slice(int at, int bytes) {
        return buffer.slice(at, bytes);
    }
}
