package io.muster.codec.view;

import io.muster.LargeMap;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.type.Masks;
import io.muster.codec.type.Pairs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The entries of a bean at one moment, with the keys of a {@link FieldView}. It holds only
 * references to immutable elements, and writes everything else at once.
 */
public final class BeanLines implements JsonLines.Part {
    private final List<JsonLines.Part> deferred = new ArrayList<>();
    private long size;

    private BeanLines() {}

    /** Captures a bean, which must not change meanwhile. {@code spool} receives the lines that cannot be deferred. */
    public static BeanLines capture(StateObject bean, String group, SharedObjects shared, JsonLines spool)
            throws IOException {
        BeanLines lines = new BeanLines();
        for (Map.Entry<String, FieldView> field : bean.fields().entrySet()) {
            String source = String.join(
                            ",",
                            JsonLines.source("bean", bean.name()),
                            JsonLines.source("group", group),
                            JsonLines.source("field", field.getKey()))
                    + (bean.migration() == 0 ? "" : ",\"migration\":" + bean.migration());
            Inexactness reason = bean.inexactness(field.getValue(), shared);
            try {
                lines.deferred.add(out -> out.ofField(reason, SharedObjects.NONE));
                spool.ofField(reason, shared);
                lines.add(source, field.getValue(), bean.isEmptyInsteadOfNull(field.getValue()), spool);
            } catch (NotEncodableException e) {
                throw NotEncodableException.of(bean.name() + "." + field.getKey(), e);
            }
        }
        spool.ofField(null, SharedObjects.NONE);
        lines.deferred.add(out -> out.ofField(null, SharedObjects.NONE));
        return lines;
    }

    /** Returns the number of deferred lines. */
    public long size() {
        return size;
    }

    @Override
    public void writeTo(JsonLines out) throws IOException {
        for (JsonLines.Part part : deferred) {
            part.writeTo(out);
        }
    }

    /** Adds the lines of a field. If {@code whole} is true, a container has one line without a key. */
    private void add(String source, FieldView field, boolean whole, JsonLines spool) throws IOException {
        Object value = field.value();
        if (field.sensitive() && !spool.unmasked()) {
            spool.begin(source).placeholder("value", Masks.HIDDEN).end();
        } else if (value != null && !whole && field.shape() instanceof MapShape shape) {
            addMap(source, shape, (Map<?, ?>) value, spool);
        } else if (value != null
                && !whole
                && (field.shape() instanceof CollectionShape || field.shape() instanceof ArrayShape)) {
            addElements(source, field.inner(), value, spool);
        } else {
            spool.begin(source).value("value", field.shape(), value).end();
        }
    }

    @SuppressWarnings("unchecked") // the map is only read
    private void addMap(String source, MapShape shape, Map<?, ?> map, JsonLines spool) throws IOException {
        if (shape.key().isPlain() && shape.inner().isPlain()) {
            Map<?, ?> held = map instanceof LargeMap<?, ?> large ? large.freeze() : Pairs.of((Map<Object, Object>) map);
            size += map.size();
            deferred.add(out -> writeMap(source, shape, held, out));
        } else {
            writeMap(source, shape, map, spool);
        }
    }

    private static void writeMap(String source, MapShape shape, Map<?, ?> map, JsonLines out) throws IOException {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.begin(source)
                    .value("key", shape.key(), entry.getKey())
                    .value("value", shape.inner(), entry.getValue())
                    .end();
        }
    }

    private void addElements(String source, Shape<?> shape, Object value, JsonLines spool) throws IOException {
        Collection<?> all = ArrayShape.elementsOf(value);
        Class<?> type = value.getClass();
        if (shape.isPlain()) {
            List<?> held = Arrays.asList(all.toArray());
            size += held.size();
            deferred.add(out -> writeElements(source, shape, held, type, out));
        } else {
            writeElements(source, shape, all, type, spool);
        }
    }

    private static void writeElements(String source, Shape<?> shape, Collection<?> all, Class<?> type, JsonLines out)
            throws IOException {
        int position = 0;
        for (Object element : all) {
            out.begin(source);
            if (Set.class.isAssignableFrom(type)) {
                out.value("key", shape, element);
            } else if (Collection.class.isAssignableFrom(type)) {
                out.position(position++);
            } else {
                out.plain("key", position++);
            }
            out.value("value", shape, element).end();
        }
    }
}
