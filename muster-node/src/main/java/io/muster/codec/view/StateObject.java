package io.muster.codec.view;

import io.muster.codec.state.ObjectState;
import io.muster.codec.state.StateField;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A bean or a state machine, as an administrator sees it. The caller must prevent changes to the instance while it
 * uses the fields.
 *
 * @param name the name of the bean, or the simple name of the state machine's class
 * @param state the fields that Muster saves
 * @param instance the replica's instance
 * @param writes lists the writes that an administrator can call; any thread may use it
 */
public record StateObject(String name, ObjectState state, Object instance, Supplier<List<JsonWrite>> writes) {
    /** Creates the view of an object without writes. */
    public StateObject(String name, ObjectState state, Object instance) {
        this(name, state, instance, List::of);
    }

    /** Returns the fields by name. If a class and its superclass use one name, the second has its class as a prefix. */
    public Map<String, FieldView> fields() {
        Map<String, FieldView> views = new LinkedHashMap<>();
        for (StateField field : state.fields()) {
            String simple = field.names().current();
            views.put(
                    views.containsKey(simple) ? field.id() : simple,
                    FieldView.of(field, field.codec().shape(), field.value(instance)));
        }
        return views;
    }

    /** Returns whether the state has sensitive parts, or is unknown because Muster saves none of it. */
    public boolean mayBeSensitive() {
        return state.fields().isEmpty()
                || state.fields().stream()
                        .anyMatch(field -> field.sensitive()
                                || !field.codec().sensitiveFields().isEmpty());
    }
}
