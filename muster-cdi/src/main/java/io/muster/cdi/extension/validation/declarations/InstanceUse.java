package io.muster.cdi.extension.validation.declarations;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.Snapshot;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out what the methods of a replicated class do with their own instance. */
record InstanceUse(Class<?> bean, CodeWalk code, Set<Field> injected, Set<Class<?>> replicated) {

    /** Returns whether a method uses {@code this} only to load fields through which no state can be reached. */
    boolean isStateless(Method method) {
        List<MethodBody.Instruction> all = instructions(method);
        for (int i = 0; i < all.size(); i++) {
            boolean loadsThis =
                    all.get(i).opcode() == Opcode.ALOAD && all.get(i).operand() == 0;
            if (loadsThis && loaded(all.get(i + 1)).filter(this::holdsNoState).isEmpty()) {
                return false;
            }
        }
        return !all.isEmpty();
    }

    private boolean holdsNoState(Field field) {
        boolean local = Modifier.isTransient(field.getModifiers()) && !Overrides.mentions(bean, Snapshot.class);
        return (local || injected.contains(field)) && replicated.stream().noneMatch(field.getType()::isAssignableFrom);
    }

    /** Returns the fields of the bean that a method loads, also in the bean's methods and lambdas that it reaches. */
    Set<Field> loadedFields(Method method) {
        Set<String> reached = new HashSet<>(Set.of(Classes.signature(method)));
        code.from(method, bean, _ -> true).steps().stream()
                .filter(step -> step.type().isAssignableFrom(bean))
                .forEach(step -> reached.add(step.use().method()));
        return ClassMembers.hierarchy(bean)
                .flatMap(owner -> Stream.of(owner.getDeclaredMethods()))
                .filter(each -> reached.contains(Classes.signature(each)))
                .flatMap(each -> instructions(each).stream())
                .flatMap(each -> loaded(each).stream())
                .collect(Collectors.toSet());
    }

    private Optional<Field> loaded(MethodBody.Instruction instruction) {
        ClassFile.Use use = instruction.use();
        return use == null || instruction.opcode() != Opcode.GETFIELD
                ? Optional.empty()
                : Classes.load(use.owner(), bean)
                        .filter(owner -> owner.isAssignableFrom(bean))
                        .flatMap(owner -> ClassMembers.field(owner, use.name()));
    }

    private List<MethodBody.Instruction> instructions(Method method) {
        try {
            return code.file(method.getDeclaringClass())
                    .body(Classes.signature(method))
                    .instructions();
        } catch (IOException unreadable) {
            return List.of();
        }
    }
}
