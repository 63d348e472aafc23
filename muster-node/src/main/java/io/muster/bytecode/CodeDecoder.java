package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.MethodBody.Constant;
import io.muster.bytecode.MethodBody.Handler;
import io.muster.bytecode.MethodBody.Instruction;
import java.io.IOException;
import java.lang.invoke.MethodHandleInfo;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Decodes the instructions of one method. */
final class CodeDecoder {
    private final ClassFile file;
    private final ByteBuffer in;
    private final ClassFile.Code code;
    /** The offset in the file of each instruction, and of the end of the code. */
    private final List<Integer> offsets = new ArrayList<>();

    private final List<Use> uses = new ArrayList<>();

    CodeDecoder(ClassFile file, ByteBuffer in, ClassFile.Code code) {
        this.file = file;
        this.in = in;
        this.code = code;
    }

    /** Finds the instructions. A decoder is used once, either for this method or for {@link #decode}. */
    List<Integer> offsets() throws IOException {
        for (int at = code.start(); at < code.end(); at = next(at)) {
            offsets.add(at);
        }
        offsets.add(code.end());
        return offsets;
    }

    MethodBody decode() throws IOException {
        offsets();
        List<Instruction> instructions = new ArrayList<>();
        for (int i = 0; i < offsets.size() - 1; i++) {
            int at = offsets.get(i);
            IntStream successors = successors(at, offsets.get(i + 1));
            instructions.add(instruction(at, successors.map(this::index).boxed().toList()));
        }
        List<Handler> handlers = code.handlers().stream()
                .map(handler -> new Handler(
                        index(code.start() + handler.start()),
                        index(code.start() + handler.end()),
                        index(code.start() + handler.target()),
                        handler.caught()))
                .toList();
        return new MethodBody(in.getChar(code.start() - 6), instructions, handlers, uses);
    }

    private int index(int offset) {
        return Collections.binarySearch(offsets, offset);
    }

    /** Returns the offsets of the instructions that can follow the one at an offset. */
    private IntStream successors(int at, int next) {
        int opcode = in.get(at) & 0xff;
        int padded = at + 4 - ((at - code.start()) & 3);
        return switch (opcode) {
            case Opcodes.GOTO -> IntStream.of(at + in.getShort(at + 1));
            case Opcodes.GOTO_W -> IntStream.of(at + in.getInt(at + 1));
            case Opcodes.TABLESWITCH, Opcodes.LOOKUPSWITCH ->
                IntStream.concat(
                                IntStream.of(padded),
                                IntStream.iterate(
                                        padded + 12,
                                        entry -> entry < next,
                                        entry -> entry + (opcode == Opcodes.TABLESWITCH ? 4 : 8)))
                        .map(entry -> at + in.getInt(entry));
            case Opcodes.IRETURN,
                    Opcodes.LRETURN,
                    Opcodes.FRETURN,
                    Opcodes.DRETURN,
                    Opcodes.ARETURN,
                    Opcodes.RETURN,
                    Opcodes.ATHROW -> IntStream.empty();
            default ->
                (opcode >= Opcodes.IFEQ && opcode <= Opcodes.IF_ACMPNE)
                                || opcode == Opcodes.IFNULL
                                || opcode == Opcodes.IFNONNULL
                        ? IntStream.of(next, at + in.getShort(at + 1))
                        : IntStream.of(next);
        };
    }

    private Instruction instruction(int at, List<Integer> successors) {
        int opcode = in.get(at) & 0xff;
        int operand = in.get(at + (opcode == Opcodes.MULTIANEWARRAY ? 3 : 1)) & 0xff;
        Use use = null;
        Use lambda = null;
        Constant constant = null;
        if (opcode == Opcodes.WIDE) {
            opcode = operand;
            operand = in.getChar(at + 2);
        } else if (opcode == Opcodes.LDC || opcode == Opcodes.LDC_W) {
            constant = constant(opcode == Opcodes.LDC ? operand : in.getChar(at + 1));
        } else if (opcode >= Opcodes.ILOAD_0 && opcode <= Opcodes.ALOAD_3) {
            operand = (opcode - Opcodes.ILOAD_0) % 4;
            opcode = Opcodes.ILOAD + (opcode - Opcodes.ILOAD_0) / 4;
        } else if (opcode >= Opcodes.ISTORE_0 && opcode <= Opcodes.ASTORE_3) {
            operand = (opcode - Opcodes.ISTORE_0) % 4;
            opcode = Opcodes.ISTORE + (opcode - Opcodes.ISTORE_0) / 4;
        } else if (opcode == Opcodes.INVOKEDYNAMIC) {
            use = file.reference(opcode, in.getChar(at + 1));
            lambda = callSite(file.bootstrapArguments(in.getChar(at + 1)));
        } else if (opcode >= Opcodes.GETSTATIC && opcode <= Opcodes.NEW) {
            use = opcode == Opcodes.NEW
                    ? new Use(opcode, file.text(in.getChar(at + 1)), "", "")
                    : file.reference(opcode, in.getChar(at + 1));
            if (opcode >= Opcodes.PUTFIELD) {
                uses.add(use);
            }
        }
        String cast = opcode == Opcodes.CHECKCAST ? file.text(in.getChar(at + 1)) : "";
        Map.Entry<Integer, Integer> line = code.lines().floorEntry(at - code.start());
        return new Instruction(
                opcode, operand, use, lambda, constant, successors, cast, line == null ? 0 : line.getValue());
    }

    private @Nullable Constant constant(int index) {
        int tag = file.tag(index);
        return tag == ClassFile.CLASS || tag == ClassFile.STRING
                ? new Constant(tag == ClassFile.CLASS, file.text(index))
                : null;
    }

    /** Records the methods that a call site refers to, and returns its target if it creates a lambda. */
    private @Nullable Use callSite(int[] arguments) {
        IntStream.of(arguments)
                .mapToObj(argument -> file.handle(Opcodes.INVOKEDYNAMIC, argument))
                .filter(Objects::nonNull)
                .forEach(uses::add);
        // The arguments of LambdaMetafactory start with a method type and the handle of the target.
        if (arguments.length < 3 || file.tag(arguments[0]) != ClassFile.METHOD_TYPE) {
            return null;
        }
        int opcode =
                switch (file.handleKind(arguments[1])) {
                    case MethodHandleInfo.REF_invokeStatic -> Opcodes.INVOKESTATIC;
                    case MethodHandleInfo.REF_invokeSpecial -> Opcodes.INVOKESPECIAL;
                    case MethodHandleInfo.REF_newInvokeSpecial -> Opcodes.NEW;
                    default -> Opcodes.INVOKEVIRTUAL;
                };
        return file.handle(opcode, arguments[1]);
    }

    private int next(int at) throws IOException {
        int opcode = in.get(at) & 0xff;
        int padded = at + 4 - ((at - code.start()) & 3);
        return switch (opcode) {
            case Opcodes.TABLESWITCH -> padded + 12 + 4 * (in.getInt(padded + 8) - in.getInt(padded + 4) + 1);
            case Opcodes.LOOKUPSWITCH -> padded + 8 + 8 * in.getInt(padded + 4);
            case Opcodes.WIDE -> at + ((in.get(at + 1) & 0xff) == Opcodes.IINC ? 6 : 4);
            default -> at + 1 + operands(opcode);
        };
    }

    /** Returns the number of operand bytes of a fixed-length instruction (JVMS 6.5). */
    private static int operands(int opcode) throws IOException {
        if (opcode > Opcodes.JSR_W) {
            throw new IOException("unknown instruction " + opcode);
        }
        return switch (opcode) {
            case Opcodes.BIPUSH,
                    Opcodes.LDC,
                    Opcodes.ILOAD,
                    Opcodes.LLOAD,
                    Opcodes.FLOAD,
                    Opcodes.DLOAD,
                    Opcodes.ALOAD,
                    Opcodes.ISTORE,
                    Opcodes.LSTORE,
                    Opcodes.FSTORE,
                    Opcodes.DSTORE,
                    Opcodes.ASTORE,
                    Opcodes.RET,
                    Opcodes.NEWARRAY -> 1;
            case Opcodes.SIPUSH,
                    Opcodes.LDC_W,
                    Opcodes.LDC2_W,
                    Opcodes.IINC,
                    Opcodes.NEW,
                    Opcodes.ANEWARRAY,
                    Opcodes.CHECKCAST,
                    Opcodes.INSTANCEOF,
                    Opcodes.IFNULL,
                    Opcodes.IFNONNULL -> 2;
            case Opcodes.MULTIANEWARRAY -> 3;
            case Opcodes.INVOKEINTERFACE, Opcodes.INVOKEDYNAMIC, Opcodes.GOTO_W, Opcodes.JSR_W -> 4;
            default ->
                (opcode >= Opcodes.IFEQ && opcode <= Opcodes.JSR)
                                || (opcode >= Opcodes.GETSTATIC && opcode <= Opcodes.INVOKESTATIC)
                        ? 2
                        : 0;
        };
    }
}
