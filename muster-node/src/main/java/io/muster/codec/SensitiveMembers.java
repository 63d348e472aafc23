package io.muster.codec;

import io.muster.Sensitive;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the members and parameters that have {@link Sensitive}. */
final class SensitiveMembers {
    private final Set<Shape<?>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<String> found = new HashSet<>();

    private SensitiveMembers() {}

    /**
     * Finds the {@code @Sensitive} fields, at any depth, of the type that the given codec encodes. Returns their
     * identifiers in the format of {@link Masks}.
     */
    static Set<String> of(Shape<?> shape) {
        SensitiveMembers search = new SensitiveMembers();
        search.visit(shape);
        return Set.copyOf(search.found);
    }

    private void visit(Shape<?> shape) {
        if (!seen.add(shape)) {
            return;
        }
        switch (shape) {
            case RecordShape record -> visit(record.members());
            case ObjectShape object -> visit(object.members());
            case SumShape sum -> sum.variants().values().forEach(this::visit);
            case OptionalShape<?> optional -> visit(optional.inner());
            case AtomicShape atomic -> visit(atomic.inner());
            case ArrayShape array -> visit(array.inner());
            case CollectionShape collection -> visit(collection.inner());
            case MapShape map -> {
                visit(map.key());
                visit(map.inner());
            }
            case JsonShape json -> found.addAll(json.members().sensitive());
            default -> {}
        }
    }

    private void visit(Members members) {
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            if (member.sensitive()) {
                for (String name : member.names().accepted()) {
                    found.add(Masks.ofMember(members.owner(), name, members.storedNames()));
                }
            }
            visit(member.shape());
        }
    }

    /** Returns whether a parameter is sensitive in a method, or in a method that it overrides. */
    static boolean isSensitive(Method method, int index) {
        return isSensitive(method.getDeclaringClass(), method, index);
    }

    private static boolean isSensitive(Class<?> type, Method method, int index) {
        return Stream.of(type.getDeclaredMethods())
                        .anyMatch(other -> mayOverride(method, other)
                                && other.getParameters()[index].isAnnotationPresent(Sensitive.class))
                || Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .anyMatch(parent -> isSensitive(parent, method, index));
    }

    private static boolean mayOverride(Method method, Method other) {
        return other.getName().equals(method.getName())
                && other.getParameterCount() == method.getParameterCount()
                && IntStream.range(0, method.getParameterCount())
                        .allMatch(i -> other.getParameterTypes()[i].isAssignableFrom(method.getParameterTypes()[i]));
    }
}
