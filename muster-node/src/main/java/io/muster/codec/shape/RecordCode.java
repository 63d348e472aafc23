package io.muster.codec.shape;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.Opcodes;
import java.io.IOException;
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

    /** Returns whether the canonical constructor reads the system clock, and then compares times. */
    static boolean comparesSystemClock(Class<?> record) {
        try {
            boolean read = false;
            for (MethodBody.Instruction next :
                    ClassFile.of(record).body(constructor(record)).instructions()) {
                ClassFile.Use use = next.use();
                if (read
                        && (next.opcode() == Opcodes.LCMP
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

    /** Returns the name and the descriptor of the canonical constructor. */
    static String constructor(Class<?> record) {
        return Stream.of(record.getRecordComponents())
                .map(component -> component.getType().descriptorString())
                .collect(Collectors.joining("", "<init>(", ")V"));
    }
}
