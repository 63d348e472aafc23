package io.muster.codec.view;

import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.shape.ValueWalk;
import io.muster.codec.type.Masks;
import io.muster.json.JsonText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts values to trees for {@link JsonText}, with their sensitive members masked. Used by one thread, once. */
final class JsonView extends ValueWalk<@Nullable Object, RuntimeException> {
    /** The name of the JSON property that gives the concrete subclass of a sealed type. */
    static final String TYPE = "@type";

    /**
     * The name of the JSON property that wraps a value of a sealed type. It is used only for values that are not
     * themselves JSON objects, such as enum constants.
     */
    static final String VALUE = "@value";

    private final Masks masks;
    private final Cycles cycles = new Cycles();
    private int depth;

    JsonView(Masks masks) {
        this.masks = masks;
    }

    /** Converts a value to a JSON tree of maps, lists and scalars. */
    @Override
    protected @Nullable Object value(Shape<?> shape, @Nullable Object value) {
        if (value == null || depth == Excerpt.UNCUT_DEPTH) {
            return value == null ? null : Excerpt.OMITTED;
        }
        depth++;
        Object tree = visit(shape, value);
        depth--;
        return tree;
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

    @Override
    protected Object object(Shape<?> shape, Members declared, Object value) {
        if (!cycles.enter(shape, value)) {
            return Cycles.REPEATED;
        }
        Members members = Subclasses.shownMembers(shape, value);
        Set<String> described = masks.hidden(members.owner(), members.storedNames());
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            boolean hide =
                    member.sensitive() || described.contains(member.names().stored());
            tree.put(
                    member.name(),
                    hide ? Masks.HIDDEN : value(member.shape(), member.getter().get(value)));
        }
        cycles.leave(value);
        return tree;
    }

    @Override
    protected Object variant(Class<?> type, @Nullable Shape<?> shape, Object value) {
        return tagged(type, visit(shape == null ? JsonLikeShape.INSTANCE : shape, value));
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
    protected Object elements(Shape<?> inner, Collection<?> values) {
        List<@Nullable Object> tree = new ArrayList<>();
        values.forEach(element -> tree.add(value(inner, element)));
        return tree;
    }

    @Override
    protected Object entries(Shape<?> keys, Shape<?> inner, Map<?, ?> map) {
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
