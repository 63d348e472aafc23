package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codec.Codecs;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentWarnings;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Warns of a value that cannot be stored although its declared type can (problem 1137). */
record UntypedValueCheck(DataFlow flow, String where, Problems problems) {
    /** Checks what a write puts into the state. */
    void inWrite(Class<?> bean) {
        for (Field field :
                ClassMembers.fields(bean).filter(FieldModel::isEncoded).toList()) {
            String name = FieldModel.name(field);
            for (Trace.Change store : flow.trace().elements) {
                if (store.target().objects().contains(new HeapObject.State(name))) {
                    Type type = new TypeVariables(bean).resolve(field.getGenericType());
                    check(store.site(), store.value(), contents(type, store.slot()), name);
                }
            }
        }
        checkFields(flow.heap()::isKept);
    }

    /** Checks what a caller passes to writes. */
    void inCaller() {
        for (Trace.Call call : flow.trace().calls) {
            Type[] types = parameterTypes(call.effect());
            for (int i = 0; i < types.length && call.effect().write(); i++) {
                Value argument = call.arguments().get(i);
                String name = "an argument of " + call.effect().where();
                StoredBeanCheck beans = new StoredBeanCheck(flow, where, Severity.WARNING, problems);
                beans.checkProxy(call.site(), argument, name);
                check(call.site(), argument, List.of(TypeVariables.erasure(types[i])), name);
                check(call.site(), flow.heap().load(argument, Heap.ELEMENTS), contents(types[i], Heap.ELEMENTS), name);
                Predicate<Value> isPart =
                        holder -> !Collections.disjoint(flow.heap().reachable(argument), holder.objects());
                checkFields(isPart);
                beans.run(isPart);
            }
        }
    }

    /** Returns whether a method declares a parameter, or the elements of one, as {@code Object}. */
    static boolean takesObject(BeanEffects.Effect effect) {
        return Stream.of(parameterTypes(effect))
                .anyMatch(type -> TypeVariables.erasure(type) == Object.class
                        || contents(type, Heap.ELEMENTS).contains(Object.class));
    }

    private static Type[] parameterTypes(BeanEffects.Effect effect) {
        return new TypeVariables(effect.flow().application().bean())
                .resolve(effect.method().getGenericParameterTypes());
    }

    private void checkFields(Predicate<Value> isStored) {
        flow.trace().stores.stream()
                .filter(store -> store.declared() == Object.class && isStored.test(store.target()))
                .forEach(store -> check(store.site(), store.value(), List.of(Object.class), store.slot()));
    }

    /** Returns the declared classes of the keys or of the elements in nested containers. */
    private static List<Class<?>> contents(Type type, String slot) {
        return contentTypes(type, slot).stream()
                .<Class<?>>map(TypeVariables::erasure)
                .toList();
    }

    /** Returns the same as generic types, from the outermost container to the innermost. */
    static List<Type> contentTypes(Type type, String slot) {
        List<Type> found = new ArrayList<>();
        Type at = type;
        while (at instanceof ParameterizedType generic && JdkModel.isJdk(TypeVariables.erasure(at))) {
            List<Type> arguments = List.of(generic.getActualTypeArguments());
            at = arguments.getLast();
            found.add(slot.equals(Heap.KEYS) ? arguments.getFirst() : at);
        }
        return found;
    }

    /** Reports a value that fits none of the declared classes except {@code Object}. */
    private void check(Site site, Value value, List<Class<?>> declared, String target) {
        if (site.chain().reviewed() || !declared.contains(Object.class)) {
            return;
        }
        value.classes(site.chain().type())
                .filter(type -> !Codecs.mayBeUntypedValue(type))
                .filter(type ->
                        declared.stream().noneMatch(each -> each != Object.class && each.isAssignableFrom(type)))
                .forEach(type -> problems.report(
                        Severity.WARNING,
                        DeploymentWarnings.VALUE_NOT_STORABLE,
                        where,
                        "puts a value of type " + type.getSimpleName() + " into " + target
                                + ". An Object can be stored only if it is a string, a boolean, a number, or a list or"
                                + " map of these. Declare the field, the parameter or the values of the map as "
                                + type.getSimpleName() + ", or as a sealed interface for several classes",
                        flow.sites().place(site),
                        "values of " + target));
    }
}
