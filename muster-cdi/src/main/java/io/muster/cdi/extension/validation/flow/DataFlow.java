package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.Job;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.codec.type.TypeVariables;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The data-flow analysis of one bean method. It finds the changes that the method makes to state, and where its
 * non-deterministic inputs end up.
 *
 * <p>It interprets the application's code. For any other call, {@link CallVerdicts} decides whether it is an input, and
 * {@link JdkModel} what becomes of its objects.
 */
public final class DataFlow {
    private static final int STEPS_MAX = 300_000;
    private static final int LIBRARY_STEPS_MAX = 30_000;

    private final ApplicationClasses application;

    private final Heap heap;
    private final Sites sites = new Sites();
    private final ChangeOrder order = new ChangeOrder(sites);
    private final RequestUses requests = new RequestUses(this);
    private final ImplicitInputs implicit = new ImplicitInputs(this);
    private final IterationOrder iteration = new IterationOrder(this, implicit);
    private final FieldModel fields;
    private CallModel calls;
    private final Map<Visit, Value> visited = new HashMap<>();

    private final Map<String, String> changes = new LinkedHashMap<>();
    private final Set<Nondeterminism> sources = new LinkedHashSet<>();
    private final Map<Nondeterminism, String> reached = new LinkedHashMap<>();
    private final Role role;
    private final LocalFields local;
    private @Nullable BeanEffects replicated;
    private Trace trace = new Trace();
    private List<Value> parameters = List.of();

    private Value result = Value.NONE;
    private int steps;

    /** The results of the methods that call no replicated bean. It is null unless the analysis is an outline. */
    private @Nullable Map<List<Object>, Value> withoutCalls;

    /** What the analyzed code is. */
    public enum Role {
        /** A write, or the code of a library that a write calls. */
        WRITE,
        /** A read. Its calls of writes are traced, and not followed. */
        READ,
        /** Code that runs on one node only, so that it may call anything. */
        OUTSIDE,
        /** The initialization of a class or a bean, which each node runs for itself. */
        INITIALIZER
    }

    /**
     * The circumstances in which an instruction runs.
     *
     * @param condition the non-deterministic inputs that decide whether it runs
     * @param mayCatch whether it or one of its callers is inside a {@code try} block with a {@code catch}
     */
    public record Context(CallChain.Site site, Value condition, boolean mayCatch) {
        /** Returns a new local object of unknown class. */
        public Value allocate() {
            return Value.of(new HeapObject.Local(site, null));
        }

        /** Returns the declared class of a value; null if it is unknown or primitive. */
        @Nullable
        public Class<?> typeOf(Value value) {
            return value.declaredClass(site.chain().type());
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
     * @param lateException describes a thrown exception that can follow a change of the state, or is null
     */
    public record Findings(
            Map<String, String> changes,
            Set<Nondeterminism> sources,
            Map<Nondeterminism, String> reached,

            ChangeOrder.@Nullable LateException lateException) {}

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

    DataFlow(ApplicationClasses application, LocalFields local, Role role, Heap heap) {
        this.heap = heap;
        this.application = application;
        this.role = role;
        this.local = local;
        this.fields = new FieldModel(this, local);
        this.calls = new CallModel(this, local);
    }

    /** Returns an analysis of code that runs later, on one node, and gets the objects of this one. */
    public DataFlow later() {
        return new DataFlow(application, local, Role.OUTSIDE, heap.copy());
    }

    /**
     * Analyzes a method of the bean.
     *
     * @throws IOException if its code is unreadable or too large
     */
    public Findings analyze(Method method) throws IOException {
        return analyze(method, application.bean(), new HeapObject.Bean(application.bean()));
    }

    /** Analyzes a method of another bean. Its calls of replicated beans are traced, and return copies. */
    public Findings analyzeCaller(Executable method, Class<?> type, BeanEffects effects) throws IOException {
        replicated = effects;
        return analyze(method, type, new HeapObject.Shared(type, true));
    }

    /**
     * Makes this analysis of a caller interpret each method that calls no replicated bean only once. Its trace then has
     * all calls of replicated beans, but not all changes.
     */
    public DataFlow outline() {
        withoutCalls = new HashMap<>();
        return this;
    }

    /** Analyzes a method that is declared or inherited by {@code type}. */
    public Findings analyze(Executable method, Class<?> type, HeapObject receiver) throws IOException {
        CallChain outside = new CallChain(type, "call()", false);
        TypeVariables variables = new TypeVariables(type);
        List<Value> arguments = new ArrayList<>();
        for (Parameter parameter : method.getParameters()) {
            Value given = Value.of(new HeapObject.Given(new CallChain.Site(outside, arguments.size()), List.of()));
            Type declared = variables.resolve(parameter.getParameterizedType());
            Context entry = new Context(new CallChain.Site(outside, 0), Value.NONE, false);
            arguments.add(given.dependingOn(iteration.ofDeclared(entry, declared, parameter.getName(), null))
                    .as(TypeVariables.erasure(declared).descriptorString()));
        }
        parameters = List.copyOf(arguments);
        if (!Modifier.isStatic(method.getModifiers())) {
            arguments.addFirst(Value.of(receiver));
        }
        return analyze(List.of(Entry.of(method, arguments)));
    }

    /**
     * Analyzes calls that share one heap.
     *
     * @throws IOException if their code is unreadable or too large
     */
    Findings analyze(List<Entry> entries) throws IOException {
        try {
            return analyzeFully(entries);
        } catch (IOException | RuntimeException | LinkageError e) {
            // The implicit inputs must not cost a program the analysis with which it has deployed so far.
            if (!implicit.stop()) {
                throw e;
            }
            steps = 0;
            calls = new CallModel(this, local);
            return analyzeFully(entries);
        }
    }

    private Findings analyzeFully(List<Entry> entries) throws IOException {
        List<CallChain> chains = entries.stream()
                .map(entry -> new CallChain(
                        entry.owner(),
                        entry.method(),
                        (!isCaller() && application.files().isReviewed(application.bean()))
                                || application.isReviewed(entry.owner(), entry.method())))
                .toList();
        int version;
        // Repeat until the heap stops changing. Only the last pass counts, because only it sees the complete heap.
        do {
            version = heap.version();
            visited.clear();
            changes.clear();
            sources.clear();
            reached.clear();
            trace = new Trace();
            fields.edits().clear();
            for (int i = 0; i < entries.size(); i++) {
                Context context = new Context(new CallChain.Site(chains.get(i), -1), Value.NONE, false);
                result = interpret(
                        context,
                        chains.get(i),
                        entries.get(i).method(),
                        entries.get(i).arguments());
                requests.need(requests.takeFailure());
                reaches(result, "the result");
            }
        } while (version != heap.version());
        sources.removeIf(calls::isReseeded);
        reached.keySet()
                .removeIf(source ->
                        calls.isOverwritten(source) || calls.isReseeded(source) || implicit.isReplaced(source));
        return new Findings(changes, sources, reached, order.lateException().orElse(null));
    }

    /** Returns the result of the last call that was analyzed. */
    public Value returned() {
        return result;
    }

    public ApplicationClasses application() {
        return application;
    }

    public Heap heap() {
        return heap;
    }

    public FieldModel fields() {
        return fields;
    }

    public CallModel calls() {
        return calls;
    }

    ImplicitInputs implicit() {
        return implicit;
    }

    IterationOrder iteration() {
        return iteration;
    }

    public RequestUses requests() {
        return requests;
    }

    public Sites sites() {
        return sites;
    }

    public Trace trace() {
        return trace;
    }

    /** Returns the arguments of the analyzed method, without the receiver. */
    public List<Value> parameters() {
        return parameters;
    }

    public LocalFields local() {
        return local;
    }

    public Role role() {
        return role;
    }

    boolean isInitializing() {
        return role == Role.INITIALIZER;
    }

    public boolean isCaller() {
        return replicated != null;
    }

    public boolean changesState() {
        return order.hasChanges();
    }

    /** Traces a call of a replicated bean from outside, and returns its result. Returns empty for any other call. */
    Optional<Value> callReplicated(Context context, Class<?> owner, ClassFile.Use use, List<Value> arguments) {
        BeanEffects.Effect effect =
                replicated == null ? null : replicated.of(owner, arguments.getFirst(), use.method());
        if (effect == null) {
            return Optional.empty();
        }
        trace.calls.add(new Trace.Call(context.site(), effect, List.copyOf(arguments.subList(1, arguments.size()))));
        if (arguments.getFirst().has(HeapObject.Given.class)) {
            trace.openCalls.add(List.copyOf(arguments));
        }
        boolean object = Descriptor.isReference(Descriptor.of(use.descriptor()).result());
        return Optional.of(object ? Value.of(new HeapObject.Given(context.site(), List.of())) : Value.NONE);
    }

    void countStep() throws IOException {
        application.files().countStep();
        int max = application.libraries() ? LIBRARY_STEPS_MAX : STEPS_MAX;
        if (++steps > max) {
            throw new IOException("it takes more than " + max + " steps");
        }
    }

    /** Records a non-deterministic input and returns its value. */
    Value source(Context context, Kind kind, String what, String remedy) {
        List<CallChain.Site> path = context.site().path();
        for (int at = 1;
                role == Role.WRITE && (kind.alwaysReported() || kind.crossesBoundary()) && at < path.size();
                at++) {
            CallChain callee = path.get(at).chain();
            if (callee.executable() instanceof Method job && job.isAnnotationPresent(Job.class)) {
                String name = callee.type().getSimpleName() + "::" + job.getName();
                return source(
                        new Context(path.get(at - 1), context.condition(), context.mayCatch()),
                        Kind.JOB,
                        "the job " + name,
                        "Inject Jobs, and write jobs.enqueue(" + name
                                + (job.getParameterCount() == 0 ? "" : ", argument") + ") instead");
            }
        }
        return source(
                context,
                kind,
                what,
                new Nondeterminism.Fix(remedy, sites.place(context.site()), Sites.id(context.site()) + what),
                null);
    }

    Value source(Context context, Kind kind, String what, Nondeterminism.Fix fix, @Nullable Field field) {
        if (context.site().chain().reviewed() || application.files().isReviewed(field)) {
            return Value.NONE;
        }
        Nondeterminism source = new Nondeterminism(kind, what, context.site().chain(), fix, field);
        sources.add(source);
        return new Value(Set.of(), Set.of(source));
    }

    /** Stores a value in a slot of an object, and records the change if the object is state. */
    void change(Context context, Value target, String slot, Value value, String operation) {
        trace.changes.add(new Trace.Change(context.site(), target, slot, value, operation));
        heap.store(target, slot, value.dependingOn(context.condition()));
        for (HeapObject object : target.objects()) {
            if (object instanceof HeapObject.State(String field)) {
                changes.putIfAbsent(field, operation + " in " + context.site().chain());
                // A change of each element of a traversal is the same in every order.
                Value inputs = value.dependingOn(target.without(Kind.PERMUTED));
                boolean ofElement = !slot.equals(Heap.ELEMENTS)
                        && !target.only(Kind.PERMUTED).sources().isEmpty();
                reachesState(context, ofElement ? inputs.without(Kind.PERMUTED) : inputs, field, operation);
            } else if (object instanceof HeapObject.Held(Field field)) {
                fields.onChange(context, field, value, operation);
            }
        }
    }

    void reachesState(Context context, Value value, String field, String operation) {
        heap.keep(value);
        trace.changedState.add(field);
        trace.stateChanges.putIfAbsent(context.site(), field);
        order.onChange(context.site(), field, operation);
        reaches(value.dependingOn(context.condition()), "the state field " + field);
    }

    /** Records a thrown exception as a result, unless it may be caught or only guards against a bug. */
    void thrown(Context context, Value exception) {
        trace.use(context.site(), exception, Trace.Purpose.PASSED_ON);
        boolean guard = exception.objects().stream()
                .anyMatch(object -> object instanceof HeapObject.Local created
                        && (created.type() == MatchException.class || created.type() == AssertionError.class));
        if (!guard) {
            requests.fail(exception.dependingOn(context.condition()));
        }
        if (!context.mayCatch() && !guard) {
            // The locale of an exception's text changes no data. The inputs of the value itself decide the throw.
            Value contents = heap.deepSources(List.of(exception)).without(Kind.IMPLICIT_DEFAULTS);
            reaches(contents.dependingOn(exception), "a thrown exception");
            for (HeapObject object : exception.objects()) {
                if (object instanceof HeapObject.Local created && created.type() != null) {

                    trace.exits.add(context.site());
                    order.onThrow(context.site(), created.type());
                }
            }
        }
    }

    void reaches(Value value, String target) {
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

    Value interpret(Context context, CallChain chain, String method, List<Value> arguments) throws IOException {
        Visit visit = new Visit(chain, List.copyOf(arguments), context);
        Map<List<Object>, Value> outlined =
                withoutCalls == null || arguments.stream().anyMatch(each -> each.has(HeapObject.Lambda.class))
                        ? null
                        : withoutCalls;
        Value returned = outlined == null ? visited.get(visit) : outlined.get(List.of(chain.type(), method));
        int callsBefore = trace.calls.size();
        if (returned == null) {
            List<String> types =
                    Descriptor.of(method.substring(method.indexOf('('))).parameters();
            int receivers = arguments.size() - types.size();
            List<Value> slots = new ArrayList<>(arguments.subList(0, receivers));
            for (int i = 0; i < types.size(); i++) {
                Value argument = arguments.get(receivers + i);
                slots.addAll(Collections.nCopies(
                        Descriptor.slots(types.get(i)),
                        argument.type().isEmpty() ? argument.as(types.get(i)) : argument));
            }
            ClassFile file = application.files().file(chain.type());
            MethodBody body = file.body(method);
            sites.add(chain, file, body);
            returned = new MethodInterpreter(this, body, chain, context).run(slots);
            visited.put(visit, returned);
            if (outlined != null && trace.calls.size() == callsBefore) {
                outlined.put(List.of(chain.type(), method), returned);
            }
        }
        return returned;
    }
}
