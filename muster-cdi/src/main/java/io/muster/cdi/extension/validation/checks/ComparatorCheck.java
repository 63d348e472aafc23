package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codec.state.StateField;
import io.muster.codes.DeploymentErrors;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Refuses a write that puts a collection with a custom comparator into a container of the state (problem 1210). No
 * constructor recreates such an element, so every snapshot would fail.
 */
record ComparatorCheck(ReplicatedBean<?> bean, DataFlow flow, String where, Severity certain, Problems problems) {
    private static final Pattern SORTED =
            Pattern.compile("java/util/(Tree(Set|Map)|PriorityQueue|concurrent/ConcurrentSkipList(Set|Map))");

    void run() {
        flow.trace().elements.stream()
                .filter(store -> store.slot().equals(Heap.ELEMENTS)
                        && store.operation().matches("put(IfAbsent)?|replace|compute.*"))
                .forEach(put -> check(put.target(), put.value()));
        for (Trace.Change change : flow.trace().changes) {
            if (change.slot().equals(Heap.ELEMENTS)) {
                check(change.target(), change.value());
            }
        }
    }

    private void check(Value target, Value value) {
        for (StateField field : bean.state().fields()) {
            if (!target.objects().equals(Set.of(new HeapObject.State(field.id()))) || field.hasForeignParts()) {
                continue;
            }
            for (HeapObject object : value.objects()) {
                if (object instanceof HeapObject.Local made
                        && !made.site().chain().reviewed()
                        && sortsByCode(made.site())) {
                    problems.report(
                            certain,
                            DeploymentErrors.COMPARATOR_NOT_STORABLE,
                            where,
                            "puts a collection with a custom comparator into " + field.id()
                                    + ", so every snapshot would fail. Let its elements implement Comparable, or wrap"
                                    + " it in a class whose field initializer creates it",
                            flow.sites().place(made.site()),
                            "comparator at " + Sites.id(made.site()));
                }
            }
        }
    }

    /** Returns whether an instruction creates a sorted collection whose comparator no snapshot can name. */
    private boolean sortsByCode(Site site) {
        List<Instruction> code = flow.sites().around(site);
        ClassFile.Use made = flow.sites().use(site);
        if (made == null
                || made.opcode() != Opcode.NEW
                || !SORTED.matcher(made.owner()).matches()) {
            return false;
        }
        for (int at = site.index(); at < code.size(); at++) {
            ClassFile.Use use = code.get(at).use();
            if (use != null && use.owner().equals(made.owner()) && use.name().equals("<init>")) {
                ClassFile.Use source = code.get(at - 1).use();
                return use.descriptor().endsWith("Ljava/util/Comparator;)V")
                        && ((source != null && source.opcode() == Opcode.GETSTATIC)
                                ? isCustomConstant(source)
                                : isCustom(code, at - 1));
            }
        }
        return false;
    }

    private boolean isCustomConstant(ClassFile.Use field) {
        Class<?> owner = Classes.load(field.owner(), bean.javaClass()).orElse(Object.class);
        try {
            List<Instruction> code = Classes.isOfJdk(owner)
                    ? List.of()
                    : ClassFile.of(owner).body("<clinit>()V").instructions();
            ClassFile.Use store = new ClassFile.Use(Opcode.PUTSTATIC, field.owner(), field.name(), field.descriptor());
            return IntStream.range(1, code.size())
                    .anyMatch(at -> store.equals(code.get(at).use()) && isCustom(code, at - 1));
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Returns whether an instruction yields a lambda, a new object or a composed comparator. */
    private static boolean isCustom(List<Instruction> code, int at) {
        ClassFile.Use use = code.get(at).use();
        if (use != null && use.owner().equals("java/util/Comparator")) {
            return use.name().equals("reversed")
                    ? isCustom(code, at - 1)
                    : !use.name().endsWith("Order");
        }
        return use != null
                && (use.opcode() == Opcode.INVOKEDYNAMIC || use.name().equals("<init>"));
    }
}
