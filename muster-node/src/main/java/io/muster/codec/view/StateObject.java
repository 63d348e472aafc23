package io.muster.codec.view;

import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import io.muster.codec.state.StateField;
import io.muster.codec.state.ValueCount;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bean or a state machine, as an administrator sees it. The caller must prevent changes to the instance while it
 * uses the fields.
 *
 * @param name the name of the bean, or the simple name of the state machine's class
 * @param state the fields that Muster saves
 * @param instance the replica's instance
 * @param writes lists the writes that an administrator can call; any thread may use it
 * @param live knows the initial values; null for a plain state machine
 * @param migration the number of the last migration that the state has had, or 0
 * @param importer null if the object takes no import
 */
public record StateObject(
        String name,
        ObjectState state,
        Object instance,
        Supplier<List<JsonWrite>> writes,
        @Nullable LiveState live,
        int migration,
        @Nullable Importer importer) {
    /** Encodes imports as commands, and reads their results. Any thread may use it. */
    public interface Importer {
        /** Returns the command that merges results of {@link FieldImport#normalize} into a field. */
        byte[] command(StateField field, boolean overwrite, List<byte[]> entries);

        /** Returns the outcomes of a command, or throws {@link IllegalArgumentException} for a refused one. */
        List<LineOutcome> outcomes(byte[] result);

        /** Returns whether each command encodes the object's state, so that it can be taken back. */
        boolean copiesState();
    }

    /** Creates the view of an object that takes no import. */
    public StateObject(String name, ObjectState state, Object instance, Supplier<List<JsonWrite>> writes) {
        this(name, state, instance, writes, null, 0, null);
    }

    /** Returns the fields by name. If a class and its superclass use one name, the second has its class as a prefix. */
    public Map<String, FieldView> fields() {
        Map<String, FieldView> views = new LinkedHashMap<>();
        for (StateField field : state.fields()) {
            String simple = field.names().current();
            views.put(views.containsKey(simple) ? field.id() : simple, FieldView.of(field, instance));
        }
        return views;
    }

    /** Returns the field to which a line of an export belongs, also under a former name, or null. */
    public @Nullable FieldView fieldOfLine(String name) {
        Map<String, FieldView> all = fields();
        return all.containsKey(name)
                ? all.get(name)
                : all.values().stream()
                        .filter(view -> view.field().names().accepted().contains(name))
                        .findFirst()
                        .orElse(null);
    }

    boolean equalsInitial(StateField field) {
        return live != null && live.equalsInitial(field);
    }

    /** Returns whether a field still holds the object that the constructor gave it. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    boolean holdsInitial(FieldView field) {
        return live != null && field.value() == live.initial(field.field());
    }

    /** Returns whether a field holds an empty container, where the constructor has put none. */
    boolean isEmptyInsteadOfNull(FieldView view) {
        StateField field = view.field();
        return live != null
                && FieldView.of(field, field.codec().shape(), live.initial(field))
                                .value()
                        == null
                && ValueCount.elements(view.shape(), view.value()) == 0;
    }

    /** Returns why an import would not restore the container of a field, whatever its entries, or null. */
    @Nullable
    Inexactness inexactness(FieldView field, SharedObjects shared) {
        Object value = field.value();
        boolean hasEntries = field.shape() instanceof MapShape || field.shape() instanceof CollectionShape;
        if (live == null || value == null || !hasEntries) {
            return null;
        }
        Object initial = live.initial(field.field());
        String order = ValueTypes.orderOf(value);
        boolean reordered = !holdsInitial(field)
                && order != null
                && !order.equals(ValueTypes.orderOf(
                        initial != null ? initial : field.shape().missing()));
        return reordered ? Inexactness.ORDER : shared.contains(value) ? Inexactness.SHARED : null;
    }

    /** Returns whether the state has sensitive parts, or is unknown because Muster saves none of it. */
    public boolean mayBeSensitive() {
        return state.fields().isEmpty()
                || state.fields().stream()
                        .anyMatch(field -> field.sensitive()
                                || !field.codec().sensitiveFields().isEmpty());
    }
}
