package io.muster.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts between JSON text and records, maps, collections and scalars. */
public final class Json {
    private Json() {}

    /** Returns a value as one line of JSON. An empty {@link Optional} is null, and an unknown type is its text. */
    public static String write(@Nullable Object value) {
        return JsonText.write(tree(value), JsonText.Escapes.FOR_DISPLAY);
    }

    private static @Nullable Object tree(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Optional<?> optional -> tree(optional.orElse(null));
            case JsonText.Digits digits -> digits;
            case Record record -> tree(fields(record));
            case Number number when !Double.isFinite(number.doubleValue()) -> number.toString();
            case Map<?, ?> map -> {
                Map<@Nullable Object, @Nullable Object> members = new LinkedHashMap<>();
                map.forEach((name, member) -> members.put(name, tree(member)));
                yield members;
            }
            case Collection<?> list ->
                list.stream().<@Nullable Object>map(Json::tree).toList();
            default -> value;
        };
    }

    /** Returns the components of a public record by name, in their order. */
    public static Map<String, @Nullable Object> fields(Record record) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                fields.put(component.getName(), component.getAccessor().invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return fields;
    }

    /**
     * Parses text into maps, lists and scalars, or throws {@link IllegalArgumentException}. Whole numbers become longs,
     * and other numbers doubles. Of two members with one name, the last counts.
     */
    public static @Nullable Object parse(String text) {
        return JsonText.read(text, JsonText.Rules.LONGS_AND_DOUBLES);
    }

    /** Like {@link #parse}, but a number that is no long keeps its digits, so that {@link #write} repeats it. */
    public static @Nullable Object parseExactly(String text) {
        return JsonText.read(text, JsonText.Rules.LONGS_AND_DIGITS);
    }

    /** Converts a parsed value to a record or scalar, or throws {@link IllegalArgumentException}. */
    public static <T> T as(@Nullable Object parsed, Class<T> type) {
        try {
            return type.cast(Objects.requireNonNull(convert(parsed, type)));
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new IllegalArgumentException("the JSON is no " + type.getSimpleName() + ": " + e, e);
        }
    }

    /** Ignores unknown fields, which a newer node may send. */
    private static @Nullable Object convert(@Nullable Object value, Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            return container(value, generic);
        }
        Class<?> raw = (Class<?>) type;
        if (value == null) {
            return null;
        } else if (raw.isRecord()) {
            RecordComponent[] components = raw.getRecordComponents();
            @Nullable Object[] values = new Object[components.length];
            Class<?>[] types = new Class<?>[components.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = convert(((Map<?, ?>) value).get(components[i].getName()), components[i].getGenericType());
                types[i] = components[i].getType();
            }
            return raw.getConstructor(types).newInstance(values);
        } else if (raw.isEnum()) {
            return raw.getField((String) value).get(null);
        } else if (raw == Instant.class) {
            return Instant.parse((String) value);
        } else if (raw == Duration.class) {
            return Duration.parse((String) value);
        } else if (raw == ZoneId.class) {
            return ZoneId.of((String) value);
        } else if (raw == int.class) {
            return Math.toIntExact((Long) value);
        }
        return value;
    }

    private static Object container(@Nullable Object value, ParameterizedType type)
            throws ReflectiveOperationException {
        Type element = type.getActualTypeArguments()[0];
        if (type.getRawType().equals(Optional.class)) {
            return Optional.ofNullable(convert(value, element));
        } else if (type.getRawType().equals(Map.class)) {
            return value == null ? Map.of() : value;
        }
        List<Object> list = new ArrayList<>();
        for (Object each : value == null ? List.of() : (List<?>) value) {
            list.add(Objects.requireNonNull(convert(each, element)));
        }
        return type.getRawType().equals(Set.class) ? new LinkedHashSet<>(list) : list;
    }
}
