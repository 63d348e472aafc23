package io.muster.snapshot;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Compresses the chunks of snapshots and backups, each on its own. */
public final class Deflate {
    private Deflate() {}

    /** Returns an upper bound on the compressed size of a chunk of the given length. */
    public static int bound(int length) {
        return length + length / 4 + 128;
    }

    /** Compresses the remaining bytes of a buffer at a level from 1 to 9. */
    public static byte[] compress(ByteBuffer chunk, int level) {
        try (Deflater deflater = new Deflater(level)) {
            byte[] packed = new byte[bound(chunk.remaining())];
            deflater.setInput(chunk);
            deflater.finish();
            int length = deflater.deflate(packed);
            if (!deflater.finished()) {
                throw new IllegalStateException("a compressed chunk exceeds " + packed.length + " bytes");
            }
            return Arrays.copyOf(packed, length);
        }
    }

    /** Decompresses untrusted bytes into a buffer. Returns false if they are invalid or do not fill it exactly. */
    public static boolean expand(byte[] packed, ByteBuffer target) {
        try (Inflater inflater = new Inflater()) {
            inflater.setInput(packed);
            inflater.inflate(target);
            return !target.hasRemaining()
                    && inflater.inflate(new byte[1]) == 0
                    && inflater.finished()
                    && inflater.getRemaining() == 0;
        } catch (DataFormatException e) {
            return false;
        }
    }
}
