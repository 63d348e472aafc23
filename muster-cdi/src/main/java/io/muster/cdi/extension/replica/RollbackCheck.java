package io.muster.cdi.extension.replica;

import io.muster.LargeMap;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.StateField;
import jakarta.enterprise.inject.spi.BeanManager;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reports problem 1133: a {@link Rollback} replaces the objects of the beans that it covers, so another bean that holds
 * one of them would keep a detached copy. The check compares types, because it cannot know which objects are shared.
 */
public final class RollbackCheck {

    private final BeanManager container;
    private final Map<Class<?>, ReplicatedBean<?>> all;
    private final Map<ReplicatedBean<?>, Set<ReplicatedBean<?>>> reached = new HashMap<>();

    public RollbackCheck(BeanManager container, Map<Class<?>, ReplicatedBean<?>> all) {
        this.container = container;
        this.all = all;
    }

    /** Reports the beans that may share objects with those which a rollback of this bean restores. */
    public void check(ReplicatedBean<?> bean, Problems problems) {
        if (StreamSupport.stream(bean.methods().spliterator(), false)
                .noneMatch(method -> method instanceof WriteMethod write && write.rollback())) {
            return;
        }
        Set<ReplicatedBean<?>> covered = reach(bean);
        Set<Class<?>> replaced = new HashSet<>();
        covered.forEach(each -> replaced.addAll(mutableClasses(each).keySet()));
        for (ReplicatedBean<?> holder : all.values()) {
            if (!covered.contains(holder)
                    && holder.group().equals(bean.group())
                    && reach(holder).stream().anyMatch(covered::contains)) {
                mutableClasses(holder).entrySet().stream()
                        .filter(each -> replaced.contains(each.getKey()))
                        .findFirst()
                        .ifPresent(each -> report(each.getValue(), each.getKey(), holder, bean, problems));
            }
        }
    }

    private static void report(
            String field, Class<?> type, ReplicatedBean<?> holder, ReplicatedBean<?> bean, Problems problems) {
        String name = bean.javaClass().getSimpleName();
        problems.warning(
                1133,
                field,
                "may share objects of " + type.getSimpleName() + " with the state that a rollback of " + name
                        + " replaces, and would then keep a detached copy. Hold its key, or inject "
                        + holder.javaClass().getSimpleName() + " into a field of " + name
                        + " so that the rollback covers both");
    }

    /** Returns a bean and those that it injects, directly or through further ones. */
    private Set<ReplicatedBean<?>> reach(ReplicatedBean<?> bean) {
        return reached.computeIfAbsent(bean, first -> collect(first, new LinkedHashSet<>()));
    }

    private Set<ReplicatedBean<?>> collect(ReplicatedBean<?> bean, Set<ReplicatedBean<?>> found) {
        if (found.add(bean)) {
            UninterceptedType<?> view = new UninterceptedType<>(bean.type(), container, all.keySet());
            Stream.concat(view.neighbours().values().stream(), view.constructorNeighbours().stream())
                    .forEach(type -> collect(Objects.requireNonNull(all.get(type)), found));
        }
        return found;
    }

    /** Returns the application's mutable classes in the state of a bean, each with the id of a field that holds it. */
    private static Map<Class<?>, String> mutableClasses(ReplicatedBean<?> bean) {
        Map<Class<?>, String> found = new LinkedHashMap<>();
        Set<Type> seen = new HashSet<>();
        for (StateField field : bean.state().fields()) {
            visit(field.type(), field.id(), seen, found);
        }
        return found;
    }

    private static void visit(Type type, String id, Set<Type> seen, Map<Class<?>, String> found) {
        if (!seen.add(type)) {
            return;
        }
        Stream<? extends Type> parts =
                switch (type) {
                    case ParameterizedType generic ->
                        Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()));
                    case WildcardType wildcard -> Stream.of(wildcard.getUpperBounds());
                    case GenericArrayType array -> Stream.of(array.getGenericComponentType());
                    case Class<?> array when array.isArray() -> Stream.of(array.getComponentType());
                    case Class<?> own
                    when !own.isEnum()
                            && !own.isPrimitive()
                            && !own.getName().startsWith("java.")
                            && own != LargeMap.class -> {
                        List<Field> fields = Stream.of(own.getDeclaredFields())
                                .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                                .toList();
                        if (!own.isRecord() && fields.stream().anyMatch(RollbackCheck::isMutable)) {
                            found.putIfAbsent(own, id);
                        }
                        yield Stream.<Stream<? extends Type>>of(
                                        fields.stream().map(Field::getGenericType),
                                        Stream.ofNullable(own.getGenericSuperclass()),
                                        Stream.ofNullable(own.getPermittedSubclasses())
                                                .flatMap(Stream::of))
                                .flatMap(each -> each);
                    }
                    default -> Stream.empty();
                };
        parts.forEach(part -> visit(part, id, seen, found));
    }

    private static boolean isMutable(Field field) {
        return !Modifier.isFinal(field.getModifiers())
                || field.getType().getName().startsWith("java.util.");
    }
}
