package io.muster.codec.state;

import io.muster.codec.StateFindings;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time capture of a state, which another thread can write while the state changes. For a large collection of
 * immutable elements it keeps only references and encodes them later; everything else is encoded immediately. Capturing
 * therefore visits each element once, and none of a {@link io.muster.LargeMap}.
 */
public final class Frozen implements StateWriter {

    /**
     * The maximum number of bytes that are encoded into memory to capture the state for a background snapshot. If more
     * are needed, the state is written directly to disk instead.
     */
    static final int BYTES_MAX = 8 << 20;

    private final List<Consumer<Packer>> parts = new ArrayList<>();
    private long bytes;
    /**
     * The field path of the value being captured. If the value is encoded later and that fails, the error message names
     * this path.
     */
    private String place = "";

    private Frozen() {}

    /**
     * Takes an in-memory snapshot of what {@code state} writes. Large collections of immutable elements are encoded
     * later, and everything else now. Returns null if the part encoded now exceeds 8 MiB.
     *
     * @throws NotEncodableException if a value cannot be encoded
     */
    public static @Nullable Frozen of(Consumer<Packer> state) {
        Frozen frozen = new Frozen();
        Packed packed = frozen.new Packed();
        Packer out = new Packer(packed, packed);
        out.readBack(true);
        try {
            state.accept(out);
            out.flush();
        } catch (RuntimeException e) {
            // Application code may have wrapped the exception that signals a full buffer.
            if (!frozen.full()) {
                throw e;
            }
        }
        if (frozen.full()) {
            StateFindings.addLarge(frozen.place);
            return null;
        }
        return frozen;
    }

    private boolean full() {
        return bytes > BYTES_MAX;
    }

    /**
     * Returns the number of bytes that were encoded while capturing the state. Large collections that will be encoded
     * later are not counted.
     */
    long bytes() {
        return bytes;
    }

    /**
     * Writes the captured state. It may be called once, from any thread.
     *
     * @throws NotEncodableException if a value cannot be encoded
     */
    @Override
    public void write(OutputStream to) {
        Packer out = new Packer(to);
        out.readBack(true);
        parts.forEach(part -> part.accept(out));
        out.flush();
    }

    /**
     * Keeps the bytes and the deferred parts of a capture in memory. It throws once the bytes exceed {@code BYTES_MAX}.
     */
    private final class Packed extends OutputStream implements Packer.Deferrals {
        @Override
        public void at(String where) {
            place = where;
        }

        @Override
        public void add(Consumer<Packer> content) {
            String where = place;
            parts.add(out -> {
                try {
                    content.accept(out);
                } catch (RuntimeException e) {
                    throw NotEncodableException.of(where, e);
                }
            });
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int count) throws IOException {
            bytes += count;
            if (full()) {
                throw new IOException("more than " + BYTES_MAX + " bytes");
            }
            byte[] packed = Arrays.copyOfRange(source, offset, offset + count);
            parts.add(out -> out.raw(packed));
        }
    }
}
