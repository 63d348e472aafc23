package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel.Call;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.codec.type.TypeVariables;
import java.lang.classfile.Opcode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the identity hashes, default zones and default locales that safe calls take from their JVM. */
final class ImplicitInputs {
    /** The slot for what the elements of an array or a container tell about it. */
    static final String MARKS = Heap.TRANSIENT + "[marks]";

    private static final String ZONE = "Use java.time with the zone in which the application runs, or call setTimeZone";

    private final DataFlow flow;
    private final Set<Nondeterminism> zones = new HashSet<>();
    private boolean setsZone;
    private boolean stopped;

    ImplicitInputs(DataFlow flow) {
        this.flow = flow;
    }

    /** Returns whether the analysis follows these inputs. A library has paths that an application never takes. */
    boolean isTraced() {
        return (flow.role() == DataFlow.Role.WRITE || flow.isInitializing())
                && !flow.application().libraries()
                && !stopped;
    }

    /** Ends the tracing, and returns whether it was on. */
    boolean stop() {
        boolean traced = isTraced();
        stopped = true;
        return traced;
    }

    /** Returns whether an input is the zone of a format or a calendar, and the analyzed code sets a zone. */
    boolean isReplaced(Nondeterminism source) {
        return setsZone && zones.contains(source);
    }

    /** Returns the input that the result of a call depends on. */
    Value of(Call call) {
        Context context = call.context();
        String name = CallVerdicts.name(call.type(), call.use());
        List<Value> operands = Stream.concat(Stream.of(call.receiver()), call.arguments().stream())
                .toList();
        setsZone |= call.name().equals("setTimeZone");
        Value input = Value.NONE;
        if (CallTable.usesDefaultZone(call.use(), flow.sites().around(context.site()))) {
            input = flow.source(context, Kind.IMPLICIT, name, ZONE);
            zones.addAll(input.sources());
        } else if (CallTable.usesPlatform(call.use())) {
            input = flow.source(
                    context,
                    Kind.IMPLICIT,
                    name,
                    "Name the locale, such as Locale.ROOT, or pass the value as an argument");
        } else if (call.name().matches("hash|hashCode|deepHashCode")) {
            input = operands.stream()
                    .filter(each -> (call.name().equals("hash") || call.type() == Arrays.class)
                            ? hasMark(each)
                            : isHashed(context, each))
                    .findFirst()
                    .map(_ -> identity(context, name))
                    .orElse(Value.NONE);
        } else if (prints(call)) {
            boolean formats = call.name().matches("format(ted)?") || call.type() == Arrays.class;
            for (int i = 0; i < operands.size(); i++) {
                if (i == 0
                        ? call.name().equals("toString")
                        : call.parameter(i - 1).equals(ClassFile.Descriptor.OBJECT)) {
                    input = input.dependingOn(text(context, operands.get(i)));
                } else if (formats) {
                    input = input.dependingOn(marks(operands.get(i)).only(Kind.IMPLICIT));
                }
            }
        }
        if (call.name().matches("<init>|append")) {
            flow.heap().store(call.receiver(), Heap.ELEMENTS, input);
        }
        return input;
    }

    static boolean prints(Call call) {
        return call.descriptor().result().matches("Ljava/lang/String(Builder|Buffer)?;")
                && call.name()
                        .matches("valueOf|append|insert|toString|deepToString|format(ted)?|join|toJson|write\\w+");
    }

    /** Returns the result of a string concatenation, or of a method that the compiler generates for a record. */
    Value ofGenerated(Context context, ClassFile.Use use, List<Value> arguments) {
        Value result = flow.heap().deepSources(arguments);
        if (!isTraced() || use.name().equals("equals")) {
            return result.without(Kind.UNORDERED, Kind.HASHED);
        }
        for (Value argument : arguments) {
            if (!use.name().equals("hashCode")) {
                result = result.dependingOn(text(context, argument))
                        .dependingOn(flow.iteration().ofText(context, argument));
            } else if (hasIdentityHash(context.site().chain().type())) {
                result = result.dependingOn(identity(
                        context, CallChain.simpleName(context.site().chain().type()) + ".hashCode()"));
            }
        }
        return result.without(Kind.UNORDERED, Kind.HASHED);
    }

    /** Records what an element tells about the hash code and the text of its array or container. */
    void onElement(Context context, Value container, Value element) {
        if (isTraced()) {
            // The text of a date is an input only without a format, and an array is mostly that of a format.
            Value text = any(context, element, Date.class::isAssignableFrom) ? Value.NONE : text(context, element);
            flow.heap().store(container, MARKS, isHashed(context, element) ? text.dependingOn(hashed(context)) : text);
        }
    }

    /** Returns an element of an array, with a mark if it is an enum constant. Its value has no declared type. */
    Value ofElement(Context context, Value array, Value element) {
        Class<?> type = isTraced() ? context.typeOf(array) : null;
        return type != null && Enum[].class.isAssignableFrom(type) ? element.dependingOn(hashed(context)) : element;
    }

    Value hashed(Context context) {
        return flow.source(context, Kind.HASHED, "", "");
    }

    /** Returns the sources of a value, and the marks that the analyzed code has put on its objects. */
    Value marks(Value value) {
        return value.objects().stream()
                .map(object -> flow.heap().stored(object, MARKS))
                .reduce(value.onlySources(), Value::dependingOn);
    }

    boolean hasMark(Value container) {
        return !marks(container).only(Kind.HASHED).sources().isEmpty();
    }

    boolean isHashed(Context context, Value value) {
        Class<?> type = context.typeOf(value);
        return (hasMark(value) && (type == null || !ReadAnalysis.isValue(type)))
                || any(context, value, ImplicitInputs::hasIdentityHash);
    }

    private static boolean any(Context context, Value value, Predicate<Class<?>> test) {
        return value.classes(context.site().chain().type()).anyMatch(type -> type != Object.class && test.test(type))
                || value.objects().stream()
                        .anyMatch(each -> LibraryCode.exactClass(each) == Object.class && test.test(Object.class));
    }

    private Value identity(Context context, String call) {
        return flow.source(
                context,
                Kind.IMPLICIT,
                "an identity hash through " + call,
                "Hash the name of an enum, and give any other class a hashCode over its fields");
    }

    private Value text(Context context, Value value) {
        if (any(context, value, Date.class::isAssignableFrom)) {
            return flow.source(
                    context, Kind.IMPLICIT, "the default zone through Date.toString()", "Print date.toInstant()");
        }
        return isNewArray(value)
                        || any(context, value, type -> lacks(type, "toString()Ljava/lang/String;", new HashSet<>()))
                ? flow.source(
                        context,
                        Kind.IMPLICIT,
                        "an identity hash through Object.toString()",
                        "Give the class a toString, or print an array with Arrays.toString")
                : Value.NONE;
    }

    /** Returns whether a value is an array that the analyzed code has created, which has no declared type. */
    private boolean isNewArray(Value value) {
        return value.objects().stream()
                .anyMatch(object -> object instanceof HeapObject.Local made
                        && flow.sites().around(made.site()).stream()
                                .skip(Math.max(0, made.site().index()))
                                .limit(1)
                                .anyMatch(
                                        each -> each.opcode() == Opcode.NEWARRAY || each.opcode() == Opcode.ANEWARRAY));
    }

    /** Returns whether the hash code of a type is, or contains, an identity hash. */
    static boolean hasIdentityHash(Type type) {
        return lacks(type, "hashCode()I", new HashSet<>());
    }

    /** Returns whether a type, or a part of a record or a collection, takes a method from {@code Object}. */
    private static boolean lacks(Type type, String method, Set<Class<?>> seen) {
        Class<?> raw = TypeVariables.erasure(type);
        if (Enum.class.isAssignableFrom(raw) || raw.isArray()) {
            return raw.isArray() || method.startsWith("hashCode");
        }
        if (raw.isPrimitive() || !seen.add(raw)) {
            return false;
        }
        if (type instanceof ParameterizedType generic && raw.getPackageName().equals("java.util")) {
            return Stream.of(generic.getActualTypeArguments())
                    .anyMatch(each -> TypeVariables.erasure(each) != Object.class && lacks(each, method, seen));
        }
        if (raw.isRecord()) {
            // The methods that the compiler generates are final.
            return ApplicationClasses.executable(raw, method) instanceof Method own
                    && Modifier.isFinal(own.getModifiers())
                    && Stream.of(raw.getRecordComponents())
                            .anyMatch(each ->
                                    each.getType() != Object.class && lacks(each.getGenericType(), method, seen));
        }
        return !Modifier.isAbstract(raw.getModifiers())
                && ClassMembers.hierarchy(raw).noneMatch(at -> ApplicationClasses.executable(at, method) != null);
    }
}
