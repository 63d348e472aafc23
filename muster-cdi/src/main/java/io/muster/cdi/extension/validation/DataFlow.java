package io.muster.cdi.extension.validation;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.Heap.HeapObject;
import io.muster.cdi.extension.validation.Nondeterminism.Kind;
import jakarta.inject.Provider;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The data-flow analysis of one bean method. It finds the changes that the method makes to state, and where its
 * non-deterministic inputs end up.
 *
 * <p>It interprets the application's code and uses {@link JdkModel} for the JDK. Any other code is assumed to change
 * nothing and to be deterministic, because a false error would stop a correct application.
 */
final class DataFlow {
    private static final int STEPS_MAX = 300_000;
    private static final int DEPTH_MAX = 64;

    private final ApplicationClasses application;
    private final boolean entersWrites;
    private final Heap heap = new Heap();
    private final ChangeOrder order = new ChangeOrder();
    private final FieldModel fields;
    private final JdkModel jdk = new JdkModel(this, heap);
    private final Map<Visit, Value> visited = new HashMap<>();
    private final Map<ClassFile.Use, Optional<Kind>> kinds = new HashMap<>();
    private final Map<String, String> changes = new LinkedHashMap<>();
    private final Set<Nondeterminism> sources = new LinkedHashSet<>();
    private final Map<Nondeterminism, String> reached = new LinkedHashMap<>();
    private final Map<HeapObject, String> firstChanges = new HashMap<>();
    private final @Nullable LocalFields local;
    private final Set<Class<?>> escaping = new LinkedHashSet<>();
    private Value result = Value.NONE;
    private boolean reseeds;
    private boolean setsCalendar;
    private int steps;
    private int depth;

    /**
     * The circumstances in which an instruction runs.
     *
     * @param condition the non-deterministic inputs that decide whether it runs
     * @param mayCatch whether it or one of its callers is inside a {@code try} block with a {@code catch}
     */
    record Context(CallChain.Site site, Value condition, boolean mayCatch) {
        /** Returns a new local object of unknown class. */
        Value allocate() {
            return Value.of(new HeapObject.Local(site, null));
        }

        /** Loads a class that the instruction refers to; null if it is missing. */
        @Nullable
        Class<?> load(String internalName) {
            return Classes.load(internalName, site.chain().type()).orElse(null);
        }
    }

    /**
     * The result of the analysis.
     *
     * @param changes for each state field whose contents change, the first operation that changes them
     * @param sources all non-deterministic inputs
     * @param reached for each input that affects the state or the result, a description of what it affects
     * @param neverAccepted the inputs that come from a bean field that is neither state, transient nor injected; no
     *     earlier release deployed a bean with such an input
     * @param thrown the classes of the exceptions that the code creates and does not catch
     * @param lateException describes a thrown exception that can follow a change of the state, or is null
     */
    record Findings(
            Map<String, String> changes,
            Set<Nondeterminism> sources,
            Map<Nondeterminism, String> reached,
            Set<Nondeterminism> neverAccepted,
            Set<Class<?>> thrown,
            @Nullable String lateException) {}

    /**
     * A call from outside the analyzed code.
     *
     * @param method the name and descriptor
     * @param arguments the receiver, if there is one, and the arguments
     */
    record Entry(Class<?> owner, String method, List<Value> arguments) {
        static Entry of(Executable target, List<Value> arguments) {
            return new Entry(target.getDeclaringClass(), Classes.signature(target), arguments);
        }
    }

    private record Visit(CallChain chain, List<Value> arguments, Context context) {}

    /**
     * Prepares one analysis.
     *
     * @param entersWrites whether to follow calls of writes
     */
    DataFlow(Class<?> bean, CodeWalk code, Predicate<Field> injected, boolean entersWrites) {
        this.application = new ApplicationClasses(bean, code);
        this.entersWrites = entersWrites;
        this.local = null;
        this.fields = new FieldModel(this, injected, null);
    }

    /** Prepares an analysis that also follows the fields that are not state. */
    DataFlow(Class<?> bean, CodeWalk code, LocalFields local) {
        this.application = new ApplicationClasses(bean, code);
        this.entersWrites = true;
        this.local = local;
        this.fields = new FieldModel(this, local::isInjectionPoint, local);
    }

    /**
     * Analyzes a method of the bean.
     *
     * @throws IOException if its code is unreadable or too large
     */
    Findings analyze(Method method) throws IOException {
        List<Value> arguments = new ArrayList<>(Collections.nCopies(method.getParameterCount(), Value.NONE));
        arguments.addFirst(Value.of(new HeapObject.Bean(application.bean())));
        return analyze(List.of(Entry.of(method, arguments)));
    }

    /**
     * Analyzes calls that share one heap.
     *
     * @throws IOException if their code is unreadable or too large
     */
    Findings analyze(List<Entry> entries) throws IOException {
        List<CallChain> chains = entries.stream()
                .map(entry -> new CallChain(
                        entry.owner(),
                        entry.method(),
                        ApplicationClasses.isReviewed(application.bean())
                                || ApplicationClasses.isReviewed(entry.owner(), entry.method())))
                .toList();
        int version;
        // Repeat until the heap stops changing. Only the last pass counts, because only it sees the complete heap.
        do {
            version = heap.version() + fields.version();
            visited.clear();
            changes.clear();
            sources.clear();
            reached.clear();
            for (int i = 0; i < entries.size(); i++) {
                Context context = new Context(new CallChain.Site(chains.get(i), -1), Value.NONE, false);
                result = interpret(
                        context,
                        chains.get(i),
                        entries.get(i).method(),
                        entries.get(i).arguments());
                reaches(result, "the result");
            }
        } while (version != heap.version() + fields.version());
        sources.removeIf(source -> reseeds && source.kind() == Kind.RANDOM_FIELD);
        reached.keySet().removeIf(this::isOverwritten);
        return new Findings(
                changes,
                sources,
                reached,
                fields.neverAccepted(),
                escaping,
                order.lateException().orElse(null));
    }

    /** Returns the result of the last call that was analyzed. */
    Value returned() {
        return result;
    }

    ApplicationClasses application() {
        return application;
    }

    Heap heap() {
        return heap;
    }

    FieldModel fields() {
        return fields;
    }

    void countStep() throws IOException {
        if (++steps > STEPS_MAX) {
            throw new IOException("it takes more than " + STEPS_MAX + " steps");
        }
    }

    /** Records a non-deterministic input and returns its value. */
    Value source(Context context, Kind kind, String what) {
        if (context.site().chain().reviewed()) {
            return Value.NONE;
        }
        Nondeterminism source = new Nondeterminism(kind, what, context.site().chain());
        sources.add(source);
        return new Value(Set.of(), Set.of(source));
    }

    /** Stores a value in a slot of an object, and records the change if the object is state. */
    void change(Context context, Value target, String slot, Value value, String operation) {
        heap.store(target, slot, value.dependingOn(context.condition()));
        for (HeapObject object : target.objects()) {
            if (object instanceof HeapObject.State(String field)) {
                changes.putIfAbsent(field, operation + " in " + context.site().chain());
                reachesState(context, value.dependingOn(target), field, operation);
            } else if (object instanceof HeapObject.Held(Field field)) {
                fields.changed().add(field);
            } else if (!context.site().chain().reviewed()) {
                firstChanges.putIfAbsent(object, operation);
            }
        }
    }

    /** Returns the first operation that changes a local object, outside {@code @DeterminismReviewed} code. */
    Optional<String> firstChange(HeapObject object) {
        return Optional.ofNullable(firstChanges.get(object));
    }

    /** Returns whether an input is the time of a new calendar, and the analyzed code sets the time of a calendar. */
    boolean isOverwritten(Nondeterminism source) {
        return setsCalendar && source.kind() == Kind.CALENDAR;
    }

    void reachesState(Context context, Value value, String field, String operation) {
        order.onChange(context.site(), field, operation);
        reaches(value.dependingOn(context.condition()), "the state field " + field);
    }

    /** Records a thrown exception as a result, unless it may be caught or only guards against a bug. */
    void thrown(Context context, Value exception) {
        boolean guard = exception.objects().stream()
                .anyMatch(object -> object instanceof HeapObject.Local created
                        && (created.type() == MatchException.class || created.type() == AssertionError.class));
        if (!context.mayCatch() && !guard) {
            reaches(exception, "a thrown exception");
            for (HeapObject object : exception.objects()) {
                if (object instanceof HeapObject.Local created && created.type() != null) {
                    escaping.add(created.type());
                    order.onThrow(context.site(), created.type());
                }
            }
        }
    }

    private void reaches(Value value, String target) {
        heap.deepSources(List.of(value)).sources().forEach(source -> reached.putIfAbsent(source, target));
    }

    Value create(Context context, ClassFile.Use use) {
        return Value.of(new HeapObject.Local(context.site(), context.load(use.owner())));
    }

    Value lambda(Context context, String method, ClassFile.Use target, List<Value> captured) {
        Value lambda = Value.of(new HeapObject.Lambda(context.site(), method, target, captured.size()));
        for (int i = 0; i < captured.size(); i++) {
            heap.store(lambda, "capture " + i, captured.get(i));
        }
        return lambda;
    }

    /** Calls a lambda. If it takes more arguments than are given, the last one is repeated. */
    Value apply(Context context, HeapObject.Lambda lambda, List<Value> given) throws IOException {
        ClassFile.Use target = lambda.target();
        boolean constructs = target.opcode() == ClassFile.NEW;
        List<Value> arguments = new ArrayList<>();
        if (constructs) {
            arguments.add(create(context, target));
        }
        for (int i = 0; i < lambda.captures(); i++) {
            arguments.add(heap.load(Value.of(lambda), "capture " + i));
        }
        int count = Descriptor.of(target.descriptor()).parameters().size()
                + (target.opcode() == ClassFile.INVOKESTATIC ? 0 : 1);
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
        countStep();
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
        Kind kind = kinds.computeIfAbsent(use, this::kind).orElse(null);
        Value returned;
        if (kind != null) {
            String what = use.name().equals("<init>")
                    ? "new " + owner.getSimpleName()
                    : owner.getSimpleName() + "." + use.name();
            returned = jdk.call(context, owner, use, arguments, source(context, kind, what + "()"));
        } else if (local != null
                && Provider.class.isAssignableFrom(owner)
                && use.name().matches("get|select")) {
            // An injected Instance or Provider is modeled as the beans that it finds.
            returned = arguments.getFirst();
        } else if (use.isVirtual()) {
            returned = dispatch(context, owner, use, arguments);
        } else {
            returned = invoke(context, owner, use, arguments);
        }
        depth--;
        return returned;
    }

    /**
     * Returns the kind of non-determinism that a call introduces. Earlier releases accepted calendars, so they count
     * only in {@code LocalValueCheck}, which can report them as warnings.
     */
    private Optional<Kind> kind(ClassFile.Use use) {
        return local != null && Nondeterminism.createsCalendar(use)
                ? Optional.of(Kind.CALENDAR)
                : Optional.ofNullable(Nondeterminism.of(use));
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
            } else {
                others = others.or(Value.of(object));
            }
        }
        if (receiver.objects().isEmpty() || !others.objects().isEmpty()) {
            for (Class<?> type : application.variants(owner)) {
                returned = returned.or(invoke(context, type, use, withReceiver(others, arguments)));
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
                    context, type, use, arguments, distrusted ? source(context, Kind.LIBRARY, what) : Value.NONE);
        }
        CallChain caller = context.site().chain();
        AnnotatedElement callee = ApplicationClasses.executable(owner, use.method());
        if (caller.contains(owner, use.method())
                || (!entersWrites && callee != null && WriteAnnotations.isWrite(callee))) {
            return Value.NONE;
        }
        CallChain chain = caller.then(
                context.site().index(), owner, use.method(), ApplicationClasses.isReviewed(owner, use.method()));
        return interpret(context, chain, use.method(), arguments);
    }

    private Value interpret(Context context, CallChain chain, String method, List<Value> arguments) throws IOException {
        Visit visit = new Visit(chain, List.copyOf(arguments), context);
        Value returned = visited.get(visit);
        if (returned == null) {
            List<String> parameters =
                    Descriptor.of(method.substring(method.indexOf('('))).parameters();
            int receivers = arguments.size() - parameters.size();
            List<Value> slots = new ArrayList<>(arguments.subList(0, receivers));
            for (int i = 0; i < parameters.size(); i++) {
                slots.addAll(Collections.nCopies(Descriptor.slots(parameters.get(i)), arguments.get(receivers + i)));
            }
            MethodBody body = application.files().file(chain.type()).body(method);
            order.onMethod(chain, body);
            returned = new MethodInterpreter(this, body, chain, context).run(slots);
            visited.put(visit, returned);
        }
        return returned;
    }
}
