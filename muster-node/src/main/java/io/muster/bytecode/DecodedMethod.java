package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.MethodBody.Constant;
import io.muster.bytecode.MethodBody.Handler;
import java.lang.classfile.Attributes;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.MethodTypeEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction.LoadConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.invoke.MethodHandleInfo;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The code of one method, both as the JDK has parsed it and as a {@link MethodBody}. Both have the same positions. */
final class DecodedMethod {
    private final CodeAttribute code;
    private final ByteBuffer bytes;
    private final List<Instruction> parsed = new ArrayList<>();
    /** The offset of each instruction, and of the end of the code. */
    private final List<Integer> offsets = new ArrayList<>(List.of(0));
    /** The line that starts at each offset. */
    private final TreeMap<Integer, Integer> lines = new TreeMap<>();

    private final List<Use> uses = new ArrayList<>();
    private final MethodBody body;

    DecodedMethod(CodeAttribute code) {
        this.code = code;
        bytes = ByteBuffer.wrap(code.codeArray());
        code.forEach(element -> {
            if (element instanceof Instruction instruction) {
                parsed.add(instruction);
                offsets.add(offsets.getLast() + instruction.sizeInBytes());
            }
        });
        code.findAttributes(Attributes.lineNumberTable())
                .forEach(table -> table.lineNumbers().forEach(line -> lines.put(line.startPc(), line.lineNumber())));
        List<Handler> handlers = code.exceptionHandlers().stream()
                .map(each -> new Handler(
                        index(each.tryStart()),
                        index(each.tryEnd()),
                        index(each.handler()),
                        each.catchType().map(ClassEntry::asInternalName).orElse("")))
                .toList();
        body = new MethodBody(
                code.maxLocals(),
                IntStream.range(0, parsed.size()).mapToObj(this::instruction).toList(),
                handlers,
                uses);
    }

    MethodBody body() {
        return body;
    }

    /** Returns an instruction of the JDK's model. It reads the file lazily, so only one thread may use the file. */
    Instruction parsed(int index) {
        return parsed.get(index);
    }

    /** Returns the bytes of an instruction. */
    ByteBuffer bytes(int index) {
        return bytes.slice(offsets.get(index), parsed.get(index).sizeInBytes());
    }

    /** Returns the positions of the instructions at which a frame of this method may be. */
    List<Integer> positions(StackWalker.StackFrame frame) {
        Map.Entry<Integer, Integer> line = lines.floorEntry(frame.getByteCodeIndex());
        // If the offset does not match the frame's line, search by line: an instrumenting agent moves instructions but
        // keeps their line numbers.
        return line == null || line.getValue() == frame.getLineNumber()
                ? List.of(index(frame.getByteCodeIndex()))
                : lines.entrySet().stream()
                        .filter(entry -> entry.getValue() == frame.getLineNumber())
                        .map(entry -> index(entry.getKey()))
                        .toList();
    }

    /** Returns the constant that an instruction names, if any. */
    static @Nullable PoolEntry entry(Instruction instruction) {
        return switch (instruction) {
            case InvokeInstruction call -> call.method();
            case FieldInstruction access -> access.field();
            case LoadConstantInstruction load -> load.constantEntry();
            case InvokeDynamicInstruction site -> site.invokedynamic();
            case NewObjectInstruction created -> created.className();
            case NewReferenceArrayInstruction array -> array.componentType();
            case NewMultiArrayInstruction array -> array.arrayType();
            case TypeCheckInstruction check -> check.type();
            default -> null;
        };
    }

    private int index(Label label) {
        return index(code.labelToBci(label));
    }

    /** Returns the position of the instruction that contains an offset. */
    private int index(int offset) {
        int found = Collections.binarySearch(offsets, offset);
        return found >= 0 ? found : -found - 2;
    }

    private MethodBody.Instruction instruction(int index) {
        Instruction instruction = parsed.get(index);
        Opcode opcode = Opcodes.general(instruction.opcode());
        int operand = 0;
        Use use = null;
        Use lambda = null;
        Constant constant = null;
        String cast = "";
        switch (instruction) {
            case LoadInstruction load -> operand = load.slot();
            case StoreInstruction store -> operand = store.slot();
            case IncrementInstruction increment -> operand = increment.slot();
            case NewMultiArrayInstruction array -> operand = array.dimensions();
            case InvokeInstruction call -> use = Use.of(opcode, call.method());
            case FieldInstruction access -> use = Use.of(opcode, access.field());
            case NewObjectInstruction created ->
                use = new Use(opcode, created.className().asInternalName(), "", "");
            case InvokeDynamicInstruction site -> {
                use = new Use(opcode, "", site.name().stringValue(), site.type().stringValue());
                lambda = callSite(site.invokedynamic());
            }
            case LoadConstantInstruction load -> constant = constant(load.constantEntry());
            case TypeCheckInstruction check
            when opcode == Opcode.CHECKCAST -> cast = check.type().asInternalName();
            default -> {}
        }
        if (use != null && (opcode == Opcode.PUTFIELD || opcode == Opcode.NEW || opcode.kind() == Opcode.Kind.INVOKE)) {
            uses.add(use);
        }
        Map.Entry<Integer, Integer> line = lines.floorEntry(offsets.get(index));
        return new MethodBody.Instruction(
                opcode, operand, use, lambda, constant, successors(index), cast, line == null ? 0 : line.getValue());
    }

    private List<Integer> successors(int index) {
        if (parsed.get(index) instanceof BranchInstruction branch) {
            return branch.opcode() == Opcode.GOTO || branch.opcode() == Opcode.GOTO_W
                    ? List.of(index(branch.target()))
                    : List.of(index + 1, index(branch.target()));
        }
        return switch (parsed.get(index).opcode().kind()) {
            case RETURN, THROW_EXCEPTION -> List.of();
            case TABLE_SWITCH -> switchTargets(index, 4);
            case LOOKUP_SWITCH -> switchTargets(index, 8);
            default -> List.of(index + 1);
        };
    }

    /**
     * Returns the default target of a switch, and then the target of each entry (JVMS 6.5). The JDK's list of cases
     * omits the entries of a table that lead to the default, and fails if the table ends at {@link Integer#MAX_VALUE}.
     */
    private List<Integer> switchTargets(int index, int entryBytes) {
        int start = offsets.get(index);
        int padded = start + 4 - start % 4;
        List<Integer> targets = new ArrayList<>(List.of(index(start + bytes.getInt(padded))));
        for (int at = padded + 12; at < offsets.get(index + 1); at += entryBytes) {
            targets.add(index(start + bytes.getInt(at)));
        }
        return List.copyOf(targets);
    }

    private static @Nullable Constant constant(LoadableConstantEntry entry) {
        return switch (entry) {
            case ClassEntry type -> new Constant(true, type.asInternalName());
            case StringEntry text -> new Constant(false, text.stringValue());
            default -> null;
        };
    }

    /** Records the methods that a call site refers to, and returns its target if it creates a lambda. */
    private @Nullable Use callSite(InvokeDynamicEntry site) {
        List<LoadableConstantEntry> arguments = site.bootstrap().arguments();
        for (LoadableConstantEntry argument : arguments) {
            if (argument instanceof MethodHandleEntry handle && isOfMethod(handle)) {
                uses.add(Use.of(Opcode.INVOKEDYNAMIC, handle.reference()));
            }
        }
        // The arguments of LambdaMetafactory start with a method type and the handle of the target.
        if (arguments.size() < 3
                || !(arguments.getFirst() instanceof MethodTypeEntry)
                || !(arguments.get(1) instanceof MethodHandleEntry target && isOfMethod(target))) {
            return null;
        }
        Opcode opcode = switch (target.kind()) {
            case MethodHandleInfo.REF_invokeStatic -> Opcode.INVOKESTATIC;
            case MethodHandleInfo.REF_invokeSpecial -> Opcode.INVOKESPECIAL;
            case MethodHandleInfo.REF_newInvokeSpecial -> Opcode.NEW;
            default -> Opcode.INVOKEVIRTUAL;
        };
        return Use.of(opcode, target.reference());
    }

    private static boolean isOfMethod(MethodHandleEntry handle) {
        return handle.kind() >= MethodHandleInfo.REF_invokeVirtual;
    }
}
