package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.ReadAnalysis;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Value;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one method does with the objects that it may share with a replicated bean.
 *
 * <p>Objects form a group if one may contain another, or if they go to or come from one skipped call. A fact about any
 * of them counts for the group. Callers learn only the facts of the groups that hold a parameter or the result.
 */
final class Sharing {
    /** What may be true of an object in a group. */
    enum Fact {
        /** It is the result of a replicated method. */
        COPY,
        /** A write gets it. */
        SENT,
        /** Code changes it, keeps it, or uses it in another way that tells it from its copy. */
        TOUCHED,
        /** Only its use decides whether it causes a finding, as for an argument that a write fills in. */
        DOUBTFUL,
        /** It is a bean, belongs to a field, or has a part whose type is not declared. */
        FOREIGN
    }

    private record Group(Set<HeapObject> objects, Set<Fact> facts, List<Site> sends, List<Site> changes) {}

    private final DataFlow flow;
    private final List<Group> groups = new ArrayList<>();
    /** The slots that hold only values. Copying a value from one object to another does not connect them. */
    private final Set<String> valueSlots = new HashSet<>();

    private final Group parameters;
    private final Group result;

    /**
     * Evaluates the finished analysis of a method.
     *
     * @param skipped the calls that were not interpreted, with the facts of their callees
     */
    Sharing(DataFlow flow, Method method, Map<Trace.BeanCall, Set<Fact>> skipped) {
        this.flow = flow;
        Trace trace = flow.trace();
        trace.stores.stream().filter(Sharing::isOfValue).forEach(store -> valueSlots.add(store.slot()));
        trace.stores.stream().filter(store -> !isOfValue(store)).forEach(store -> valueSlots.remove(store.slot()));
        skipped.forEach((call, facts) -> {
            Value shared = objects(call.method(), call.arguments()).or(result(call.method(), call.site()));
            facts.forEach(fact -> add(shared, call.site(), fact));
            group(shared);
        });
        // A caller may know the class of the receiver, and that its method does not save an argument.
        trace.openCalls.forEach(operands -> group(operands.stream().reduce(Value.NONE, Value::or)));
        trace.calls.forEach(this::addReplicated);
        addTouches(trace);
        trace.stores.stream()
                .filter(store -> store.declared() == Object.class)
                .forEach(store -> add(store.target(), store.site(), Fact.FOREIGN));
        // A method may change an object of its own, unless a write has got that object before.
        if (groups.stream().anyMatch(group -> !group.sends().isEmpty())) {
            trace.changes.forEach(change -> group(change.target()).changes().add(change.site()));
        }
        // A caller may pass one object for several parameters.
        Value given = objects(method, flow.parameters());
        group(given);
        result = group(isValue(method.getReturnType()) ? Value.NONE : flow.returned());
        parameters = group(given);
    }

    /** Returns the facts that a caller must assume of the arguments and the result. */
    Set<Fact> exposed() {
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        facts.addAll(result.facts());
        // What the method has done to an object of its own cannot concern what the caller has done before.
        facts.remove(Fact.TOUCHED);
        facts.addAll(parameters.facts());
        if (changesSent(parameters)) {
            facts.add(Fact.DOUBTFUL);
        }
        return facts;
    }

    /** Returns whether the full analysis of the method may find a fault with a copy. */
    boolean isSuspect() {
        return groups.stream()
                .anyMatch(group ->
                        (group.facts().contains(Fact.COPY) && group.facts().contains(Fact.TOUCHED))
                                || group.facts().contains(Fact.DOUBTFUL)
                                || changesSent(group));
    }

    /** Returns whether a write gets an object that other methods can reach without a parameter or a result. */
    boolean sendsForeign() {
        return groups.stream()
                .anyMatch(group -> !group.sends().isEmpty() && group.facts().contains(Fact.FOREIGN));
    }

    private boolean changesSent(Group group) {
        return group.sends().stream()
                .anyMatch(send ->
                        group.changes().stream().anyMatch(change -> flow.sites().precedes(send, change)));
    }

    private void addReplicated(Trace.Call call) {
        BeanEffects.Effect effect = call.effect();
        add(result(effect.method(), call.site()), call.site(), Fact.COPY);
        if (effect.write()) {
            Value sent = objects(effect.method(), call.arguments());
            add(sent, call.site(), Fact.SENT);
            if (UntypedValueCheck.takesObject(effect) || !effect.fills().isEmpty()) {
                add(sent, call.site(), Fact.DOUBTFUL);
            }
        }
    }

    private void addTouches(Trace trace) {
        trace.held.forEach(held -> add(held.value(), held.site(), Fact.TOUCHED));
        trace.changes.forEach(change -> touch(change.target(), change.site()));
        trace.loads.stream()
                .filter(load -> load.slot().startsWith(Heap.TRANSIENT))
                .forEach(load -> touch(load.holder(), load.site()));
        trace.comparisons.stream()
                .filter(comparison -> IdentityCheck.mayReport(flow, comparison))
                .forEach(comparison -> touch(comparison.left().or(comparison.right()), comparison.site()));
        for (JdkModel.Call operator : trace.operators) {
            group(operator.receiver().or(operator.context().allocate()));
            operator.arguments()
                    .forEach(argument -> add(
                            argument.without(HeapObject.Lambda.class),
                            operator.context().site(),
                            Fact.TOUCHED));
        }
    }

    private void touch(Value value, Site site) {
        if (value.has(HeapObject.Given.class)) {
            add(value, site, Fact.TOUCHED);
        }
    }

    private void add(Value value, Site site, Fact fact) {
        Group group = group(value);
        group.facts().add(fact);
        if (fact == Fact.SENT) {
            group.sends().add(site);
        } else if (fact == Fact.TOUCHED) {
            group.changes().add(site);
        }
    }

    /** Merges the groups of all objects in a value. */
    private Group group(Value value) {
        Set<HeapObject> objects = flow.heap().reachable(value, slot -> !valueSlots.contains(slot));
        objects.removeIf(object -> object instanceof HeapObject.Blank || object instanceof HeapObject.Literal);
        Group merged = new Group(objects, EnumSet.noneOf(Fact.class), new ArrayList<>(), new ArrayList<>());
        if (objects.stream().anyMatch(Sharing::isForeign)) {
            merged.facts().add(Fact.FOREIGN);
        }
        for (int i = groups.size() - 1; i >= 0; i--) {
            if (!Collections.disjoint(groups.get(i).objects(), objects)) {
                Group other = groups.remove(i);
                objects.addAll(other.objects());
                merged.facts().addAll(other.facts());
                merged.sends().addAll(other.sends());
                merged.changes().addAll(other.changes());
            }
        }
        groups.add(merged);
        return merged;
    }

    private static boolean isForeign(HeapObject object) {
        return object instanceof HeapObject.Held
                || object instanceof HeapObject.Bean
                || (object instanceof HeapObject.Shared shared && !shared.type().isEnum());
    }

    private static Value objects(Method method, List<Value> arguments) {
        Value all = Value.NONE;
        Class<?>[] types = method.getParameterTypes();
        for (int i = 0; i < types.length; i++) {
            all = isValue(types[i]) ? all : all.or(arguments.get(i));
        }
        return all;
    }

    private static Value result(Method method, Site call) {
        return isValue(method.getReturnType()) ? Value.NONE : Value.of(new HeapObject.Given(call, List.of()));
    }

    private static boolean isOfValue(Trace.Store store) {
        return store.declared() instanceof Class<?> type && isValue(type);
    }

    /** Returns whether only {@code ==} can tell an instance from its copy. */
    private static boolean isValue(Class<?> type) {
        return type == String.class
                || ReadAnalysis.isValue(type)
                || (type.isEnum() && LocalFields.fields(type).isEmpty());
    }
}
