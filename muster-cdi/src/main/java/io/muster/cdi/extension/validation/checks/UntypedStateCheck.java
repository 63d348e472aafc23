package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Trace.Store;
import io.muster.codec.Codecs;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentWarnings;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Warns of a write that changes a state field whose type contains {@code Object}, unless all that it stores there is
 * known to be storable (problem 1137). {@link UntypedValueCheck} reports the values that are known not to be.
 */
record UntypedStateCheck(DataFlow flow, Method write, String where, Problems problems) {
    private static final Set<Type> SCALARS = Set.of(
            String.class,
            Boolean.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class);

    /** The operations that store no reference. */
    private static final Pattern HARMLESS = Pattern.compile(
            "(Atomic(Integer|Long|Boolean)|StringBuilder|BitSet|Date)\\..*|\\w+\\.(" + JdkModel.REMOVES + ")");

    /** The methods that put any object, or unchecked text, into a tree of Jackson. */
    private static final Pattern WRAPS =
            Pattern.compile(".*/jackson/databind/node/\\w+\\.(\\w*(POJO|RawValue)|pojoNode|rawValueNode)");

    void run(ReplicatedBean<?> bean) {
        flow.sites()
                .using(use -> bean.state().hasJson()
                        && WRAPS.matcher(use.owner() + "." + use.name()).matches())
                .filter(site -> !site.chain().reviewed())
                .forEach(site -> problems.report(
                        Severity.WARNING,
                        DeploymentWarnings.VALUE_NOT_STORABLE,
                        where,
                        "wraps an object or raw text in a JsonNode. Snapshots fail if the state holds one that is no"
                                + " valid JSON. Convert it first, with ObjectMapper.valueToTree or readTree",
                        flow.sites().place(site),
                        "wrapped in " + where));
        for (var state : bean.state().fields()) {
            if (flow.trace().changedState.contains(state.id())
                    && Codecs.declaresObject(state.codec())
                    && !problems.has(DeploymentWarnings.VALUE_NOT_STORABLE, where)) {
                storesInto(state.id()).stream()
                        .filter(store -> !store.site().chain().reviewed() && !isStorable(store, state.id()))
                        .findFirst()
                        .ifPresent(store -> report(store, state.id()));
            }
        }
    }

    private void report(Store store, String field) {
        problems.report(
                Severity.WARNING,
                DeploymentWarnings.VALUE_NOT_STORABLE,
                where,
                "puts a value into " + field + ", whose type contains Object. Snapshots fail unless each such Object is"
                        + " a string, a boolean, a number, or a list or map of these. Declare the type of the values"
                        + " in place of Object",
                flow.sites().place(store.site()),
                "values of " + field);
    }

    /** Returns the stores into a state field, and into the objects that become a part of it. */
    private List<Store> storesInto(String field) {
        List<Store> all = new ArrayList<>(flow.trace().stores);
        for (Trace.Change change : flow.trace().changes) {
            if (change.slot().equals(Heap.ELEMENTS)
                    && !HARMLESS.matcher(change.operation()).matches()
                    && !hasStores(change.site())) {
                all.add(new Store(change.site(), change.target(), change.slot(), change.value(), null));
            }
        }
        Set<HeapObject> parts = new HashSet<>(Set.of(new HeapObject.State(field)));
        while (true) {
            List<Store> found = all.stream()
                    .filter(store -> !Collections.disjoint(parts, store.target().objects()))
                    .toList();
            List<HeapObject> stored = found.stream()
                    .flatMap(store -> flow.heap().reachable(store.value()).stream())
                    .filter(object -> object instanceof HeapObject.Local || object instanceof HeapObject.Given)
                    .toList();
            if (!parts.addAll(stored)) {
                return found;
            }
        }
    }

    private boolean hasStores(CallChain.Site site) {
        return flow.trace().stores.stream().anyMatch(store -> store.site().equals(site));
    }

    /** Checks the stored object itself. Its contents have stores of their own. */
    private boolean isStorable(Store store, String field) {
        if (isExact(store.declared())) {
            return true;
        }
        List<Type> expected = store.declared() == null
                ? UntypedValueCheck.contentTypes(typeOf(field), store.slot())
                : List.of(store.declared());
        Class<?> type = store.value().declaredClass(store.site().chain().type());
        if (type != null && isExact(type) && (SCALARS.contains(type) || fits(type, expected))) {
            return true;
        }
        return !store.value().objects().isEmpty()
                && store.value().objects().stream().allMatch(object -> isStorable(object, expected, field));
    }

    private boolean isStorable(HeapObject object, List<Type> expected, String field) {
        return switch (object) {
            case HeapObject.Blank _, HeapObject.Literal _ -> true;
            case HeapObject.State state -> state.field().equals(field) || isPlain(typeOf(state.field()));
            // An argument has passed its codec, so each Object in it is plain.
            case HeapObject.Given given ->
                typeOf(given)
                        .filter(type -> isPlain(type) || expected.contains(type))
                        .isPresent();
            case HeapObject.Local created ->
                created.type() == null
                        ? hasStores(created.site())
                        : fits(created.type(), expected) || fits(created.type(), List.of(List.class, Map.class));
            default -> false;
        };
    }

    /** Returns whether a type is a class without elements or type arguments, other than {@code Object}. */
    private static boolean isExact(@Nullable Type type) {
        return type instanceof Class<?> raw
                && raw != Object.class
                && !Object[].class.isAssignableFrom(raw)
                && raw.getTypeParameters().length == 0;
    }

    private static boolean fits(Class<?> type, List<Type> expected) {
        return expected.stream()
                .map(TypeVariables::erasure)
                .anyMatch(each -> each != Object.class && each.isAssignableFrom(type));
    }

    private static boolean isPlain(Type type) {
        if (type instanceof ParameterizedType generic) {
            List<Type> arguments = List.of(generic.getActualTypeArguments());
            return (generic.getRawType() == List.class
                            || (generic.getRawType() == Map.class && arguments.getFirst() == String.class))
                    && isPlain(arguments.getLast());
        }
        return type == Object.class || SCALARS.contains(type);
    }

    /** Returns the type of a state field, or {@code void} for a field of another bean. */
    private Type typeOf(String field) {
        return ClassMembers.fields(flow.application().bean())
                .filter(each -> FieldModel.name(each).equals(field))
                .map(each -> resolve(each.getGenericType()))
                .findFirst()
                .orElse(void.class);
    }

    /** Returns the declared type of an argument, or of the keys or elements in it. */
    private Optional<Type> typeOf(HeapObject.Given given) {
        HeapObject whole = new HeapObject.Given(given.origin(), List.of());
        Optional<Type> type = IntStream.range(0, write.getParameterCount())
                .filter(i -> flow.parameters().get(i).objects().contains(whole))
                .mapToObj(i -> resolve(write.getGenericParameterTypes()[i]))
                .findFirst();
        for (String slot : given.path()) {
            type = type.flatMap(outer ->
                    UntypedValueCheck.contentTypes(outer, slot).stream().findFirst());
        }
        return type;
    }

    private Type resolve(Type type) {
        return new TypeVariables(flow.application().bean()).resolve(type);
    }
}
