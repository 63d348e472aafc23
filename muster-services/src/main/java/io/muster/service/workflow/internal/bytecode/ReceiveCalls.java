package io.muster.service.workflow.internal.bytecode;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.Classes;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.internal.bytecode.ConstantFlow.ClassName;
import io.muster.service.workflow.internal.bytecode.ConstantFlow.Parameter;
import io.muster.service.workflow.internal.bytecode.ConstantFlow.Text;
import io.muster.service.workflow.internal.bytecode.ConstantFlow.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Finds the names and classes that the code of a workflow passes to {@code receive} and {@code receiveRequest}.
 *
 * <p>It reads the workflow's class, its supertypes, and the classes that they name and that use a {@link
 * WorkflowContext}. It follows constants through local variables, fields and the parameters of methods.
 */
public final class ReceiveCalls {
    private static final int CLASSES_MAX = 200;
    private static final int ROUNDS_MAX = 8;
    private static final String CONTEXT = WorkflowContext.class.getName();

    private final Class<?> workflow;
    private final BiConsumer<String, Class<?>> found;
    private final Map<Class<?>, ClassFile> classes = new LinkedHashMap<>();
    private final Map<String, Set<Value>> fields = new HashMap<>();

    /** The methods that pass their own parameters to a receive call, by name and descriptor, with those calls. */
    private final Map<String, Set<Receive>> forwarders = new HashMap<>();

    private boolean grown = true;

    private record Receive(Value name, Value type) {}

    private ReceiveCalls(Class<?> workflow, BiConsumer<String, Class<?>> found) {
        this.workflow = workflow;
        this.found = found;
    }

    /** Passes the name and class of each signal that a workflow receives to {@code found}, at least once. */
    public static void scan(Class<?> workflow, BiConsumer<String, Class<?>> found) {
        ReceiveCalls calls = new ReceiveCalls(workflow, found);
        calls.add(workflow, true);
        for (int round = 0; calls.grown && round < ROUNDS_MAX; round++) {
            calls.grown = false;
            new LinkedHashMap<>(calls.classes).forEach(calls::visit);
        }
    }

    private void add(Class<?> type, boolean needed) {
        boolean own = type.isAssignableFrom(workflow);
        // Other workflow classes are skipped, because a child workflow has signals of its own.
        if (classes.size() >= CLASSES_MAX
                || classes.containsKey(type)
                || Classes.isOfJdk(type)
                || type == WorkflowContext.class
                || (!own && WorkflowCode.class.isAssignableFrom(type))) {
            return;
        }
        ClassFile.find(type).ifPresent(file -> {
            Set<String> references = file.references();
            boolean code = own || references.contains(CONTEXT);
            if (code || needed) {
                classes.put(type, file);
                grown = true;
            }
            if (code) {
                references.forEach(name -> Classes.load(name, type).ifPresent(named -> add(named, false)));
            }
        });
    }

    private void visit(Class<?> type, ClassFile file) {
        for (String method : file.methods()) {
            try {
                new ConstantFlow(new Caller(type, method)).run(file.body(method));
            } catch (IOException unknownInstruction) {
                // Skips the method. Its signals become known when it runs.
            }
        }
    }

    private static String id(Use field) {
        return field.owner() + "." + field.method();
    }

    /** Receives the field accesses and calls of the method that is being analyzed. */
    private final class Caller implements ConstantFlow.Program {
        private final Class<?> type;
        private final String signature;

        Caller(Class<?> type, String signature) {
            this.type = type;
            this.signature = signature;
        }

        @Override
        public Set<Value> read(Use field) {
            if (field.descriptor().matches("Ljava/lang/(String|Class);")) {
                Classes.load(field.owner(), type).ifPresent(owner -> add(owner, true));
            }
            return Set.copyOf(fields.getOrDefault(id(field), Set.of()));
        }

        @Override
        public void write(Use field, Set<Value> values) {
            for (Value value : values) {
                if (!(value instanceof Parameter)) {
                    grown |= fields.computeIfAbsent(id(field), _ -> new HashSet<>())
                            .add(value);
                }
            }
        }

        @Override
        public void call(Use method, List<Set<Value>> arguments) {
            List<Receive> receives = method.owner().replace('/', '.').equals(CONTEXT)
                            && method.name().matches("receive(Request)?")
                    ? List.of(new Receive(new Parameter(1), new Parameter(2)))
                    : new ArrayList<>(forwarders.getOrDefault(method.method(), Set.of()));
            for (Receive receive : receives) {
                for (Value name : bind(receive.name(), arguments)) {
                    bind(receive.type(), arguments).forEach(valueType -> receives(name, valueType));
                }
            }
        }

        private static Set<Value> bind(Value value, List<Set<Value>> arguments) {
            if (value instanceof Parameter parameter) {
                return parameter.slot() < arguments.size() ? arguments.get(parameter.slot()) : Set.of();
            }
            return Set.of(value);
        }

        private void receives(Value name, Value valueType) {
            if (name instanceof Text text && valueType instanceof ClassName named) {
                Classes.load(named.name(), type).ifPresent(loaded -> found.accept(text.text(), loaded));
            } else if (name instanceof Parameter || valueType instanceof Parameter) {
                grown |= forwarders
                        .computeIfAbsent(signature, _ -> new HashSet<>())
                        .add(new Receive(name, valueType));
            }
        }
    }
}
