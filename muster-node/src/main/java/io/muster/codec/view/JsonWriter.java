package io.muster.codec.view;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Scalar;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.shape.ValueWalk;
import io.muster.codec.type.Masks;
import io.muster.json.DeepJson;
import io.muster.json.Json;
import io.muster.json.JsonText;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams live values as JSON, uncut and by default with sensitive members masked. Used by one thread.
 */
final class JsonWriter extends ValueWalk<Writer, IOException> {
    // Shared objects are written for each reference until the repeated values exceed this number, plus a multiple of
    // the other values. Only objects with LARGE values or more count.
    private static final int REPEATS_MIN = 1 << 20;
    private static final int REPEATS_RATIO = 64;
    private static final int LARGE = 64;

    private final Writer out;
    private final Set<Object> large = Collections.newSetFromMap(new IdentityHashMap<>());
    private long repeatsLeft = REPEATS_MIN;
    private long values;
    private int repeating;
    private final Cycles cycles = new Cycles();

    private int depth;
    private final boolean unmasked;
    private final ImportNotes notes;
    private boolean partial;
    private boolean omitsRepeats;

    /** Creates a writer that begins at a depth, which is 1 for the value of a line. */
    JsonWriter(Writer out, int depth, boolean unmasked, SharedObjects shared) {
        this.notes = new ImportNotes(shared);
        this.unmasked = unmasked;
        this.out = out;
        this.depth = depth;
    }

    /** Writes each large object only once from now on. */
    void omitRepeats() {
        omitsRepeats = true;
    }

    /** Returns whether large objects are written only once, because they were repeated too often. */
    boolean omitsRepeats() {
        return omitsRepeats;
    }

    /** Returns whether a placeholder stands for a part of what was written. */
    boolean isPartial() {
        return partial;
    }

    /** Returns what an import would need or lack to restore the written values. */
    ImportNotes notes() {
        return notes;
    }

    private Writer placeholder(String text) throws IOException {
        partial = true;
        return tree(text);
    }

    @Override
    protected Writer value(Shape<?> shape, @Nullable Object value) throws IOException {
        if (value == null) {
            return out.append("null");
        }
        if (depth > Excerpt.UNCUT_DEPTH) {
            // Objects that refer to each other may form a chain of any length.
            return placeholder(Excerpt.OMITTED);
        }
        boolean again = !(shape instanceof Scalar) && !large.isEmpty() && large.contains(value);
        omitsRepeats |= again && repeatsLeft < 0;
        if (again && (omitsRepeats || depth > Packer.DEPTH_MAX)) {
            values += LARGE;
            return placeholder(Cycles.REPEATED);
        }
        long before = values++;
        repeating += again ? 1 : 0;
        repeatsLeft += repeating > 0 ? -1 : REPEATS_RATIO;
        notes.onValue(shape, value);
        visit(shape, value);
        repeating -= again ? 1 : 0;
        if (values - before >= LARGE) {
            large.add(value);
        }
        return out;
    }

    private void nested(Object step, Shape<?> shape, @Nullable Object value) throws IOException {
        depth++;
        notes.enter(step);
        value(shape, value);
        notes.leave();
        depth--;
    }

    @Override
    protected Writer scalar(Object value) throws IOException {
        return tree(JsonScalars.show(value));
    }

    @Override
    protected Writer opaque(Supplier<byte[]> bytes) throws IOException {
        return unmasked ? tree(UntypedJson.text(bytes.get())) : placeholder(Excerpt.OPAQUE);
    }

    @Override
    protected Writer json(JsonShape shape, Object value) throws IOException {
        partial |= !unmasked && !shape.sensitiveMembers().isEmpty();
        return tree(unmasked ? shape.tree(value) : Excerpt.uncut().value(shape, value));
    }

    @Override
    protected Writer untyped(Object value) throws IOException {
        if (value instanceof Properties all) {
            return properties(all);
        }
        Object tree = Excerpt.uncut().value(JsonLikeShape.INSTANCE, value);
        notes.onUntyped(value, tree);
        return tree(tree);
    }

    private Writer tree(@Nullable Object tree) throws IOException {
        return out.append(JsonText.write(tree));
    }

    @Override
    protected Writer variant(Class<?> type, @Nullable Shape<?> shape, Object value) throws IOException {
        if (shape instanceof RecordShape || shape instanceof ObjectShape) {
            return members(type.getSimpleName(), shape, value);
        }
        StringWriter body = new StringWriter();
        JsonWriter inner = new JsonWriter(body, depth + 1, unmasked, notes.shared());
        inner.visit(shape == null ? JsonLikeShape.INSTANCE : shape, value);
        partial |= inner.partial;
        notes.add(inner.notes.types().isEmpty() ? inner.notes.inexactness() : Inexactness.VALUE);
        return tree(JsonView.tagged(type, Json.parseExactly(DeepJson.cut(body.toString(), Packer.DEPTH_MAX))));
    }

    @Override
    protected Writer object(Shape<?> shape, Members declared, Object value) throws IOException {
        return members(null, shape, value);
    }

    private Writer members(@Nullable String type, Shape<?> shape, Object value) throws IOException {
        if (!cycles.enter(shape, value)) {
            return placeholder(Cycles.REPEATED);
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
            if (member.sensitive() && !unmasked) {
                placeholder(Masks.HIDDEN);
            } else {
                nested(member.name(), member.shape(), member.getter().get(value));
            }
        }
        cycles.leave(value);
        return out.append('}');
    }

    private void name(String name) throws IOException {
        tree(name);
        out.write(':');
    }

    @Override
    protected Writer elements(Shape<?> inner, Collection<?> values) throws IOException {
        out.write('[');
        int index = 0;
        for (Object element : values) {
            out.write(index == 0 ? "" : ",");
            nested(index++, inner, element);
        }
        return out.append(']');
    }

    /** Writes a map as a JSON object if its keys are plain, and otherwise as an array of pairs. */
    @Override
    protected Writer entries(Shape<?> key, Shape<?> inner, Map<?, ?> map) throws IOException {
        boolean names = hasNames(key, map);
        out.write(names ? '{' : '[');
        int index = 0;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.write(index++ == 0 ? "" : ",");
            if (names) {
                String name = JsonScalars.show(entry.getKey()).toString();
                name(name);
                nested(name, inner, entry.getValue());
            } else {
                notes.enter(index - 1);
                out.write('[');
                nested(0, key, entry.getKey());
                out.write(',');
                nested(1, inner, entry.getValue());
                out.write(']');
                notes.leave();
            }
        }
        return out.append(names ? '}' : ']');
    }

    private static boolean hasNames(Shape<?> key, Map<?, ?> map) {
        try {
            return FieldView.isPlain(key) && !map.containsKey(null);
        } catch (NullPointerException refusesNull) {
            return true;
        }
    }
}
