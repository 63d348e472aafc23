package io.muster.codec.view;

import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.EnumShape;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.OptionalShape;
import io.muster.codec.shape.PropertiesShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Scalar;
import io.muster.codec.shape.Scalars;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.shape.SumShape;
import io.muster.codec.shape.ValueCodecShape;
import io.muster.codec.type.JsonLibraries;
import io.muster.codec.type.Masks;
import io.muster.json.JsonText;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts a tree of {@link JsonText} to a value of a type. Each refusal is an {@link IllegalArgumentException} with
 * the path, such as {@code $.lines[0].quantity}. It does not quote the value, which may be sensitive.
 */
final class JsonInput {
    private static final int NAME_MAX = 60;

    private JsonInput() {}

    static @Nullable Object value(Shape<?> shape, @Nullable Object tree, String path) {
        if (shape instanceof OptionalShape<?> optional) {
            Object inner = tree == null ? null : value(optional.inner(), tree, path);
            return inner == null ? optional.empty() : optional.wrap().apply(inner);
        }
        if (tree instanceof ValueTypes.Typed typed) {
            return typed(shape, typed, path);
        }
        if (shape instanceof Scalar<?> scalar) {
            return tree == null && scalar.zero() == null ? null : scalar(scalar, tree, path);
        }
        return tree == null ? null : present(shape, tree, path);
    }

    /** A declared type outranks the recorded one, which an earlier build may have written. */
    private static @Nullable Object typed(Shape<?> shape, ValueTypes.Typed typed, String path) {
        return switch (shape) {
            case MapShape map -> {
                Map<Object, Object> made = ValueTypes.map(typed.type(), map.missing());
                yield entries(map, map.declared().isInstance(made) ? made : map.missing(), typed.tree(), path);
            }
            case CollectionShape all -> {
                Collection<Object> made = ValueTypes.collection(typed.type(), all.missing(), all.declared());
                yield filled(all.declared().isInstance(made) ? made : all.missing(), all, typed.tree(), path);
            }
            case JsonLikeShape _ -> checked(path, () -> Objects.requireNonNull(withDoubles(typed)));
            default -> value(shape, typed.tree(), path);
        };
    }

    private static Object filled(Collection<Object> made, CollectionShape shape, Object tree, String path) {
        List<@Nullable Object> elements = elements(shape.inner(), tree, path);
        checked(path, () -> made.addAll(elements));
        return made;
    }

    private static @Nullable Object present(Shape<?> shape, Object tree, String path) {
        return switch (shape) {
            case RecordShape record -> {
                @Nullable Object[] values = members(record.members(), tree, null, record::initialize, path);
                yield checked(path, () -> record.make(values));
            }
            case ObjectShape object -> {
                Object made = checked(path, object::make);
                yield object.set(made, members(object.members(), tree, made, object::initialize, path));
            }
            case SumShape sum -> variant(sum, tree, path);
            case EnumShape<?> constants -> {
                Object former = LineAdaptation.isOpen() ? constants.find(String.valueOf(tree)) : null;
                yield former != null
                        ? former
                        : choose(List.of(constants.type().getEnumConstants()), Enum::name, tree, path);
            }
            case AtomicShape atomic -> {
                Object content = Objects.requireNonNull(value(atomic.inner(), tree, path));
                yield checked(path, () -> atomic.create(content));
            }
            case ArrayShape array -> {
                List<@Nullable Object> elements = elements(array.inner(), tree, path);
                Object made = Array.newInstance(array.element(), elements.size());
                for (int i = 0; i < elements.size(); i++) {
                    Array.set(made, i, elements.get(i));
                }
                yield made;
            }
            case CollectionShape collection -> filled(collection.missing(), collection, tree, path);
            case MapShape map -> entries(map, map.missing(), tree, path);
            case PropertiesShape _ -> entries(PropertiesShape.ENTRIES, new Properties(), tree, path);
            case JsonShape json -> {
                refuseMasks(new Masks(json.sensitiveMembers()), tree, path);
                Object made = checked(path, () -> json.value(tree));
                List<String> ignored = LineAdaptation.isOpen() ? json.ignored(tree, made) : List.of();
                if (!ignored.isEmpty()) {
                    throw new IllegalArgumentException(path + ": this build does not read " + shown(ignored.getFirst())
                            + ". Rename or remove it, or name it in @Dropped");
                }
                yield made;
            }
            case JsonLikeShape _ -> checked(path, () -> Objects.requireNonNull(withDoubles(tree)));
            case ValueCodecShape foreign -> {
                if (!(tree instanceof String text) || text.equals(Excerpt.OPAQUE)) {
                    throw expected(path, "a string with the bytes of its ValueCodec", tree);
                }
                yield checked(path, () -> foreign.codec().decode(UntypedJson.bytes(text)));
            }
            default -> throw new IllegalArgumentException(path + ": this type has no JSON form");
        };
    }

    /**
     * Replaces each {@code BigDecimal} in a tree with a {@code Double}, as JSON libraries do, unless that loses
     * precision.
     */
    private static @Nullable Object withDoubles(@Nullable Object tree) {
        if (tree instanceof ValueTypes.Typed typed) {
            if (!(typed.tree() instanceof Map && withDoubles(typed.tree()) instanceof Map<?, ?> members)) {
                return ValueTypes.number(typed);
            }
            Map<Object, Object> sorted = ValueTypes.map(typed.type(), new LinkedHashMap<>());
            sorted.putAll(members);
            return sorted;
        }
        if (tree instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> members = new LinkedHashMap<>();
            map.forEach((name, value) -> members.put(name, withDoubles(value)));
            return members;
        }
        if (tree instanceof List<?> list) {
            List<@Nullable Object> elements = new ArrayList<>();
            list.forEach(element -> elements.add(withDoubles(element)));
            return elements;
        }
        return tree instanceof BigDecimal number && JsonLibraries.fitsDoubles(number)
                ? (Object) number.doubleValue()
                : tree;
    }

    private static void refuseMasks(Masks masks, @Nullable Object tree, String path) {
        if (tree instanceof Map<?, ?> map) {
            masks.hidden(null, map.keySet().stream().map(String::valueOf).toList())
                    .forEach(name -> refuseMask(map.get(name), path + "." + shown(name)));
            map.forEach((name, value) -> refuseMasks(masks, value, path + "." + shown(name)));
        } else if (tree instanceof List<?> list) {
            list.forEach(element -> refuseMasks(masks, element, path + "[]"));
        }
    }

    static void refuseMask(@Nullable Object sensitive, String path) {
        if (Masks.HIDDEN.equals(sensitive)) {
            throw new IllegalArgumentException(path + " is the mask of a sensitive value. Give the real value");
        }
    }

    private static Object scalar(Scalar<?> shape, @Nullable Object tree, String path) {
        JsonScalars.Form form = JsonScalars.form(Scalars.typeOf(shape));
        if (form == null || tree == null || tree instanceof Map || tree instanceof List) {
            throw expected(path, form == null ? "null" : form.expected(), tree);
        }
        try {
            return form.parser().apply(tree.toString());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(path + ": expected " + form.expected() + ". Correct the value");
        }
    }

    /**
     * Converts a JSON object to the field values of a class or record. A field that the JSON omits takes its value from
     * {@code made}, a newly constructed instance. For a record, {@code made} is null.
     */
    private static @Nullable Object[] members(
            Members members,
            Object tree,
            @Nullable Object made,
            BiConsumer<boolean[], @Nullable Object[]> initializers,
            String path) {
        if (!(tree instanceof Map<?, ?> written)) {
            throw expected(path, "an object with the members " + members.currentNames(), tree);
        }
        Map<String, @Nullable Object> given = byCurrentName(members, written, path);
        @Nullable Object[] values = new @Nullable Object[members.count()];
        boolean[] present = new boolean[values.length];
        for (int i = 0; i < values.length; i++) {
            Members.Member member = members.member(i);
            String at = path + "." + member.name();
            Shape<?> shape = member.shape();
            present[i] = given.containsKey(member.name());
            if (present[i]) {
                if (member.sensitive()) {
                    refuseMask(given.get(member.name()), at);
                }
                values[i] = value(shape, given.get(member.name()), at);
            } else if (made == null
                    && !LineAdaptation.isOpen()
                    && shape instanceof Scalar<?> scalar
                    && scalar.zero() != null) {
                throw new IllegalArgumentException(at + " is missing, and a primitive cannot be null. Add it");
            } else {
                values[i] = made == null ? shape.missing() : member.getter().get(made);
                LineAdaptation.onFilled(members.owner() + "." + member.name());
            }
        }
        if (LineAdaptation.isOpen() && given.size() < values.length) {
            checked(path, () -> {
                initializers.accept(present, values);
                return values;
            });
        }
        return values;
    }

    private static Map<String, @Nullable Object> byCurrentName(Members members, Map<?, ?> written, String path) {
        Map<String, @Nullable Object> given = new HashMap<>();
        written.forEach((name, value) -> {
            Members.Member member = members.find(String.valueOf(name));
            if (member != null && LineAdaptation.accepted(member.names()).contains(String.valueOf(name))) {
                if (given.containsKey(member.name())) {
                    throw new IllegalArgumentException(
                            path + ": " + member.name() + " is given under two names. Remove one");
                }
                given.put(member.name(), value);
            } else if (LineAdaptation.isOpen() && members.dropped().contains(String.valueOf(name))) {
                LineAdaptation.onDropped(members.owner() + "." + name);
            } else {
                throw new IllegalArgumentException(path + ": " + members.owner() + " has no member '" + shown(name)
                        + "'. Remove it, or use one of " + members.currentNames());
            }
        });
        return given;
    }

    private static @Nullable Object variant(SumShape sum, Object tree, String path) {
        if (!(tree instanceof Map<?, ?> given)) {
            throw expected(path, "an object with the member \"" + JsonView.TYPE + "\"", tree);
        }
        Map<Object, @Nullable Object> body = new LinkedHashMap<>(given);
        Object named = body.remove(JsonView.TYPE);
        Class<?> type = sum.variants().keySet().stream()
                .filter(each -> LineAdaptation.accepted(StoredNames.of(each)).contains(String.valueOf(named)))
                .findFirst()
                .orElseGet(
                        () -> choose(sum.variants().keySet(), Class::getSimpleName, named, path + "." + JsonView.TYPE));
        boolean bare = body.size() == 1 && body.containsKey(JsonView.VALUE);
        return value(Objects.requireNonNull(sum.variants().get(type)), bare ? body.get(JsonView.VALUE) : body, path);
    }

    /** Returns the choice that a JSON string names. Case is ignored unless that makes the name ambiguous. */
    private static <T> T choose(Collection<T> choices, Function<T, String> name, @Nullable Object tree, String path) {
        List<T> similar = new ArrayList<>();
        for (T choice : choices) {
            if (name.apply(choice).equals(tree)) {
                return choice;
            }
            if (tree instanceof String text && name.apply(choice).equalsIgnoreCase(text)) {
                similar.add(choice);
            }
        }
        if (similar.size() != 1) {
            throw new IllegalArgumentException(
                    path + ": expected one of " + choices.stream().map(name).toList() + ". Use one of these names");
        }
        return similar.getFirst();
    }

    private static List<@Nullable Object> elements(Shape<?> inner, Object tree, String path) {
        if (!(tree instanceof List<?> given)) {
            throw expected(path, "an array", tree);
        }
        List<@Nullable Object> values = new ArrayList<>();
        given.forEach(element -> values.add(value(inner, element, path + "[" + values.size() + "]")));
        return values;
    }

    private static Object entries(MapShape shape, Map<Object, Object> made, Object tree, String path) {
        if (tree instanceof Map<?, ?> given) {
            given.forEach((key, value) -> put(shape, made, key, value, path + "." + shown(key)));
        } else if (tree instanceof List<?> pairs) {
            for (int i = 0; i < pairs.size(); i++) {
                if (!(pairs.get(i) instanceof List<?> pair) || pair.size() != 2) {
                    throw expected(path, "an object, or an array of [key, value] pairs", tree);
                }
                put(shape, made, pair.get(0), pair.get(1), path + "[" + i + "]");
            }
        } else {
            throw expected(path, "an object", tree);
        }
        return made;
    }

    @SuppressWarnings("NullAway") // a map that refuses null throws, which is reported
    private static void put(
            MapShape shape, Map<Object, Object> map, @Nullable Object key, @Nullable Object value, String path) {
        Object typedKey = value(shape.key(), key, path);
        Object typedValue = value(shape.inner(), value, path);
        int before = map.size();
        checked(path, () -> map.put(typedKey, typedValue));
        if (LineAdaptation.isOpen() && map.size() == before) {
            throw new IllegalArgumentException(path + ": the map has an equal key already. Remove one of them");
        }
    }

    private static Object checked(String path, Supplier<Object> application) {
        try {
            return application.get();
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(path + ": the type rejects the value: " + e, e);
        }
    }

    static String shown(@Nullable Object name) {
        String text = String.valueOf(name);
        return text.substring(0, Math.min(text.length(), NAME_MAX)).replaceAll("\\p{Cntrl}", "?");
    }

    private static IllegalArgumentException expected(String path, String what, @Nullable Object tree) {
        String found = switch (tree) {
            case null -> "null";
            case Map<?, ?> _ -> "an object";
            case List<?> _ -> "an array";
            case String _ -> "a string";
            case Number _ -> "a number";
            default -> "a boolean";
        };
        return new IllegalArgumentException(path + ": expected " + what + ", found " + found + ". Correct the value");
    }
}
