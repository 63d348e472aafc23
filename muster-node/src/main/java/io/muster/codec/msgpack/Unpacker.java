package io.muster.codec.msgpack;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads untrusted MessagePack values from an array or a stream.
 *
 * <p>Lengths and element counts are checked against the remaining bytes before anything is allocated; each element
 * takes at least one byte. The size of a stream is unknown, so buffers grow only as bytes arrive. Depth is counted as
 * in {@link Packer}, so everything that can be written can be read.
 *
 * <p>An instance is confined to one thread and reads one value.
 */
public final class Unpacker {
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final @Nullable InputStream source;
    private byte[] bytes;
    /**
     * The amount to add to an index into {@code bytes} to get the position in the input. It is negative if the input
     * starts at a nonzero offset of the array.
     */
    private long origin;

    private int end;
    /** The index of the next unread byte in {@code bytes}; at most {@code end}. */
    private int at;
    /** The current nesting depth of the arrays and maps being read, from 0 to {@link Packer#STATE_DEPTH_MAX}. */
    private int depth;

    private boolean exact;
    private boolean watchesOrder;
    private boolean reordered;
    private boolean shrunk;
    private boolean watchesSizes;
    private @Nullable Object attachment;
    private @Nullable Object extensions;
    private @Nullable Object handedOver;
    // While a value is copied: its bytes that have left the buffer, and where the others begin.
    private @Nullable ByteArrayOutputStream copied;
    private int copyFrom;

    /** Creates an unpacker that reads a whole array without copying it. */
    public Unpacker(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /** Creates an unpacker that reads a range of an array without copying it. */
    public Unpacker(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        this.source = null;
        this.bytes = bytes;
        this.origin = -offset;
        this.at = offset;
        this.end = offset + length;
    }

    /**
     * Creates an unpacker that reads a stream through a buffer. I/O errors are thrown as {@link
     * java.io.UncheckedIOException}.
     */
    public Unpacker(InputStream source) {
        this.source = source;
        this.bytes = new byte[Packer.STREAM_BUFFER];
    }

    /**
     * Returns whether the bytes are exactly one MessagePack value. If not, no version of the codec can have written
     * them.
     */
    public static boolean wellFormed(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        try {
            in.skip();
        } catch (MalformedValueException e) {
            return false;
        }
        return in.remaining() == 0;
    }

    /** Returns the number of bytes read so far. */
    public long position() {
        return origin + at;
    }

    /** Returns the number of unread bytes; for a stream, only the buffered ones. */
    public int remaining() {
        return end - at;
    }

    /** Makes this unpacker accept collections that are tagged with their concrete class, as in snapshots. */
    public void beExact() {
        exact = true;
    }

    /** Enables the check that decoded sorted collections keep the encoded element order; see {@link #reordered()}. */
    public void watchOrder() {
        watchesOrder = true;
    }

    /** Returns whether {@link #watchOrder} has been called. */
    public boolean watchesOrder() {
        return watchesOrder;
    }

    /** Records that a decoded sorted collection has another order than the encoded one. */
    public void noteReordered() {
        reordered = true;
    }

    /** Returns whether a decoded sorted collection has another order than the encoded one. */
    public boolean reordered() {
        return reordered;
    }

    /** Makes decoding also count the elements that constructors remove, as it always does for a snapshot. */
    public void watchSizes() {
        watchesSizes = true;
    }

    /** Returns whether {@link #watchSizes} was called. */
    public boolean watchesSizes() {
        return watchesSizes;
    }

    /** Records a loss if a decoded container holds fewer elements than were stored. */
    public void noteSize(long stored, long held) {
        shrunk |= held < stored;
    }

    /**
     * Returns how many keys of a set or map that was just read must be kept. In a value of a service, keys with equal
     * bytes count once: the writer has stored one key twice, after changing it inside its container.
     */
    public int distinctKeys(long start, int count, boolean withValues) {
        if (!watchesSizes || source != null) {
            return count;
        }
        int from = (int) (start - origin);
        Unpacker again = new Unpacker(bytes, from, at - from);
        Set<ByteBuffer> keys = new HashSet<>();
        for (int i = 0; i < count; i++) {
            int key = again.at;
            again.skip();
            keys.add(ByteBuffer.wrap(bytes, key, again.at - key));
            if (withValues) {
                again.skip();
            }
        }
        return keys.size();
    }

    /** Returns whether a container has lost elements since the last call. */
    public boolean takeShrunk() {
        boolean found = shrunk;
        shrunk = false;
        return found;
    }

    /** Returns whether collections may be tagged with their concrete class. */
    public boolean exact() {
        return exact;
    }

    /** Sets an object of a higher layer that accompanies the value. This class does not use it. */
    public void attach(Object object) {
        attachment = object;
    }

    /** Returns the object that {@link #attach} has set. */
    public @Nullable Object attachment() {
        return attachment;
    }

    /** Sets or removes the extensions of the encoding that the current value may use. This class does not use them. */
    public void extend(@Nullable Object object) {
        extensions = object;
    }

    /** Returns the object that {@link #extend} has set. */
    public @Nullable Object extensions() {
        return extensions;
    }

    /** Returns whether no byte is left. */
    public boolean isAtEnd() {
        return !has(1);
    }

    /** Checks that all input has been read, and throws {@link MalformedValueException} if bytes remain. */
    public void finish() {
        if (has(1)) {
            throw malformed(remaining() + " bytes follow the value");
        }
    }

    /** Returns an exception that reports malformed input at the current position. */
    public MalformedValueException malformed(String reason) {
        return new MalformedValueException(position(), reason);
    }

    private MalformedValueException unexpected(String wanted, int format) {
        at--;
        return MalformedValueException.mismatch(
                this, wanted + " expected, found format 0x" + Integer.toHexString(format));
    }

    /** Consumes the next value and returns true if it is nil (MessagePack's null). Otherwise, returns false. */
    public boolean nil() {
        need(1);
        if (bytes[at] == (byte) 0xc0) {
            at++;
            return true;
        }
        return false;
    }

    /** If the unread input starts with the given bytes, consumes them and returns true. Otherwise, returns false. */
    public boolean skips(byte[] packed) {
        if (has(packed.length)
                && bytes[at] == packed[0]
                && Arrays.equals(bytes, at, at + packed.length, packed, 0, packed.length)) {
            at += packed.length;
            return true;
        }
        return false;
    }

    /** Like {@link #skips}, for the first of several encodings that matches. */
    public boolean skipsAny(byte[][] encodings) {
        int first = has(1) ? bytes[at] : Integer.MAX_VALUE;
        for (byte[] each : encodings) {
            if (each[0] == first && skips(each)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the MessagePack type of the value that starts {@code offset} bytes after the current position, without
     * consuming anything.
     */
    public Format peek(int offset) {
        need(offset + 1L);
        return Format.of(bytes[at + offset] & 0xff);
    }

    /** Returns the next byte without consuming it. */
    int peekByte() {
        need(1);
        return bytes[at];
    }

    /** Returns whether an array of two elements is next. */
    public boolean pairIsNext() {
        return has(1) && bytes[at] == (byte) 0x92;
    }

    /** Reads a boolean. */
    public boolean bool() {
        int format = next();
        return switch (format) {
            case 0xc2 -> false;
            case 0xc3 -> true;
            default -> throw unexpected("boolean", format);
        };
    }

    /** Reads an integer of any width. */
    public long integer() {
        int format = next();
        if (format <= 0x7f || format >= 0xe0) {
            return (byte) format;
        }
        return switch (format) {
            case 0xcc -> next();
            case 0xcd -> next16() & 0xffff;
            case 0xce -> next32() & 0xffff_ffffL;
            case 0xcf -> {
                long value = next64();
                if (value < 0) {
                    throw malformed("integer above the range of long");
                }
                yield value;
            }
            case 0xd0 -> (byte) next();
            case 0xd1 -> next16();
            case 0xd2 -> next32();
            case 0xd3 -> next64();
            default -> throw unexpected("integer", format);
        };
    }

    /** Reads an integer, and rejects it as malformed unless it is between {@code min} and {@code max}, inclusive. */
    public int integer(int min, int max) {
        long value = integer();
        if (value < min || value > max) {
            throw MalformedValueException.mismatch(this, "integer " + value + " outside " + min + " to " + max);
        }
        return (int) value;
    }

    /** Reads a float. */
    public float float32() {
        int format = next();
        if (format != 0xca) {
            throw unexpected("float", format);
        }
        return Float.intBitsToFloat(next32());
    }

    /** Reads a double; a float is widened. */
    public double float64() {
        int format = next();
        return switch (format) {
            case 0xca -> Float.intBitsToFloat(next32());
            case 0xcb -> Double.longBitsToDouble(next64());
            default -> throw unexpected("double", format);
        };
    }

    /** Reads a string; bytes that are neither UTF-8 nor a {@link MarkedText} are refused. */
    public String string() {
        int length = stringLength();
        need(length);
        int from = at;
        at += length;
        if (!Utf8.isAscii(bytes, from, at)) {
            return Utf8.decode(bytes, from, length, origin + from);
        }
        return length == 0 ? "" : new String(bytes, from, length, StandardCharsets.ISO_8859_1);
    }

    private int stringLength() {
        int format = next();
        if (format >= 0xa0 && format <= 0xbf) {
            return format & 0x1f;
        }
        return switch (format) {
            case 0xd9 -> next();
            case 0xda -> next16() & 0xffff;
            case 0xdb -> length32();
            default -> throw unexpected("string", format);
        };
    }

    /** Reads a MessagePack binary value into a new array. */
    public byte[] binary() {
        int format = next();
        int length = switch (format) {
            case 0xc4 -> next();
            case 0xc5 -> next16() & 0xffff;
            case 0xc6 -> length32();
            default -> throw unexpected("bytes", format);
        };
        need(length);
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    /**
     * Reads the header of an array, and throws unless it has exactly {@code count} elements. Do not call {@link #end}
     * after the elements.
     */
    public void tuple(int count) {
        int found = arrayHead();
        if (found != count) {
            throw MalformedValueException.mismatch(this, count + " elements expected, found " + found);
        }
    }

    /**
     * Reads the header of an array and returns its element count. If the input's length is known, rejects a count that
     * the remaining bytes cannot hold.
     */
    public int array() {
        enter();
        return arrayHead();
    }

    private int arrayHead() {
        int count = head("array", 0x90, 0xdc);
        needElements(count);
        return count;
    }

    /**
     * Reads the header of a MessagePack array or map, and returns its element count. {@code fix} is the type byte of
     * the short form, whose low four bits hold the count. {@code wide} is the type byte before a 16-bit count, and
     * {@code wide + 1} the one before a 32-bit count.
     */
    private int head(String kind, int fix, int wide) {
        int format = next();
        if (format == wide) {
            return next16() & 0xffff;
        }
        if (format == wide + 1) {
            return length32();
        }
        if ((format & 0xf0) != fix) {
            throw unexpected(kind, format);
        }
        return format & 0xf;
    }

    /**
     * Reads the header of a map and returns its entry count. If the input's length is known, rejects a count that the
     * remaining bytes cannot hold.
     */
    public int map() {
        enter();
        int count = head("map", 0x80, 0xde);
        needElements(2L * count);
        return count;
    }

    /** Marks the end of the innermost array or map being read, after its last element. */
    public void end() {
        depth--;
    }

    private void enter() {
        int limit = exact || source != null ? Packer.STATE_DEPTH_MAX : Packer.DEPTH_MAX;
        if (++depth > limit) {
            throw malformed("nested more than " + limit + " deep");
        }
    }

    /** Skips one value of any kind, including extension types. */
    public void skip() {
        int format = next();
        if (format <= 0x7f || format >= 0xe0) {
            return;
        }
        if (format <= 0x9f) {
            at--;
            skipContainer(format <= 0x8f);
        } else if (format <= 0xbf) {
            advance(format & 0x1f);
        } else {
            switch (format) {
                case 0xc0, 0xc2, 0xc3 -> {}
                case 0xc4, 0xd9 -> advance(next());
                case 0xc5, 0xda -> advance(next16() & 0xffff);
                case 0xc6, 0xdb -> advance(length32());
                case 0xc7 -> advance(next() + 1L);
                case 0xc8 -> advance((next16() & 0xffff) + 1L);
                case 0xc9 -> advance(length32() + 1L);
                case 0xcc, 0xd0 -> advance(1);
                case 0xcd, 0xd1 -> advance(2);
                case 0xca, 0xce, 0xd2 -> advance(4);
                case 0xcb, 0xcf, 0xd3 -> advance(8);
                case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> advance((1L << (format - 0xd4)) + 1);
                case 0xdc, 0xdd -> {
                    at--;
                    skipContainer(false);
                }
                case 0xde, 0xdf -> {
                    at--;
                    skipContainer(true);
                }
                default -> throw unexpected("a value", format);
            }
        }
    }

    /** Skips the next value, and returns its encoding. */
    public byte[] encodedValue() {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        copied = value;
        copyFrom = at;
        try {
            skip();
        } finally {
            copied = null;
        }
        value.write(bytes, copyFrom, at - copyFrom);
        return value.toByteArray();
    }

    /** Leaves a second result of a decoder for its caller, which calls {@link #handedOver} before it reads on. */
    public void handOver(@Nullable Object result) {
        handedOver = result;
    }

    /** Returns the argument of the last call of {@link #handOver}. */
    public @Nullable Object handedOver() {
        return handedOver;
    }

    private void skipContainer(boolean map) {
        long values = map ? 2L * map() : array();
        for (long i = 0; i < values; i++) {
            skip();
        }
        end();
    }

    private void advance(long length) {
        need(length);
        at += (int) length;
    }

    private void need(long length) {
        if (length > end - at && !has(length)) {
            throw tooMany(length);
        }
    }

    private void needElements(long count) {
        if (source == null) {
            need(count);
        }
    }

    private MalformedValueException tooMany(long length) {
        return malformed(length + " bytes or elements announced, " + remaining() + " bytes remain");
    }

    /** Returns whether {@code length} bytes are available, and reads them from the stream if necessary. */
    private boolean has(long length) {
        return length <= end - at
                || (source != null && length <= Packer.STREAMED_BYTES_MAX && fetch(source, (int) length));
    }

    private boolean fetch(InputStream from, int length) {
        if (copied != null) {
            copied.write(bytes, copyFrom, at - copyFrom);
            copyFrom = 0;
        }
        System.arraycopy(bytes, at, bytes, 0, end - at);
        origin += at;
        end -= at;
        at = 0;
        while (end < length) {
            if (end == bytes.length) {
                // Grow only as bytes arrive, because the announced length may be false.
                bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * bytes.length));
            }
            int count;
            try {
                count = from.read(bytes, end, bytes.length - end);
            } catch (IOException e) {
                throw new StreamFailedException(e);
            }
            if (count < 0) {
                return false;
            }
            end += count;
        }
        return true;
    }

    private int length32() {
        int length = next32();
        if (length < 0) {
            throw tooMany(length & 0xffff_ffffL);
        }
        return length;
    }

    private int next() {
        need(1);
        return bytes[at++] & 0xff;
    }

    private short next16() {
        need(2);
        at += 2;
        return (short) SHORT.get(bytes, at - 2);
    }

    private int next32() {
        need(4);
        at += 4;
        return (int) INT.get(bytes, at - 4);
    }

    private long next64() {
        need(8);
        at += 8;
        return (long) LONG.get(bytes, at - 8);
    }
}
