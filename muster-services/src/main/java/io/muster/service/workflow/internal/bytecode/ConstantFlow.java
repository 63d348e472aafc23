package io.muster.service.workflow.internal.bytecode;

import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.MethodBody.Instruction;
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
 * <p>Each slot of the stack holds the set of values that it can have. A computed value is the empty set. See chapter 6
 * of the JVM specification for the opcodes.
 */
final class ConstantFlow {
    /** One digit for each opcode: 4 plus its change of the stack size, unless that depends on an operand. */
    private static final String GROWTH = "4555555556655566555565656555556666555566665555343433333232333332222333"
            + "3222233331010111132555666432323232323232323232444433333332323245453344"
            + "55343444133113333332222222245433323234444444444544434433443345";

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
        int opcode = instruction.opcode();
        int operand = instruction.operand();
        switch (opcode) {
            case 18, 19 -> stack.add(constant(instruction.constant())); // ldc
            case 25 -> stack.add(locals.getOrDefault(operand, Set.of(new Parameter(operand)))); // aload
            case 58 -> store(operand); // astore
            case 89 -> stack.add(stack.isEmpty() ? Set.of() : stack.getLast()); // dup
            case 178, 179, 180, 181 -> access(opcode, Objects.requireNonNull(instruction.use()));
            case 182, 183, 184, 185, 186 -> invoke(opcode, Objects.requireNonNull(instruction.use()));
            case 197 -> grow(1 - operand); // multianewarray
            default -> grow(GROWTH.charAt(opcode) - '4');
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

    private void access(int opcode, Use field) {
        int size = Descriptor.slots(field.descriptor());
        int receiver = opcode >= 180 ? 1 : 0;
        if (opcode % 2 == 1) {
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

    private void invoke(int opcode, Use method) {
        Descriptor descriptor = Descriptor.of(method.descriptor());
        int receiver = opcode == 184 || opcode == 186 ? 0 : 1;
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
