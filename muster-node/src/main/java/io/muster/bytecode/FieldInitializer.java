package io.muster.bytecode;

import io.muster.bytecode.MethodBody.Instruction;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The expression that the constructors of a class assign to a field without using their parameters. It can be evaluated
 * apart from them if it consists of constants, static fields, calls and new objects.
 *
 * @param code takes nothing and returns the value; null if the expression has other parts
 * @param uses the fields and methods that the expression names
 */
public record FieldInitializer(@Nullable MethodHandle code, List<ClassFile.Use> uses) {
    private static final FieldInitializer UNKNOWN = new FieldInitializer(null, List.of());

    /** An instruction without its position. {@code operand} is the constant or the member that it names. */
    private record Step(Opcode opcode, @Nullable Object operand) {}

    /** Returns the initializer of a field, or empty if it has none, or if the constructors disagree. */
    public static Optional<FieldInitializer> of(Field field) {
        try {
            ClassFile file = ClassFile.of(field.getDeclaringClass());
            Set<List<Step>> found = new HashSet<>();
            for (String method : file.methods()) {
                if (method.startsWith("<init>")) {
                    firstAssignment(file, method, field).ifPresent(found::add);
                }
            }
            return found.size() != 1 || found.contains(List.<Step>of())
                    ? Optional.empty()
                    : Optional.of(compile(found.iterator().next(), field));
        } catch (IOException | ReflectiveOperationException | RuntimeException unsupported) {
            return Optional.of(UNKNOWN);
        }
    }

    /** Returns the expression that a constructor assigns first. It has no steps if it depends on a parameter. */
    private static Optional<List<Step>> firstAssignment(ClassFile file, String constructor, Field field)
            throws IOException {
        DecodedMethod code = file.decoded(constructor);
        MethodBody body = code.body();
        String owner = field.getDeclaringClass().getName().replace('.', '/');
        List<Step> steps = new ArrayList<>();
        BitSet conditional = new BitSet();
        int variable = 0;
        for (int i = 0; i < body.instructions().size(); i++) {
            Instruction next = body.instructions().get(i);
            ClassFile.Use use = next.use();
            if (use != null
                    && use.opcode() == Opcode.PUTFIELD
                    && use.owner().equals(owner)
                    && use.name().equals(field.getName())) {
                return Optional.of(variable == 0 && !conditional.get(i) ? steps : List.of());
            }
            if (next.is(Opcode.Kind.LOAD)) {
                variable = next.operand();
                steps.clear();
            } else if (next.successors().size() > 1) {
                conditional.or(body.controlledBy(i));
            }
            steps.add(new Step(next.opcode(), use != null ? use : constant(code, i)));
        }
        return Optional.empty();
    }

    private static @Nullable Object constant(DecodedMethod code, int index) {
        return code.parsed(index) instanceof ConstantInstruction load
                        && load.typeKind() != TypeKind.REFERENCE
                        && load.constantValue() instanceof Number number
                ? number
                : code.body().instructions().get(index).constant();
    }

    /** Skips the first step, which loads {@code this}. An expression that needs it thus finds the stack empty. */
    private static FieldInitializer compile(List<Step> steps, Field field) throws ReflectiveOperationException {
        MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(field.getDeclaringClass(), MethodHandles.lookup());
        Deque<MethodHandle> stack = new ArrayDeque<>();
        List<ClassFile.Use> uses = new ArrayList<>();
        for (int i = 1; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (step.opcode == Opcode.NEW && steps.get(i + 1).opcode == Opcode.DUP) {
                // The handle of the constructor creates the object.
                i++;
            } else if (step.operand instanceof ClassFile.Use use) {
                uses.add(use);
                MethodHandle call = find(lookup, use).asFixedArity();
                for (int at = call.type().parameterCount() - 1; at >= 0; at--) {
                    call = MethodHandles.collectArguments(
                            call, at, cast(stack.pop(), call.type().parameterType(at)));
                }
                stack.push(call);
            } else if (step.operand instanceof MethodBody.Constant named) {
                stack.push(MethodHandles.constant(
                        Object.class,
                        named.isClass() ? lookup.findClass(named.text().replace('/', '.')) : named.text()));
            } else if (step.operand != null || step.opcode == Opcode.ACONST_NULL) {
                stack.push(MethodHandles.constant(Object.class, step.operand));
            } else if (step.opcode != Opcode.CHECKCAST) {
                return UNKNOWN;
            }
        }
        return stack.size() == 1 ? new FieldInitializer(cast(stack.pop(), field.getType()), uses) : UNKNOWN;
    }

    private static MethodHandle cast(MethodHandle value, Class<?> type) {
        return MethodHandles.explicitCastArguments(value, MethodType.methodType(type));
    }

    private static MethodHandle find(MethodHandles.Lookup lookup, ClassFile.Use use)
            throws ReflectiveOperationException {
        Class<?> owner = lookup.findClass(use.owner().replace('/', '.'));
        MethodType type = MethodType.fromMethodDescriptorString(
                (use.opcode() == Opcode.GETSTATIC ? "()" : "") + use.descriptor(),
                lookup.lookupClass().getClassLoader());
        return switch (use.opcode()) {
            case GETSTATIC -> lookup.findStaticGetter(owner, use.name(), type.returnType());
            case INVOKESTATIC -> lookup.findStatic(owner, use.name(), type);
            default ->
                use.name().equals("<init>")
                        ? lookup.findConstructor(owner, type)
                        : lookup.findVirtual(owner, use.name(), type);
        };
    }
}
