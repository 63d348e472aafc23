package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody.Instruction;
import java.lang.classfile.Opcode;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the paths and loops among instructions, and tells whether the iterations of a loop depend on each other. */
final class Loops {
    /** The exact operations whose result does not depend on the order of the values that they accumulate. */
    private static final Set<Opcode> COMMUTING = Set.of(
            Opcode.IADD,
            Opcode.LADD,
            Opcode.ISUB,
            Opcode.LSUB,
            Opcode.IAND,
            Opcode.LAND,
            Opcode.IOR,
            Opcode.LOR,
            Opcode.IXOR,
            Opcode.LXOR);

    private static final Pattern SUMS =
            Pattern.compile("java/(math/Big\\w+\\.(add|subtract|max|min)|lang/\\w+\\.(max|min|addExact))");

    /** The calls whose results can differ from one iteration to the next. */
    private static final Pattern COUNTS = Pattern.compile(".*[iI]ncrement.*|getAndAdd|next[A-Z].*|randomUUID");

    private Loops() {}

    /** Returns whether the store at an index is an exact sum, maximum or minimum of its own variable and a value. */
    static boolean accumulates(List<Instruction> code, int store) {
        Instruction last = code.get(Math.max(0, store - 1));
        ClassFile.Use call = last.use();
        boolean commutes = call != null
                ? SUMS.matcher(call.owner() + "." + call.name()).matches()
                : COMMUTING.contains(last.opcode());
        for (int at = store - 2;
                commutes && at >= 0 && code.get(at).line() >= code.get(store).line();
                at--) {
            if (loads(code.get(at), code.get(store))) {
                // As in hash = 31 * hash + value.
                return code.subList(at + 1, at + 3).stream()
                        .noneMatch(each -> each.opcode() == Opcode.IMUL || each.opcode() == Opcode.LMUL);
            }
        }
        return false;
    }

    /** Returns whether one instruction loads the variable or the field that another one changes. */
    private static boolean loads(Instruction load, Instruction store) {
        ClassFile.Use field = store.use();
        return field == null
                ? load.is(Opcode.Kind.LOAD) && load.operand() == store.operand()
                : load.opcode() == Opcode.GETFIELD
                        && Objects.requireNonNull(load.use()).name().equals(field.name());
    }

    /** Returns the instructions that can run from some starts, until one that ends the search. */
    static BitSet reachable(List<Instruction> code, List<Integer> starts, Predicate<Instruction> ends) {
        BitSet reached = new BitSet();
        Deque<Integer> open = new ArrayDeque<>(starts);
        while (!open.isEmpty()) {
            int at = open.remove();
            if (!reached.get(at) && !ends.test(code.get(at))) {
                reached.set(at);
                open.addAll(code.get(at).successors());
            }
        }
        return reached;
    }

    /** Returns whether an instruction is inside a loop. */
    static boolean repeats(List<Instruction> code, int index) {
        return code.stream()
                .skip(index)
                .flatMap(each -> each.successors().stream())
                .anyMatch(next -> next <= index);
    }

    /** Returns the last instruction of the loop that begins at {@code head}, or that head if there is no loop. */
    static int end(List<Instruction> code, int head) {
        return IntStream.range(head, code.size())
                .filter(at -> code.get(at).successors().contains(head))
                .max()
                .orElse(head);
    }

    /** Returns whether the iterator that an instruction creates feeds a loop whose iterations are independent. */
    static boolean isIndependent(List<Instruction> code, int iterator) {
        int head = iterator + 2;
        int end = end(code, head);
        // The head loads the iterator, calls hasNext and leaves the loop.
        int first = head + 3;
        return end > first
                && !counts(code.subList(first, end))
                && IntStream.range(first, end).noneMatch(at -> stopsAtElement(code, at, head, end));
    }

    /** Returns whether an instruction leaves a loop, unless it only answers whether any element matches. */
    private static boolean stopsAtElement(List<Instruction> code, int at, int head, int end) {
        Instruction exit = code.get(at);
        boolean leaves = exit.successors().isEmpty()
                ? exit.opcode() != Opcode.ATHROW
                : exit.successors().stream().anyMatch(next -> next > end || next < head);
        int start = at - 1;
        while (code.get(start).is(Opcode.Kind.CONSTANT)
                || code.get(start).is(Opcode.Kind.NOP)
                || code.get(start).opcode() == Opcode.ISTORE) {
            start--;
        }
        return leaves && (start == at - 1 || code.get(start).successors().size() < 2);
    }

    /** Returns whether code uses a counter that it also advances, or draws from a sequence. */
    static boolean counts(List<Instruction> body) {
        return IntStream.range(0, body.size() - 1).anyMatch(at -> {
            Instruction each = body.get(at);
            ClassFile.Use use = each.use();
            Opcode next = body.get(at + 1).opcode();
            if (each.opcode() == Opcode.IINC) {
                return body.stream().anyMatch(other -> loads(other, each));
            }
            if (each.opcode() == Opcode.PUTFIELD) {
                // The update loads the field once. A field of the element is not loaded from this.
                List<Instruction> holders = IntStream.range(1, body.size())
                        .filter(load -> loads(body.get(load), each))
                        .mapToObj(load -> body.get(load - 1))
                        .toList();
                return holders.size() > 1
                        && holders.stream().anyMatch(it -> it.opcode() == Opcode.ALOAD && it.operand() == 0);
            }
            // A postfix or prefix increment of a field duplicates its value below the object.
            return use == null
                    ? each.opcode() == Opcode.DUP_X1 || each.opcode() == Opcode.DUP2_X1
                    : use.isCall() && COUNTS.matcher(use.name()).matches() && next != Opcode.POP && next != Opcode.POP2;
        });
    }
}
