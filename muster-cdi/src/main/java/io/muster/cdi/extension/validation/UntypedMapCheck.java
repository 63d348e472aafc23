package io.muster.cdi.extension.validation;

import io.muster.ObjectGraph;
import io.muster.StoredAsJson;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.CallChain.Site;
import io.muster.cdi.extension.validation.Heap.HeapObject;
import io.muster.codec.Codecs;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentWarnings;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Warns of a value in a {@code Map<String, Object>} of the state that fails its snapshots (problem 1137). */
record UntypedMapCheck(ReplicatedBean<?> bean, Method write, DataFlow flow, String where, Problems problems) {
    void run() {
        for (Trace.Put put : flow.trace().puts) {
            ClassMembers.fields(bean.javaClass())
                    .filter(field -> put.map().objects().contains(new HeapObject.State(FieldModel.name(field))))
                    .filter(field -> !put.site().chain().reviewed() && isUntyped(field))
                    .forEach(field -> classes(put)
                            .filter(type -> !Codecs.mayBeUntypedValue(type) || isUntypedArgument(put.value()))
                            .forEach(type -> report(put.site(), field, type)));
        }
    }

    private boolean isUntyped(Field field) {
        return !field.isAnnotationPresent(ObjectGraph.class)
                && !field.isAnnotationPresent(StoredAsJson.class)
                && isUntyped(new TypeVariables(bean.javaClass()).resolve(field.getGenericType()));
    }

    /** Returns whether a type is a {@code Map<String, Object>}, or consists of maps and lists that end in one. */
    private static boolean isUntyped(Type type) {
        Class<?> raw = TypeVariables.erasure(type);
        if (!(type instanceof ParameterizedType generic)
                || !(Map.class.isAssignableFrom(raw) || List.class.isAssignableFrom(raw))) {
            return false;
        }
        List<Type> arguments = List.of(generic.getActualTypeArguments());
        return arguments.equals(List.of(String.class, Object.class)) || isUntyped(arguments.getLast());
    }

    /** A parameter of type {@code Object} is refused anyway, and the same change should give the map its type. */
    private boolean isUntypedArgument(Value value) {
        Type[] parameters = new TypeVariables(bean.javaClass()).resolve(write.getGenericParameterTypes());
        return value.objects().stream()
                .anyMatch(each -> each instanceof HeapObject.Given given
                        && given.path().isEmpty()
                        && parameters[given.origin().index()] == Object.class);
    }

    /** Returns the declared class of a value, and the classes of the new objects that it may be. */
    private static Stream<Class<?>> classes(Trace.Put put) {
        return Stream.concat(
                Stream.ofNullable(put.value().declaredClass(put.site().chain().type())),
                put.value().objects().stream()
                        .<Class<?>>flatMap(each ->
                                Stream.ofNullable(each instanceof HeapObject.Local created ? created.type() : null)));
    }

    private void report(Site site, Field field, Class<?> type) {
        problems.report(
                Severity.WARNING,
                DeploymentWarnings.VALUE_NOT_STORABLE,
                where,
                "puts a value of type " + type.getSimpleName() + " into " + FieldModel.name(field)
                        + ". A snapshot fails unless a Map<String, Object> holds only strings, booleans, numbers, and"
                        + " lists and maps of these. Declare the values of the map as "
                        + (type == Object.class ? "their actual type" : type.getSimpleName()) + Remedies.ACCEPT,
                flow.sites().place(site),
                "values of " + field);
    }
}
