package io.muster.codec;

import io.muster.json.JsonText;
import java.io.IOException;
import java.io.Writer;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Streams live values as JSON, uncut and with sensitive members masked. The elements of an outermost map or collection
 * have a line each. Used by one thread.
 */
class JsonWriter {
    private static final String REPEATED = "(repeated)";

    private final Writer out;

    /** The mutable objects that enclose the current value. */
    private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The objects written since the current line has met a cycle. Following every path could take for ever. */
    private @Nullable Set<Object> written;

    JsonWriter(Writer out) {
        this.out = out;
    }

    /** Writes a value at a depth, which is 0 for the value of a field. */
    @SuppressWarnings("unchecked") // the value has the type of the shape
    void value(Shape<?> shape, @Nullable Object value, int depth) throws IOException {
        if (value == null) {
            out.write("null");
            return;
        }
        if (depth > 2 * Packer.DEPTH_MAX) {
            throw Packer.tooDeep();
        }
        switch (shape) {
            case RecordShape record -> object(null, record, value, depth);
            case ObjectShape object -> object(null, object, value, depth);
            case SumShape sum -> variant(sum, value, depth);
            case OptionalShape<?> optional ->
                value(
                        optional.inner(),
                        ((OptionalShape<Object>) optional).unwrap().apply(value),
                        depth);
            case AtomicShape atomic -> value(atomic.inner(), atomic.content(value), depth);
            case ArrayShape array -> elements(array.inner(), StateObject.elementsOf(value), depth);
            case CollectionShape collection -> elements(collection.inner(), (Collection<?>) value, depth);
            case MapShape map -> entries(map, (Map<?, ?>) value, hasNames(map, (Map<?, ?>) value), depth);
            case Scalar<?> scalar -> tree(JsonScalars.show(value));
            default -> tree(Excerpt.uncut().tree(shape, value));
        }
    }

    final void tree(@Nullable Object tree) throws IOException {
        out.write(JsonText.write(tree));
    }

    private void variant(SumShape sum, Object value, int depth) throws IOException {
        Class<?> type = JsonView.variantOf(value);
        Shape<?> shape = sum.variants().get(type);
        if (shape instanceof RecordShape || shape instanceof ObjectShape) {
            object(type.getSimpleName(), shape, value, depth);
        } else {
            tree(Excerpt.uncut().tree(sum, value));
        }
    }

    private void object(@Nullable String type, Shape<?> shape, Object value, int depth) throws IOException {
        boolean mutable = shape instanceof ObjectShape;
        if (mutable && !enter(value)) {
            tree(REPEATED);
            return;
        }
        Members members = Subclasses.shownMembers(shape, value);
        out.write('{');
        if (type != null) {
            name(JsonView.TYPE);
            tree(type);
        }
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            out.write(i > 0 || type != null ? "," : "");
            name(member.name());
            if (member.sensitive()) {
                tree(Masks.HIDDEN);
            } else {
                value(member.shape(), member.getter().get(value), depth + 1);
            }
        }
        out.write('}');
        if (mutable) {
            enclosing.remove(value);
        }
    }

    private boolean enter(Object value) {
        if (enclosing.contains(value)) {
            written = written == null ? Collections.newSetFromMap(new IdentityHashMap<>()) : written;
            return false;
        }
        return (written == null || written.add(value)) && enclosing.add(value);
    }

    final void name(String name) throws IOException {
        tree(name);
        out.write(':');
    }

    void elements(Shape<?> inner, Collection<?> values, int depth) throws IOException {
        out.write('[');
        boolean first = true;
        for (Object element : values) {
            separate(first, depth);
            first = false;
            value(inner, element, depth + 1);
        }
        out.write(']');
    }

    /** Writes a map as an object if its keys can be {@code names}, and otherwise as an array of pairs. */
    void entries(MapShape shape, Map<?, ?> map, boolean names, int depth) throws IOException {
        out.write(names ? '{' : '[');
        boolean first = true;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            separate(first, depth);
            first = false;
            if (names) {
                name(JsonScalars.show(entry.getKey()).toString());
            } else {
                out.write('[');
                value(shape.key(), entry.getKey(), depth + 1);
                out.write(',');
            }
            value(shape.inner(), entry.getValue(), depth + 1);
            out.write(names ? "" : "]");
        }
        out.write(names ? '}' : ']');
    }

    private static boolean hasNames(MapShape shape, Map<?, ?> map) {
        try {
            return FieldView.isPlain(shape.key()) && !map.containsKey(null);
        } catch (NullPointerException refusesNull) {
            return true;
        }
    }

    /** Begins an element, or a field at depth 0. */
    final void separate(boolean first, int depth) throws IOException {
        out.write(first ? "" : ",");
        if (depth == 0) {
            written = null;
            newLine();
        }
    }

    void newLine() throws IOException {
        out.write('\n');
    }
}
