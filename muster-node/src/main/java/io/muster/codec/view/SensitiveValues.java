package io.muster.codec.view;

import io.muster.Sensitive;
import io.muster.codec.shape.SensitiveMembers;
import io.muster.codec.state.StateField;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the texts for {@link Secrets} in live objects, which need not be encodable. For encoded values, use {@link
 * JsonValues#secrets}. The search is reflective, so it is meant for after a failure.
 */
public final class SensitiveValues {
    /** Bounds the search of a large state, or of an event that refers to a container. Near objects come first. */
    private static final int OBJECTS_MAX = 200_000;

    private static final ClassValue<List<Part>> PARTS = new ClassValue<>() {
        @Override
        protected List<Part> computeValue(Class<?> type) {
            return partsOf(type);
        }
    };

    private final Set<String> found = new LinkedHashSet<>();
    private final ArrayDeque<Reached> waiting = new ArrayDeque<>();
    private final Set<Object> seenPlain = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> seenSensitive = Collections.newSetFromMap(new IdentityHashMap<>());

    private record Part(Field field, boolean sensitive) {}

    private record Reached(Object value, boolean sensitive) {}

    private SensitiveValues() {}

    /** Returns the sensitive values that an object holds, at any depth. */
    public static List<String> in(@Nullable Object value) {
        SensitiveValues search = new SensitiveValues();
        search.add(value, false);
        return search.finish();
    }

    /** Returns the values of those parameters of a method that are themselves sensitive. */
    public static List<String> ofParameters(Method method, @Nullable Object[] arguments) {
        SensitiveValues search = new SensitiveValues();
        for (int i = 0; i < arguments.length; i++) {
            search.add(SensitiveMembers.isSensitive(method, i) ? arguments[i] : null, true);
        }
        return search.finish();
    }

    /** Returns the sensitive values in the saved fields of beans or of a state machine. */
    public static List<String> inState(List<StateObject> objects) {
        SensitiveValues search = new SensitiveValues();
        for (StateObject object : objects) {
            for (StateField field : object.state().fields()) {
                if (field.sensitive() || !field.codec().sensitiveFields().isEmpty()) {
                    search.add(field.value(object.instance()), field.sensitive());
                }
            }
        }
        return search.finish();
    }

    private void add(@Nullable Object value, boolean sensitive) {
        Set<Object> seen = sensitive ? seenSensitive : seenPlain;
        if (value != null && seen.size() < OBJECTS_MAX && seen.add(value)) {
            waiting.add(new Reached(value, sensitive));
        }
    }

    private List<String> finish() {
        for (Reached next = waiting.poll(); next != null; next = waiting.poll()) {
            try {
                visit(next.value, next.sensitive);
            } catch (IllegalAccessException | RuntimeException | LinkageError unreadable) {
                // The other objects are still searched.
            }
        }
        return List.copyOf(found);
    }

    private void visit(Object value, boolean sensitive) throws IllegalAccessException {
        Collection<?> elements =
                switch (value) {
                    case Collection<?> collection -> collection;
                    case Map<?, ?> map -> List.of(map.keySet(), map.values());
                    case Map.Entry<?, ?> entry -> Arrays.asList(entry.getKey(), entry.getValue());
                    case Optional<?> optional -> optional.stream().toList();
                    case Object[] array -> Arrays.asList(array);
                    default -> null;
                };
        if (elements != null) {
            elements.stream().limit(OBJECTS_MAX).forEach(element -> add(element, sensitive));
        } else if (!isOfJdk(value.getClass()) && !(value instanceof Enum)) {
            for (Part part : PARTS.get(value.getClass())) {
                add(part.field.get(value), sensitive || part.sensitive);
            }
        } else if (sensitive && !(value instanceof Boolean)) {
            found.add(value instanceof char[] characters ? new String(characters) : value.toString());
        }
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getPackageName().startsWith("java.");
    }

    private static List<Part> partsOf(Class<?> type) {
        List<Part> parts = new ArrayList<>();
        for (Class<?> owner = type; owner != null && !isOfJdk(owner); owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && field.trySetAccessible()) {
                    parts.add(new Part(
                            field, field.isAnnotationPresent(Sensitive.class) || isMarkedByConstructor(type, field)));
                }
            }
        }
        return parts;
    }

    /** A parameter without a recorded name stands for all fields of its type. */
    private static boolean isMarkedByConstructor(Class<?> type, Field field) {
        return Stream.of(type.getDeclaredConstructors())
                .flatMap(constructor -> Stream.of(constructor.getParameters()))
                .filter(parameter -> parameter.isAnnotationPresent(Sensitive.class))
                .anyMatch(parameter -> parameter.isNamePresent()
                        ? parameter.getName().equals(field.getName())
                        : parameter.getType() == field.getType());
    }
}
