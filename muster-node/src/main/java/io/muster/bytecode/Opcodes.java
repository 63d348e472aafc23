package io.muster.bytecode;

import java.lang.classfile.Opcode;

/** Describes the forms of opcodes and their effects on the stack (JVMS 6.5). */
public final class Opcodes {
    private Opcodes() {}

    /** Returns the general form of a short or wide opcode, such as {@code ALOAD} for {@code ALOAD_0}. */
    static Opcode general(Opcode opcode) {
        int suffix = opcode.name().indexOf('_');
        return switch (opcode.kind()) {
            case LOAD, STORE, INCREMENT, DISCONTINUED_RET ->
                suffix < 0 ? opcode : Opcode.valueOf(opcode.name().substring(0, suffix));
            default -> opcode;
        };
    }

    /**
     * Returns the slots that an instruction pushes, less those that it pops. The result is 0 if an operand decides it,
     * as for fields and calls. It takes the opcode of a decoded instruction, so no short form such as {@code ALOAD_0}.
     */
    public static int stackGrowth(Opcode opcode) {
        return switch (opcode) {
            case LCONST_0, LCONST_1, DCONST_0, DCONST_1, LDC2_W -> 2;
            case LLOAD, DLOAD -> 2;
            case DUP2, DUP2_X1, DUP2_X2 -> 2;
            case ACONST_NULL, ICONST_M1, ICONST_0, ICONST_1, ICONST_2, ICONST_3, ICONST_4, ICONST_5 -> 1;
            case FCONST_0, FCONST_1, FCONST_2, BIPUSH, SIPUSH, LDC, LDC_W -> 1;
            case ILOAD, FLOAD, ALOAD -> 1;
            case DUP, DUP_X1, DUP_X2 -> 1;
            case I2L, I2D, F2L, F2D -> 1;
            case JSR -> 1;
            case NEW, JSR_W -> 1;
            case IALOAD, FALOAD, AALOAD, BALOAD, CALOAD, SALOAD, ISTORE, FSTORE, ASTORE -> -1;
            case POP, IADD, FADD, ISUB, FSUB, IMUL, FMUL, IDIV, FDIV, IREM -> -1;
            case FREM, ISHL, LSHL, ISHR, LSHR, IUSHR, LUSHR, IAND, IOR, IXOR -> -1;
            case L2I, L2F, D2I, D2F, FCMPL, FCMPG -> -1;
            case IFEQ, IFNE, IFLT, IFGE, IFGT, IFLE, TABLESWITCH, LOOKUPSWITCH -> -1;
            case IRETURN, FRETURN, ARETURN, ATHROW, MONITORENTER, MONITOREXIT, IFNULL, IFNONNULL -> -1;
            case LSTORE, DSTORE -> -2;
            case POP2, LADD, DADD, LSUB, DSUB, LMUL, DMUL, LDIV, DDIV, LREM, DREM, LAND, LOR, LXOR -> -2;
            case IF_ICMPEQ, IF_ICMPNE, IF_ICMPLT, IF_ICMPGE, IF_ICMPGT, IF_ICMPLE, IF_ACMPEQ, IF_ACMPNE -> -2;
            case LRETURN, DRETURN -> -2;
            case IASTORE, FASTORE, AASTORE, BASTORE, CASTORE, SASTORE -> -3;
            case LCMP, DCMPL, DCMPG -> -3;
            case LASTORE, DASTORE -> -4;
            default -> 0;
        };
    }

    /** Returns the slots of the result of an arithmetic operation, a conversion or a comparison. */
    public static int resultSlots(Opcode opcode) {
        return switch (opcode) {
            case LADD, LSUB, LMUL, LDIV, LREM, LNEG, LSHL, LSHR, LUSHR, LAND, LOR, LXOR -> 2;
            case DADD, DSUB, DMUL, DDIV, DREM, DNEG, I2L, I2D, L2D, F2L, F2D, D2L -> 2;
            default -> 1;
        };
    }
}
