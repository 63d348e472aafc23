package io.muster.apply.keys;

import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Immutable bytes that any thread may read, and may compress in place. */
final class Page {
    private final int length;

    /** The content, which is compressed if it has fewer than {@code length} bytes. */
    private volatile byte[] stored;

    private volatile boolean packed;

    Page(byte[] content) {
        this.length = content.length;
        this.stored = content;
    }

    static Deflater newDeflater() {
        return new Deflater(Deflater.BEST_SPEED, true);
    }

    int length() {
        return length;
    }

    int storedLength() {
        return stored.length;
    }

    /** Returns the content, which the caller must not modify. */
    byte[] content() {
        byte[] bytes = stored;
        if (bytes.length == length) {
            return bytes;
        }
        Inflater inflater = new Inflater(true);
        try {
            byte[] content = new byte[length];
            inflater.setInput(bytes);
            inflater.inflate(content);
            return content;
        } catch (DataFormatException e) {
            throw new IllegalStateException("a page of idempotency keys is damaged in memory", e);
        } finally {
            inflater.end();
        }
    }

    /** Compresses the content if that shortens it. Two threads that do so at once store equal bytes. */
    void compress(Deflater deflater) {
        byte[] content = stored;
        if (packed || content.length < length) {
            return;
        }
        deflater.reset();
        deflater.setInput(content);
        deflater.finish();
        byte[] buffer = new byte[length - 1];
        int size = deflater.deflate(buffer);
        if (deflater.finished()) {
            stored = Arrays.copyOf(buffer, size);
        }
        packed = true;
    }
}
