package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes, decodes and digests the values of one Java type. Shapes form the tree that {@link ShapeBuilder} builds.
 *
 * <pre>
 *  Java                                     MessagePack
 *  null, empty Optional, void               nil
 *  boolean                                  true, false
 *  byte short int long char                 integer, shortest form
 *  float, double                            float 32, float 64, raw bits
 *  String, ZoneId                           str; see also {@link io.muster.codec.msgpack.MarkedText}
 *  byte[], BitSet, BigInteger, UUID         bin
 *  BigDecimal                               [bin unscaled, int scale]
 *  Instant, Duration                        [seconds, nanos]
 *  LocalDate, LocalTime                     epoch day, nano of day
 *  LocalDateTime, OffsetDateTime            [epoch day, nano of day], the latter with [.., offset seconds]
 *  ZonedDateTime                            [epoch day, nano of day, offset seconds, zone id]
 *  Year, YearMonth, MonthDay, Period        number, or array of the two or three numbers
 *  enum                                     str, the constant's name
 *  record, class                            {str name: value, ...}
 *  sealed interface, abstract class         [str simple name, value]
 *  array, collection                        [value, ...]
 *  map                                      {key: value, ...}
 *  URI, Currency, Locale                    str
 *  AtomicLong and its kin                   the content; see {@link AtomicShape}
 *  Map.Entry                                {"key": key, "value": value}
 *  Date                                     as Instant
 *  JSON types, Object in a map              see {@link JsonLikeShape}
 *  a ValueCodec's type                      bin
 *  a value with a cycle                     see {@link Graphs}
 * </pre>
 *
 * <p>{@link #put}, {@link #take} and {@link #fold} handle null and nil; {@code write}, {@code read} and {@code digest}
 * never see them. All track the depth of the value, so a cycle is detected before the stack overflows.
 *
 * @param <T> type of the values
 */
public sealed interface Shape<T>
        permits ArrayShape,
                AtomicShape,
                CollectionShape,
                EnumShape,
                GraphShape,
                JsonLikeShape,
                JsonShape,
                MapShape,
                NamedShape,
                ObjectShape,
                OptionalShape,
                PropertiesShape,
                RecordShape,
                Scalar,
                SumShape,
                ValueCodecShape {

    /** Encodes a value that is not null. */
    void write(Packer out, T value);

    /** Decodes a value that is not nil. */
    T read(Unpacker in);

    /**
     * Returns a hash that is equal for equal content on every JVM, also after encoding and decoding. It depends on the
     * order of elements only if the declared type defines one.
     */
    long digest(T value, int depth);

    /**
     * Returns whether values of this type are deeply immutable. {@code seen} holds the codecs already visited, so that
     * the check terminates for recursive types.
     */
    default boolean immutable(Set<Shape<?>> seen) {
        return false;
    }

    /**
     * Returns whether the values are <em>plain</em>: deeply immutable, compared by content and never of a subclass.
     * Code cannot tell such a value from its copy, except with {@code ==}.
     */
    default boolean isPlain() {
        return false;
    }

    /** Computes {@link #isPlain}. {@code seen} holds the shapes already visited, which may be recursive. */
    default boolean isPlain(Set<Shape<?>> seen) {
        return isPlain();
    }

    /** Returns the value that a field of this type gets if the encoded data lacks the field. */
    default @Nullable T missing() {
        return null;
    }

    /**
     * Decodes a value like {@link #take}, but into {@code initial} if that is a modifiable collection. A collection
     * that a constructor created thus keeps its class and comparator. Any other {@code initial} object is left
     * unchanged.
     */
    default @Nullable T refill(Unpacker in, @Nullable Object initial) {
        return take(in);
    }

    /**
     * Copies the content of {@code value} into {@code kept}, an object that cannot be replaced because a final field
     * holds it. Returns false if the content cannot be copied in place.
     */
    default boolean move(T value, T kept) {
        return false;
    }

    /** Encodes a value, or nil for null. */
    default void put(Packer out, @Nullable T value) {
        if (value == null) {
            out.nil();
        } else {
            write(out, value);
        }
    }

    /**
     * Writes the value of a field, which may be null. {@code initial} is the value that the constructor gives the
     * field. It matters for collections, because decoding fills that instance and so keeps its class and comparator.
     */
    default void put(Packer out, @Nullable T value, @Nullable Object initial) {
        put(out, value);
    }

    /** Decodes a value, or null for nil. */
    default @Nullable T take(Unpacker in) {
        return in.nil() ? null : read(in);
    }

    /** Returns the digest of a value that may be null. */
    default long fold(@Nullable T value, int depth) {
        return value == null ? Digests.NIL : digest(value, depth);
    }

    /** Returns whether a shape is that of a collection, a map, or a JSON value that may be either. */
    static boolean isContainer(Shape<?> shape) {
        return shape instanceof CollectionShape || shape instanceof MapShape || shape instanceof JsonLikeShape;
    }
}
