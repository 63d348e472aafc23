package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.Opcodes;
import java.lang.classfile.Opcode;
import java.lang.classfile.Opcode.Kind;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The use of a reference on the operand stack.
 *
 * @param index the position of the instruction that takes the reference
 * @param first whether the reference is its first operand, such as the receiver of a call
 */
public record Operand(int index, Instruction user, boolean first) {
    /** The kinds of instructions that take no reference, apart from {@code arraylength}. */
    private static final Set<Kind> PASSING =
            Set.of(Kind.NOP, Kind.CONSTANT, Kind.LOAD, Kind.OPERATOR, Kind.INCREMENT, Kind.CONVERT, Kind.NEW_OBJECT);

    /** Returns the only use of the reference that an instruction pushes; empty if it is stored, or in doubt. */
    public static Optional<Operand> of(List<Instruction> code, int producer) {
        int above = 0;
        for (int at = producer + 1; at < code.size(); at++) {
            Instruction next = code.get(at);
            Opcode opcode = next.opcode();
            int taken;
            int growth = Opcodes.stackGrowth(opcode);
            if (next.is(Kind.INVOKE) || opcode == Opcode.INVOKEDYNAMIC) {
                Descriptor call =
                        Descriptor.of(Objects.requireNonNull(next.use()).descriptor());
                taken = call.parameters().stream().mapToInt(Descriptor::slots).sum()
                        + (opcode == Opcode.INVOKESTATIC || opcode == Opcode.INVOKEDYNAMIC ? 0 : 1);
                growth = Descriptor.slots(call.result()) - taken;
            } else if (opcode == Opcode.GETSTATIC || opcode == Opcode.GETFIELD || opcode == Opcode.PUTFIELD) {
                int width = Descriptor.slots(Objects.requireNonNull(next.use()).descriptor());
                taken = opcode == Opcode.GETSTATIC ? 0 : opcode == Opcode.GETFIELD ? 1 : 1 + width;
                growth = (opcode == Opcode.PUTFIELD ? 0 : width) - taken;
            } else if (next.is(Kind.ARRAY_LOAD) || opcode == Opcode.ARRAYLENGTH) {
                taken = opcode == Opcode.ARRAYLENGTH ? 1 : 2;
            } else if (PASSING.contains(opcode.kind())
                    || opcode == Opcode.CHECKCAST
                    || (opcode == Opcode.DUP && above > 0)) {
                // These leave the reference where it is.
                taken = 0;
            } else {
                break;
            }
            if (taken > above) {
                return Optional.of(new Operand(at, next, taken == above + 1));
            }
            above += growth;
        }
        return Optional.empty();
    }
}
