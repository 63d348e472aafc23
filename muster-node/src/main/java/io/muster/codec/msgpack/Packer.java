package io.muster.codec.msgpack;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes MessagePack values to a growing array, or through a small buffer to a stream.
 *
 * <p>Muster has its own encoder because the codec needs only a few formats and one array per value; see decision 0004.
 * Numbers use their shortest form. Containers of application values are opened with {@link #array} or {@link #map} and
 * closed with {@link #end}, which tracks the depth. A small fixed group of numbers is a {@link #tuple}.
 *
 * <p>An instance is confined to one thread and writes one value. Its content is undefined after an exception.
 */
public final class Packer {
    /**
     * The maximum nesting depth of arrays and maps in arguments, results and the values of services. The limit also
     * stops the encoding of cyclic values.
     */
    public static final int DEPTH_MAX = 64;
    /**
     * The maximum nesting depth in a state and in the copies of its parts. It is greater, because a write may put any
     * argument inside other values. The stack of a thread bounds it.
     */
    public static final int STATE_DEPTH_MAX = 256;
    /**
     * The maximum size of an encoded value, in bytes. Even a small object graph may reach it, because an object is
     * written once for each reference to it. It does not apply to a stream.
     */
    public static final int BYTES_MAX = 64 << 20;

    /** The maximum size of one string or byte array in a stream, which is about that of an array. */
    static final int STREAMED_BYTES_MAX = Integer.MAX_VALUE - 8;

    /** The fewest elements for which a collection is deferred. Encoding a smaller one is as fast as copying it. */
    public static final int DEFERRED_MIN = 1 << 10;

    /** The buffer size for reading or writing a stream. */
    public static final int STREAM_BUFFER = 64 << 10;

    /** The length from which a temporary array costs less than encoding a string character by character. */
    private static final int BULK_CHARS_MIN = 48;

    private static final VarHandle SHORT = view(short[].class);
    private static final VarHandle INT = view(int[].class);
    private static final VarHandle LONG = view(long[].class);

    private final @Nullable OutputStream sink;
    /** Receives what is encoded later; null if everything is encoded immediately. */
    private final @Nullable Deferrals deferrals;

    private byte[] buffer;
    private int size;
    /** The current nesting depth of the arrays and maps being written, from 0 to {@link #STATE_DEPTH_MAX}. */
    private int depth;

    private boolean lent;
    private boolean shallow;
    private boolean exact;
    private OrderPolicy sortOrders = OrderPolicy.IGNORE;

    private boolean sorted;
    private boolean formerJson;
    private boolean readsBack;
    private long bytesReadBack;
    private @Nullable Object attachment;
    private @Nullable Object extensions;

    /** The number of bytes that have left the buffer. */
    private long drained;

    /** Collects the parts of a value that are encoded later, possibly on another thread. */
    public interface Deferrals {
        /**
         * Records the path of the field that is being written, for the error message if its deferred encoding fails.
         */
        void at(String where);

        /** Adds a part after the bytes that the packer has flushed. */
        void add(Consumer<Packer> content);
    }

    /** Creates an empty packer. */
    public Packer() {
        this(128);
    }

    /** Creates an empty packer with an initial capacity in bytes. */
    public Packer(int capacity) {
        buffer = new byte[Math.max(16, capacity)];
        sink = null;
        deferrals = null;
    }

    /**
     * Creates a packer that writes to a stream, so that a value may be larger than memory. A failure of the stream is
     * thrown as {@link java.io.UncheckedIOException}.
     *
     * @param sink receives all bytes by the next {@link #flush}; it is not closed
     */
    public Packer(OutputStream sink) {
        this(null, sink);
    }

    /**
     * Creates a packer that writes to a stream, and hands large collections to {@code deferrals} if that is not null.
     */
    public Packer(@Nullable Deferrals deferrals, OutputStream sink) {
        buffer = new byte[STREAM_BUFFER];
        this.sink = sink;
        this.deferrals = deferrals;
    }

    /** Creates an empty packer that reuses a buffer of {@link SpareBuffers}. */
    Packer(byte[] buffer) {
        lent = true;
        this.buffer = buffer;
        sink = null;
        deferrals = null;
    }

    private Packer(Object attachment) {
        buffer = new byte[1024];
        sink = OutputStream.nullOutputStream();
        deferrals = null;
        exact = true;
        this.attachment = attachment;
    }

    /** Returns a packer that encodes as for a snapshot, but discards the bytes. It has the given attachment. */
    public static Packer discarding(Object attachment) {
        return new Packer(attachment);
    }

    /** Like {@link #discarding}, but the packer ignores the classes and comparators of collections. */
    public static Packer exploring(Object attachment) {
        return exploring(attachment, true);
    }

    /** Like {@link #exploring(Object)}, but allows only {@link #DEPTH_MAX} unless {@code deep} is true. */
    public static Packer exploring(Object attachment, boolean deep) {
        Packer out = new Packer(attachment);
        out.exact = false;
        out.shallow = !deep;
        return out;
    }

    /** Runs {@code writer} on a pooled packer, which it must not keep, and returns a copy of the written bytes. */
    public static byte[] pack(Consumer<Packer> writer) {
        Packer out = SpareBuffers.take();
        writer.accept(out);
        return out.finish(0);
    }

    private static VarHandle view(Class<?> arrayOf) {
        return MethodHandles.byteArrayViewVarHandle(arrayOf, ByteOrder.BIG_ENDIAN);
    }

    /** Returns the number of buffered bytes. */
    public int size() {
        return size;
    }

    /** Returns the current buffer, which is replaced whenever it has to grow. */
    byte[] buffer() {
        return buffer;
    }

    /** Returns a copy of the buffered bytes. */
    public byte[] toByteArray() {
        return Arrays.copyOf(buffer, size);
    }

    /**
     * Returns the written bytes, and gives this packer back to {@link SpareBuffers}, where it must come from.
     *
     * @param first the offset at which the result starts; the bytes before it move to the end. A header can thus be
     *     written after the content that it describes
     */
    public byte[] finish(int first) {
        byte[] packed = new byte[size];
        System.arraycopy(buffer, first, packed, 0, size - first);
        System.arraycopy(buffer, 0, packed, size - first, first);
        SpareBuffers.give(this);
        return packed;
    }

    /** Clears the content and settings of this packer, so that {@link SpareBuffers} can lend it again. */
    Packer reset() {
        size = 0;
        depth = 0;
        exact = false;
        sortOrders = OrderPolicy.IGNORE;
        sorted = false;
        formerJson = false;
        readsBack = false;
        bytesReadBack = 0;
        attachment = null;
        extensions = null;
        return this;
    }

    /**
     * Makes this packer tag collections with their concrete class from now on, so that a snapshot restores the same
     * classes.
     */
    public void beExact() {
        exact = true;
    }

    /** Sets whether the encoders must make sure that application code can rebuild the values that they write. */
    public void readBack(boolean required) {
        readsBack = required;
    }

    /** Returns what {@link #readBack} has set. */
    public boolean readsBack() {
        return readsBack;
    }

    /** Adds to the bytes that were encoded only to be read back, and returns their sum. */
    public long addReadBack(long bytes) {
        bytesReadBack += bytes;
        return bytesReadBack;
    }

    /** Returns the number of open arrays and maps. */
    public int depth() {
        return depth;
    }

    /** Sets or removes an object of a higher layer that accompanies the value. This class does not use it. */
    public void attach(@Nullable Object object) {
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

    /** Returns the number of bytes written so far, without the deferred ones. */
    public long position() {
        return drained + size;
    }

    /** Sets what happens to a sorted collection whose comparator would be lost. */
    public void sortOrders(OrderPolicy policy) {
        sortOrders = policy;
    }

    /** Returns what happens to a sorted collection whose comparator would be lost. */
    public OrderPolicy sortOrders() {
        return sortOrders;
    }

    /** Returns whether collections are tagged with their concrete class. */
    public boolean exact() {
        return exact;
    }

    /**
     * Makes this packer write the elements of unordered collections sorted by their encoded bytes, so that the output
     * depends on neither insertion order nor the JVM. Has no effect if the packer writes to a stream.
     */
    public void beSorted() {
        sorted = sink == null;
    }

    /**
     * Makes this packer write JSON values as versions up to shard level 4 may have done, which loses some orders and
     * kinds of numbers.
     */
    public void useFormerJson() {
        formerJson = true;
    }

    /** Returns whether {@link #useFormerJson} has been called. */
    public boolean usesFormerJson() {
        return formerJson;
    }

    /** Returns whether this packer writes the elements of unordered collections sorted by their encoded bytes. */
    public boolean sorts() {
        return sorted;
    }

    /**
     * Sorts already encoded elements in the buffer by comparing their bytes. {@code begins} holds the start offset of
     * each element; the last element ends at {@link #size}.
     */
    public void sort(int[] begins) {
        int first = begins[0];
        byte[] parts = Arrays.copyOfRange(buffer, first, size);
        List<Integer> order = new ArrayList<>(begins.length);
        for (int i = 0; i < begins.length; i++) {
            order.add(i);
        }
        int end = size;
        IntUnaryOperator from = part -> begins[part] - first;
        IntUnaryOperator to = part -> (part + 1 < begins.length ? begins[part + 1] : end) - first;
        order.sort((a, b) -> Arrays.compare(
                parts, from.applyAsInt(a), to.applyAsInt(a), parts, from.applyAsInt(b), to.applyAsInt(b)));
        size = first;
        for (int part : order) {
            copy(parts, from.applyAsInt(part), to.applyAsInt(part) - from.applyAsInt(part));
        }
    }

    /**
     * Returns whether the encoding of a collection with this many immutable elements may be deferred with {@link
     * #later}. This is the case for a large collection while a state is being captured for a snapshot.
     */
    public boolean canWait(int elements) {
        return deferrals != null && elements >= DEFERRED_MIN;
    }

    /**
     * Records the field path of the value being written. If a snapshot encodes the value later and fails, the error
     * message names this path.
     */
    public void at(String where) {
        if (deferrals != null) {
            deferrals.at(where);
        }
    }

    /**
     * Defers part of a snapshot: {@code content} encodes it at the current position when the snapshot is
     * written out. Call this only if {@link #canWait} returned true.
     */
    public void later(Consumer<Packer> content) {
        flush();
        int here = depth;
        Objects.requireNonNull(deferrals).add(out -> {
            int outside = out.depth;
            out.depth = here;
            content.accept(out);
            out.depth = outside;
        });
    }

    /** Flushes the buffer to the stream, if there is one. */
    public void flush() {
        if (sink != null) {
            drain(sink);
            try {
                sink.flush();
            } catch (IOException e) {
                throw new StreamFailedException(e);
            }
        }
    }

    /** Writes the MessagePack nil value, which represents null. */
    public void nil() {
        put(0xc0);
    }

    /** Writes a boolean. */
    public void bool(boolean value) {
        put(value ? 0xc3 : 0xc2);
    }

    /** Writes an integer in its shortest form. */
    public void integer(long value) {
        if (value >= -32 && value <= 127) {
            put((int) value);
        } else if (value >= 0) {
            if (value <= 0xff) {
                head8(0xcc, (int) value);
            } else if (value <= 0xffff) {
                head16(0xcd, (int) value);
            } else if (value <= 0xffff_ffffL) {
                head32(0xce, (int) value);
            } else {
                head64(0xcf, value);
            }
        } else if (value >= Byte.MIN_VALUE) {
            head8(0xd0, (int) value);
        } else if (value >= Short.MIN_VALUE) {
            head16(0xd1, (int) value);
        } else if (value >= Integer.MIN_VALUE) {
            head32(0xd2, (int) value);
        } else {
            head64(0xd3, value);
        }
    }

    /** Writes the raw bits of a float. */
    public void float32(float value) {
        head32(0xca, Float.floatToRawIntBits(value));
    }

    /** Writes the raw bits of a double. */
    public void float64(double value) {
        head64(0xcb, Double.doubleToRawLongBits(value));
    }

    /** Writes a string as UTF-8, or as a {@link MarkedText} if it has a lone surrogate. */
    public void string(String value) {
        int chars = value.length();
        byte[] encoded = chars >= BULK_CHARS_MIN && chars <= STREAM_BUFFER ? Utf8.encodeInBulk(value) : null;
        if (encoded == null && chars <= 0xff && chars + 2 <= buffer.length - size && putAscii(value, chars)) {
            return;
        }
        long length = encoded == null ? Utf8.length(value) : encoded.length;
        if (length < 0) {
            OldLimits.check(new NotEncodableException(
                    "", "a string with a lone surrogate at index " + ~length, "Send only well-formed strings"));
            markedText(value);
            return;
        }
        int bytes = beginString(length);
        if (encoded != null) {
            System.arraycopy(encoded, 0, buffer, size, bytes);
            size += bytes;
        } else if (bytes == chars) {
            for (int i = 0; i < chars; i++) {
                buffer[size + i] = (byte) value.charAt(i);
            }
            size += bytes;
        } else {
            size = Utf8.encode(value, buffer, size);
        }
    }

    /** Writes a string in the form that the old limits exclude. Call {@link OldLimits#check} first. */
    public void markedText(String value) {
        int bytes = beginString(MarkedText.length(value));
        MarkedText.encode(value, buffer, size);
        size += bytes;
    }

    /** Writes the header of a string, makes room for its content, and returns the length. */
    private int beginString(long length) {
        checkLength(length);
        int bytes = (int) length;
        if (bytes <= 31) {
            put(0xa0 | bytes);
        } else if (bytes <= 0xff) {
            head8(0xd9, bytes);
        } else if (bytes <= 0xffff) {
            head16(0xda, bytes);
        } else {
            head32(0xdb, bytes);
        }
        ensure(bytes);
        return bytes;
    }

    /** Writes a short string in one pass, and returns false if it has turned out not to be ASCII. */
    private boolean putAscii(String value, int chars) {
        byte[] to = buffer;
        int start = size + (chars <= 31 ? 1 : 2);
        int bits = 0;
        for (int i = 0; i < chars; i++) {
            char next = value.charAt(i);
            bits |= next;
            to[start + i] = (byte) next;
        }
        if (bits >= 0x80) {
            return false;
        }
        to[size] = (byte) 0xd9;
        to[start - 1] = (byte) (chars <= 31 ? 0xa0 | chars : chars);
        size = start + chars;
        return true;
    }

    /** Writes a byte array as a MessagePack binary value. */
    public void binary(byte[] value) {
        binary(value, 0, value.length);
    }

    /** Writes a range of a byte array as a MessagePack binary value. */
    public void binary(byte[] value, int offset, int bytes) {
        binaryHead(bytes);
        copy(value, offset, bytes);
    }

    /** Writes the header of a binary value without its content. */
    public void binaryHead(int bytes) {
        if (bytes <= 0xff) {
            head8(0xc4, bytes);
        } else if (bytes <= 0xffff) {
            head16(0xc5, bytes);
        } else {
            head32(0xc6, bytes);
        }
    }

    /** Appends bytes that are already encoded, such as a cached member name. */
    public void raw(byte[] packed) {
        copy(packed, 0, packed.length);
    }

    private void copy(byte[] from, int offset, int bytes) {
        ensure(bytes);
        System.arraycopy(from, offset, buffer, size, bytes);
        size += bytes;
    }

    /** Writes the header of a small array of {@code count} scalars. Do not call {@link #end} after the elements. */
    public void tuple(int count) {
        if (count <= 15) {
            put(0x90 | count);
        } else if (count <= 0xffff) {
            head16(0xdc, count);
        } else {
            head32(0xdd, count);
        }
    }

    /** Writes the header of an array. The caller must then write {@code count} values and call {@link #end}. */
    public void array(int count) {
        enter();
        tuple(count);
    }

    /** Writes the header of a map. The caller must then write {@code count} key-value pairs and call {@link #end}. */
    public void map(int count) {
        enter();
        if (count <= 15) {
            put(0x80 | count);
        } else if (count <= 0xffff) {
            head16(0xde, count);
        } else {
            head32(0xdf, count);
        }
    }

    /** Marks the end of the innermost array or map being written, after its last element. */
    public void end() {
        depth--;
    }

    private void enter() {
        if (++depth <= DEPTH_MAX) {
            return;
        }
        if (shallow || !(writesState() || sortOrders == OrderPolicy.KEEP)) {
            throw tooDeep(DEPTH_MAX);
        }
        if (OldLimits.apply()) {
            throw tooDeep(DEPTH_MAX);
        }
        if (depth > STATE_DEPTH_MAX) {
            throw tooDeep(STATE_DEPTH_MAX);
        }
    }

    /** Returns whether this packer writes or examines a state, or a part of one. */
    public boolean writesState() {
        return sink != null || exact;
    }

    /** Returns the failure for a value that is nested deeper than a limit. */
    public static NotEncodableException tooDeep(int limit) {
        return new NotEncodableException(
                "",
                "nested more than " + limit + " deep, or a cycle",
                "Values are trees: refer to other objects by key, or flatten the structure",
                null,
                true);
    }

    private void checkLength(long bytes) {
        if (bytes <= BYTES_MAX) {
            return;
        }
        if (sink == null) {
            throw tooLong(BYTES_MAX);
        }
        OldLimits.check(tooLong(BYTES_MAX));
        if (bytes > STREAMED_BYTES_MAX) {
            throw tooLong(STREAMED_BYTES_MAX);
        }
    }

    private static NotEncodableException tooLong(int limit) {
        return new NotEncodableException(
                "", "longer than " + limit + " bytes when encoded", "Split the value, or store it outside the cluster");
    }

    private void put(int b) {
        ensure(1);
        buffer[size++] = (byte) b;
    }

    private void head8(int format, int value) {
        ensure(2);
        buffer[size++] = (byte) format;
        buffer[size++] = (byte) value;
    }

    private void head16(int format, int value) {
        ensure(3);
        buffer[size++] = (byte) format;
        SHORT.set(buffer, size, (short) value);
        size += 2;
    }

    private void head32(int format, int value) {
        ensure(5);
        buffer[size++] = (byte) format;
        INT.set(buffer, size, value);
        size += 4;
    }

    private void head64(int format, long value) {
        ensure(9);
        buffer[size++] = (byte) format;
        LONG.set(buffer, size, value);
        size += 8;
    }

    /** Makes room in the buffer for the given number of additional bytes. */
    public void reserve(int bytes) {
        ensure(bytes);
    }

    private void ensure(int more) {
        if (more > buffer.length - size) {
            drainOrGrow(more);
        }
    }

    private void drainOrGrow(int more) {
        if (sink != null) {
            drain(sink);
            if (more <= buffer.length) {
                return;
            }
        }
        long need = (long) size + more;
        checkLength(need);
        int length = (int) Math.max(need, Math.min(BYTES_MAX, 2L * buffer.length));
        buffer = lent ? SpareBuffers.exchange(buffer, length) : Arrays.copyOf(buffer, length);
    }

    private void drain(OutputStream to) {
        try {
            to.write(buffer, 0, size);
        } catch (IOException e) {
            throw new StreamFailedException(e);
        }
        drained += size;
        size = 0;
    }
}
