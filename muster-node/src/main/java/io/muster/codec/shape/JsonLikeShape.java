package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Format;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OldLimits;
import io.muster.codec.msgpack.OrderPolicy;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Containers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values of a {@code Map<String, Object>}, and any {@code Object} of a bean: strings, booleans, numbers,
 * and lists and maps of these. A number keeps its class, so that a restored replica computes like the others.
 *
 * <pre>
 *  Integer                  integer, shortest form
 *  Long                     int 64
 *  BigInteger               [tag 3, bin]
 *  map, list in a snapshot  [tag 1, map], [tag 2, list], since {@link CollectionForms} makes them ambiguous
 *  JSON null as a value     [tag 4, nil]; see {@link JsonShape}
 *  tag                      an extension type without content
 * </pre>
 */
public final class JsonLikeShape implements Shape<Object> {
    public static final JsonLikeShape INSTANCE = new JsonLikeShape(" in a Map<String, Object>");

    /** The shape outside such a map. It differs only in its message, which can be the stored result of a write. */
    static final JsonLikeShape OF_OBJECT = new JsonLikeShape(" where Object is declared");

    private static final byte INT_64 = (byte) 0xd3;
    private static final int MAP = 1;
    private static final int LIST = 2;
    private static final int BIG_INTEGER = 3;
    private static final int NULL = 4;
    private static final byte[][] TAGS = {{}, tag(MAP), tag(LIST), tag(BIG_INTEGER), tag(NULL)};
    private static final Set<Class<?>> PLAIN =
            Set.of(String.class, Boolean.class, Integer.class, Long.class, Float.class, Double.class);

    private final MapShape maps =
            new MapShape(Map.class, Objects.requireNonNull(Containers.MAPS.get(Map.class)), scalar(String.class), this);
    private final CollectionShape lists =
            new CollectionShape(List.class, Objects.requireNonNull(Containers.COLLECTIONS.get(List.class)), this);

    private final String where;

    private JsonLikeShape(String where) {
        this.where = where;
    }

    private static byte[] tag(int type) {
        return new byte[] {(byte) 0x92, (byte) 0xc7, 0, (byte) type};
    }

    @SuppressWarnings("unchecked") // used only for values of the class
    private static Shape<Object> scalar(Class<?> type) {
        return (Shape<Object>) Objects.requireNonNull(Scalars.of(type));
    }

    /** Returns whether a value of a declared class may be one that this shape encodes. */
    public static boolean mayEncode(Class<?> type) {
        return Map.class.isAssignableFrom(type)
                || List.class.isAssignableFrom(type)
                || Stream.concat(PLAIN.stream(), Stream.of(List.class, BigInteger.class, BigDecimal.class))
                        .anyMatch(type::isAssignableFrom);
    }

    /** Returns whether a shape declares {@code Object} anywhere outside a {@code Map<String, Object>}. */
    public static boolean occursIn(Shape<?> root) {
        return ShapeWalk.all(root).contains(OF_OBJECT);
    }

    static void writeNull(Packer out) {
        out.raw(TAGS[NULL]);
        out.nil();
    }

    /** Skips the tagged null of a JSON value, and returns whether one was next. */
    public static boolean readsNull(Unpacker in) {
        return in.skips(TAGS[NULL]) && in.nil();
    }

    /** Reads the next value if it is a {@code BigInteger}. Otherwise, returns null and consumes nothing. */
    public static @Nullable BigInteger readBigInteger(Unpacker in) {
        return in.skips(TAGS[BIG_INTEGER]) ? new BigInteger(in.binary()) : null;
    }

    @SuppressWarnings("unchecked") // each shape is chosen by the class of the value
    private @Nullable Shape<Object> find(Object value) {
        Shape<?> shape = switch (value) {
            case Map<?, ?> map when map.keySet().stream().allMatch(String.class::isInstance) -> maps;
            case List<?> _ -> lists;
            case BigDecimal _ -> scalar(BigDecimal.class);
            case BigInteger _ -> scalar(BigInteger.class);
            default -> PLAIN.contains(value.getClass()) ? scalar(value.getClass()) : null;
        };
        return (Shape<Object>) shape;
    }

    /** Returns the shape of a value. In a state, a map may also have the key null, as a missing parameter gives. */
    @SuppressWarnings("unchecked") // the value is a map
    private Shape<Object> shapeOf(Object value, boolean ofState) {
        Shape<Object> shape = find(value);
        if (shape == null
                && ofState
                && value instanceof Map<?, ?> map
                && map.keySet().stream().allMatch(key -> key == null || key instanceof String)
                && !OldLimits.apply()) {
            return (Shape<Object>) (Shape<?>) maps;
        }
        if (shape == null) {
            throw new NotEncodableException(
                    "",
                    (value instanceof Map
                                    ? "a key that is not a string"
                                    : "a " + value.getClass().getName())
                            + where,
                    "Use strings, booleans, Integer, Long, Float, Double, BigInteger, BigDecimal, and lists and maps"
                            + " of these, or declare a record");
        }
        return shape;
    }

    @Override
    public void write(Packer out, Object value) {
        if (value instanceof Long number) {
            out.raw(ByteBuffer.allocate(1 + Long.BYTES)
                    .put(INT_64)
                    .putLong(number)
                    .array());
            return;
        }
        if (out.extensions() != null && find(value) == null && NamedShape.writes(out, value)) {
            return;
        }
        boolean hasForms = out.exact() || out.sortOrders() == OrderPolicy.KEEP;
        if (value instanceof BigInteger) {
            out.raw(TAGS[BIG_INTEGER]);
        } else if (hasForms && (value instanceof Map || value instanceof List)) {
            out.raw(TAGS[value instanceof Map ? MAP : LIST]);
        }
        shapeOf(value, out.writesState() || out.sortOrders() == OrderPolicy.KEEP)
                .write(out, value);
    }

    @Override
    public Object read(Unpacker in) {
        return switch (in.peek(0)) {
            case BOOLEAN -> in.bool();
            case INTEGER -> in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
            case LONG -> in.integer();
            case FLOAT -> in.float32();
            case DOUBLE -> in.float64();
            case STRING -> in.string();
            case MAP -> maps.read(in);
            case ARRAY -> readArray(in);
            case BINARY, OTHER -> throw MalformedValueException.mismatch(in, "a JSON-like value expected");
        };
    }

    private Object readArray(Unpacker in) {
        Object named = NamedShape.reads(in, Object.class);
        if (named != null) {
            return named;
        }
        if (in.skips(TAGS[MAP])) {
            return maps.read(in);
        }
        if (in.skips(TAGS[LIST])) {
            return lists.read(in);
        }
        BigInteger integer = readBigInteger(in);
        if (integer != null) {
            return integer;
        }
        return in.pairIsNext() && in.peek(1) == Format.BINARY
                ? scalar(BigDecimal.class).read(in)
                : lists.read(in);
    }

    @Override
    public long digest(Object value, int depth) {
        long kind = value instanceof Map ? MAP : value instanceof List ? LIST : Digests.of(plainClass(value));
        return Digests.then(kind, shapeOf(value, true).digest(value, depth));
    }

    private static String plainClass(Object value) {
        return value instanceof BigDecimal || value instanceof BigInteger
                ? ""
                : value.getClass().getName();
    }
}
