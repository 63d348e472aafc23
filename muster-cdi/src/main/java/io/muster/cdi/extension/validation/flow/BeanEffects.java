package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Trace.Change;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What the methods of replicated beans would do to the objects of their callers if those were not copied. */
public final class BeanEffects {
    private final CodeWalk code;
    private final Map<Class<?>, Map<String, Effect>> beans = new LinkedHashMap<>();

    /**
     * A change that a write makes to an argument.
     *
     * @param path the slots that lead from the argument to the changed object
     * @param ifMissing whether the old value decides if the slot is assigned, as for the id of a new entity
     * @param from the parameter whose value the slot gets, or -1 if the write computes the value
     */
    public record Fill(int parameter, List<String> path, String slot, String operation, boolean ifMissing, int from) {}

    /** One method with its finished analysis. */
    public record Effect(Method method, String where, boolean write, DataFlow flow) {
        public Class<?> bean() {
            return flow.application().bean();
        }

        /** Returns whether the method removes from the state, and stores nothing. */
        public boolean onlyRemoves() {
            return flow.trace().storesNothing()
                    && flow.trace().changes.stream()
                            .anyMatch(change -> change.operation().matches("\\w+\\.(remove|retain)\\w*"));
        }

        /** Returns whether a part of the result is a part of the state, and not a copy that the method has made. */
        public boolean returnsState(List<String> path) {
            return flow.heap().isKept(flow.heap().follow(flow.returned(), path));
        }

        /** Returns whether the method removes its result from a container, and stores it nowhere. */
        public boolean takesResult() {
            Set<HeapObject> result = flow.returned().objects();
            return flow.trace().changes.stream().anyMatch(change -> isTaking(change, result))
                    && flow.trace().stores.stream()
                            .allMatch(store -> Collections.disjoint(flow.heap().reachable(store.value()), result));
        }

        private boolean isTaking(Trace.Change change, Set<HeapObject> result) {
            return change.operation().matches("\\w+\\.(remove|removeFirst|removeLast|poll\\w*|pop)")
                    && flow.sites()
                                    .around(change.site())
                                    .get(change.site().index() + 1)
                                    .opcode()
                            != Opcode.POP
                    && !Collections.disjoint(
                            flow.heap()
                                    .follow(change.target(), List.of(Heap.ELEMENTS))
                                    .objects(),
                            result);
        }

        /** Returns whether a part of an argument becomes a part of the state. */
        public boolean keeps(int parameter, List<String> path) {
            return write
                    && flow.heap().isKept(flow.heap().follow(flow.parameters().get(parameter), path));
        }

        /** Returns whether the method reads a slot of any part of its arguments. */
        public boolean reads(String slot) {
            return flow.trace().loads.stream()
                    .anyMatch(load -> load.slot().equals(slot) && load.holder().has(HeapObject.Given.class));
        }

        public List<Fill> fills() {
            List<Fill> fills = new ArrayList<>();
            for (Trace.Change change : flow.trace().changes) {
                for (HeapObject object : change.target().objects()) {
                    if (write
                            && object instanceof HeapObject.Given given
                            && !change.site().chain().reviewed()
                            && !isLazyGetter(flow, change)) {
                        boolean ifMissing = !change.slot().equals(Heap.ELEMENTS)
                                && flow.trace().loads.stream()
                                        .anyMatch(load -> load.slot().equals(change.slot())
                                                && load.holder().objects().contains(given)
                                                && flow.sites().decides(load.site(), change.site()));
                        fills.add(new Fill(
                                given.origin().index(),
                                given.path(),
                                change.slot(),
                                change.operation(),
                                ifMissing,
                                flow.parameters().stream()
                                        .map(Value::objects)
                                        .toList()
                                        .indexOf(change.value().objects())));
                    }
                }
            }
            return fills;
        }
    }

    public BeanEffects(CodeWalk code) {
        this.code = code;
    }

    public void add(Class<?> bean, Effect effect) {
        beans.computeIfAbsent(bean, _ -> new LinkedHashMap<>()).put(Classes.signature(effect.method()), effect);
    }

    public List<Effect> all() {
        return beans.values().stream()
                .flatMap(methods -> methods.values().stream())
                .toList();
    }

    /**
     * Returns the method that a call reaches, or null if the receiver is no replicated bean. A receiver of unknown
     * origin, such as the result of a lookup, is taken for the bean that has its declared type.
     */
    @Nullable
    Effect of(Class<?> owner, Value receiver, String method) {
        for (Class<?> bean : beans.keySet()) {
            if (owner.isAssignableFrom(bean)
                    && (isUnknown(owner, receiver) || receiver.objects().contains(new HeapObject.Bean(bean)))) {
                Map<String, Effect> methods = beans.getOrDefault(bean, Map.of());
                return methods.get(methods.containsKey(method) ? method : bridged(bean, method));
            }
        }
        return null;
    }

    private static boolean isUnknown(Class<?> owner, Value receiver) {
        return !CodeWalk.isForeign(owner.getName())
                && receiver.objects().stream()
                        .noneMatch(object -> object instanceof HeapObject.Bean
                                || object instanceof HeapObject.Shared
                                || object instanceof HeapObject.Lambda
                                || (object instanceof HeapObject.Local created && created.type() != null));
    }

    /** Returns the method that a bridge calls, or the given method if it is no bridge. */
    private String bridged(Class<?> bean, String method) {
        Class<?> owner = new ApplicationClasses(bean, code, false).declaring(bean, method);
        try {
            return owner != null
                            && ApplicationClasses.executable(owner, method) instanceof Method bridge
                            && bridge.isBridge()
                    ? code.file(owner).uses(method).getLast().method()
                    : method;
        } catch (IOException unreadable) {
            return method;
        }
    }

    /** Returns whether a change only initializes a field that its getter has found to be null. */
    public static boolean isLazyGetter(DataFlow flow, Change change) {
        List<Instruction> code = flow.sites().around(change.site());
        return change.site().chain().method().contains("()L")
                && IntStream.range(1, change.site().index()).anyMatch(at -> {
                    ClassFile.Use tested = code.get(at - 1).use();
                    return code.get(at).opcode() == Opcode.IFNONNULL
                            && tested != null
                            && change.slot().endsWith("." + tested.name());
                });
    }
}
