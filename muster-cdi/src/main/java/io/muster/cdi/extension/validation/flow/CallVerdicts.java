package io.muster.cdi.extension.validation.flow;

import static io.muster.cdi.extension.validation.flow.ApplicationClasses.hasAnnotation;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.LibraryCode.Summary;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.release.ContextUse;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.inject.Provider;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link CallTable} to the calls of one analysis. A verdict other than safe becomes an input, so the
 * methods return the input as a value.
 */
public final class CallVerdicts {
    /** The safe types whose methods do whatever their implementation does. */
    private static final Pattern OPEN = Pattern.compile("(java\\.util\\.function|kotlin\\.jvm\\.functions)\\..*"
            + "|com\\.google\\.common\\.base\\.(Function|Predicate|Supplier)"
            + "|java\\.[\\w.]+\\.(Runnable|Callable|Clock|InstantSource|Random|RandomGenerator|Appendable|Closeable"
            + "|AutoCloseable|Future|CompletableFuture|CompletionStage)");

    /** The safe types that connect a write to other threads or to a device if an instance outlives the write. */
    private static final Pattern CHANNELS =
            Pattern.compile("java\\.io\\.(?!String|ByteArray).*(Stream|Reader|Writer)|java\\..*(Blocking\\w+|Random)");

    private static final Pattern DRAWS =
            Pattern.compile("now|randomUUID|instant|millis|next.+|ints|longs|doubles|shuffle");

    private final DataFlow flow;
    private final LocalFields local;
    private final ThreadLocals threadLocals;

    CallVerdicts(DataFlow flow, LocalFields local) {
        this.flow = flow;
        this.local = local;
        this.threadLocals = new ThreadLocals(flow);
    }

    public static boolean isOpen(Class<?> type) {
        return OPEN.matcher(type.getName()).matches();
    }

    /** Returns the result of a call that starts or names work, or empty. The job's method does not run in the write. */
    Optional<Value> ofWork(Context context, ClassFile.Use use, List<Value> arguments) {
        if (!use.owner().startsWith("io/muster/service/") || flow.role() == DataFlow.Role.OUTSIDE) {
            return Optional.empty();
        }
        String call = use.owner() + "." + use.name();
        Value inputs = flow.heap().deepSources(arguments);
        if (flow.role() == DataFlow.Role.WRITE
                && CallTable.STARTS_WORK.matcher(call).matches()) {
            flow.trace().startsWork = true;
            flow.reaches(inputs.dependingOn(context.condition()), "the work that it starts");
            return Optional.of(
                    use.name().startsWith("publish")
                            ? flow.source(
                                    context,
                                    Kind.NODE,
                                    "the offset of a message",
                                    "A write gets no offset. Ignore the result")
                            : context.allocate());
        }
        return CallTable.NAMES_WORK.matcher(call).matches()
                ? Optional.of(context.allocate().dependingOn(inputs))
                : Optional.empty();
    }

    /** Returns the input of a call that is known not to be safe, or empty if its code decides. */
    Optional<Value> ofListed(Context context, Class<?> owner, ClassFile.Use use, List<Value> arguments) {
        Value receiver = receiver(use, arguments);
        if (flow.role() == DataFlow.Role.READ) {
            return inRead(context, owner, use, arguments);
        }
        if (flow.role() == DataFlow.Role.WRITE) {
            flow.requests().onCall(context, owner, use, arguments);
            threadLocals.onCall(context, owner, use, receiver);
            for (HeapObject object : receiver.objects()) {
                if (object instanceof HeapObject.Scoped scope
                        && (!Provider.class.isAssignableFrom(owner)
                                || (scope.equals(HeapObject.Scoped.PRODUCED)
                                        && use.name().equals("get")))
                        && !activatesRequest(context)
                        && (!Classes.isOfJdk(owner)
                                || isOpen(owner)
                                || receiver.objects().size() == 1)) {
                    Kind kind = scope.ofRequest() ? Kind.REQUEST : Kind.UNKNOWN;
                    Value absent = flow.source(
                            context, kind, "the " + scope.name() + " " + name(owner, use), Kind.REQUEST.remedy());
                    flow.requests().fail(absent);
                    return Optional.of(absent);
                }
            }
        }
        Kind kind = kind(context, owner, use, arguments);
        if (flow.isInitializing()
                && (kind == Kind.REQUEST
                        || receiver.has(HeapObject.Scoped.class)
                        || (kind == Kind.THREAD_LOCAL && threadLocals.verdict(context, receiver) == Kind.REQUEST))) {
            flow.trace().usesContext(ContextUse.CERTAIN);
        }
        if (kind == Kind.THREAD_LOCAL) {
            kind = flow.role() == DataFlow.Role.WRITE ? threadLocals.verdict(context, receiver) : Kind.SAFE;
        }
        if (kind == Kind.SAFE
                || kind == Kind.UNKNOWN
                || (kind.crossesBoundary() && flow.role() != DataFlow.Role.WRITE)) {
            return Optional.empty();
        }
        Value input = flow.source(context, kind, name(owner, use), Remedies.remedy(kind, owner, use));
        if (listed(owner, use) == Kind.REQUEST || name(owner, use).equals("ScopedValue.get()")) {
            flow.requests().failUnlessTested(context, input);
        } else if (kind == Kind.REQUEST && use.name().equals("get") && threadLocals.lacksFirstValue(receiver)) {
            flow.requests().returnsNull(context.site());
        }
        return Optional.of(input);
    }

    /** Traces a read's use of its caller's context. The value of a thread may be only logged, so it is followed. */
    private Optional<Value> inRead(Context context, Class<?> owner, ClassFile.Use use, List<Value> arguments) {
        Value receiver = receiver(use, arguments);
        Kind kind = kind(context, owner, use, arguments);
        if (kind == Kind.REQUEST || receiver.has(HeapObject.Scoped.class)) {
            flow.trace().usesContext(ContextUse.CERTAIN);
        } else if (kind == Kind.THREAD_LOCAL && threadLocals.verdict(context, receiver) != Kind.SAFE) {
            return Optional.of(ofThread(context, name(owner, use)));
        }
        return kind == Kind.SAFE || kind.crossesBoundary() ? Optional.empty() : Optional.of(Value.NONE);
    }

    /** Returns a value that a read takes from its thread. Reviewed code has no inputs that could be followed. */
    private Value ofThread(Context context, String what) {
        flow.trace().usesContext(context.site().chain().reviewed() ? ContextUse.CERTAIN : ContextUse.POSSIBLE);
        return flow.source(context, Kind.THREAD_LOCAL, what, Kind.THREAD_LOCAL.remedy());
    }

    private Kind kind(Context context, Class<?> owner, ClassFile.Use use, List<Value> arguments) {
        if (flow.role() == DataFlow.Role.OUTSIDE) {
            // A caller may use any input, but a key that is drawn anew cannot identify a repetition.
            boolean isId = use.owner().equals("io/muster/service/collection/IdSequence");
            Kind drawn = isId && use.name().equals("next") ? Kind.RANDOM : listed(owner, use);
            return flow.isCaller() && drawn.alwaysDiffers() ? drawn : Kind.SAFE;
        }
        if (owner.isEnum() && use.method().equals("hashCode()I")) {
            return Kind.IDENTITY;
        }
        // Outside a write, each node gets its own values from Replayable.
        if (flow.isInitializing()
                && DRAWS.matcher(use.name()).matches()
                && (ApplicationClasses.isReplayable(owner)
                        || (JdkModel.isJdk(owner) && arguments.stream().anyMatch(FieldModel::isReplayable)))) {
            return Kind.RANDOM;
        }
        Kind kind = listed(owner, use);
        if (kind == Kind.REQUEST && !outlivesCall(receiver(use, arguments))) {
            return Kind.UNKNOWN;
        }
        return kind == Kind.SAFE && CallTable.usesDefaults(use, flow.sites().around(context.site()))
                ? Kind.IMPLICIT_DEFAULTS
                : kind;
    }

    private Kind listed(Class<?> owner, ClassFile.Use use) {
        Kind kind = flow.application().files().verdict(owner, use.method());
        if (kind == Kind.GAUGE && flow.role() != DataFlow.Role.WRITE) {
            return Kind.SAFE;
        }
        // The services are interfaces. Their classes are options and other values.
        return kind == Kind.SERVICE && !(owner.isInterface() && use.opcode() != Opcode.INVOKESTATIC) ? Kind.SAFE : kind;
    }

    /** Returns the input of a call whose class is absent. */
    Value ofMissing(Context context, ClassFile.Use use) {
        return flow.role() == DataFlow.Role.WRITE
                ? unknown(context, use.owner().replace('/', '.') + " (its class is missing)")
                : Value.NONE;
    }

    /**
     * Returns the input of a call whose code the analysis does not interpret. For a safe call, it returns the objects
     * of a library that the call is known to return.
     */
    Value ofUnread(Context context, Class<?> type, ClassFile.Use use, List<Value> arguments) throws IOException {
        boolean reads = flow.role() == DataFlow.Role.READ;
        // One report covers a chain of calls, and the getters of injected settings.
        boolean covered = receiver(use, arguments).sources().stream()
                .anyMatch(source -> source.field() == null
                        ? source.kind().crossesBoundary() || source.kind().alwaysReported()
                        : source.fix().injected());
        if (reads && !flow.application().libraries() && !covered && !Classes.isOfMuster(type)) {
            Summary callee = summary(type, use, arguments, false);
            if (callee.returnsContext()) {
                return ofThread(context, name(type, use));
            }
            if (callee.doubt() != null && !context.site().chain().reviewed()) {
                flow.trace().usesContext(ContextUse.POSSIBLE);
            }
        }
        if (flow.role() == DataFlow.Role.OUTSIDE
                || context.site().chain().reviewed()
                || (reads && arguments.stream().noneMatch(each -> exposesState(context, each)))) {
            return Value.NONE;
        }
        if (covered
                && receiver(use, arguments).objects().stream()
                        .noneMatch(object -> object instanceof HeapObject.Shared)) {
            return Value.NONE;
        }
        Summary summary = summary(type, use, arguments, reads);
        if (summary.doubt() != null) {
            Value doubt = unknown(context, name(type, use) + " (" + summary.doubt() + ")");
            Value receiver = receiver(use, arguments);
            if (type.getName().matches("javax?\\.(sql|net|io|nio)\\..*")
                    || (!Classes.isOfJdk(type) && (outlivesCall(receiver) || receiver.has(HeapObject.State.class)))) {
                flow.trace().effects.addAll(doubt.sources());
            }
            return doubt;
        }
        Class<?> declared =
                context.typeOf(Value.NONE.as(Descriptor.of(use.descriptor()).result()));
        Value results = Value.NONE;
        for (HeapObject object : summary.results()) {
            if (object instanceof HeapObject.Held || object instanceof HeapObject.Shared) {
                results = results.or(Value.of(object));
            } else if (declared != null && !Classes.isOfJdk(declared)) {
                results = results.or(Value.of(new HeapObject.Local(context.site(), LibraryCode.exactClass(object))));
            }
        }
        return declared == null ? Value.NONE : results;
    }

    private Summary summary(Class<?> type, ClassFile.Use use, List<Value> arguments, boolean inRead)
            throws IOException {
        Value receiver = receiver(use, arguments);
        if (listed(type, use) == Kind.SAFE || listed(type, use) == Kind.THREAD_LOCAL) {
            // The fields of the objects that a library gets are unknown.
            if (flow.application().libraries()
                    && use.isVirtual()
                    && isOpen(type)
                    && receiver.objects().isEmpty()) {
                return new Summary(LibraryCode.UNRESOLVED);
            }
            for (HeapObject object : receiver.objects()) {
                Class<?> exact = LibraryCode.exactClass(object);
                if (exact != null
                        && type.isAssignableFrom(exact)
                        && listed(exact, use) != Kind.SAFE
                        && !inheritsSafe(exact, use)
                        && !flow.application().contains(exact)
                        && Classes.isOfJdk(type)
                        && !use.name().equals("<init>")) {
                    return read(exact, use, arguments, inRead);
                }
                if (isUnresolved(type, object)) {
                    return new Summary(LibraryCode.UNRESOLVED);
                }
            }
            return Summary.SAFE;
        }
        return inheritsSafe(type, use) ? Summary.SAFE : read(type, use, arguments, inRead);
    }

    private Summary read(Class<?> type, ClassFile.Use use, List<Value> arguments, boolean inRead) throws IOException {
        if (Classes.isOfJdk(type) || Classes.isOfMuster(type)) {
            return new Summary("it is not listed as safe");
        }
        if (flow.application().libraries()) {
            return new Summary(LibraryCode.UNRESOLVED);
        }
        Value receiver = receiver(use, arguments);
        Set<Class<?>> targets = new LinkedHashSet<>();
        for (HeapObject object : use.isVirtual() ? receiver.objects() : Set.<HeapObject>of()) {
            Class<?> exact = LibraryCode.exactClass(object);
            targets.add(exact != null && type.isAssignableFrom(exact) ? exact : type);
        }
        if (targets.isEmpty()) {
            targets.add(type);
        }
        // An object of unknown origin may have any implementation of the application. That guess gives no error.
        if (targets.contains(type)
                && (type.isEnum() || !outlivesCall(receiver))
                && targets.addAll(local.subclasses(type))) {
            targets.remove(type);
        }
        Set<HeapObject> results = new LinkedHashSet<>();
        for (Class<?> target : targets) {
            Summary summary = local.libraries().of(target, use, arguments, inRead);
            if (summary.doubt() != null) {
                return summary;
            }
            results.addAll(summary.results());
        }
        return new Summary(null, results, false);
    }

    /** Returns whether a type inherits a method from a safe type, as enums, exceptions and typed loggers do. */
    private boolean inheritsSafe(Class<?> type, ClassFile.Use use) {
        if (type.isAnnotation() || hasAnnotation(type, "org\\.jboss\\.logging\\.annotations\\..*")) {
            return true;
        }
        return ClassMembers.declared(type::getMethods).stream()
                .filter(method -> method.getName().equals(use.name())
                        && Classes.signature(method).equals(use.method()))
                .filter(method -> !Modifier.isAbstract(method.getModifiers())
                        && (!method.isDefault() || flow.application().contains(type)))
                .anyMatch(method -> listed(method.getDeclaringClass(), use) == Kind.SAFE);
    }

    /** Returns whether the receiver of a safe type may be an implementation that the analysis has not seen. */
    private boolean isUnresolved(Class<?> type, HeapObject receiver) {
        if (receiver instanceof HeapObject.Shared shared) {
            return type != Object.class
                    && Classes.isOfJdk(shared.type())
                    && type.isAssignableFrom(shared.type())
                    && Modifier.isAbstract(shared.type().getModifiers())
                    && !shared.managed()
                    && shared.type() != System.Logger.class;
        }
        if (!(receiver instanceof HeapObject.Held(Field field))
                || flow.application().files().isReviewed(field)
                || local.isInjectionPoint(field)) {
            return false;
        }
        boolean fixed = Modifier.isFinal(field.getModifiers())
                && type.isAssignableFrom(field.getType())
                && (Modifier.isStatic(field.getModifiers())
                        || !flow.application().libraries());
        return CHANNELS.matcher(type.getName()).matches() || (isOpen(type) && !fixed);
    }

    /** Returns whether a callee could change the state through a value. */
    private boolean exposesState(Context context, Value value) {
        return value.has(HeapObject.Bean.class)
                || (value.has(HeapObject.State.class) && isMutable(context.typeOf(value)));
    }

    public static boolean isMutable(@Nullable Class<?> type) {
        return isMutable(type, new HashSet<>());
    }

    private static boolean isMutable(@Nullable Class<?> type, Set<Class<?>> seen) {
        if (type == null || type.isPrimitive() || type.isEnum() || !seen.add(type)) {
            return false;
        }
        return type.isRecord()
                ? Stream.of(type.getRecordComponents()).anyMatch(each -> isMutable(each.getType(), seen))
                : !ReadAnalysis.isValue(type);
    }

    private static boolean activatesRequest(Context context) {
        return context.site().path().stream()
                .skip(1)
                .map(Site::chain)
                .flatMap(chain -> Stream.<@Nullable AnnotatedElement>of(
                        chain.type(), ApplicationClasses.executable(chain.type(), chain.method())))
                .anyMatch(each -> each != null && each.isAnnotationPresent(ActivateRequestContext.class));
    }

    static boolean outlivesCall(Value value) {
        return value.has(HeapObject.Held.class) || value.has(HeapObject.Shared.class);
    }

    private Value unknown(Context context, String what) {
        flow.trace().growsState = true;
        return flow.source(context, Kind.UNKNOWN, what, Kind.UNKNOWN.remedy());
    }

    private static Value receiver(ClassFile.Use use, List<Value> arguments) {
        return use.opcode() == Opcode.INVOKESTATIC ? Value.NONE : arguments.getFirst();
    }

    public static String name(Class<?> owner, ClassFile.Use use) {
        return (use.name().equals("<init>") ? "new " + owner.getSimpleName() : owner.getSimpleName() + "." + use.name())
                + "()";
    }
}
