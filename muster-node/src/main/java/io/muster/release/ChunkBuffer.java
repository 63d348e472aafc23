package io.muster.release;

import io.muster.raft.Payload;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/** A stream that keeps its bytes in chunks of one size, so that a base needs no large array. */
public final class ChunkBuffer extends OutputStream {

    private final int chunkBytes;
    private final List<Payload> chunks = new ArrayList<>();
    private final ByteArrayOutputStream open = new ByteArrayOutputStream();

    /** Creates an empty buffer. */
    public ChunkBuffer(int chunkBytes) {
        this.chunkBytes = chunkBytes;
    }

    @Override
    public void write(int single) {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        for (int at = 0; at < length; ) {
            int count = Math.min(length - at, chunkBytes - open.size());
            open.write(bytes, offset + at, count);
            at += count;
            if (open.size() == chunkBytes) {
                endChunk();
            }
        }
    }

    private void endChunk() {
        chunks.add(Payload.wrap(open.toByteArray()));
        open.reset();
    }

    /** Ends the stream and returns its chunks. Only the last may be smaller than the others. */
    public List<Payload> finish() {
        if (open.size() > 0) {
            endChunk();
        }
        return chunks;
    }

    /** Returns a stream of the bytes of the chunks, and runs {@code onChunk} before it reads each. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes no iterator.
    public static InputStream read(List<Payload> chunks, Runnable onChunk) {
        Iterator<Payload> rest = chunks.iterator();
        return new SequenceInputStream(new Enumeration<>() {
            @Override
            public boolean hasMoreElements() {
                return rest.hasNext();
            }

            @Override
            public InputStream nextElement() {
                onChunk.run();
                return new ByteArrayInputStream(rest.next().toArray());
            }
        });
    }
}
