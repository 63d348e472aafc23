package io.muster.bytecode;

import java.lang.classfile.Opcode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The decoded instructions of one method and their control flow. Positions are indexes into the instruction list. */
public final class MethodBody {

    private final int locals;
    private final List<Instruction> instructions;
    private final List<Handler> handlers;
    private final List<ClassFile.Use> uses;
    private volatile @Nullable List<BitSet> postDominators;

    /**
     * One instruction.
     *
     * @param opcode the opcode; short and wide forms of loads and stores are replaced by the general form
     * @param operand the variable that it loads, stores or increments, the dimensions of a new array, or 0
     * @param use the field, method, class or call site that it refers to
     * @param lambda the method that implements the lambda it creates; the opcode is {@code new} for a constructor
     * @param constant the string or class that it loads
     * @param successors the instructions that can follow if it throws nothing
     * @param cast the internal name of the class that it casts to, or empty
     * @param line its line in the source file, or 0 if the class file has no line numbers
     */
    public record Instruction(
            Opcode opcode,
            int operand,
            ClassFile.@Nullable Use use,
            ClassFile.@Nullable Use lambda,
            @Nullable Constant constant,
            List<Integer> successors,
            String cast,
            int line) {
        /** Returns whether the opcode is of a kind. */
        public boolean is(Opcode.Kind kind) {
            return opcode.kind() == kind;
        }
    }

    /** A string constant, or the internal name of a class literal. */
    public record Constant(boolean isClass, String text) {}

    /**
     * An exception handler for the instructions from {@code start} to before {@code end}.
     *
     * @param caught the internal name of the caught class; empty for a {@code finally} block, which throws again
     */
    public record Handler(int start, int end, int target, String caught) {
        /** Returns whether this is a {@code catch} clause. */
        public boolean catches() {
            return !caught.isEmpty();
        }

        /** Returns whether this handles the exceptions of an instruction. */
        public boolean covers(int index) {
            return start <= index && index < end;
        }
    }

    MethodBody(int locals, List<Instruction> instructions, List<Handler> handlers, List<ClassFile.Use> uses) {
        this.locals = locals;
        this.instructions = instructions;
        this.handlers = handlers;
        this.uses = uses;
    }

    /** Returns the number of variable slots. */
    public int locals() {
        return locals;
    }

    /** Returns the instructions in the order of the file. */
    public List<Instruction> instructions() {
        return instructions;
    }

    /** Returns the handlers in the order in which the JVM tries them. */
    public List<Handler> handlers() {
        return handlers;
    }

    /** Returns the fields that the code stores to, and what it instantiates, calls or makes a lambda of, in order. */
    public List<ClassFile.Use> uses() {
        return uses;
    }

    /** Returns whether an instruction is inside a {@code try} block that has a {@code catch}. */
    public boolean mayCatch(int index) {
        return handlers.stream().anyMatch(handler -> handler.catches() && handler.covers(index));
    }

    /** Returns the instructions between a branch and the point where its paths meet again. */
    public BitSet controlledBy(int branch) {
        BitSet always = postDominators().get(branch);
        BitSet region = new BitSet();
        Deque<Integer> open = new ArrayDeque<>(instructions.get(branch).successors());
        while (!open.isEmpty()) {
            int at = open.remove();
            if (!always.get(at) && !region.get(at)) {
                region.set(at);
                open.addAll(instructions.get(at).successors());
            }
        }
        return region;
    }

    /**
     * Returns the post-dominators of each instruction. Paths that throw are ignored; otherwise one argument check would
     * control all the rest of the method.
     */
    private List<BitSet> postDominators() {
        if (postDominators != null) {
            return postDominators;
        }
        int count = instructions.size();
        List<BitSet> sets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sets.add(all(count));
        }
        boolean changed = true;
        while (changed) {
            changed = false;
            for (int i = count - 1; i >= 0; i--) {
                Instruction instruction = instructions.get(i);
                boolean returns = instruction.successors().isEmpty() && instruction.opcode() != Opcode.ATHROW;
                BitSet next = returns ? new BitSet() : all(count);
                instruction.successors().forEach(successor -> next.and(sets.get(successor)));
                next.set(i);
                changed |= !next.equals(sets.set(i, next));
            }
        }
        postDominators = sets;
        return sets;
    }

    private static BitSet all(int count) {
        BitSet set = new BitSet(count);
        set.set(0, count);
        return set;
    }
}
