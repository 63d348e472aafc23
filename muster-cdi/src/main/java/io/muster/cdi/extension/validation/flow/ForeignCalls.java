package io.muster.cdi.extension.validation.flow;

import io.muster.ApplyContext;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel.Call;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import jakarta.enterprise.event.Event;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/** What the data-flow analysis assumes of the objects that are passed to the JDK or to a library. */
record ForeignCalls(DataFlow flow, Heap heap, JdkModel jdk) {
    /** The methods by which other objects, such as buffers, digests and builders, take in their arguments. */
    private static final Pattern ABSORBS = Pattern.compile("(put|add|append|insert|write|update|set).*");

    private static final Pattern LOOKUPS = Pattern.compile(
            "remove(All|\\w+Occurrence)?|retainAll|contains(All|Key|Value)?|indexOf|lastIndexOf|get(OrDefault)?");

    private static final Pattern STATIC_LOOKUPS =
            Pattern.compile("java/util/Collections\\.(frequency|disjoint|replaceAll|\\w+OfSubList)");

    /** The other methods of collections that compare their argument. Every method of an unsorted set or map does. */
    private static final Pattern SEARCHES = Pattern.compile("search|add(If|All)Absent");

    private static final Pattern INSERTS = Pattern.compile("(add|put|merge|compute(IfAbsent|$)).*");

    /** The methods of containers that may read any field of the elements. */
    private static final Pattern INSPECTS =
            Pattern.compile("toString|hashCode|equals|sort|sorted|min|max|distinct|reduce|mapMulti");

    private static final Pattern READS_NO_FIELD = Pattern.compile("requireNonNull.*|getClass|isNull|nonNull");

    /** Traces what a call reads, and passes its arguments on where no other rule says what becomes of them. */
    Value follow(Call call, Value returned, Value computed) {
        traceComparison(call);
        Site site = call.context().site();

        traceValues(call, computed);
        if (call.onContainer()) {
            if (call.is(INSPECTS) || (call.name().equals("collect") && !jdk.keepsElements(call))) {
                flow.trace().use(site, call.receiver(), Trace.Purpose.INSPECTED);
            }
            if (!JdkModel.mutates(call)) {
                flow.trace().loads.add(new Trace.Load(site, call.receiver(), Heap.ELEMENTS));
            }
            for (int i = 0; i < call.arguments().size(); i++) {
                if (!call.parameter(i).equals(Descriptor.OBJECT)) {
                    flow.trace().loads.add(new Trace.Load(site, call.arguments().get(i), Heap.ELEMENTS));
                }
            }
            return returned;
        }
        if (call.is(READS_NO_FIELD)) {
            return returned;
        }
        Value given = call.arguments().stream().reduce(computed, Value::or);
        boolean inspects =
                JdkModel.isJdk(call.type()) || call.type().getSimpleName().matches("Log(ger)?");
        flow.trace()
                .use(
                        site,
                        JdkModel.mutates(call) || call.name().equals("<init>") ? given : given.or(call.receiver()),
                        inspects ? Trace.Purpose.INSPECTED : Trace.Purpose.PASSED_ON);
        Value inputs = jdk.inputs(call, computed);
        if (!JdkModel.mutates(call) && (call.is(ABSORBS) || call.name().equals("<init>"))) {
            heap.store(call.receiver(), Heap.PARTS, call.on(Number.class) ? inputs.without(Kind.PERMUTED) : inputs);
            for (HeapObject object : call.receiver().objects()) {
                if (object instanceof HeapObject.State(String field)
                        && call.descriptor().result().matches("[VZ]")) {
                    flow.trace().growsState = true;
                    flow.reachesState(call.context(), inputs, field, call.name());
                } else if (object instanceof HeapObject.Held(Field field)
                        && Modifier.isStatic(field.getModifiers())
                        && call.name().matches("put(All)?")
                        && !JdkModel.isJdk(call.type())) {
                    flow.fields().onChange(call.context(), field, inputs, call.name());
                }
            }
        }
        // A library that gets a lambda, such as a timer, usually returns what the lambda returns.
        if (!JdkModel.isJdk(call.type())) {
            return given.has(HeapObject.Lambda.class)
                    ? returned.or(computed)
                    : returned.dependingOn(inputs).dependingOn(heap.deepSources(List.of(call.receiver())));
        }
        return returned;
    }

    private void traceValues(Call call, Value computed) {
        Site site = call.context().site();
        LocalTimes.trace(flow, call);
        if (flow.isCaller() && call.use().owner().startsWith("io/smallrye/mutiny/")) {
            flow.trace().operators.add(call);
        }
        if (call.type() == ApplyContext.class && call.name().equals("publish")) {
            flow.trace().published.add(call.arguments().getFirst());
        } else if (call.type() == Event.class && call.name().startsWith("fire")) {
            flow.trace().fired.add(call.arguments().getFirst());
        }
        if (call.onContainer() && call.is(JdkModel.STORES)) {
            flow.trace().elements.add(new Trace.Change(site, call.receiver(), Heap.ELEMENTS, computed, call.name()));
            for (int i = 0; i < call.arguments().size(); i++) {
                if (call.parameter(i).equals(Descriptor.OBJECT)) {
                    String slot = i == 0 && call.on(Map.class) ? Heap.KEYS : Heap.ELEMENTS;
                    flow.trace()
                            .elements
                            .add(new Trace.Change(
                                    site,
                                    call.receiver(),
                                    slot,
                                    call.arguments().get(i),
                                    call.name()));
                }
            }
        }
    }

    private void traceComparison(Call call) {
        if (call.arguments().isEmpty() || call.name().equals("<init>")) {
            return;
        }
        Site site = call.context().site();
        Value sought = call.arguments().getFirst();
        String operation = call.type().getSimpleName() + "." + call.name();
        if (call.name().equals("equals") && call.parameter(0).equals(Descriptor.OBJECT)) {
            Value other = call.arguments().size() == 1
                    ? call.receiver()
                    : call.arguments().getLast();
            flow.trace().comparisons.add(new Trace.Comparison(site, other, sought, operation));
        } else if (call.isStatic(STATIC_LOOKUPS)) {
            compare(call, heap.load(sought, Heap.ELEMENTS), 1, operation, false);
        } else if (call.onContainer()) {
            boolean byKey = call.on(Map.class) && !call.name().equals("containsValue");
            Value contents = heap.load(call.receiver(), byKey ? Heap.KEYS : Heap.ELEMENTS);
            if (call.is(LOOKUPS)) {
                compare(call, contents, 0, operation, false);
            } else if ((byKey || call.on(Set.class) || (call.on(Collection.class) && call.is(SEARCHES)))
                    && !call.on(SortedMap.class)
                    && !call.on(SortedSet.class)) {
                compare(call, contents, 0, operation, call.is(INSERTS));
            } else if (call.on(AtomicReference.class)
                    && call.name().contains("ompareAnd")
                    && !sought.has(HeapObject.State.class)) {
                compare(call, contents, 0, Trace.Comparison.SAME, true);
            }
            if (byKey && call.use().method().matches("(remove|replace)\\(.*;.*;\\)Z")) {
                compare(call, heap.load(call.receiver(), Heap.ELEMENTS), 1, operation + " of a value", false);
            }
        }
    }

    /** Traces the comparison of an argument, or of the elements or keys in it, with the contents of a container. */
    private void compare(Call call, Value contents, int index, String operation, boolean inserts) {
        String type = call.parameter(index);
        Value argument = call.arguments().get(index);
        if (type.equals(Descriptor.OBJECT) || type.matches("Ljava/util/(Collection|List|Map);")) {
            Value sought = type.equals(Descriptor.OBJECT)
                    ? argument
                    : heap.load(argument, type.endsWith("Map;") ? Heap.KEYS : Heap.ELEMENTS);
            flow.trace()
                    .comparisons
                    .add(new Trace.Comparison(call.context().site(), contents, sought, operation, inserts));
        }
    }
}
