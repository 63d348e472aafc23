package io.muster.cdi.extension.validation;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.Opcodes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.DataFlow.Context;
import io.muster.cdi.extension.validation.Heap.HeapObject;
import io.muster.cdi.extension.validation.Nondeterminism.Kind;
import jakarta.inject.Provider;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The effect of calls in the data-flow analysis. It finds the code that a call runs, or the input that it reads. */
final class CallModel {
    private static final int DEPTH_MAX = 64;

    private final DataFlow flow;
    private final Heap heap;
    private final ApplicationClasses application;
    private final JdkModel jdk;
    private final @Nullable LocalFields local;
    private final boolean entersWrites;
    private final Map<ClassFile.Use, Optional<Kind>> kinds = new HashMap<>();
    private boolean reseeds;
    private boolean setsCalendar;
    private int depth;

    CallModel(DataFlow flow, @Nullable LocalFields local, boolean entersWrites) {
        this.flow = flow;
        this.heap = flow.heap();
        this.application = flow.application();
        this.jdk = new JdkModel(flow, heap);
        this.local = local;
        this.entersWrites = entersWrites;
    }

    /** Returns whether an input is a generator in a field, and the analyzed code sets the seed of a generator. */
    boolean isReseeded(Nondeterminism source) {
        return reseeds && source.kind() == Kind.RANDOM_FIELD;
    }

    /** Returns whether an input is the time of a new calendar, and the analyzed code sets the time of a calendar. */
    boolean isOverwritten(Nondeterminism source) {
        return setsCalendar && source.kind() == Kind.CALENDAR;
    }

    /** Calls a lambda. If it takes more arguments than are given, the last one is repeated. */
    Value apply(Context context, HeapObject.Lambda lambda, List<Value> given) throws IOException {
        ClassFile.Use target = lambda.target();
        boolean constructs = target.opcode() == Opcodes.NEW;
        List<Value> arguments = new ArrayList<>();
        if (constructs) {
            arguments.add(flow.create(context, target));
        }
        for (int i = 0; i < lambda.captures(); i++) {
            arguments.add(heap.load(Value.of(lambda), "capture " + i));
        }
        int count = Descriptor.of(target.descriptor()).parameters().size()
                + (target.opcode() == Opcodes.INVOKESTATIC ? 0 : 1);
        for (int i = 0; arguments.size() < count; i++) {
            arguments.add(given.isEmpty() ? Value.NONE : given.get(Math.min(i, given.size() - 1)));
        }
        // @DeterminismReviewed covers the lambdas written in the annotated method, wherever they are called.
        Context inner = context;
        if (lambda.site().chain().reviewed() && !context.site().chain().reviewed()) {
            CallChain chain = context.site()
                    .chain()
                    .then(context.site().index(), lambda.site().chain().type(), "lambda$()", true);
            inner = new Context(new CallChain.Site(chain, 0), context.condition(), context.mayCatch());
        }
        Value returned = call(inner, target, arguments);
        return constructs ? arguments.getFirst() : returned;
    }

    /** Analyzes a call and returns its result. The receiver, if there is one, is the first argument. */
    Value call(Context context, ClassFile.Use use, List<Value> arguments) throws IOException {
        flow.countStep();
        Class<?> owner = context.load(use.owner());
        if (owner == null) {
            return context.allocate();
        }
        if (++depth > DEPTH_MAX) {
            throw new IOException("its calls are nested more than " + DEPTH_MAX + " deep");
        }
        reseeds |= use.name().equals("setSeed");
        setsCalendar |=
                Calendar.class.isAssignableFrom(owner) && use.method().matches("setTime(InMillis)?\\(.*|clear\\(\\)V");
        Kind kind = kinds.computeIfAbsent(use, this::kind)
                .or(() -> furtherKind(context, owner, use, arguments))
                .orElse(null);
        Value returned;
        if (kind != null) {
            String what = use.name().equals("<init>")
                    ? "new " + owner.getSimpleName()
                    : owner.getSimpleName() + "." + use.name();
            returned = jdk.call(
                    context,
                    owner,
                    use,
                    arguments,
                    flow.source(context, kind, what + "()", Replacements.remedy(kind, owner, use)));
        } else if (flow.isThorough() && flow.isInitializing() && ApplicationClasses.isReplayable(owner)) {
            returned = Value.of(new HeapObject.Shared(owner, false));
        } else if (local != null
                && Provider.class.isAssignableFrom(owner)
                && use.name().matches("get|select")) {
            // An injected Instance or Provider is modeled as the beans that it finds.
            returned = arguments.getFirst();
        } else if (use.isVirtual()) {
            Optional<Value> copy = flow.callReplicated(context, owner, use, arguments);
            returned = copy.isPresent() ? copy.get() : dispatch(context, owner, use, arguments);
        } else {
            returned = invoke(context, owner, use, arguments);
        }
        depth--;
        return returned;
    }

    /**
     * Returns the kind of non-determinism that a call introduces. Versions with only the basic analysis accepted
     * calendars, so they count only in {@code LocalValueCheck}, which can report them as warnings.
     */
    private Optional<Kind> kind(ClassFile.Use use) {
        return local != null && Nondeterminism.createsCalendar(use)
                ? Optional.of(Kind.CALENDAR)
                : Optional.ofNullable(Nondeterminism.of(use));
    }

    /** Returns the kind of an input that only a thorough analysis knows. */
    private Optional<Kind> furtherKind(Context context, Class<?> owner, ClassFile.Use use, List<Value> arguments) {
        if (!flow.isThorough() || flow.isCaller()) {
            return Optional.empty();
        }
        if (owner.isEnum() && use.method().equals("hashCode()I")) {
            return Optional.of(Kind.IDENTITY);
        }
        if (flow.isInitializing() && drawsFromReplayable(owner, use, arguments)) {
            return Optional.of(Kind.RANDOM);
        }
        return Nondeterminism.usesDefaults(use, flow.sites().around(context.site()))
                ? Optional.of(Kind.IMPLICIT_DEFAULTS)
                : Optional.empty();
    }

    /** Returns whether a call takes a value from {@code Replayable}. Outside a write, each node gets its own. */
    private static boolean drawsFromReplayable(Class<?> owner, ClassFile.Use use, List<Value> arguments) {
        boolean uses = ApplicationClasses.isReplayable(owner)
                || (JdkModel.isJdk(owner) && arguments.stream().anyMatch(FieldModel::isReplayable));
        return uses && use.name().matches("now|randomUUID|instant|millis|next.+|ints|longs|doubles|shuffle");
    }

    /** Returns the classes that an object may have if the analyzed code did not create it. */
    private Set<Class<?>> candidates(Context context, Class<?> owner, Value receiver) throws IOException {
        Class<?> declared = flow.isThorough() ? context.typeOf(receiver) : null;
        Class<?> type = declared != null && owner.isAssignableFrom(declared) && application.contains(declared)
                ? declared
                : owner;
        Set<Class<?>> all = new LinkedHashSet<>(application.variants(type));
        if (local != null
                && flow.isThorough()
                && (receiver.has(HeapObject.State.class) || receiver.has(HeapObject.Given.class))) {
            List<Class<?>> subclasses = local.subclasses(type);
            if (!subclasses.isEmpty() && Modifier.isAbstract(type.getModifiers())) {
                all.remove(type);
            }
            all.addAll(subclasses);
        }
        return all;
    }

    private Value dispatch(Context context, Class<?> owner, ClassFile.Use use, List<Value> arguments)
            throws IOException {
        Value receiver = arguments.getFirst();
        Value returned = Value.NONE;
        Value others = receiver.onlySources();
        for (HeapObject object : receiver.objects()) {
            Class<?> type =
                    switch (object) {
                        case HeapObject.Bean instance -> instance.type();
                        case HeapObject.Local created -> created.type();
                        case HeapObject.Shared shared -> shared.type();
                        default -> null;
                    };
            if (object instanceof HeapObject.Lambda lambda && lambda.method().equals(use.name())) {
                returned = returned.or(apply(context, lambda, arguments.subList(1, arguments.size())));
            } else if (type != null && application.contains(type) && owner.isAssignableFrom(type)) {
                Value exact = Value.of(object).dependingOn(receiver);
                returned = returned.or(invoke(context, type, use, withReceiver(exact, arguments)));
            } else if (!(object instanceof HeapObject.Blank)) {
                others = others.or(Value.of(object));
            }
        }
        if (receiver.objects().isEmpty() || !others.objects().isEmpty()) {
            Set<Class<?>> entered = new HashSet<>();
            for (Class<?> type : candidates(context, owner, receiver)) {
                if (entered.add(Objects.requireNonNullElse(application.declaring(type, use.method()), type))) {
                    returned = returned.or(
                            invoke(context, type, use, withReceiver(others.as(receiver.type()), arguments)));
                }
            }
        }
        return returned;
    }

    private static List<Value> withReceiver(Value receiver, List<Value> arguments) {
        List<Value> replaced = new ArrayList<>(arguments);
        replaced.set(0, receiver);
        return replaced;
    }

    private Value invoke(Context context, Class<?> type, ClassFile.Use use, List<Value> arguments) throws IOException {
        Class<?> owner = application.declaring(type, use.method());
        if (owner == null) {
            boolean distrusted = local != null && !local.trustsLibraries() && !JdkModel.isJdk(type) && !type.isEnum();
            String what = type.getSimpleName() + "." + use.name() + "()";
            return jdk.call(
                    context,
                    type,
                    use,
                    arguments,
                    distrusted ? flow.source(context, Kind.LIBRARY, what, Kind.LIBRARY.remedy()) : Value.NONE);
        }
        CallChain caller = context.site().chain();
        AnnotatedElement callee = ApplicationClasses.executable(owner, use.method());
        if (caller.contains(owner, use.method())
                || (!entersWrites && callee != null && WriteAnnotations.isWrite(callee))) {
            return flow.isThorough() ? heap.deepSources(arguments) : Value.NONE;
        }
        CallChain chain = caller.then(
                context.site().index(), owner, use.method(), ApplicationClasses.isReviewed(owner, use.method()));
        return flow.interpret(context, chain, use.method(), arguments);
    }
}
