package io.muster.service.internal;

import io.muster.ClusterEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects events by their types, ignoring case. {@code Custom:NAME} selects the application's events of one name. */
public final class EventFilter {
    private final Set<String> types = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    /**
     * Parses types that are separated by commas. An empty list selects all events.
     *
     * @param others the valid types besides those of {@link ClusterEvent}
     * @throws IllegalArgumentException if a type is unknown
     */
    public EventFilter(String list, String... others) {
        Set<String> known = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        known.addAll(List.of(others));
        Stream.of(ClusterEvent.class.getPermittedSubclasses())
                .map(Class::getSimpleName)
                .forEach(known::add);
        for (String type : list.split("[\\s,]+", -1)) {
            if (known.contains(type) || type.matches("(?i)Custom:[\\w.-]{1,64}")) {
                types.add(type);
            } else if (!type.isEmpty()) {
                throw new IllegalArgumentException(
                        "'" + Names.shown(type, 80) + "' is no type of event: use Custom:NAME or one of " + known);
            }
        }
    }

    /** Returns whether an event with a type and these fields is selected. */
    public boolean accepts(String type, Map<String, ? extends @Nullable Object> fields) {
        return types.isEmpty() || types.contains(type) || types.contains(type + ":" + fields.get("name"));
    }
}
