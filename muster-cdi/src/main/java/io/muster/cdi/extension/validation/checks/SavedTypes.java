package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.validation.flow.BeanEffects.Effect;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Trace.Call;
import io.muster.codec.type.TypeVariables;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides by signatures whether a write saves what an earlier call of the same bean has returned. */
final class SavedTypes {
    private final Map<Effect, Types> known = new HashMap<>();

    /**
     * The classes and collections in the signature of one method. Values, such as strings, and the keys of the bean's
     * maps are left out, because they only identify data.
     *
     * @param parts the types of the result and of all that it contains
     * @param stored the types of the parameters, or none if the method is a read or only removes
     */
    private record Types(Set<Object> returned, Set<Object> parts, Set<Object> stored) {}

    /** A collection, an array or a map, whichever class implements it. */
    private record Container(List<Class<?>> of) {}

    /** Returns whether a write can take the result of a call, or a part of it. */
    boolean maySave(Effect find, Effect save) {
        return find.bean() == save.bean()
                && overlap(types(find).parts(), types(save).stored());
    }

    /** Returns whether a write takes the class or a collection that a call returns, or gets a part of its result. */
    boolean saves(Call find, Call save) {
        Types found = types(find.effect());
        // The usual save returns its argument, and two of them may store unrelated objects.
        boolean echoes = overlap(found.returned(), found.stored());
        return maySave(find.effect(), save.effect())
                && ((!echoes && overlap(found.returned(), types(save.effect()).stored())) || getsResult(find, save));
    }

    private boolean getsResult(Call find, Call save) {
        Type[] parameters = save.effect().method().getGenericParameterTypes();
        for (int i = 0; i < save.arguments().size(); i++) {
            Set<HeapObject> given = save.arguments().get(i).objects();
            if (given.stream().anyMatch(find::returns)
                    && !data(save.effect(), parameters[i]).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static boolean overlap(Set<Object> first, Set<Object> second) {
        return first.stream()
                .anyMatch(one -> second.stream()
                        .anyMatch(other -> (one instanceof Class<?> a && other instanceof Class<?> b)
                                ? (a.isAssignableFrom(b) || b.isAssignableFrom(a))
                                : one.equals(other)));
    }

    private Types types(Effect effect) {
        return known.computeIfAbsent(effect, _ -> {
            Set<Object> returned = effect.takesResult()
                    ? new HashSet<>()
                    : data(effect, effect.method().getGenericReturnType());
            Set<Object> parts = new HashSet<>();
            returned.forEach(type -> addParts(effect, type, parts));
            parts.stream().filter(Container.class::isInstance).forEach(returned::add);
            Set<Object> stored = new HashSet<>();
            if (effect.write() && !effect.onlyRemoves()) {
                Stream.of(effect.method().getGenericParameterTypes())
                        .forEach(type -> stored.addAll(data(effect, type)));
            }
            return new Types(returned, parts, stored);
        });
    }

    private static void addParts(Effect effect, Object type, Set<Object> parts) {
        if (parts.add(type) && type instanceof Class<?> holder) {
            LocalFields.fields(holder)
                    .forEach(field ->
                            data(effect, field.getGenericType()).forEach(part -> addParts(effect, part, parts)));
        }
    }

    /** Returns the classes of the application and the containers in a type. */
    private static Set<Object> data(Effect effect, Type declared) {
        Type type = new TypeVariables(effect.bean()).resolve(declared);
        Class<?> raw = TypeVariables.erasure(type);
        Set<Object> data = new HashSet<>();
        List<Type> contents = raw.isArray() ? List.of(raw.getComponentType()) : arguments(type);
        contents.forEach(each -> data.addAll(data(effect, each)));
        if (raw.isArray() || Collection.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw)) {
            data.add(new Container(
                    contents.stream().<Class<?>>map(TypeVariables::erasure).toList()));
        } else if (!raw.isEnum()
                && effect.flow().application().contains(raw)
                && !keys(effect.bean()).contains(raw)) {
            data.add(raw);
        }
        return data;
    }

    private static Set<Class<?>> keys(Class<?> bean) {
        return LocalFields.fields(bean).stream()
                .filter(field -> Map.class.isAssignableFrom(field.getType()))
                .flatMap(field -> arguments(new TypeVariables(bean).resolve(field.getGenericType())).stream()
                        .limit(1))
                .map(TypeVariables::erasure)
                .collect(Collectors.toSet());
    }

    private static List<Type> arguments(Type type) {
        return type instanceof ParameterizedType generic ? List.of(generic.getActualTypeArguments()) : List.of();
    }
}
