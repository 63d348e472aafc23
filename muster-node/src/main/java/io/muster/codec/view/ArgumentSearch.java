package io.muster.codec.view;

import io.muster.codec.ArgumentsCodec;
import io.muster.codec.TypeCodec;
import io.muster.codec.shape.Shape;
import io.muster.codec.type.Masks;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Shows and searches the arguments of a call, without their sensitive values. */
public final class ArgumentSearch {
    private ArgumentSearch() {}

    /** Returns an excerpt's view of each argument by name. */
    public static Map<String, @Nullable Object> view(
            Excerpt excerpt, ArgumentsCodec codec, @Nullable Object[] arguments) {
        List<Shape<Object>> shapes = codec.shapes();
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        for (int i = 0; i < shapes.size(); i++) {
            tree.put(
                    codec.name(i),
                    codec.isSensitive(i, Masks.NONE) ? Masks.HIDDEN : excerpt.value(shapes.get(i), arguments[i]));
        }
        return tree;
    }

    /** Returns an excerpt's view of an encoded value. */
    public static @Nullable Object view(Excerpt excerpt, TypeCodec<?> codec, byte[] encoded) {
        return excerpt.value(codec.shape(), codec.decode(encoded));
    }

    /** Returns whether a text occurs in the arguments, also in the parts that an excerpt would leave out. */
    public static boolean contains(Function<Excerpt, Map<String, @Nullable Object>> arguments, String text) {
        return occurs(arguments.apply(Excerpt.uncut()).values(), text);
    }

    private static boolean occurs(@Nullable Object tree, String text) {
        return switch (tree) {
            case null -> false;
            case Map<?, ?> map -> occurs(map.keySet(), text) || occurs(map.values(), text);
            case Collection<?> all -> all.stream().anyMatch(each -> occurs(each, text));
            default -> !tree.equals(Masks.HIDDEN) && tree.toString().contains(text);
        };
    }

    /** Returns whether the arguments have a JSON tree as a whole value, at any depth. Scalars are compared as texts. */
    public static boolean hasValue(Function<Excerpt, Map<String, @Nullable Object>> arguments, Object value) {
        return arguments.apply(Excerpt.uncut()).values().stream().anyMatch(each -> has(each, value));
    }

    private static boolean has(@Nullable Object tree, Object value) {
        return same(tree, value)
                || switch (tree) {
                    case Map<?, ?> map ->
                        map.entrySet().stream()
                                .anyMatch(each -> same(each.getKey(), value) || has(each.getValue(), value));
                    case Collection<?> all -> all.stream().anyMatch(each -> has(each, value));
                    case null, default -> false;
                };
    }

    private static boolean same(@Nullable Object tree, @Nullable Object value) {
        return switch (tree) {
            case null -> value == null;
            case Map<?, ?> map ->
                value instanceof Map<?, ?> other
                        && map.size() == other.size()
                        && map.entrySet().stream()
                                .allMatch(each -> same(each.getValue(), other.get(String.valueOf(each.getKey()))));
            case List<?> list ->
                value instanceof List<?> other
                        && list.size() == other.size()
                        && IntStream.range(0, list.size()).allMatch(i -> same(list.get(i), other.get(i)));
            default ->
                value != null && !tree.equals(Masks.HIDDEN) && tree.toString().equals(value.toString());
        };
    }
}
