package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.RandomValues.Everything;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.fuzz.Allocation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests encoding to and decoding from streams. */
@Tag("slow")
class StreamTest {
    /** Returns a random number of bytes from each read. */
    private static final class Trickle extends InputStream {
        private final ByteArrayInputStream bytes;
        private final SplittableRandom random;

        Trickle(byte[] bytes, long seed) {
            this.bytes = new ByteArrayInputStream(bytes);
            this.random = new SplittableRandom(seed);
        }

        @Override
        public int read() {
            return bytes.read();
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            return bytes.read(into, offset, Math.min(length, 1 + random.nextInt(100)));
        }
    }

    @Test
    void valuesEncodeAndDecodeTheSameThroughAStreamAsThroughAByteArray() {
        TypeCodec<Everything> codec = Samples.codec(Everything.class);
        List<Everything> values = new ArrayList<>();
        ByteArrayOutputStream streamed = new ByteArrayOutputStream();
        Packer through = new Packer(streamed);
        Packer array = new Packer();
        for (int seed = 0; seed < 1000; seed++) {
            Everything value = new RandomValues(new SplittableRandom(seed)).everything();
            values.add(value);
            codec.write(through, value);
            codec.write(array, value);
        }
        through.flush();
        byte[] bytes = array.toByteArray();
        assertArrayEquals(bytes, streamed.toByteArray());
        assertTrue(bytes.length > 4 * Packer.STREAM_BUFFER, bytes.length + " bytes");
        Unpacker in = new Unpacker(new Trickle(bytes, 1));
        for (Everything value : values) {
            assertEquals(value, codec.read(in));
        }
        assertEquals(bytes.length, in.position());
        in.finish();
        Unpacker skipping = new Unpacker(new Trickle(bytes, 2));
        for (int i = 0; i < values.size(); i++) {
            skipping.skip();
        }
        skipping.finish();
    }

    @Test
    void valuesLargerThanTheBufferRoundTrip() {
        byte[] large = new byte[5 * Packer.STREAM_BUFFER + 1];
        Arrays.fill(large, (byte) 7);
        String text = "\u00e6".repeat(Packer.STREAM_BUFFER);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        out.integer(1);
        out.binary(large);
        out.string(text);
        out.flush();
        Unpacker in = new Unpacker(new Trickle(bytes.toByteArray(), 3));
        assertEquals(1, in.integer());
        assertArrayEquals(large, in.binary());
        assertEquals(text, in.string());
        in.finish();
    }

    @Test
    void aDeclaredLengthLongerThanTheStreamIsRejectedWithoutALargeAllocation() {
        for (int format : new int[] {0xc6, 0xdb, 0xdd, 0xdf}) {
            byte[] lie = {(byte) format, 0x03, (byte) 0xff, (byte) 0xff, (byte) 0xff, 1, 2, 3};
            Allocation.bounded(lie.length, () -> {
                Unpacker in = new Unpacker(new ByteArrayInputStream(lie));
                assertThrows(MalformedValueException.class, in::skip);
            });
            TypeCodec<int[]> numbers = Samples.codec(int[].class);
            Allocation.bounded(
                    lie.length,
                    () -> assertThrows(
                            MalformedValueException.class,
                            () -> numbers.read(new Unpacker(new ByteArrayInputStream(lie)))));
        }
    }

    @Test
    void aStreamErrorWhileEncodingOrDecodingIsThrownAsUncheckedIoException() {
        IOException planted = new IOException("planted");
        TypeCodec<List<String>> codec = new Samples.TypeOf<List<String>>() {}.codec();
        List<String> value = new ArrayList<>();
        for (int i = 0; i < Packer.STREAM_BUFFER; i++) {
            value.add("text");
        }
        Packer out = new Packer(new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw planted;
            }
        });
        assertSame(
                planted,
                assertThrows(UncheckedIOException.class, () -> codec.write(out, value))
                        .getCause());
        Unpacker in = new Unpacker(new InputStream() {
            @Override
            public int read() throws IOException {
                throw planted;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                throw planted;
            }
        });
        assertSame(
                planted,
                assertThrows(UncheckedIOException.class, () -> codec.read(in)).getCause());
    }
}
