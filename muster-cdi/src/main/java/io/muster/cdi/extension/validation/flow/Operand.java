package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.Opcodes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The use of a reference on the operand stack.
 *
 * @param index the position of the instruction that takes the reference
 * @param first whether the reference is its first operand, such as the receiver of a call
 */
public record Operand(int index, Instruction user, boolean first) {
    /** Returns the only use of the reference that an instruction pushes; empty if it is stored, or in doubt. */
    public static Optional<Operand> of(List<Instruction> code, int producer) {
        int above = 0;
        for (int at = producer + 1; at < code.size(); at++) {
            Instruction next = code.get(at);
            int opcode = next.opcode();
            int taken;
            int growth = Opcodes.stackGrowth(opcode);
            if (opcode >= Opcodes.INVOKEVIRTUAL && opcode <= Opcodes.INVOKEDYNAMIC) {
                Descriptor call =
                        Descriptor.of(Objects.requireNonNull(next.use()).descriptor());
                taken = call.parameters().stream().mapToInt(Descriptor::slots).sum()
                        + (opcode == Opcodes.INVOKESTATIC || opcode == Opcodes.INVOKEDYNAMIC ? 0 : 1);
                growth = Descriptor.slots(call.result()) - taken;
            } else if (opcode == Opcodes.GETSTATIC || opcode == Opcodes.GETFIELD || opcode == Opcodes.PUTFIELD) {
                int width = Descriptor.slots(Objects.requireNonNull(next.use()).descriptor());
                taken = opcode == Opcodes.GETSTATIC ? 0 : opcode == Opcodes.GETFIELD ? 1 : 1 + width;
                growth = (opcode == Opcodes.PUTFIELD ? 0 : width) - taken;
            } else if (opcode <= Opcodes.SALOAD || opcode == Opcodes.ARRAYLENGTH) {
                taken = opcode <= Opcodes.ALOAD ? 0 : opcode == Opcodes.ARRAYLENGTH ? 1 : 2;
            } else if ((opcode >= Opcodes.IADD && opcode <= Opcodes.DCMPG)
                    || opcode == Opcodes.NEW
                    || opcode == Opcodes.CHECKCAST
                    || (opcode == Opcodes.DUP && above > 0)) {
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
