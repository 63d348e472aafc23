package io.muster.codec.shape;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.reflect.RecordComponent;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells from its class file whether the constructor of a record may reject or change its stored components. */
final class RecordCode {
    /** The calls that accept and keep whatever they have once returned. */
    private static final Pattern HARMLESS =
            Pattern.compile("java/lang/Record\\.<init>|java/util/(Objects\\.requireNonNull"
                    + "|(List|Set|Map)\\.copyOf|Collections\\.unmodifiable\\w+|ArrayList\\.<init>)");

    private static final Pattern CLOCK = Pattern.compile("java/time/\\w+\\.now\\((?!Ljava/time/Clock).*"
            + "|java/lang/System\\.currentTimeMillis.*|java/util/Date\\.<init>\\(\\)V");

    /** The comparisons, in the words of {@link #word}, after which the next instruction runs if a time has passed. */
    private static final Pattern PASSED = Pattern.compile("load now (isBefore true|isAfter false|compare less)"
            + "|now load (isAfter true|isBefore false|compare greater)");

    private static final ClassValue<Boolean> CHECKS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return ClassFile.of(type).uses(constructor(type)).stream()
                        .anyMatch(use -> use.isCall()
                                && !HARMLESS.matcher(use.owner() + "." + use.name())
                                        .matches());
            } catch (IOException unknown) {
                return true;
            }
        }
    };

    private RecordCode() {}

    /** Returns whether the canonical constructor of a record has code that is not known to be harmless. */
    static boolean checks(Class<?> record) {
        return CHECKS.get(record);
    }

    /** Returns whether the canonical constructor certainly gives a component the value of its argument. */
    static boolean assigns(Class<?> record, int index) {
        RecordComponent[] components = record.getRecordComponents();
        int variable = 1
                + Stream.of(components)
                        .limit(index)
                        .mapToInt(before -> TypeKind.from(before.getType()).slotSize())
                        .sum();
        List<MethodBody.Instruction> code;
        try {
            code = ClassFile.of(record).body(constructor(record)).instructions();
        } catch (IOException unknown) {
            return false;
        }
        for (int at = 0; at < code.size(); at++) {
            MethodBody.Instruction next = code.get(at);
            ClassFile.Use use = next.use();
            boolean changes =
                    (next.is(Opcode.Kind.STORE) || next.is(Opcode.Kind.INCREMENT)) && next.operand() == variable;
            boolean sets = next.opcode() == Opcode.PUTFIELD
                    && use != null
                    && use.name().equals(components[index].getName());
            if (changes || (sets && !(loads(code.get(at - 2), 0) && loads(code.get(at - 1), variable)))) {
                return false;
            }
        }
        return true;
    }

    private static boolean loads(MethodBody.Instruction instruction, int variable) {
        return instruction.is(Opcode.Kind.LOAD) && instruction.operand() == variable;
    }

    /** Returns whether the canonical constructor reads the system clock, and then compares times. */
    static boolean comparesSystemClock(Class<?> record) {
        try {
            boolean read = false;
            for (MethodBody.Instruction next :
                    ClassFile.of(record).body(constructor(record)).instructions()) {
                ClassFile.Use use = next.use();
                if (read
                        && (next.opcode() == Opcode.LCMP
                                || (use != null
                                        && use.name().matches("is(Before|After)|before|after|compareTo|between")))) {
                    return true;
                }
                read |= use != null
                        && CLOCK.matcher(use.owner() + "." + use.method()).matches();
            }
            return false;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Returns whether the canonical constructor certainly throws once the system clock has passed a component. */
    static boolean expires(Class<?> record) {
        MethodBody body;
        try {
            body = ClassFile.of(record).body(constructor(record));
        } catch (IOException unknown) {
            return false;
        }
        List<MethodBody.Instruction> code = body.instructions();
        BitSet conditional = new BitSet();
        for (int at = 0; at < code.size(); at++) {
            Opcode opcode = code.get(at).opcode();
            if (opcode == Opcode.ASTORE || opcode == Opcode.LSTORE) {
                // From here on, a variable may hold something other than a component.
                return false;
            }
            if (code.get(at).successors().size() > 1 && opcode != Opcode.IFNULL) {
                String test = code.subList(Math.max(0, at - 3), at + 1).stream()
                        .map(RecordCode::word)
                        .collect(Collectors.joining(" "));
                if (!conditional.get(at) && PASSED.matcher(test).matches() && throwsFrom(body, at + 1)) {
                    return true;
                }
                conditional.or(body.controlledBy(at));
            }
        }
        return false;
    }

    private static boolean throwsFrom(MethodBody body, int start) {
        int at = start;
        while (body.instructions().get(at).successors().equals(List.of(at + 1))) {
            at++;
        }
        return body.instructions().get(at).opcode() == Opcode.ATHROW && !body.mayCatch(at);
    }

    /** Names an instruction. A branch has the name of the case in which it does not jump. */
    private static String word(MethodBody.Instruction instruction) {
        ClassFile.Use use = instruction.use();
        if (use != null) {
            return CLOCK.matcher(use.owner() + "." + use.method()).matches()
                    ? "now"
                    : use.owner().startsWith("java/time/") && use.name().startsWith("is") ? use.name() : "";
        }
        return switch (instruction.opcode()) {
            case ALOAD, LLOAD -> "load";
            case LCMP -> "compare";
            case IFEQ -> "true";
            case IFNE -> "false";
            case IFGE, IFGT -> "less";
            case IFLE, IFLT -> "greater";
            default -> "";
        };
    }

    /** Returns the name and the descriptor of the canonical constructor. */
    static String constructor(Class<?> record) {
        return Stream.of(record.getRecordComponents())
                .map(component -> component.getType().descriptorString())
                .collect(Collectors.joining("", "<init>(", ")V"));
    }
}
