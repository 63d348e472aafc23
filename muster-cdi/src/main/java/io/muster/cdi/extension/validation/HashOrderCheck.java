package io.muster.cdi.extension.validation;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.Opcodes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.CallChain.Site;
import io.muster.cdi.extension.validation.Heap.HeapObject;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentWarnings;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Warns of a write that takes the first match from a hash table whose keys have identity hash codes (problem 1122).
 * Each replica has its own order of such a table, so two matches fork the state.
 */
record HashOrderCheck(DataFlow flow, String where, Problems problems) {

    void run() {
        for (Trace.Load load : flow.trace().loads) {
            Site site = load.site();
            if (load.holder().has(HeapObject.State.class) && !site.chain().reviewed() && takesFirst(site)) {
                traversedField(site)
                        .filter(field -> hasIdentityKeys(field) && isHashTable(field))
                        .ifPresent(field -> report(site, field));
            }
        }
    }

    /** Returns whether an instruction begins a traversal that can end at an element. */
    private boolean takesFirst(Site site) {
        List<Instruction> code = flow.sites().around(site);
        ClassFile.Use call = code.isEmpty() ? null : code.get(site.index()).use();
        if (call == null || !call.name().equals("stream")) {
            return call != null && call.name().equals("iterator") && leavesLoop(code, site.index());
        }
        return uses(code.subList(site.index(), code.size()))
                .filter(use -> use.owner().endsWith("Stream")
                        && !use.name().matches("filter|peek|distinct|boxed|(flatM|m)ap.*"))
                .limit(1)
                .anyMatch(use -> use.name().matches("findFirst|findAny|limit|skip"));
    }

    /** Returns whether the loop after an instruction has a further exit besides its condition, or there is no loop. */
    private static boolean leavesLoop(List<Instruction> code, int start) {
        int head = IntStream.range(start, code.size() - 1)
                .filter(at -> uses(code.subList(at + 1, at + 2))
                        .anyMatch(use -> use.owner().equals("java/util/Iterator")))
                .findFirst()
                .orElse(start);
        int end = IntStream.range(head, code.size())
                .filter(at -> code.get(at).successors().contains(head))
                .max()
                .orElse(head);
        return end == head
                || code.subList(head, end).stream()
                                .filter(each -> each.successors().isEmpty()
                                        ? each.opcode() != Opcodes.ATHROW
                                        : each.successors().stream().anyMatch(next -> next > end))
                                .count()
                        > 1;
    }

    private static Stream<ClassFile.Use> uses(List<Instruction> code) {
        return code.stream().flatMap(each -> Stream.ofNullable(each.use()));
    }

    private Optional<Field> traversedField(Site site) {
        return uses(flow.sites().around(site).subList(0, site.index()).reversed())
                .filter(use -> !use.isCall() || !use.name().matches("values|keySet|entrySet"))
                .limit(1)
                .filter(use -> use.opcode() == Opcodes.GETFIELD)
                .flatMap(use -> Classes.load(use.owner(), site.chain().type()).stream()
                        .flatMap(ClassMembers::fields)
                        .filter(field -> field.getName().equals(use.name())))
                .findFirst();
    }

    private boolean hasIdentityKeys(Field field) {
        if (!(new TypeVariables(flow.application().bean()).resolve(field.getGenericType())
                instanceof ParameterizedType table)) {
            return false;
        }
        Class<?> key = TypeVariables.erasure(table.getActualTypeArguments()[0]);
        return key.isEnum()
                || (key != Object.class
                        && !Modifier.isAbstract(key.getModifiers())
                        && ClassMembers.hierarchy(key)
                                .noneMatch(at -> ApplicationClasses.executable(at, "hashCode()I") != null));
    }

    /** Returns whether a field's class assigns it a new hash table, or a wrapper of one. */
    private static boolean isHashTable(Field field) {
        try {
            ClassFile file = ClassFile.of(field.getDeclaringClass());
            for (String method : file.methods()) {
                boolean created = false;
                for (ClassFile.Use use : file.uses(method)) {
                    if (created
                            && use.opcode() == Opcodes.PUTFIELD
                            && use.name().equals(field.getName())) {
                        return true;
                    }
                    created = use.owner().matches("java/util/(concurrent/Concurrent)?Hash(Map|Set|table)")
                            || (created && use.owner().equals("java/util/Collections"));
                }
            }
            return false;
        } catch (IOException unknown) {
            return true;
        }
    }

    private void report(Site site, Field field) {
        problems.report(
                Severity.WARNING,
                DeploymentWarnings.NONDETERMINISM,
                where,
                "takes the first match from " + FieldModel.name(field) + " in " + site.chain()
                        + ". Its keys have no hashCode of their own, so each replica has another order. Create it as a "
                        + (Map.class.isAssignableFrom(field.getType()) ? "LinkedHashMap" : "LinkedHashSet")
                        + Remedies.ACCEPT,
                flow.sites().place(site),
                "order of " + field);
    }
}
