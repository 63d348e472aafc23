package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.Sites;
import java.lang.classfile.Opcode;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the blocks of {@code CallOptions} in analyzed code, and what each does with the key. */
record OptionBlocks(Sites sites) {
    private static final String OPTIONS = "io/muster/cdi/CallOptions";

    /** What a block does with the key. */
    enum Kind {
        KEYED,
        /** It leaves its writes to the enclosing block. */
        INHERITS,
        /** It has no key, or its options are not known. */
        OTHER
    }

    /** Returns whether a call runs a block. */
    static boolean isBlock(ClassFile.@Nullable Use use) {
        return use != null && use.owner().equals(OPTIONS) && use.name().matches("run|call");
    }

    /** Returns the position of the innermost block on a path that does not inherit its key, or -1. */
    int innermost(List<Site> path) {
        int at = path.size() - 1;
        while (at >= 0 && (!isBlock(sites.use(path.get(at))) || kind(path.get(at)) == Kind.INHERITS)) {
            at--;
        }
        return at;
    }

    /** Returns the kind of a block. */
    Kind kind(Site block) {
        List<Instruction> code = sites.around(block);
        Predicate<ClassFile.Use> creates = use -> use.descriptor().endsWith("L" + OPTIONS + ";")
                && !(use.owner().equals(OPTIONS) && use.name().matches("timeout|ignoringArguments"));
        int source = source(block, creates);
        if (source < 0
                && IntStream.range(0, code.size())
                                .filter(at -> is(code.get(at), creates))
                                .count()
                        == 1) {
            // The only options of a method may also come through a variable.
            source = last(code, block.index(), creates);
        }
        ClassFile.Use use = source < 0 ? null : code.get(source).use();
        if (use == null || !use.owner().equals(OPTIONS)) {
            return Kind.OTHER;
        }
        return switch (use.name()) {
            case "key", "retry" -> Kind.KEYED;
            case "optionalKey" -> code.get(source - 1).opcode() == Opcode.ACONST_NULL ? Kind.INHERITS : Kind.KEYED;
            case "withoutKey" -> Kind.OTHER;
            default -> Kind.INHERITS;
        };
    }

    /**
     * Returns the instruction that has produced the receiver of a call in a fluent expression, or -1 if the receiver
     * may have come through a variable or from one of several branches.
     */
    private int source(Site call, Predicate<ClassFile.Use> produces) {
        List<Instruction> code = sites.around(call);
        int source = last(code, call.index(), produces);
        boolean direct = source >= 0
                && IntStream.range(source + 1, call.index())
                        .mapToObj(at -> code.get(at).opcode())
                        .noneMatch(opcode -> opcode == Opcode.POP || opcode == Opcode.ASTORE)
                && IntStream.range(0, source)
                        .boxed()
                        .flatMap(at -> code.get(at).successors().stream())
                        .noneMatch(next -> next > source && next <= call.index());
        return direct ? source : -1;
    }

    private static int last(List<Instruction> code, int before, Predicate<ClassFile.Use> test) {
        int at = before - 1;
        while (at >= 0 && !is(code.get(at), test)) {
            at--;
        }
        return at;
    }

    private static boolean is(Instruction instruction, Predicate<ClassFile.Use> test) {
        ClassFile.Use use = instruction.use();
        return use != null && instruction.lambda() == null && test.test(use);
    }
}
