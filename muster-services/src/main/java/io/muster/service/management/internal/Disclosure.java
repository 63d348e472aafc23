package io.muster.service.management.internal;

import io.muster.json.Json;
import io.muster.service.internal.problems.Problem;
import io.muster.status.Redaction;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a caller sees of a response. Every result, error and event passes through it, so a route needs no check
 * of its own.
 *
 * <p>Only an administrator sees values and the messages of exceptions. For other callers, a record component of the
 * type {@code Object} is a value, and so is a text with one of the names in {@link #VALUES}. Every other text counts as
 * the text of a failure, unless its name is in {@link #NAMES}.
 */
record Disclosure(boolean showsValues) {
    /** The texts that consist of values. */
    private static final Set<String> VALUES = Set.of("arguments", "stackTrace", "json");

    /** The members that the manual shows to every role, and that a caller may have to send back unchanged. */
    private static final Set<String> NAMES =
            Set.of("type", "key", "name", "id", "entityId", "messageId", "target", "attributes", "status");

    static Disclosure to(Access.Caller caller) {
        return new Disclosure(caller.level() == Access.Level.ADMIN);
    }

    /** Returns the JSON text of an application's value as a tree, or null if it is absent or hidden. */
    @Nullable
    Object value(String json) {
        if (!showsValues || json.isEmpty()) {
            return null;
        }
        try {
            return Json.parseExactly(json);
        } catch (IllegalArgumentException tooDeep) {
            return json;
        }
    }

    /** Returns a result in the form that the caller may see. */
    @Nullable
    Object of(@Nullable Object result) {
        return showsValues ? result : withheld(result);
    }

    private static @Nullable Object withheld(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case String text -> Redaction.withoutValues(text);
            case Optional<?> optional -> withheld(optional.orElse(null));
            case Collection<?> all ->
                all.stream().<@Nullable Object>map(Disclosure::withheld).toList();
            case Map<?, ?> map -> members(map);
            // Its cause has no values, and is the filter that finds its executions.
            case Problem problem -> problem.withoutExample();
            case Record record -> members(withoutValues(record));
            default -> value;
        };
    }

    private static Map<String, @Nullable Object> withoutValues(Record record) {
        Map<String, @Nullable Object> fields = Json.fields(record);
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            if (component.getType() == Object.class) {
                fields.put(component.getName(), null);
            } else if (component.getType() == String.class && VALUES.contains(component.getName())) {
                fields.put(component.getName(), "");
            }
        }
        return fields;
    }

    private static Map<String, @Nullable Object> members(Map<?, ?> map) {
        Map<String, @Nullable Object> shown = new LinkedHashMap<>();
        map.forEach((name, member) ->
                shown.put(String.valueOf(name), NAMES.contains(String.valueOf(name)) ? member : withheld(member)));
        return shown;
    }
}
