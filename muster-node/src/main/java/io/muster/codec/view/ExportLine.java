package io.muster.codec.view;

import io.muster.codec.shape.Shape;
import io.muster.platform.MomentText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A line in the form of an export that is written back. Each refusal is an {@link IllegalArgumentException}. */
public final class ExportLine {
    /** The maximum nesting of a key or value. A line and the request that holds it take two more levels. */
    public static final int DEPTH_MAX = 62;

    private static final List<String> MEMBERS = List.of(
            "key",
            "value",
            "expiresAt",
            "priority",
            "bean",
            "group",
            "field",
            "collection",
            "type",
            "entity",
            "positional",
            "occurrence",
            "migration",
            "types",
            "partial",
            "inexact");

    private final Map<String, @Nullable Object> members = new LinkedHashMap<>();

    /** Reads a tree of JSON that belongs to this line from then on. */
    ExportLine(Map<?, ?> tree) {
        tree.forEach((name, value) -> members.put(String.valueOf(name), value));
        ValueTypes.attach(members);
    }

    /** Reads a line that must return exactly as it was. */
    public static ExportLine of(@Nullable Object tree) {
        return checked(tree, Inexactness.UNTYPED);
    }

    /** Reads a line for a write of the application, which decides what is shared and sorted. */
    public static ExportLine forWrite(@Nullable Object tree) {
        return checked(tree, Inexactness.VALUE);
    }

    private static ExportLine checked(@Nullable Object tree, Inexactness refused) {
        if (!(tree instanceof Map<?, ?> given)) {
            throw new IllegalArgumentException("the entry is no JSON object. Give {\"key\": ..., \"value\": ...}");
        }
        for (Object name : given.keySet()) {
            if (!MEMBERS.contains(String.valueOf(name))) {
                throw new IllegalArgumentException("the member '" + JsonInput.shown(name)
                        + "' is unknown. Remove it, or use one of " + MEMBERS.subList(0, 4));
            }
        }
        checkDepth(given, 0);
        if (Boolean.TRUE.equals(given.get("partial"))) {
            throw refusal(
                    given,
                    "a part of this entry is masked or left out. Use an unmasked export, or restore a backup if"
                            + " that has the same mark");
        }
        for (Inexactness each : Inexactness.values()) {
            if (each.compareTo(refused) >= 0 && each.mark().equals(given.get("inexact"))) {
                throw refusal(given, each.refusal());
            }
        }
        return new ExportLine(given);
    }

    /**
     * Refuses a line that is too deep for an import, or is marked as that.
     *
     * @param depth the nesting of the line's text, or 0 if it is known to fit
     */
    public static void checkDepth(@Nullable Object line, int depth) {
        Map<?, ?> given = line instanceof Map<?, ?> members ? members : Map.of();
        if (depth > DEPTH_MAX + 1 || Inexactness.DEPTH.mark().equals(given.get("inexact"))) {
            throw refusal(given, Inexactness.DEPTH.refusal());
        }
    }

    private static IllegalArgumentException refusal(Map<?, ?> line, String text) {
        String entry = Stream.of("bean", "field", "collection", "entity", "key")
                .filter(line::containsKey)
                .map(name -> name + " " + JsonInput.shown(line.get(name)))
                .collect(Collectors.joining(", "));
        return new IllegalArgumentException(entry.isEmpty() ? text : text + " (" + entry + ")");
    }

    /** Returns whether the line has a member, even if it is null. */
    public boolean has(String name) {
        return members.containsKey(name);
    }

    /** Returns a member as a tree for {@link JsonValues#fromTree}. */
    public @Nullable Object get(String name) {
        return members.get(name);
    }

    /** Returns a member as text, or the empty string if it is absent. */
    public String text(String name) {
        Object value = members.get(name);
        return value == null ? "" : value.toString();
    }

    @Nullable
    Object value(String name, Shape<?> shape) {
        if (!has(name)) {
            throw new IllegalArgumentException(name + " is missing. Add it");
        }
        return JsonInput.value(shape, get(name), name);
    }

    /** Returns a member that is a whole number. */
    public long number(String name) {
        if (get(name) instanceof Integer || get(name) instanceof Long) {
            return Long.parseLong(text(name));
        }
        throw new IllegalArgumentException(name + " is missing or no whole number. Give one");
    }

    /** Returns a member that is a position or a count, or 0 if it is absent. */
    public int count(String name) {
        long number = has(name) ? number(name) : 0;
        if (number < 0 || number >= Integer.MAX_VALUE) {
            throw new IllegalArgumentException(name + " is out of range. Give a number from 0");
        }
        return (int) number;
    }

    /** Returns the time at which the entry expires, in epoch milliseconds, or 0 for never. */
    public long deadline() {
        try {
            return get("expiresAt") == null
                    ? 0
                    : Math.max(1, MomentText.parse(text("expiresAt")).toEpochMilli());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException("expiresAt is no time. Use one such as 2030-01-31T12:00:00Z", e);
        }
    }

    /** Refuses members that the destination would ignore. */
    public void refuse(String destination, String... names) {
        for (String name : names) {
            if (get(name) != null) {
                throw new IllegalArgumentException(destination + " cannot keep the member '" + name + "'. Remove it");
            }
        }
    }
}
