package io.muster.codec.view;

import io.muster.codec.ArgumentsCodec;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.shape.Shape;
import io.muster.codec.type.Masks;
import io.muster.json.JsonText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Shows encoded values and arguments as JSON with their sensitive members masked, and encodes values from JSON. */
public final class JsonValues {
    private static final int JSON_MAX = 4 << 20;

    private JsonValues() {}

    /** Converts a tree of {@link JsonText} to a value. The message of a refusal begins with {@code path}. */
    public static @Nullable Object fromTree(TypeCodec<?> codec, @Nullable Object tree, String path) {
        return JsonInput.value(codec.shape(), tree, path);
    }

    /** Like {@link #fromTree}, but a key that is no string, number or enum may also be a string with its JSON. */
    public static @Nullable Object keyFromTree(TypeCodec<?> codec, @Nullable Object tree, String path) {
        Object parsed = tree;
        if (tree instanceof String text && !FieldView.isPlain(codec.shape())) {
            try {
                parsed = JsonText.parse(text, LinkedHashMap::new);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(path + " must be JSON, as a page shows it: " + e.getMessage(), e);
            }
        }
        return fromTree(codec, parsed, path);
    }

    /**
     * Returns an encoded value as compact JSON, with {@code "***"} in place of each sensitive field's value.
     *
     * @param sensitive the fields to mask in addition to the annotated ones, as returned by {@link
     *     TypeCodec#sensitiveFields} for any version of the type
     * @throws MalformedValueException if the bytes are not a value of the type
     */
    public static String toJson(TypeCodec<?> codec, byte[] encoded, Set<String> sensitive) {
        return JsonText.write(new JsonView(new Masks(sensitive)).value(codec.shape(), codec.decode(encoded)));
    }

    /**
     * Returns encoded arguments as a JSON object by parameter name.
     *
     * @param sensitive members and parameters to mask besides the annotated ones
     * @throws MalformedValueException if the bytes are not arguments of the method
     */
    public static String toJson(ArgumentsCodec codec, byte[] encoded, Set<String> sensitive) {
        Masks masks = new Masks(sensitive);
        @Nullable Object[] values = codec.decode(encoded);
        List<Shape<Object>> shapes = codec.shapes();
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        for (int i = 0; i < values.length; i++) {
            tree.put(
                    codec.name(i),
                    codec.isSensitive(i, masks) ? Masks.HIDDEN : new JsonView(masks).value(shapes.get(i), values[i]));
        }
        return JsonText.write(tree);
    }

    /**
     * Encodes a value that is given as JSON, in the form of {@link #toJson(TypeCodec, byte[], Set)}.
     *
     * @param json one document of at most 4,194,304 characters
     * @throws IllegalArgumentException if it is not a value of the type; the message has the path and the remedy
     */
    @SuppressWarnings("unchecked") // built by the shape of T
    public static <T> byte[] fromJson(TypeCodec<T> codec, String json) {
        if (json.length() > JSON_MAX) {
            throw new IllegalArgumentException("the JSON text has " + json.length() + " characters, and the limit is "
                    + JSON_MAX + ". Pass a reference to the data");
        }
        try {
            return codec.encode((T) JsonInput.value(codec.shape(), JsonText.parse(json, LinkedHashMap::new), "$"));
        } catch (NotEncodableException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns the texts for {@link Secrets} in an encoded value; see {@link SensitiveValues}. */
    public static List<String> secrets(TypeCodec<?> codec, byte[] encoded) {
        return SensitiveValues.inEncoded(codec, encoded);
    }

    /** Returns the texts for {@link Secrets} in encoded arguments. */
    public static List<String> secrets(ArgumentsCodec codec, byte[] encoded) {
        return SensitiveValues.inEncoded(codec, encoded);
    }
}
