package io.muster.codec.view;

import io.muster.codec.ArgumentsCodec;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.shape.ValueWalk;
import io.muster.codec.state.ObjectState;
import io.muster.codec.state.StateField;
import io.muster.codec.type.Masks;
import io.muster.json.JsonText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts the beginning of live values to a tree for JSON, with sensitive members masked. It visits only what it
 * shows, so a value may be huge or cyclic. Used by one thread, for one result.
 */
public sealed class Excerpt extends ValueWalk<@Nullable Object, RuntimeException> permits JsonView {
    /** The maximum number of elements shown per collection when a replicated command is displayed as JSON. */
    public static final int COMMAND_ELEMENTS = 100;

    private static final int CHARACTERS_MAX = 256 << 10;
    private static final int TEXT_MAX = 1000;
    private static final int DEPTH_MAX = 12;
    private static final int VALUE_COST = 8;
    static final String OMITTED = "...";

    /** The depth at which a view that shortens nothing else ends. */
    static final int UNCUT_DEPTH = Packer.STATE_DEPTH_MAX + Packer.DEPTH_MAX;

    /** The text in place of a value whose members are unknown, and may be sensitive. */
    public static final String OPAQUE = "(not shown)";

    private final int limit;
    private final int textMax;
    private final int depthMax;
    private final Cycles cycles = new Cycles();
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

    /** Creates an excerpt whose limits are so high that it truncates only a cycle or a long chain of objects. */
    Excerpt() {
        this(Integer.MAX_VALUE, Integer.MAX_VALUE, UNCUT_DEPTH, Integer.MAX_VALUE);
    }

    /** Returns an excerpt that truncates only a cycle or a long chain of objects. */
    static Excerpt uncut() {
        return new Excerpt();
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
        return json(new Excerpt(COMMAND_ELEMENTS).value(codec.shape(), command));
    }

    /** Returns the arguments of a call for display, by parameter name, shortened and with sensitive ones masked. */
    public static Map<String, @Nullable Object> ofArguments(ArgumentsCodec codec, @Nullable Object[] arguments) {
        return ArgumentSearch.view(new Excerpt(COMMAND_ELEMENTS), codec, arguments);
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
                        field.sensitive() ? Masks.HIDDEN : value(field.codec().shape(), field.value(instance)));
            }
        }
        return shown;
    }

    /** Converts a value to a JSON tree for display, truncating it if it is large. */
    @Override
    protected @Nullable Object value(Shape<?> shape, @Nullable Object value) {
        budget -= VALUE_COST;
        if (value == null) {
            return null;
        }
        if (budget <= 0 || depth == depthMax) {
            return OMITTED;
        }
        depth++;
        Object tree = visit(shape, value);
        depth--;
        return tree;
    }

    @Override
    protected @Nullable Object json(JsonShape shape, Object value) {
        return value(JsonLikeShape.INSTANCE, new JsonView(Masks.NONE).value(shape, value));
    }

    /** Hides the value, because some of its unknown members may be sensitive. */
    @Override
    protected Object opaque(Supplier<byte[]> bytes) {
        return OPAQUE;
    }

    @Override
    protected @Nullable Object untyped(Object value) {
        return JsonView.isUntyped(value) ? super.untyped(value) : OPAQUE;
    }

    @Override
    protected Object scalar(Object value) {
        // Show only the length of a byte array, because the services keep encoded application values in them.
        Object shown = value instanceof byte[] bytes ? "(" + bytes.length + " bytes)" : JsonScalars.show(value);
        String text = shown.toString();
        budget -= Math.min(text.length(), textMax);
        return text.length() <= textMax ? shown : text.substring(0, textMax) + more(text.length() - textMax);
    }

    @Override
    protected Object object(Shape<?> shape, Members declared, Object value) {
        // A small depth ends a cycle soon enough.
        if (depthMax == UNCUT_DEPTH && !cycles.enter(shape, value)) {
            return Cycles.REPEATED;
        }
        Members members = Subclasses.shownMembers(shape, value);
        Set<String> described = described(members);
        Map<String, @Nullable Object> shown = new LinkedHashMap<>();
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            budget -= member.name().length() + VALUE_COST;
            shown.put(
                    member.name(),
                    member.sensitive() || described.contains(member.names().stored())
                            ? Masks.HIDDEN
                            : value(member.shape(), member.getter().get(value)));
        }
        cycles.leave(value);
        return shown;
    }

    /** Returns the stored names of the members that are masked although this build does not mark them. */
    Set<String> described(Members members) {
        return Set.of();
    }

    @Override
    protected Object variant(Class<?> type, @Nullable Shape<?> shape, Object value) {
        budget -= type.getSimpleName().length() + VALUE_COST;
        return JsonView.tagged(type, visit(shape == null ? JsonLikeShape.INSTANCE : shape, value));
    }

    @Override
    protected Object elements(Shape<?> inner, Collection<?> all) {
        Iterator<?> values = all.iterator();
        int size = all.size();
        List<@Nullable Object> shown = new ArrayList<>();
        while (values.hasNext() && shown.size() < limit && budget > 0) {
            shown.add(value(inner, values.next()));
        }
        if (shown.size() < size) {
            shown.add(more(size - shown.size()));
        }
        return shown;
    }

    @Override
    protected Object entries(Shape<?> key, Shape<?> inner, Map<?, ?> map) {
        List<List<@Nullable Object>> pairs = new ArrayList<>();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            if (pairs.size() == limit || budget <= 0) {
                pairs.add(Arrays.asList(OMITTED, more(map.size() - pairs.size())));
                break;
            }
            pairs.add(Arrays.asList(value(key, entry.getKey()), value(inner, entry.getValue())));
        }
        Object shown = JsonView.byKey(pairs);
        // Fall back to a list of pairs if truncated or hidden keys have collided.
        return shown instanceof Map<?, ?> object && object.size() < pairs.size() ? pairs : shown;
    }
}
