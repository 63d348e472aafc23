package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallModel;
import io.muster.cdi.extension.validation.flow.CopyObjects;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Value;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Selects the calling methods that need the full analysis, which interprets each callee once per chain of calls.
 *
 * <p>The filter interprets each method of a bean once, without the methods of beans to which it passes only data.
 * {@link Sharing} tells what those do with the data. A method is relevant if it has a finding with a copy, makes a call
 * that another check looks for, or calls a relevant method. It is also relevant if it hands on code, such as a lambda,
 * because the filter cannot tell who runs that code.
 */
final class CallerFilter {
    /**
     * Limits the calls that are interpreted on the stack, including those of helpers. A deeper callee is analyzed
     * later, and its callers again if it has facts.
     */
    private static final int DEPTH_MAX = 16;

    private final LocalFields local;
    private final BeanEffects effects;
    private final CallerCheck check;
    private final ReadThenWriteCheck saves;
    private final Map<Target, Summary> summaries = new HashMap<>();
    private final Set<Summary> pending = new LinkedHashSet<>();
    private final Map<Class<?>, Boolean> overriding = new HashMap<>();
    private int depth;

    private record Target(Class<?> bean, Method method) {}

    CallerFilter(LocalFields local, BeanEffects effects, CallerCheck check, ReadThenWriteCheck saves) {
        this.local = local;
        this.effects = effects;
        this.check = check;
        this.saves = saves;
    }

    LocalFields local() {
        return local;
    }

    /** Returns whether a method can have a finding that does not depend on its role. */
    boolean isRelevant(Class<?> bean, Method method) {
        Summary summary = summary(new Target(bean, method), 0);
        while (!pending.isEmpty()) {
            Summary next = pending.iterator().next();
            pending.remove(next);
            next.analyze();
        }
        return summary.relevant;
    }

    private Summary summary(Target target, int calls) {
        Summary summary = summaries.get(target);
        if (summary == null) {
            summary = new Summary(target);
            summaries.put(target, summary);
            if (depth + calls < DEPTH_MAX) {
                depth += calls;
                summary.analyze();
                depth -= calls;
            } else {
                pending.add(summary);
            }
        }
        return summary;
    }

    /** Returns whether a method applies {@code ==} to what may be a value, which {@link Sharing} does not follow. */
    private static boolean comparesValues(DataFlow flow) {
        return flow.trace().comparisons.stream()
                .filter(each -> each.operation().equals(Trace.Comparison.SAME) && IdentityCheck.mayReport(flow, each))
                .anyMatch(each -> mayBeValue(flow, each, each.left()) || mayBeValue(flow, each, each.right()));
    }

    private static boolean mayBeValue(DataFlow flow, Trace.Comparison comparison, Value side) {
        return side.classes(comparison.site().chain().type()).noneMatch(flow.application()::contains);
    }

    private static boolean isScalar(Class<?> type) {
        return type.isPrimitive() || type == String.class;
    }

    /** Returns whether a method assigns an object to an unreplicated field, from which another method may load it. */
    private static boolean assignsObject(DataFlow flow) {
        return flow.fields().edits().keySet().stream()
                .filter(field -> !isScalar(field.getType()))
                .map(field -> flow.heap().stored(new HeapObject.Held(field), FieldModel.ASSIGNED))
                .anyMatch(value ->
                        !value.without(HeapObject.Blank.class).objects().isEmpty());
    }

    /** Returns whether the declared types of a value and of its parts suffice to find the code that they run. */
    private boolean isData(DataFlow flow, Value value) {
        return flow.heap().reachable(value, slot -> !slot.equals(Heap.PARTS)).stream()
                .allMatch(object -> switch (object) {
                    case HeapObject.Local made -> made.type() == null || !overrides(flow, made.type());
                    case HeapObject.Shared shared ->
                        !flow.application().contains(shared.type())
                                || (!overrides(flow, shared.type())
                                        && LocalFields.fields(shared.type()).stream()
                                                .allMatch(field -> isScalar(field.getType())));
                    default -> !(object instanceof HeapObject.Lambda || object instanceof HeapObject.Bean);
                });
    }

    /** Returns whether two supertypes of an application class declare one method. Those of Object do not count. */
    private boolean overrides(DataFlow flow, Class<?> type) {
        return overriding.computeIfAbsent(type, _ -> {
            Set<String> seen = new HashSet<>();
            return flow.application().contains(type)
                    && !CopyObjects.supertypes(type).stream()
                            .filter(each -> each != Object.class && each != Record.class && each != Enum.class)
                            .flatMap(each -> ClassMembers.declared(each::getDeclaredMethods).stream())
                            .map(Classes::signature)
                            .allMatch(seen::add);
        });
    }

    /** What is known about one method. Its analysis reports the calls here. */
    final class Summary implements CallModel.Summary {
        private final Target target;
        private final Set<Summary> callers = new LinkedHashSet<>();
        private final Set<Sharing.Fact> facts = EnumSet.noneOf(Sharing.Fact.class);
        private final Map<Trace.BeanCall, Set<Sharing.Fact>> skipped = new HashMap<>();
        /** The methods of replicated beans that the method and its callees call. */
        private final Set<BeanEffects.Effect> reached = new HashSet<>();

        /** The calls of those methods. The site of a skipped call stands for all calls of its callee. */
        private final Set<Trace.Call> calls = new HashSet<>();

        /** The objects that the method shares with the callees that were skipped. */
        private Value exchanged = Value.NONE;

        private boolean relevant;

        private Summary(Target target) {
            this.target = target;
        }

        private void analyze() {
            try {
                if (!relevant && mayHaveFinding()) {
                    markRelevant();
                }
            } catch (IOException | RuntimeException | LinkageError e) {
                // The full analysis reports its own failure.
                markRelevant();
            }
            skipped.clear();
            calls.clear();
            exchanged = Value.NONE;
        }

        private boolean mayHaveFinding() throws IOException {
            DataFlow flow = local.flow(DataFlow.Role.OUTSIDE);
            flow.calls().reportTo(this);
            // Most methods then need one pass.
            flow.heap().ignoreUnread();
            DataFlow.Findings findings = flow.analyzeCaller(target.method(), target.bean(), effects);
            Value shared = flow.parameters().stream().reduce(exchanged.or(flow.returned()), Value::or);
            if (relevant
                    || !isData(flow, shared)
                    || assignsObject(flow)
                    || comparesValues(flow)
                    || !flow.trace().assignedTransients.isEmpty()
                    || findings.sources().stream().anyMatch(source -> source.kind() == Kind.LOCAL_STATE)) {
                return true;
            }
            Sharing sharing = new Sharing(flow, target.method(), skipped);
            calls.addAll(flow.trace().calls);
            calls.removeIf(call -> call.site().chain().reviewed());
            boolean reachesMore =
                    reached.addAll(calls.stream().map(Trace.Call::effect).toList());
            if (facts.addAll(sharing.exposed()) || reachesMore) {
                // Only recursive and very deep calls have used the summary before its analysis.
                pending.addAll(callers);
            }
            return sharing.sendsForeign()
                    || saves.suspects(flow.sites(), calls)
                    || (!CounterCheck.counters(flow).isEmpty()
                            && (target.method().getReturnType() != void.class || !reached.isEmpty()))
                    || (sharing.isSuspect() && check.misusesCopy(target.bean(), target.method(), local));
        }

        /** Looks for the calls that are a finding together with a call of a replicated bean, which may be anywhere. */
        @Override
        public void onCall(ClassFile.Use use, List<Value> arguments) {
            // The receiver may be data from a skipped call, and its class may override the method.
            boolean untyped = use.owner().equals("java/lang/Object")
                    && use.name().matches("equals|hashCode|toString")
                    && arguments.getFirst().has(HeapObject.Given.class);
            if (untyped
                    || OptionBlocks.isBlock(use)
                    || CallerRoleCheck.mayRepeat(use)
                    || LocalTimeCheck.mayReport(use, effects)) {
                markRelevant();
            }
        }

        /** Records a call of a managed bean, and returns unknown data. Returns empty if it must be interpreted. */
        @Override
        public Optional<Value> skip(DataFlow flow, Trace.BeanCall call, DataFlow.Context context) {
            Method method = call.method();
            Value passed = call.arguments().stream().reduce(Value.NONE, Value::or);
            if (Modifier.isPrivate(method.getModifiers()) || !isData(flow, passed)) {
                return Optional.empty();
            }
            for (int i = 0; i < call.arguments().size(); i++) {
                // The type of an argument tells more about its methods than the type of the parameter.
                Class<?> declared = context.typeOf(call.arguments().get(i));
                if (declared != null
                        && declared != method.getParameterTypes()[i]
                        && flow.application().contains(declared)) {
                    return Optional.empty();
                }
            }
            int calls = call.site().path().size();
            Summary callee = summary(new Target(call.bean(), method), calls);
            callee.callers.add(this);
            skipped.put(call, callee.facts);
            callee.reached.forEach(effect -> this.calls.add(new Trace.Call(call.site(), effect, List.of())));
            if (callee.relevant) {
                markRelevant();
            }
            Value unknown = Value.of(new HeapObject.Given(call.site(), List.of()));
            exchanged = exchanged.or(passed).or(unknown);
            // The callee may store any data in its arguments.
            for (HeapObject object : flow.heap().reachable(passed)) {
                if (object instanceof HeapObject.Local made) {
                    List<String> slots = new ArrayList<>(List.of(Heap.ELEMENTS, Heap.KEYS));
                    Class<?> type = made.type();
                    if (type != null) {
                        LocalFields.fields(type).forEach(field -> slots.add(FieldModel.slot(field)));
                    }
                    slots.forEach(slot -> flow.heap().store(Value.of(made), slot, unknown));
                }
            }
            return Optional.of(unknown);
        }

        private void markRelevant() {
            Deque<Summary> open = new ArrayDeque<>(List.of(this));
            while (!open.isEmpty()) {
                Summary next = open.remove();
                if (!next.relevant) {
                    next.relevant = true;
                    open.addAll(next.callers);
                }
            }
        }
    }
}
