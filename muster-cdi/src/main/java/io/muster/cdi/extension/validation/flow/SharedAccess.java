package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.lang.classfile.Opcode;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Lists the types, calls and uses of containers through which code cannot change what it shares with other code. */
public final class SharedAccess {
    /** Immutable values, tools without data, loggers and meters. */
    private static final Pattern HARMLESS = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.(String|Boolean|Byte|Character|Short|Integer|Long|Float|Double|Class|System\\$Logger)",
            "java\\.(math|time)\\.(?!.*Builder).*",
            "java\\.util\\.(UUID|Locale|Currency|HexFormat|Base64\\$\\w+|Comparator|regex\\.Pattern|logging\\.L\\w+)",
            "java\\.(net\\.URI|nio\\.charset\\.Charset|nio\\.file\\.Path|security\\.SecureRandom)",
            "io\\.muster\\.ApplyContext",
            "jakarta\\.(enterprise\\.event\\.Event|json\\.bind\\.Jsonb|ws\\.rs\\.core\\.MediaType)",
            "com\\.google\\.(gson\\.Gson|common\\.base\\.(Joiner|Splitter|CharMatcher))",
            "(com\\.fasterxml|tools)\\.jackson\\..*(Mapper|ObjectReader|ObjectWriter)",
            "org\\.(slf4j|jboss\\.log\\w+|apache\\.(logging|log4j|commons\\.logging))\\..*",
            "io\\.(micrometer|opentelemetry|prometheus|helidon\\.(metrics|tracing)|github\\.oshai)\\..*",
            "org\\.eclipse\\.microprofile\\.metrics\\..*"));

    /** The calls that may give each replica another result, but change nothing. */
    private static final Pattern READS = Pattern.compile(String.join(
            "|",
            "java/nio/file/Files\\.(read\\w+|lines|exists|is\\w+|newBufferedReader|newInputStream)",
            "java/io/File(InputStream|Reader)?\\.(<init>|read|close|exists)",
            "java/lang/(Class|ClassLoader|Thread|reflect/Member)\\.get(ResourceAsStream|\\w*ClassLoader|Name)",
            "java/lang/reflect/Member\\.getDeclaringClass",
            "jakarta/enterprise/inject/spi/(InjectionPoint|Bean|Annotated\\w*)\\.(get|is)\\w+",
            "io/muster/spi/Snapshot(In|Out)[\\w$]*\\.\\w+",
            CallTable.STARTS_WORK.pattern(),
            CallTable.NAMES_WORK.pattern()));

    /** The calls that are deterministic, but reach global objects or other beans. */
    private static final Pattern GLOBAL = Pattern.compile("java/.*\\.(setDefault|getProperties|registerProvider)"
            + "|jakarta/enterprise/inject/Instance\\.(select|destroy)");

    private static final Pattern QUERIES = Pattern.compile("get(OrDefault|First|Last)?|contains\\w*|size|isEmpty"
            + "|indexOf|stream|forEach|toArray|clone|toString|(floor|ceiling|higher|lower|first|last)(Key|Entry)?");
    private static final Pattern COPIES = Pattern.compile(
            "java/util/(concurrent/)?\\w*(List|Set|Map|Deque|Collection)\\.(<init>|copyOf|(add|put|contains)All)");

    private SharedAccess() {}

    static boolean isHarmless(Class<?> type) {
        return type.isPrimitive()
                || (type.isEnum() && Classes.isOfJdk(type))
                || (type.isRecord() && Classes.isOfMuster(type))
                || HARMLESS.matcher(type.getName()).matches();
    }

    /** Returns whether a method whose code is not read changes at most its receiver and its arguments. */
    public static boolean isContained(Class<?> owner, ClassFile.Use call, Kind verdict) {
        String name = owner.getName().replace('.', '/') + "." + call.name();
        return switch (verdict) {
            case SAFE,
                    CLOCK,
                    CALENDAR,
                    RANDOM,
                    UUID,
                    ENVIRONMENT,
                    NODE,
                    DEFAULTS,
                    IDENTITY,
                    MATH,
                    POWER,
                    REQUEST,
                    THREAD_LOCAL -> !GLOBAL.matcher(name).matches();
            // The services are interfaces. Their classes are options and other values.
            default -> READS.matcher(name).matches() || (verdict == Kind.SERVICE && !owner.isInterface());
        };
    }

    /** Returns whether the container that an instruction pushes is only queried or copied, and then dropped. */
    public static boolean isOnlyRead(List<Instruction> code, int producer) {
        if (isBoundToQuery(code, producer)) {
            return true;
        }
        Operand operand = Operand.of(code, producer).orElse(null);
        if (operand == null) {
            return false;
        }
        ClassFile.Use call = operand.user().use();
        if (call == null) {
            // The instruction reads an element or the length of an array.
            return true;
        }
        if (!operand.first() || call.opcode() == Opcode.INVOKESTATIC || call.opcode() == Opcode.INVOKEDYNAMIC) {
            return COPIES.matcher(call.owner() + "." + call.name()).matches();
        }
        return switch (call.name()) {
            case "keySet", "values" -> isOnlyRead(code, operand.index());
            case "iterator" -> isOnlyIterated(code, operand.index() + 1);
            default -> QUERIES.matcher(call.name()).matches();
        };
    }

    /** Matches the code of a reference such as {@code OPEN::contains}, which first checks its receiver for null. */
    private static boolean isBoundToQuery(List<Instruction> code, int producer) {
        if (producer + 4 >= code.size()
                || code.get(producer + 1).opcode() != Opcode.DUP
                || code.get(producer + 3).opcode() != Opcode.POP) {
            return false;
        }
        ClassFile.Use check = code.get(producer + 2).use();
        ClassFile.Use target = code.get(producer + 4).lambda();
        return check != null
                && (check.owner() + "." + check.name()).equals("java/util/Objects.requireNonNull")
                && target != null
                && target.owner().startsWith("java/util/")
                && target.opcode() != Opcode.INVOKESTATIC
                && QUERIES.matcher(target.name()).matches();
    }

    /** Returns whether an instruction stores an iterator in a variable that only a for-each loop could use. */
    private static boolean isOnlyIterated(List<Instruction> code, int store) {
        return code.get(store).opcode() == Opcode.ASTORE
                && IntStream.range(0, code.size())
                        .filter(at -> code.get(at).opcode() == Opcode.ALOAD
                                && code.get(at).operand() == code.get(store).operand())
                        .allMatch(at -> {
                            ClassFile.Use call = code.get(at + 1).use();
                            return call != null && call.method().matches("(hasNext|next)\\(\\).*");
                        });
    }
}
