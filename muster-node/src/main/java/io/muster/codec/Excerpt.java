package io.muster.codec;

import io.muster.json.JsonText;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the beginning of live values to a tree for JSON, with sensitive members masked. Unlike {@link JsonView}, it
 * visits only what it shows, so a value may be huge or cyclic. Used by one thread, for one result.
 */
public final class Excerpt {
    /** The maximum number of elements shown per collection when a replicated command is displayed as JSON. */
    public static final int COMMAND_ELEMENTS = 100;

    private static final int CHARACTERS_MAX = 256 << 10;
    private static final int TEXT_MAX = 1000;
    private static final int DEPTH_MAX = 12;
    private static final int VALUE_COST = 8;
    private static final String OMITTED = "...";
    private static final String OPAQUE = "(not shown)";

    private final int limit;
    private final int textMax;
    private final int depthMax;
    private long budget;
    private int depth;

    /** Creates an excerpt that shows at most {@code limit} elements of each collection. */
    public Excerpt(int limit) {
        this(limit, TEXT_MAX, DEPTH_MAX, CHARACTERS_MAX);
    }

    private Excerpt(int limit, int textMax, int depthMax, long budget) {
        this.limit = limit;
        this.textMax = textMax;
        this.depthMax = depthMax;
        this.budget = budget;
    }

    /** Returns an excerpt that cuts no value that can be saved. */
    static Excerpt uncut() {
        return new Excerpt(Integer.MAX_VALUE, Integer.MAX_VALUE, 2 * Packer.DEPTH_MAX, Integer.MAX_VALUE);
    }

    /** Returns a tree of maps, lists and scalars as JSON. */
    public static String json(@Nullable Object tree) {
        return JsonText.write(tree);
    }

    /** Returns the placeholder text for omitted elements. */
    public static String more(int count) {
        return "(" + count + " more)";
    }

    /** Returns a replicated command as JSON for display, with large values shortened and sensitive ones masked. */
    public static <T> String ofCommand(TypeCodec<T> codec, @Nullable T command) {
        return json(new Excerpt(COMMAND_ELEMENTS).tree(codec.shape(), command));
    }

    /**
     * Returns the values of an object's state fields for display, shortened and with sensitive ones masked. The keys
     * have the form {@code owner.field}, and only those that start with {@code prefix}, ignoring case, are included.
     */
    public Map<String, @Nullable Object> fields(String owner, ObjectState state, Object instance, String prefix) {
        Map<String, @Nullable Object> shown = new LinkedHashMap<>();
        for (StateField field : state.fields()) {
            String name = owner + "." + field.names().current();
            if (name.regionMatches(true, 0, prefix, 0, prefix.length())) {
                shown.put(
                        shown.containsKey(name) ? owner + "." + field.id() : name,
                        field.sensitive() ? Masks.HIDDEN : tree(field.codec().shape(), field.value(instance)));
            }
        }
        return shown;
    }

    /**
     * Converts a value to a JSON tree for display, truncating it if it is large. {@code shape} is the codec of the
     * value's type, or null if the value is already a JSON tree with its secrets masked.
     */
    @Nullable
    Object tree(@Nullable Shape<?> shape, @Nullable Object value) {
        budget -= VALUE_COST;
        if (value == null) {
            return null;
        }
        if (budget <= 0 || depth == depthMax) {
            return OMITTED;
        }
        depth++;
        Object tree = present(shape, value);
        depth--;
        return tree;
    }

    @SuppressWarnings("unchecked") // the value has the type of the shape
    private @Nullable Object present(@Nullable Shape<?> shape, Object value) {
        return switch (shape) {
            case null -> untyped(value);
            case RecordShape record -> members(Subclasses.shownMembers(record, value), value);
            case ObjectShape object -> members(Subclasses.shownMembers(object, value), value);
            case SumShape sum -> variant(sum, value);
            case OptionalShape<?> optional ->
                tree(
                        optional.inner(),
                        ((OptionalShape<Object>) optional).unwrap().apply(value));
            case AtomicShape atomic -> present(atomic.inner(), atomic.content(value));
            case ArrayShape array -> {
                int length = Array.getLength(value);
                yield elements(
                        array.inner(),
                        IntStream.range(0, length)
                                .mapToObj(i -> Array.get(value, i))
                                .iterator(),
                        length);
            }
            case CollectionShape collection ->
                elements(collection.inner(), ((Collection<?>) value).iterator(), ((Collection<?>) value).size());
            case MapShape map -> entries(map.key(), map.inner(), (Map<?, ?>) value);
            case JsonShape json -> tree(null, new JsonView(Masks.NONE).tree(json, value, false));
            case JsonLikeShape any -> untyped(value);
            // The members of these two are unknown, and some may be sensitive.
            case GraphShape graph -> OPAQUE;
            case ValueCodecShape foreign -> OPAQUE;
            default -> scalar(value);
        };
    }

    private Object untyped(Object value) {
        return switch (value) {
            case Map<?, ?> map -> entries(null, null, map);
            case Collection<?> list -> elements(null, list.iterator(), list.size());
            case String text -> scalar(text);
            case Number number -> scalar(number);
            case Boolean flag -> flag;
            default -> OPAQUE;
        };
    }

    private Object scalar(Object value) {
        // The services keep the application's encoded values in byte arrays.
        Object shown = value instanceof byte[] bytes ? "(" + bytes.length + " bytes)" : JsonScalars.show(value);
        String text = shown.toString();
        budget -= Math.min(text.length(), textMax);
        return text.length() <= textMax ? shown : text.substring(0, textMax) + more(text.length() - textMax);
    }

    private Object members(Members members, Object value) {
        Map<String, @Nullable Object> shown = new LinkedHashMap<>();
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            budget -= member.name().length() + VALUE_COST;
            shown.put(
                    member.name(),
                    member.sensitive()
                            ? Masks.HIDDEN
                            : tree(member.shape(), member.getter().get(value)));
        }
        return shown;
    }

    private Object variant(SumShape sum, Object value) {
        Class<?> type = value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
        budget -= type.getSimpleName().length() + VALUE_COST;
        return JsonView.variant(type, present(sum.variants().get(type), value));
    }

    private Object elements(@Nullable Shape<?> inner, Iterator<?> values, int size) {
        List<@Nullable Object> shown = new ArrayList<>();
        while (values.hasNext() && shown.size() < limit && budget > 0) {
            shown.add(tree(inner, values.next()));
        }
        if (shown.size() < size) {
            shown.add(more(size - shown.size()));
        }
        return shown;
    }

    private Object entries(@Nullable Shape<?> key, @Nullable Shape<?> inner, Map<?, ?> map) {
        List<List<@Nullable Object>> pairs = new ArrayList<>();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            if (pairs.size() == limit || budget <= 0) {
                pairs.add(Arrays.asList(OMITTED, more(map.size() - pairs.size())));
                break;
            }
            pairs.add(Arrays.asList(tree(key, entry.getKey()), tree(inner, entry.getValue())));
        }
        Object shown = JsonView.object(pairs);
        // Keys that are cut or not shown may be equal.
        return shown instanceof Map<?, ?> object && object.size() < pairs.size() ? pairs : shown;
    }
}
