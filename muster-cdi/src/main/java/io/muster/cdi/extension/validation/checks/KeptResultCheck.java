package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.ReadAnalysis;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Warns of a caller that keeps a mutable part of the state in a field (problem 1134). The field holds a copy, which
 * neither sees the changes of writes nor passes on its own.
 */
record KeptResultCheck(DataFlow flow, String where, Problems problems) {
    void run() {
        for (Trace.Held held : flow.trace().held) {
            if (held.site().chain().reviewed()
                    || flow.application().files().isReviewed(held.field())
                    || Callers.followsEvents(held.field().getDeclaringClass())) {
                continue;
            }
            Set<HeapObject> kept = flow.heap().reachable(held.value(), slot -> !slot.equals(Heap.PARTS));
            for (Trace.Call call : flow.trace().calls) {
                if (kept.stream().anyMatch(object -> isMutableState(object, call))
                        && !call.effect().takesResult()) {
                    problems.report(
                            Severity.WARNING,
                            DeploymentErrors.COPY_CHANGED,
                            where,
                            "keeps the result of " + call.effect().where() + " in " + FieldModel.name(held.field())
                                    + ". That is a copy, which misses later writes and loses its own changes. Keep its"
                                    + " id, and read it from the bean at each use",
                            flow.sites().place(held.site()),
                            "copy in " + held.field());
                }
            }
        }
    }

    private boolean isMutableState(HeapObject object, Trace.Call call) {
        if (!(object instanceof HeapObject.Given given) || !call.returns(given)) {
            return false;
        }
        Type type = new TypeVariables(call.effect().flow().application().bean())
                .resolve(call.effect().method().getGenericReturnType());
        for (String slot : given.path()) {
            type = part(type, slot);
        }
        // The bean may return a new container of stored objects.
        List<String> path = new ArrayList<>(given.path());
        boolean stored = call.effect().returnsState(path) && isMutable(type, new HashSet<>());
        path.add(Heap.ELEMENTS);
        return stored || (call.effect().returnsState(path) && isMutable(part(type, Heap.ELEMENTS), new HashSet<>()));
    }

    /** Returns the type of a slot, or {@code void} if it is unknown. */
    private static Type part(Type type, String slot) {
        Stream<Type> found = slot.equals(Heap.ELEMENTS) || slot.equals(Heap.KEYS)
                ? UntypedValueCheck.contentTypes(type, slot).stream()
                : LocalFields.fields(TypeVariables.erasure(type)).stream()
                        .filter(field -> FieldModel.slot(field).equals(slot))
                        .map(field -> field.getGenericType());
        return found.findFirst().orElse(void.class);
    }

    /** Returns whether an object of a type, or a part of it, may change. */
    private boolean isMutable(Type type, Set<Class<?>> seen) {
        Class<?> raw = TypeVariables.erasure(type);
        if (ReadAnalysis.isValue(raw) || raw.isEnum() || !seen.add(raw)) {
            return false;
        }
        if (raw == Optional.class && type instanceof ParameterizedType generic) {
            return isMutable(generic.getActualTypeArguments()[0], seen);
        }
        return !flow.application().contains(raw)
                || LocalFields.fields(raw).stream()
                        .filter(field -> !Modifier.isTransient(field.getModifiers()))
                        .anyMatch(field ->
                                !Modifier.isFinal(field.getModifiers()) || isMutable(field.getGenericType(), seen));
    }
}
