package io.muster.service.compatibility;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes and describes values of the services' types by reflection, so that one source runs on every release. */
final class Samples {
    private Samples() {}

    /** Returns values in which each variant and enum constant occurs, and null for each nullable component. */
    static List<Object> of(Type type, String name) {
        if (type instanceof ParameterizedType list && list.getRawType() == List.class) {
            return List.of(of(list.getActualTypeArguments()[0], name), List.of());
        }
        if (type instanceof ParameterizedType map && map.getRawType() == SortedMap.class) {
            return List.of(new TreeMap<>(Map.of(
                    of(map.getActualTypeArguments()[0], name).getFirst(),
                    of(map.getActualTypeArguments()[1], name).getFirst())));
        }
        if (type instanceof ParameterizedType map && map.getRawType() == Map.class) {
            return List.of(Map.of(
                    of(map.getActualTypeArguments()[0], name).getFirst(),
                    of(map.getActualTypeArguments()[1], name).getFirst()));
        }
        if (type instanceof ParameterizedType set && set.getRawType() == Set.class) {
            return List.of(Set.of(of(set.getActualTypeArguments()[0], name).getFirst()));
        }
        if (type instanceof ParameterizedType optional && optional.getRawType() == Optional.class) {
            return List.of(
                    Optional.of(of(optional.getActualTypeArguments()[0], name).getFirst()), Optional.empty());
        }
        Class<?> raw = (Class<?>) type;
        if (raw.isEnum()) {
            return List.of(raw.getEnumConstants());
        }
        if (raw.isSealed()) {
            return Arrays.stream(raw.getPermittedSubclasses())
                    .flatMap(variant -> of(variant, name).stream())
                    .toList();
        }
        return raw.isRecord() ? records(raw) : scalars(raw, name);
    }

    /** Varies one component at a time. */
    private static List<Object> records(Class<?> type) {
        List<List<Object>> choices = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            List<Object> values = new ArrayList<>();
            if (addedAt(component) > 0) {
                values.add(unset(component));
            }
            // A recursive component ends with its null.
            if (component.getType() != type) {
                values.addAll(of(component.getGenericType(), component.getName()));
            }
            if (component.getAnnotatedType().isAnnotationPresent(Nullable.class) && addedAt(component) == 0) {
                values.add(null);
            }
            choices.add(values);
        }
        Object[] first = choices.stream().map(List::getFirst).toArray();
        List<Object> records = new ArrayList<>(List.of(create(type, first)));
        for (int i = 0; i < first.length; i++) {
            for (Object other : choices.get(i).subList(1, choices.get(i).size())) {
                Object[] varied = first.clone();
                varied[i] = other;
                records.add(create(type, varied));
            }
        }
        return records;
    }

    private static List<Object> scalars(Class<?> type, String name) {
        int number = 1 + Math.floorMod(name.hashCode(), 999);
        return switch (type.getSimpleName()) {
            case "boolean", "Boolean" -> List.of(true, false);
            case "int", "Integer" -> List.of(number);
            case "long", "Long" -> List.of(10_000_000_000L + number);
            case "String" -> List.of(name);
            case "Duration" -> List.of(Duration.ofSeconds(number));
            case "Instant" -> List.of(Instant.ofEpochSecond(number));
            case "UUID" -> List.of(new UUID(number, -number));
            case "Bytes" -> List.of(create(type, (Object) new byte[] {0, (byte) number, -1}));
            default -> throw new IllegalArgumentException("no sample of " + type.getName() + ": add one here");
        };
    }

    /** Returns the level in an element's {@code @Added}, or 0. The first release lacks that annotation. */
    private static int addedAt(AnnotatedElement element) {
        try {
            for (Annotation annotation : element.getAnnotations()) {
                if (annotation.annotationType().getSimpleName().equals("Added")) {
                    return (int) annotation.annotationType().getMethod("level").invoke(annotation);
                }
            }
            return 0;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read the level of " + element, e);
        }
    }

    private static Object unset(RecordComponent component) {
        return Array.get(Array.newInstance(component.getType(), 1), 0);
    }

    /** Returns the components that the encoding of a record has. */
    private static Stream<RecordComponent> present(Record record) {
        return Arrays.stream(record.getClass().getRecordComponents())
                .filter(each -> addedAt(each) == 0 || !Objects.equals(field(record, each.getName()), unset(each)));
    }

    /** Returns the highest level at which a variant or a present component in a value was added, or 0. */
    static int addedLevel(Object value) {
        return switch (value) {
            case Record record ->
                present(record)
                        .mapToInt(each -> Math.max(addedAt(each), addedLevel(field(record, each.getName()))))
                        .reduce(addedAt(record.getClass()), Math::max);
            case List<?> list -> list.stream().mapToInt(Samples::addedLevel).reduce(0, Math::max);
            case null, default -> 0;
        };
    }

    /** Returns all names and values of a value. Only records and enum constants start with a capital letter. */
    static String describe(Object value) {
        return switch (value) {
            case null -> "null";
            case Record record ->
                present(record)
                        .map(component -> component.getName() + "=" + describe(field(record, component.getName())))
                        .collect(Collectors.joining(", ", record.getClass().getSimpleName() + "(", ")"));
            case List<?> list -> list.stream().map(Samples::describe).toList().toString();
            case Optional<?> optional -> optional.map(Samples::describe).orElse("empty");
            case Map<?, ?> map
            when map.values().stream().anyMatch(Record.class::isInstance) ->
                map.entrySet().stream()
                        .map(entry -> describe(entry.getKey()) + "=" + describe(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            case Enum<?> constant -> constant.name();
            case Duration duration -> duration.toMillis() + "ms";
            default ->
                value.getClass().getSimpleName().equals("Bytes")
                        ? "0x" + HexFormat.of().formatHex((byte[]) field(value, "array"))
                        : value.toString();
        };
    }

    /** Calls the constructor with these arguments, which for a record is the canonical one. */
    static Object create(Class<?> type, Object... arguments) {
        try {
            Constructor<?> constructor = Arrays.stream(type.getDeclaredConstructors())
                    .filter(each -> each.getParameterCount() == arguments.length)
                    .findFirst()
                    .orElseThrow();
            constructor.setAccessible(true);
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create " + type.getName(), e);
        }
    }

    static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + owner.getClass().getName() + "." + name, e);
        }
    }
}
