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

    /** Makes this read buffer read from the given file, and discards the bytes buffered from the previous one. */
    void reset(LogDevice.File next) {
        file = next;
        filled = 0;
    }

    /**
     * Loads a range of the file, unless it is already buffered, and returns the index in {@link #buffer} at which it
     * starts. Returns -1 if the file is too short. The caller must limit {@code bytes}, because the buffer grows to
     * hold the range.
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

    /**
     * Returns the buffer that holds the loaded part of the file. Read it at the absolute indexes that {@link #find}
     * returns.
     */
    ByteBuffer buffer() {
        return buffer;
    }

    /** Returns a view of {@code bytes} bytes of the buffered file data, starting at the buffer index {@code at}. */
    ByteBuffer slice(int at, int bytes) {
        return buffer.slice(at, bytes);
    }
}
