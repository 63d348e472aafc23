package io.muster.codec.view;

import io.muster.codec.ArgumentsCodec;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Format;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.type.Masks;
import io.muster.json.JsonText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows encoded values as JSON without their classes. The bytes hold the names of members but not their types, so a
 * date appears as its numbers, and a UUID, a decimal, an instant and a variant are recognized by their form.
 */
public final class UntypedJson {
    private static final String BASE64 = "base64:";
    private static final int UUID_BYTES = 16;

    /**
     * The lowest epoch second (in 2001) that is taken for a timestamp. Without type information, a pair of numbers is
     * displayed as an {@code Instant} only if it looks like plausible seconds and nanoseconds.
     */
    private static final long SECONDS_MIN = 1_000_000_000L;

    private static final long SECONDS_MAX = 4_102_444_800L;
    private static final long NANOS_MAX = 999_999_999L;

    private final Unpacker in;
    private final Masks masks;

    private UntypedJson(byte[] encoded, Set<String> sensitive) {
        this.in = new Unpacker(encoded);
        this.masks = new Masks(sensitive);
    }

    /**
     * Returns a value as JSON. Malformed bytes give a JSON string that says so.
     *
     * @param encoded what {@link TypeCodec#encode} returned
     * @param sensitive the members to mask, from {@link TypeCodec#sensitiveFields}
     */
    public static String of(byte[] encoded, Set<String> sensitive) {
        UntypedJson reader = new UntypedJson(encoded, sensitive);
        return reader.whole(encoded.length, reader::value);
    }

    /**
     * Returns a method's encoded arguments as a JSON array. If the bytes are malformed, returns a JSON string that
     * calls them unreadable.
     *
     * @param where the method's name, as it was passed when its {@code ArgumentsCodec} was built
     * @param encoded what {@link ArgumentsCodec#encode} returned
     * @param sensitive the members and parameters to mask, from {@link ArgumentsCodec#sensitiveFields}
     */
    public static String ofArguments(String where, byte[] encoded, Set<String> sensitive) {
        UntypedJson reader = new UntypedJson(encoded, sensitive);
        return reader.whole(encoded.length, () -> reader.arguments(where));
    }

    /**
     * Returns whether the only parameter of a method is sensitive.
     *
     * @param where the method's name, as it was passed when its {@code ArgumentsCodec} was built
     * @param sensitive the members and parameters to mask, from {@link ArgumentsCodec#sensitiveFields}
     */
    public static boolean masksOnlyArgument(String where, Set<String> sensitive) {
        return new Masks(sensitive).mustMask(where, null, 0, 1);
    }

    private String whole(int size, Supplier<@Nullable Object> reader) {
        try {
            Object tree = reader.get();
            in.finish();
            return JsonText.write(tree);
        } catch (MalformedValueException | NumberFormatException e) {
            return JsonText.write("(" + size + " unreadable bytes)");
        }
    }

    private Object arguments(String where) {
        int count = in.array();
        // The tuple of the arguments does not count towards the depth of a value.
        in.end();
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Object value = value();
            values.add(masks.mustMask(where, null, i, count) ? Masks.HIDDEN : value);
        }
        return values;
    }

    private @Nullable Object value() {
        if (in.nil() || JsonLikeShape.readsNull(in)) {
            return null;
        }
        return switch (in.peek(0)) {
            case BOOLEAN -> in.bool();
            case INTEGER, LONG -> in.integer();
            case FLOAT -> in.float32();
            case DOUBLE -> in.float64();
            case STRING -> in.string();
            case BINARY -> binary(in.binary());
            case ARRAY -> array();
            case MAP -> map();
            case OTHER -> throw in.malformed("unknown format");
        };
    }

    private @Nullable Object array() {
        BigInteger integer = JsonLikeShape.readBigInteger(in);
        if (integer != null) {
            return integer;
        }
        int count = in.array();
        List<@Nullable Object> values = new ArrayList<>();
        byte[] first = count == 2 && in.peek(0) == Format.BINARY ? in.binary() : null;
        if (first != null) {
            values.add(binary(first));
        }
        while (values.size() < count) {
            values.add(value());
        }
        in.end();
        if (count != 2) {
            return values;
        }
        if (values.get(1) instanceof Long second) {
            if (first != null && first.length > 0 && second == second.intValue()) {
                return new BigDecimal(new BigInteger(first), second.intValue());
            }
            if (values.get(0) instanceof Long seconds && isInstant(seconds, second)) {
                return Instant.ofEpochSecond(seconds, second).toString();
            }
        }
        if (first == null && values.get(0) instanceof String name && values.get(1) instanceof Map<?, ?> members) {
            Map<Object, @Nullable Object> variant = new LinkedHashMap<>(Map.of(JsonView.TYPE, name));
            members.forEach(variant::put);
            return variant;
        }
        return values;
    }

    private static boolean isInstant(long seconds, long nanos) {
        return seconds >= SECONDS_MIN && seconds <= SECONDS_MAX && nanos >= 0 && nanos <= NANOS_MAX;
    }

    private Object map() {
        List<List<@Nullable Object>> pairs = new ArrayList<>();
        for (int count = in.map(); count > 0; count--) {
            pairs.add(Arrays.asList(value(), value()));
        }
        in.end();
        Object tree = JsonView.byKey(pairs);
        if (tree instanceof Map<?, ?> members) {
            Map<String, @Nullable Object> masked = new LinkedHashMap<>();
            members.forEach((name, value) -> masked.put(String.valueOf(name), value));
            masks.hidden(null, masked.keySet()).forEach(name -> masked.put(name, Masks.HIDDEN));
            return masked;
        }
        return tree;
    }

    private static String binary(byte[] bytes) {
        String text = text(bytes);
        if (bytes.length != UUID_BYTES || !text.startsWith(BASE64)) {
            return text;
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new UUID(buffer.getLong(), buffer.getLong()).toString();
    }

    /** Returns bytes as UTF-8 text if they are printable, and otherwise as Base64 with the prefix {@code base64:}. */
    static String text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        boolean readable = !text.startsWith(BASE64)
                && text.chars().noneMatch(Character::isISOControl)
                && Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8));
        return readable ? text : BASE64 + Base64.getEncoder().encodeToString(bytes);
    }

    /**
     * Reverses {@link #text}: decodes a string with the prefix {@code base64:} as Base64, and returns the UTF-8 bytes
     * of any other.
     */
    static byte[] bytes(String text) {
        return text.startsWith(BASE64)
                ? Base64.getDecoder().decode(text.substring(BASE64.length()))
                : text.getBytes(StandardCharsets.UTF_8);
    }
}
