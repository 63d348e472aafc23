package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.NormalizedClass.Part;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Finds the initializers that give a field its value, also through their calls. Not thread-safe. */
final class FieldSetup {
    private static final int METHODS_MAX = 1_000;

    /** Matches the types of the JDK that code can fill without assigning the field. */
    private static final Pattern CONTAINER =
            Pattern.compile("\\[.*|Ljava/util/(?!logging/|Optional).*|Ljava/lang/StringBu.*");

    private final OwnClasses classes;
    private final Predicate<Class<?>> followed;
    private final Map<Field, Set<AnnotatedElement>> sources = new HashMap<>();

    /** Reads some initializers, and the methods that they call in the {@code followed} classes. */
    FieldSetup(OwnClasses classes, List<Executable> initializers, Predicate<Class<?>> followed) {
        this.classes = classes;
        this.followed = followed;
        for (Executable initializer : initializers) {
            follow(initializer, initializer.getDeclaringClass(), Classes.signature(initializer), new HashSet<>());
        }
    }

    /** Returns the initializers that set a field. One that only copies a parameter is represented by that parameter. */
    Set<AnnotatedElement> of(Field field) {
        return sources.getOrDefault(field, Set.of());
    }

    private void follow(Executable initializer, Class<?> type, String signature, Set<Part> seen) {
        try {
            Part part = classes.normalized(type).methods().get(signature);
            if (part == null || seen.size() >= METHODS_MAX || !seen.add(part)) {
                return;
            }
            for (int i = 0; i < part.bodies.size(); i++) {
                addFields(initializer, type, part.bodies.get(i).instructions(), seen.size() == 1 && i == 0);
            }
            for (Use call : part.members) {
                Classes.load(call.owner(), type).stream()
                        // A call from another bean goes through the log, so the write gets only its arguments.
                        .filter(owner -> !classes.isReplicated(owner)
                                || owner.isAssignableFrom(type)
                                || part.uses(Opcode.INVOKESTATIC).stream()
                                        .anyMatch(each -> each.method().equals(call.method())))
                        .flatMap(owner -> Declarations.hierarchy(owner).stream())
                        .filter(owner ->
                                followed.test(owner) || (owner.isAssignableFrom(type) && !Classes.isOfJdk(owner)))
                        .forEach(owner -> follow(initializer, owner, call.method(), seen));
            }
        } catch (IOException | LinkageError unreadable) {
            // A generated class has no class file.
        }
    }

    private void addFields(Executable initializer, Class<?> type, List<Instruction> code, boolean direct) {
        // Without branches and variables, the instruction before a store shows all that the value depends on.
        boolean plain =
                direct && code.stream().noneMatch(each -> each.successors().size() > 1 || each.is(Opcode.Kind.STORE));
        for (int i = 0; i < code.size(); i++) {
            Use use = code.get(i).use();
            Opcode opcode = code.get(i).opcode();
            boolean stores = opcode == Opcode.PUTFIELD || opcode == Opcode.PUTSTATIC;
            boolean loads = opcode == Opcode.GETFIELD || opcode == Opcode.GETSTATIC;
            if (stores && plain && isFixed(code.get(i - 1))) {
                continue;
            }
            if (use != null
                    && (stores || (loads && CONTAINER.matcher(use.descriptor()).matches()))) {
                AnnotatedElement source = stores && plain ? source(initializer, code.get(i - 1)) : initializer;
                Declarations.field(use, type)
                        .ifPresent(field -> sources.computeIfAbsent(field, _ -> new LinkedHashSet<>())
                                .add(source));
            }
        }
    }

    /** Returns whether an instruction yields a constant or an empty collection. */
    private static boolean isFixed(Instruction instruction) {
        Use call = instruction.use();
        return instruction.is(Opcode.Kind.CONSTANT)
                || instruction.is(Opcode.Kind.NOP)
                || (call != null
                        && call.owner().startsWith("java/util/")
                        && call.method().equals("<init>()V"));
    }

    /** Returns the parameter that an instruction loads, or else the initializer. */
    private static AnnotatedElement source(Executable initializer, Instruction load) {
        if (load.is(Opcode.Kind.LOAD)) {
            int slot = Modifier.isStatic(initializer.getModifiers()) ? 0 : 1;
            for (Parameter parameter : initializer.getParameters()) {
                if (slot == load.operand()) {
                    return parameter;
                }
                slot += parameter.getType() == long.class || parameter.getType() == double.class ? 2 : 1;
            }
        }
        return initializer;
    }
}
