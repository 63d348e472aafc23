package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.NormalizedClass.Part;
import java.lang.classfile.Opcode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides what a closed reach may use outside its own code. Whatever is not listed here opens the reach. */
final class ClosedCode {
    private static final Pattern JDK = Pattern.compile("\\[.*|java/(lang|math|text|nio|nio/charset|time(/\\w+)?"
            + "|util(/(function|stream|regex|random|concurrent(/atomic|/locks)?))?)/[^/]+|java/.*Exception"
            + "|java/(io/PrintStream|net/URI|security/MessageDigest|util/logging/(Logger|Level)|util/zip/CRC32C?)");

    /** Matches the members in those packages that give access to the process, its settings or its class path. */
    private static final Pattern AMBIENT =
            Pattern.compile("java/lang/(ClassLoader|Module\\w*|Package|Runtime|Process\\w*"
                    + "|\\w*Thread\\w*|ScopedValue|StackWalker)[.$].*|java/util/(ServiceLoader"
                    + "|\\w*ResourceBundle)[.$].*"
                    + "|java/lang/Class\\.(?!(get(Simple)?Name|desiredAssertionStatus|cast|isInstance)$).*"
                    + "|java/lang/System\\.(?!(arraycopy|getLogger|out|err)$).*"
                    + "|java/lang/(Integer\\.getInteger|Long\\.getLong|Boolean\\.getBoolean)"
                    + "|.*\\.(getDefault|systemDefault\\w*|defaultCharset|getStackTrace)");

    private static final Pattern MUSTER =
            Pattern.compile("io\\.muster\\.(ApplyContext|Replayable|LargeMap|CommandId|Consistency|\\w+Exception"
                    + "|spi\\.ValueCodec)(\\$.*)?");

    /** Matches the handles with which a write starts work. They only add to the write's own result. */
    private static final Pattern HANDLE = Pattern.compile("io\\.muster\\.(ApplyContext|service\\.(job\\.Job(s|Type)"
            + "|workflow\\.Workflow(s|Handle|Execution)|topic\\.(Topics|DurableTopic)))");

    /** Matches the methods of those handles that ask neither this node nor a service. */
    private static final Pattern START =
            Pattern.compile("of|durable|(enqueue|start|publish)(All)?|reschedule|keyOf|name|type|key|runId|created");

    private static final Pattern START_VALUE = Pattern.compile(
            "io\\.muster\\.service\\.(job\\.(JobMethod|Enqueued)|workflow\\.Start(Options|Outcome))(\\$.*)?");

    /** The annotations that let a library encode a value. */
    private static final Set<String> ENCODINGS = Set.of("io.muster.StoredAsJson", "io.muster.ObjectGraph");

    /** Matches the classes whose instances cannot pass a value from other code to a write. */
    private static final Pattern IMMUTABLE =
            Pattern.compile("java\\.(lang\\.(String|Boolean|Character|Byte|Short|Integer"
                    + "|Long|Float|Double|System\\$Logger)|math\\.\\w+|time\\.(?!Clock|InstantSource)\\w+"
                    + "|time\\.format\\.DateTimeFormatter|nio\\.charset\\.Charset"
                    + "|util\\.(UUID|Locale|Currency|regex\\.Pattern|logging\\.Logger))");

    private static final Pattern IMMUTABLE_COLLECTION =
            Pattern.compile("java/util/(List|Set|Map)\\.(of|ofEntries|copyOf)");

    private ClosedCode() {}

    /** Returns whether a closed reach may name a type that is not an own class. */
    static boolean mayName(Class<?> type) {
        return Classes.isOfJdk(type)
                || MUSTER.matcher(type.getName()).matches()
                || isHandle(type)
                || START_VALUE.matcher(type.getName()).matches()
                || (type.isAnnotation() && !ENCODINGS.contains(type.getName()));
    }

    /** Returns whether a type is one of Muster's handles that a write may use. */
    static boolean isHandle(Class<?> type) {
        return HANDLE.matcher(type.getName()).matches();
    }

    /** Returns whether a closed reach may call a method of a type that is not of the JDK. */
    static boolean mayCall(Class<?> owner, Use member) {
        return !isHandle(owner)
                || owner.getSimpleName().equals("ApplyContext")
                || START.matcher(member.name()).matches();
    }

    /** Returns whether a closed reach may use a field or a method of the JDK. */
    static boolean mayUse(Use member) {
        return JDK.matcher(member.owner()).matches()
                && !AMBIENT.matcher(member.owner() + "." + member.name()).matches();
    }

    /** Returns whether only the static initializer of its class decides what a static field holds. */
    static boolean isConstant(Field field, @Nullable Part initializer) {
        return Modifier.isFinal(field.getModifiers())
                && (field.isSynthetic()
                        || isImmutable(field.getType(), new HashSet<>())
                        || (initializer != null && holdsImmutableCollection(field, initializer)));
    }

    private static boolean isImmutable(Class<?> type, Set<Class<?>> seen) {
        if (Classes.isOfJdk(type)) {
            return type.isPrimitive()
                    || type.isEnum()
                    || IMMUTABLE.matcher(type.getName()).matches();
        }
        return (type.isEnum() || type.isRecord())
                && (!seen.add(type)
                        || Stream.concat(
                                        Stream.of(type),
                                        Stream.ofNullable(type.getPermittedSubclasses())
                                                .flatMap(Stream::of))
                                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                                .allMatch(field ->
                                        Modifier.isFinal(field.getModifiers()) && isImmutable(field.getType(), seen)));
    }

    private static boolean holdsImmutableCollection(Field field, Part initializer) {
        List<Instruction> code = initializer.bodies.getFirst().instructions();
        for (int i = 1; i < code.size(); i++) {
            Use store = code.get(i).use();
            if (code.get(i).opcode() == Opcode.PUTSTATIC
                    && store != null
                    && store.name().equals(field.getName())) {
                Use call = isJoin(code, i) ? null : code.get(i - 1).use();
                if (call == null
                        || !IMMUTABLE_COLLECTION
                                .matcher(call.owner() + "." + call.name())
                                .matches()) {
                    return false;
                }
            }
        }
        return field.getGenericType() instanceof ParameterizedType generic
                && Stream.of(generic.getActualTypeArguments())
                        .allMatch(argument -> argument instanceof Class<?> type && isImmutable(type, new HashSet<>()));
    }

    /** Returns whether several instructions lead to the one at an index, as at the end of a conditional expression. */
    static boolean isJoin(List<Instruction> code, int index) {
        return code.stream().filter(each -> each.successors().contains(index)).count() > 1;
    }
}
