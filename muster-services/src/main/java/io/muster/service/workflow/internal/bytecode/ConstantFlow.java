package io.muster.service.workflow.internal.bytecode;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Follows the string and class constants of one method to the calls that get them, in one pass over its instructions.
 *
 * <p>Each slot of the stack holds the set of values that it can have. A computed value is the empty set. See chapter 6
 * of the JVM specification for the opcodes.
 */
final class ConstantFlow {
    /** By opcode: 4 plus the slots by which the stack grows, where that does not depend on an operand. */
    private static final String GROWTH = "4555555556655566555565656555556666555566665555343433333232333332222333"
            + "3222233331010111132555666432323232323232323232444433333332323245453344"
            + "55343444133113333332222222245433323234444444444544434433443345";

    /** By opcode: the length of the instruction, where it is fixed. */
    private static final String LENGTH = "1111111111111111232332222211111111111111111111111111112222211111111111"
            + "1111111111111111111111111111111111111111111111111111111111111131111111"
            + "11111111111113333333333333333200111111333333355323113311043355";

    private final ClassOutline outline;
    private final ByteBuffer code;
    private final Program program;
    private final Map<Integer, Set<Value>> locals = new HashMap<>();
    private final Map<Integer, List<Set<Value>>> jumps = new HashMap<>();
    private List<Set<Value>> stack = new ArrayList<>();
    private boolean reachable = true;

    /** What a slot can hold. */
    sealed interface Value {}

    record Text(String text) implements Value {}

    record ClassName(String name) implements Value {}

    record EnumConstant(String name) implements Value {}

    /** The argument in a slot of the method's own frame. */
    record Parameter(int slot) implements Value {}

    /** A field or a method. */
    record Member(String owner, String name, String descriptor) {}

    /** The code around the method. */
    interface Program {
        Set<Value> read(Member field);

        void write(Member field, Set<Value> values);

        /** Takes a call; the arguments are by slot, and begin with the receiver if there is one. */
        void call(Member method, List<Set<Value>> arguments);
    }

    ConstantFlow(ClassOutline outline, byte[] instructions, Program program) {
        this.outline = outline;
        this.code = ByteBuffer.wrap(instructions);
        this.program = program;
    }

    void run() {
        int at = 0;
        while (at < code.limit()) {
            List<Set<Value>> jumped = jumps.remove(at);
            if (!reachable) {
                stack = jumped == null ? new ArrayList<>() : jumped;
            } else if (jumped != null) {
                stack = merge(stack, jumped);
            }
            reachable = true;
            at += step(at, Byte.toUnsignedInt(code.get(at)));
        }
    }

    /** Interprets an instruction, and returns its length. */
    private int step(int at, int opcode) {
        switch (opcode) {
            case 18 -> stack.add(constant(Byte.toUnsignedInt(code.get(at + 1)))); // ldc
            case 19 -> stack.add(constant(code.getChar(at + 1))); // ldc_w
            case 25 -> load(Byte.toUnsignedInt(code.get(at + 1))); // aload
            case 42, 43, 44, 45 -> load(opcode - 42);
            case 58 -> store(Byte.toUnsignedInt(code.get(at + 1))); // astore
            case 75, 76, 77, 78 -> store(opcode - 75);
            case 89 -> stack.add(stack.isEmpty() ? Set.of() : stack.getLast()); // dup
            case 170, 171 -> {
                return branch(at, opcode == 170);
            }
            case 178, 179, 180, 181 -> access(opcode, member(at));
            case 182, 183, 184, 185, 186 -> invoke(opcode, member(at));
            case 196 -> { // wide
                int widened = Byte.toUnsignedInt(code.get(at + 1));
                grow(GROWTH.charAt(widened) - '4');
                return widened == 132 ? 6 : 4;
            }
            case 197 -> grow(1 - Byte.toUnsignedInt(code.get(at + 3))); // multianewarray
            default -> grow(GROWTH.charAt(opcode) - '4');
        }
        if ((opcode >= 153 && opcode <= 167) || opcode == 198 || opcode == 199) {
            jump(at + code.getShort(at + 1));
        }
        // goto, the returns and athrow
        reachable = opcode != 167 && (opcode < 172 || opcode > 177) && opcode != 191;
        return LENGTH.charAt(opcode) - '0';
    }

    private Set<Value> constant(int index) {
        return switch (outline.tag(index)) {
            case 7 -> Set.of(new ClassName(outline.constant(index)));
            case 8 -> Set.of(new Text(outline.constant(index)));
            default -> Set.of();
        };
    }

    private Member member(int at) {
        return outline.member(code.getChar(at + 1));
    }

    private void load(int slot) {
        stack.add(locals.getOrDefault(slot, Set.of(new Parameter(slot))));
    }

    /** Earlier values stay, because the pass does not know whether this store is on every path. */
    private void store(int slot) {
        locals.merge(slot, pop(1).getFirst(), ConstantFlow::union);
    }

    private int branch(int at, boolean table) {
        int start = (at + 4) & ~3;
        int cases = table ? code.getInt(start + 8) - code.getInt(start + 4) + 1 : code.getInt(start + 4);
        int stride = table ? 4 : 8;
        grow(-1);
        jump(at + code.getInt(start));
        for (int i = 0; i < cases; i++) {
            jump(at + code.getInt(start + 12 + i * stride));
        }
        reachable = false;
        return start + (table ? 12 : 8) + cases * stride - at;
    }

    private void jump(int target) {
        jumps.merge(target, new ArrayList<>(stack), ConstantFlow::merge);
    }

    private void access(int opcode, Member field) {
        int size = slots(field.descriptor());
        int receiver = opcode >= 180 ? 1 : 0;
        if (opcode % 2 == 1) {
            program.write(field, pop(size + receiver).getLast());
            return;
        }
        grow(-receiver);
        grow(size - 1);
        if (receiver == 0 && field.name().equals("TYPE") && field.owner().startsWith("java.lang.")) {
            // The compiler writes this for a literal such as int.class.
            stack.add(Set.of(new ClassName(field.owner())));
        } else if (receiver == 0
                && field.descriptor().equals("L" + field.owner().replace('.', '/') + ";")) {
            stack.add(Set.of(new EnumConstant(field.name())));
        } else {
            stack.add(program.read(field));
        }
    }

    private void invoke(int opcode, Member method) {
        String descriptor = method.descriptor();
        int end = descriptor.indexOf(')');
        int receiver = opcode == 184 || opcode == 186 ? 0 : 1;
        List<Set<Value>> arguments = pop(slots(descriptor.substring(1, end)) + receiver);
        program.call(method, arguments);
        if (receiver == 1 && method.name().equals("name") && descriptor.equals("()Ljava/lang/String;")) {
            Set<Value> names = new HashSet<>();
            for (Value value : arguments.getFirst()) {
                if (value instanceof EnumConstant constant) {
                    names.add(new Text(constant.name()));
                }
            }
            stack.add(names);
        } else {
            grow(slots(descriptor.substring(end + 1)));
        }
    }

    /** Returns the slots that a sequence of type descriptors takes. */
    private static int slots(String types) {
        return types.replaceAll("L[^;]*;", "I")
                .replaceAll("\\[+.", "I")
                .replaceAll("[JD]", "II")
                .replace("V", "")
                .length();
    }

    private void grow(int slots) {
        pop(Math.max(0, -slots));
        for (int i = 0; i < slots; i++) {
            stack.add(Set.of());
        }
    }

    /** The stack of an exception handler begins with a slot that the pass has not seen. */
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
