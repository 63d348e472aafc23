package io.muster.codec.view;

import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects what the JSON of a value does not show: its {@link ValueTypes}, and what no import can restore. */
final class ImportNotes {
    /** More types than this do not fit into a line that can be imported. */
    private static final int TYPES_MAX = 100_000;

    private final SharedObjects shared;
    private final ArrayDeque<Object> path = new ArrayDeque<>();
    private final Map<String, String> types = new LinkedHashMap<>();
    private @Nullable Inexactness inexactness;

    ImportNotes(SharedObjects shared) {
        this.shared = shared;
    }

    SharedObjects shared() {
        return shared;
    }

    /** Returns the types by JSON Pointer. */
    Map<String, String> types() {
        return types;
    }

    /** Returns the gravest reason for which an import would not restore the value, or null. */
    @Nullable
    Inexactness inexactness() {
        return inexactness;
    }

    /** Descends to a member or an index. */
    void enter(Object step) {
        path.addLast(step);
    }

    void leave() {
        path.removeLast();
    }

    void add(@Nullable Inexactness reason) {
        inexactness = Inexactness.graver(inexactness, reason);
    }

    private void addType(@Nullable String type) {
        if (ValueTypes.OTHER_ORDER.equals(type)) {
            add(Inexactness.ORDER);
        } else if (type != null && types.size() == TYPES_MAX) {
            add(Inexactness.VALUE);
        } else if (type != null) {
            StringBuilder pointer = new StringBuilder();
            for (Object step : path) {
                pointer.append('/').append(step.toString().replace("~", "~0").replace("/", "~1"));
            }
            types.put(pointer.toString(), type);
        }
    }

    /** Examines a value. */
    void onValue(Shape<?> shape, Object value) {
        add(shared.contains(value) ? Inexactness.SHARED : null);
        if (Subclasses.isSubclass(shape, value) || (value instanceof Date && value.getClass() != Date.class)) {
            add(Inexactness.VALUE);
        } else if (shape instanceof MapShape || shape instanceof CollectionShape) {
            String order = ValueTypes.orderOf(value);
            addType(order == null || order.equals(ValueTypes.orderOf(shape.missing())) ? null : order);
        }
    }

    /** Examines a value that is declared as {@code Object}, as far as its tree of JSON goes. */
    void onUntyped(@Nullable Object value, @Nullable Object tree) {
        if (value instanceof Map<?, ?> map && tree instanceof Map<?, ?> members) {
            addType(ValueTypes.orderOf(map));
            map.forEach((name, child) -> onChild(String.valueOf(name), child, members.get(String.valueOf(name))));
        } else if (value instanceof List<?> list && tree instanceof List<?> elements) {
            Iterator<?> children = list.iterator();
            for (int i = 0; i < elements.size() && children.hasNext(); i++) {
                onChild(i, children.next(), elements.get(i));
            }
        } else {
            addType(ValueTypes.ofNumber(value));
        }
    }

    private void onChild(Object step, @Nullable Object value, @Nullable Object tree) {
        add(value != null && shared.contains(value) ? Inexactness.SHARED : null);
        enter(step);
        onUntyped(value, tree);
        leave();
    }
}
