package io.muster.cdi.extension.replica;

import io.muster.LargeMap;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.state.StateField;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The types of the mutable objects in the state of one bean. Two beans can hold the same object only if they have such
 * a type in common.
 */
final class MutableTypes {
    /** The application's mutable classes in the state. */
    private final Set<Class<?>> classes = new HashSet<>();
    /** The mutable JDK types in the state. A collection or map is represented by its type arguments. */
    private final Set<Object> containers = new HashSet<>();
    /** The mutable JDK types that the bean's methods take or return. */
    private final Set<Object> passed = new HashSet<>();

    MutableTypes(ReplicatedBean<?> bean) {
        Set<Type> stored = new HashSet<>();
        for (StateField field : bean.state().fields()) {
            visit(field.type(), stored, classes, containers);
        }
        Set<Type> declared = new HashSet<>();
        for (Class<?> type = bean.javaClass(); type != null && type != Object.class; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                if (!Modifier.isPrivate(method.getModifiers()) && !method.isSynthetic()) {
                    Stream.concat(
                                    Stream.of(method.getGenericReturnType()),
                                    Stream.of(method.getGenericParameterTypes()))
                            .forEach(each -> visit(each, declared, new HashSet<>(), passed));
                }
            }
        }
    }

    /**
     * Returns whether two beans may hold the same mutable object. A JDK type counts only if a method takes or returns
     * it, because many unrelated beans have, for example, a list of strings.
     */
    boolean mayShareWith(MutableTypes other) {
        return classes.stream().anyMatch(other.classes::contains)
                || containers.stream()
                        .filter(other.containers::contains)
                        .anyMatch(each -> passed.contains(each) || other.passed.contains(each));
    }

    private static void visit(Type type, Set<Type> seen, Set<Class<?>> classes, Set<Object> containers) {
        if (!seen.add(type)) {
            return;
        }
        Stream<? extends Type> parts = switch (type) {
            case ParameterizedType generic -> {
                if (isContainer((Class<?>) generic.getRawType())) {
                    containers.add(List.of(generic.getActualTypeArguments()));
                }
                yield Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()));
            }
            case WildcardType wildcard -> Stream.of(wildcard.getUpperBounds());
            case GenericArrayType array -> {
                containers.add(array);
                yield Stream.of(array.getGenericComponentType());
            }
            case Class<?> array
            when array.isArray() -> {
                containers.add(array);
                yield Stream.of(array.getComponentType());
            }
            case Class<?> platform
            when platform.getName().startsWith("java.") -> {
                if (platform.getName().matches(".*\\.(Atomic\\w+|\\w+Adder|BitSet|Date|Properties|StringBuilder)")) {
                    containers.add(platform);
                }
                yield Stream.empty();
            }
            case Class<?> own when !own.isEnum() && !own.isPrimitive() && own != LargeMap.class -> parts(own, classes);
            default -> Stream.empty();
        };
        parts.forEach(part -> visit(part, seen, classes, containers));
    }

    private static Stream<? extends Type> parts(Class<?> own, Set<Class<?>> classes) {
        List<Field> fields = Stream.of(own.getDeclaredFields())
                .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .toList();
        boolean open = own.isInterface() && !own.isSealed() && !own.getName().startsWith("jakarta.");
        if (open || fields.stream().anyMatch(MutableTypes::isMutable)) {
            classes.add(own);
        }
        return Stream.<Stream<? extends Type>>of(
                        fields.stream().map(Field::getGenericType),
                        Stream.ofNullable(own.getGenericSuperclass()),
                        Stream.ofNullable(own.getPermittedSubclasses()).flatMap(Stream::of))
                .flatMap(each -> each);
    }

    private static boolean isContainer(Class<?> type) {
        return type != LargeMap.class && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
    }

    private static boolean isMutable(Field field) {
        Class<?> type = field.getType();
        return !Modifier.isFinal(field.getModifiers())
                || type.isArray()
                || isContainer(type)
                || type.getPackageName().equals("java.util.concurrent.atomic");
    }
}
