package io.muster.codec.shape;

import io.muster.Sensitive;
import io.muster.codec.type.Masks;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the members and parameters that have {@link Sensitive}. */
public final class SensitiveMembers {
    private SensitiveMembers() {}

    /**
     * Finds the {@code @Sensitive} fields, at any depth, of the type that the given codec encodes. Returns their
     * identifiers in the format of {@link Masks}.
     */
    public static Set<String> of(Shape<?> shape) {
        Set<String> found = new HashSet<>();
        for (Shape<?> part : ShapeWalk.all(shape)) {
            Members members = ShapeWalk.members(part);
            for (int i = 0; members != null && i < members.count(); i++) {
                Members.Member member = members.member(i);
                if (member.sensitive()) {
                    for (String name : member.names().accepted()) {
                        found.add(Masks.ofMember(members.owner(), name, members.storedNames()));
                    }
                }
            }
            if (part instanceof JsonShape json) {
                found.addAll(json.sensitiveMembers());
            }
        }
        return Set.copyOf(found);
    }

    /** Returns whether a parameter is sensitive in a method, or in a method that it overrides. */
    public static boolean isSensitive(Method method, int index) {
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
