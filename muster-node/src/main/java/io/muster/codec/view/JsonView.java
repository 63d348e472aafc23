package io.muster.codec.view;

import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ValueCodecShape;
import io.muster.codec.type.Masks;
import io.muster.json.JsonText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Converts values to trees for {@link JsonText}, and collects the texts that it masks. Used by one thread, once. */
final class JsonView extends ValueWalk<@Nullable Object, RuntimeException> {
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
    /** Whether the current value is sensitive, or part of a sensitive one. */
    private boolean inSecret;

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
        boolean outer = inSecret;
        inSecret = hidden;
        Object tree = value == null ? null : visit(shape, value);
        inSecret = outer;
        return hidden ? Masks.HIDDEN : tree;
    }

    @Override
    @Nullable
    Object value(Shape<?> shape, @Nullable Object value) {
        return tree(shape, value, inSecret);
    }

    @Override
    @Nullable
    Object array(ArrayShape shape, Object value) {
        if (inSecret && value instanceof char[] characters) {
            secrets.add(new String(characters));
        }
        return super.array(shape, value);
    }

    @Override
    @Nullable
    Object leaf(Shape<?> shape, Object value) {
        return switch (shape) {
            case JsonShape json -> masked(json.tree(value), new Masks(json.sensitiveMembers()), inSecret);
            case JsonLikeShape any -> masked(value, Masks.NONE, inSecret);
            case ValueCodecShape foreign ->
                scalar(value, UntypedJson.text(foreign.codec().encode(value)), inSecret);
            default -> scalar(value, JsonScalars.show(value), inSecret);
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
            shown = scalar(tree, tree, hidden);
        }
        return hidden ? Masks.HIDDEN : shown;
    }

    private Object scalar(Object value, Object shown, boolean hidden) {
        if (hidden && !(value instanceof Boolean)) {
            secrets.add(shown.toString());
            secrets.add(value.toString());
        }
        return shown;
    }

    @Override
    Object object(Shape<?> shape, Object value) {
        Members members = shape instanceof ObjectShape object ? object.members() : ((RecordShape) shape).members();
        Set<String> described = masks.hidden(members.owner(), members.storedNames());
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            boolean hide = inSecret
                    || member.sensitive()
                    || described.contains(member.names().stored());
            tree.put(member.name(), tree(member.shape(), member.getter().get(value), hide));
        }
        return tree;
    }

    @Override
    Object variant(Class<?> type, Shape<?> shape, Object value) {
        return tagged(type, visit(shape, value));
    }

    /** Adds the class of a sealed type's value to its tree. */
    static Object tagged(Class<?> type, @Nullable Object body) {
        Map<Object, @Nullable Object> tree = new LinkedHashMap<>();
        tree.put(TYPE, type.getSimpleName());
        if (body instanceof Map<?, ?> members) {
            members.forEach(tree::put);
        } else {
            tree.put(VALUE, body);
        }
        return tree;
    }

    @Override
    Object elements(Shape<?> inner, Collection<?> values) {
        List<@Nullable Object> tree = new ArrayList<>();
        values.forEach(element -> tree.add(value(inner, element)));
        return tree;
    }

    @Override
    Object entries(Shape<?> keys, Shape<?> inner, Map<?, ?> map) {
        List<List<@Nullable Object>> pairs = new ArrayList<>();
        map.forEach((key, value) -> pairs.add(Arrays.asList(value(keys, key), value(inner, value))));
        return byKey(pairs);
    }

    /** Converts key-value pairs to a JSON object. Returns the list unchanged if a key is null, a map or a list. */
    static Object byKey(List<List<@Nullable Object>> pairs) {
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
