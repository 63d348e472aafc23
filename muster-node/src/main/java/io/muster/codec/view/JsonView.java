package io.muster.codec.view;

import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.Members;
import io.muster.codec.type.Masks;
import io.muster.json.JsonText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts whole values to trees for {@link JsonText}, with their sensitive members masked. Unlike any other {@link
 * Excerpt}, it shows byte arrays and opaque values, and also masks the members that descriptions name. Used by one
 * thread, once.
 */
final class JsonView extends Excerpt {
    /** The name of the JSON property that gives the concrete subclass of a sealed type. */
    static final String TYPE = "@type";

    /**
     * The name of the JSON property that wraps a value of a sealed type. It is used only for values that are not
     * themselves JSON objects, such as enum constants.
     */
    static final String VALUE = "@value";

    private final Masks masks;

    JsonView(Masks masks) {
        this.masks = masks;
    }

    @Override
    Set<String> described(Members members) {
        return masks.hidden(members.owner(), members.storedNames());
    }

    @Override
    protected Object scalar(Object value) {
        return JsonScalars.show(value);
    }

    @Override
    protected Object opaque(Supplier<byte[]> bytes) {
        return UntypedJson.text(bytes.get());
    }

    @Override
    protected @Nullable Object json(JsonShape shape, Object value) {
        return masked(shape.tree(value), new Masks(shape.sensitiveMembers()));
    }

    @Override
    protected @Nullable Object untyped(Object value) {
        return masked(value, Masks.NONE);
    }

    /** Returns whether a value has a JSON form without a shape. The text of any other may quote a sensitive member. */
    static boolean isUntyped(Object value) {
        return value instanceof Map
                || value instanceof Collection
                || value instanceof String
                || value instanceof Number
                || value instanceof Boolean;
    }

    /**
     * Copies a JSON tree, replacing the values of sensitive properties with {@code "***"}. A property is sensitive if
     * its name is listed in {@code own} or in the masks that this view was created with.
     */
    private @Nullable Object masked(@Nullable Object tree, Masks own) {
        if (tree instanceof Map<?, ?> map) {
            List<String> names = map.keySet().stream().map(String::valueOf).toList();
            Set<String> hide = new HashSet<>(own.hidden(null, names));
            hide.addAll(masks.hidden(null, names));
            Map<String, @Nullable Object> members = new LinkedHashMap<>();
            map.forEach((key, value) -> {
                String name = String.valueOf(key);
                members.put(name, hide.contains(name) ? Masks.HIDDEN : masked(value, own));
            });
            return members;
        }
        if (tree instanceof Collection<?> list) {
            List<@Nullable Object> elements = new ArrayList<>();
            list.forEach(element -> elements.add(masked(element, own)));
            return elements;
        }
        return tree == null || isUntyped(tree) ? tree : Excerpt.OPAQUE;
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
