package io.muster.service.workflow.internal.bytecode;

import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.Opcodes;
import java.lang.classfile.Opcode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows the string and class constants of one method to the calls that get them, in one pass over its instructions.
 *
 * <p>Each slot of the stack holds the set of values that it can have. A computed value is the empty set.
 */
final class ConstantFlow {

    private final Program program;
    private final Map<Integer, Set<Value>> locals = new HashMap<>();
    private final Map<Integer, List<Set<Value>>> jumps = new HashMap<>();
    private List<Set<Value>> stack = new ArrayList<>();

    /** What a slot can hold. */
    sealed interface Value {}

    record Text(String text) implements Value {}

    record ClassName(String name) implements Value {}

    record EnumConstant(String name) implements Value {}

    /** The unknown value of the analyzed method's own parameter, identified by its local variable slot. */
    record Parameter(int slot) implements Value {}

    /** The rest of the program, which supplies the values of fields and is told of calls. */
    interface Program {
        Set<Value> read(Use field);

        void write(Use field, Set<Value> values);

        /** Reports a method call. There is one argument for each stack slot, beginning with the receiver if any. */
        void call(Use method, List<Set<Value>> arguments);
    }

    ConstantFlow(Program program) {
        this.program = program;
    }

    void run(MethodBody body) {
        boolean reachable = true;
        for (int at = 0; at < body.instructions().size(); at++) {
            List<Set<Value>> jumped = jumps.remove(at);
            if (!reachable) {
                stack = jumped == null ? new ArrayList<>() : jumped;
            } else if (jumped != null) {
                stack = merge(stack, jumped);
            }
            Instruction instruction = body.instructions().get(at);
            step(instruction);
            reachable = instruction.successors().contains(at + 1);
            for (int target : instruction.successors()) {
                if (target > at + 1) {
                    jumps.merge(target, new ArrayList<>(stack), ConstantFlow::merge);
                }
            }
        }
    }

    private void step(Instruction instruction) {
        Opcode opcode = instruction.opcode();
        int operand = instruction.operand();
        switch (opcode) {
            case LDC, LDC_W -> stack.add(constant(instruction.constant()));
            case ALOAD -> stack.add(locals.getOrDefault(operand, Set.of(new Parameter(operand))));
            case ASTORE -> store(operand);
            case DUP -> stack.add(stack.isEmpty() ? Set.of() : stack.getLast());
            case GETSTATIC, PUTSTATIC, GETFIELD, PUTFIELD -> access(opcode, Objects.requireNonNull(instruction.use()));
            case INVOKEVIRTUAL, INVOKESPECIAL, INVOKESTATIC, INVOKEINTERFACE, INVOKEDYNAMIC ->
                invoke(opcode, Objects.requireNonNull(instruction.use()));
            case MULTIANEWARRAY -> grow(1 - operand);
            default -> grow(Opcodes.stackGrowth(opcode));
        }
    }

    private static Set<Value> constant(MethodBody.@Nullable Constant constant) {
        return constant == null
                ? Set.of()
                : Set.of(constant.isClass() ? new ClassName(constant.text()) : new Text(constant.text()));
    }

    /** Adds to the possible values of a local. Earlier ones stay, because this store may not be on every path. */
    private void store(int slot) {
        locals.merge(slot, pop(1).getFirst(), ConstantFlow::union);
    }

    private void access(Opcode opcode, Use field) {
        int size = Descriptor.slots(field.descriptor());
        int receiver = opcode == Opcode.GETFIELD || opcode == Opcode.PUTFIELD ? 1 : 0;
        if (opcode == Opcode.PUTSTATIC || opcode == Opcode.PUTFIELD) {
            program.write(field, pop(size + receiver).getLast());
            return;
        }
        grow(-receiver);
        grow(size - 1);
        if (receiver == 0 && field.name().equals("TYPE") && field.owner().startsWith("java/lang/")) {
            // The compiler turns a literal such as int.class into a read of Integer.TYPE.
            stack.add(Set.of(new ClassName(field.owner())));
        } else if (receiver == 0 && field.descriptor().equals("L" + field.owner() + ";")) {
            stack.add(Set.of(new EnumConstant(field.name())));
        } else {
            stack.add(program.read(field));
        }
    }

    private void invoke(Opcode opcode, Use method) {
        Descriptor descriptor = Descriptor.of(method.descriptor());
        int receiver = opcode == Opcode.INVOKESTATIC || opcode == Opcode.INVOKEDYNAMIC ? 0 : 1;
        List<Set<Value>> arguments =
                pop(descriptor.parameters().stream().mapToInt(Descriptor::slots).sum() + receiver);
        program.call(method, arguments);
        if (receiver == 1 && method.method().equals("name()Ljava/lang/String;")) {
            Set<Value> names = new HashSet<>();
            for (Value value : arguments.getFirst()) {
                if (value instanceof EnumConstant constant) {
                    names.add(new Text(constant.name()));
                }
            }
            stack.add(names);
        } else {
            grow(Descriptor.slots(descriptor.result()));
        }
    }

    private void grow(int slots) {
        pop(Math.max(0, -slots));
        for (int i = 0; i < slots; i++) {
            stack.add(Set.of());
        }
    }

    /** Pops slots. A missing one is unknown: an exception handler begins with a slot that was never pushed. */
    private List<Set<Value>> pop(int slots) {
        List<Set<Value>> popped = new ArrayList<>();
        for (int i = 0; i < slots; i++) {
            popped.addFirst(stack.isEmpty() ? Set.of() : stack.removeLast());
        }
        return popped;
    }

    private static List<Set<Value>> merge(List<Set<Value>> one, List<Set<Value>> other) {
        List<Set<Value>> merged = new ArrayList<>();
        for (int depth = Math.min(one.size(), other.size()); depth > 0; depth--) {
            merged.add(union(one.get(one.size() - depth), other.get(other.size() - depth)));
        }
        return merged;
    }

    private static Set<Value> union(Set<Value> one, Set<Value> other) {
        Set<Value> both = new HashSet<>(one);
        both.addAll(other);
        return both;
    }
}
