package io.muster.codec;

import io.muster.json.JsonText;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts values to trees for {@link JsonText}, and collects the texts that it masks. Used by one thread, once. */
final class JsonView {
    /** The name of the JSON property that gives the concrete subclass of a sealed type. */
    static final String TYPE = "@type";

    /**
     * The name of the JSON property that wraps a value of a sealed type. It is used only for values that are not
     * themselves JSON objects, such as enum constants.
     */
    static final String VALUE = "@value";

    /** The minimum length of a secret that is redacted from messages. Shorter strings match too often by chance. */
    private static final int SECRET_MIN = 4;

    private final Masks masks;
    private final Set<String> secrets = new HashSet<>();

    JsonView(Masks masks) {
        this.masks = masks;
    }

    /**
     * Runs a conversion to JSON and returns the sensitive strings that it masked, longest first. If the conversion
     * fails, returns the strings found until then.
     */
    static List<String> secretsOf(Consumer<JsonView> conversion) {
        JsonView view = new JsonView(Masks.NONE);
        try {
            conversion.accept(view);
        } catch (RuntimeException undecodable) {
            return view.secrets();
        }
        return view.secrets();
    }

    private List<String> secrets() {
        return secrets.stream()
                .filter(secret -> secret.length() >= SECRET_MIN)
                .sorted(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /**
     * Converts a value to a JSON tree of maps, lists and scalars. Returns {@code "***"} instead if {@code hidden} is
     * true.
     */
    @Nullable
    Object tree(Shape<?> shape, @Nullable Object value, boolean hidden) {
        Object tree = value == null ? null : present(shape, value, hidden);
        return hidden ? Masks.HIDDEN : tree;
    }

    @SuppressWarnings("unchecked") // the value was decoded by the shape
    private @Nullable Object present(Shape<?> shape, Object value, boolean hidden) {
        return switch (shape) {
            case RecordShape record -> members(record.members(), value, hidden);
            case ObjectShape object -> members(object.members(), value, hidden);
            case SumShape sum -> variant(sum, value, hidden);
            case OptionalShape<?> optional ->
                tree(
                        optional.inner(),
                        ((OptionalShape<Object>) optional).unwrap().apply(value),
                        hidden);
            case AtomicShape atomic -> present(atomic.inner(), atomic.content(value), hidden);
            case ArrayShape array -> {
                if (hidden && value instanceof char[] characters) {
                    secrets.add(new String(characters));
                }
                yield elements(
                        array.inner(),
                        IntStream.range(0, Array.getLength(value))
                                .mapToObj(i -> Array.get(value, i))
                                .toList(),
                        hidden);
            }
            case CollectionShape collection -> elements(collection.inner(), (Collection<?>) value, hidden);
            case MapShape map -> entries(map, (Map<?, ?>) value, hidden);
            case JsonShape json ->
                masked(json.tree(value), new Masks(json.members().sensitive()), hidden);
            case JsonLikeShape any -> masked(value, Masks.NONE, hidden);
            case ValueCodecShape foreign ->
                leaf(value, UntypedJson.text(foreign.codec().encode(value)), hidden);
            default -> leaf(value, JsonScalars.show(value), hidden);
        };
    }

    /**
     * Copies a JSON tree, replacing the values of sensitive properties with {@code "***"}. A property is sensitive if
     * its name is listed in {@code own} or in the masks that this view was created with. If {@code hidden} is true, the
     * whole tree is replaced.
     */
    private @Nullable Object masked(@Nullable Object tree, Masks own, boolean hidden) {
        Object shown = tree;
        if (tree instanceof Map<?, ?> map) {
            List<String> names = map.keySet().stream().map(String::valueOf).toList();
            Set<String> hide = new HashSet<>(own.hidden(null, names));
            hide.addAll(masks.hidden(null, names));
            Map<String, @Nullable Object> members = new LinkedHashMap<>();
            names.forEach(name -> members.put(name, masked(map.get(name), own, hidden || hide.contains(name))));
            shown = members;
        } else if (tree instanceof List<?> list) {
            List<@Nullable Object> elements = new ArrayList<>();
            list.forEach(element -> elements.add(masked(element, own, hidden)));
            shown = elements;
        } else if (tree != null) {
            shown = leaf(tree, tree, hidden);
        }
        return hidden ? Masks.HIDDEN : shown;
    }

    private Object leaf(Object value, Object shown, boolean hidden) {
        if (hidden && !(value instanceof Boolean)) {
            secrets.add(shown.toString());
            secrets.add(value.toString());
        }
        return shown;
    }

    private Map<String, @Nullable Object> members(Members members, Object value, boolean hidden) {
        Set<String> described = masks.hidden(members.owner(), members.storedNames());
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            boolean hide = hidden
                    || member.sensitive()
                    || described.contains(member.names().stored());
            tree.put(member.name(), tree(member.shape(), member.getter().get(value), hide));
        }
        return tree;
    }

    private Object variant(SumShape sum, Object value, boolean hidden) {
        Class<?> type = variantOf(value);
        Shape<?> shape = Objects.requireNonNull(sum.variants().get(type));
        return variant(type, present(shape, value, hidden));
    }

    /** Returns the class by which a sealed type knows a value. */
    static Class<?> variantOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    static Object variant(Class<?> type, @Nullable Object body) {
        Map<Object, @Nullable Object> tree = new LinkedHashMap<>();
        tree.put(TYPE, type.getSimpleName());
        if (body instanceof Map<?, ?> members) {
            members.forEach(tree::put);
        } else {
            tree.put(VALUE, body);
        }
        return tree;
    }

    private List<@Nullable Object> elements(Shape<?> inner, Collection<?> values, boolean hidden) {
        List<@Nullable Object> tree = new ArrayList<>();
        values.forEach(element -> tree.add(tree(inner, element, hidden)));
        return tree;
    }

    private Object entries(MapShape shape, Map<?, ?> map, boolean hidden) {
        List<List<@Nullable Object>> pairs = new ArrayList<>();
        map.forEach((key, value) ->
                pairs.add(Arrays.asList(tree(shape.key(), key, hidden), tree(shape.inner(), value, hidden))));
        return object(pairs);
    }

    /** Converts key-value pairs to a JSON object. Returns the list unchanged if a key is null, a map or a list. */
    static Object object(List<List<@Nullable Object>> pairs) {
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        for (List<@Nullable Object> pair : pairs) {
            Object key = pair.get(0);
            if (key == null || key instanceof Map || key instanceof List) {
                return pairs;
            }
            tree.put(key.toString(), pair.get(1));
        }
        return tree;
    }
}
