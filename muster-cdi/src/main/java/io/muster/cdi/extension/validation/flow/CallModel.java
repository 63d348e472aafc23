package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import jakarta.inject.Provider;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The effect of calls in the data-flow analysis. It finds the code that a call runs, or the input that it reads. */
public final class CallModel {
    private static final int DEPTH_MAX = 64;

    private final DataFlow flow;
    private final Heap heap;
    private final ApplicationClasses application;
    private final JdkModel jdk;
    private final LocalFields local;
    private final CallVerdicts verdicts;
    private @Nullable Summary summary;
    private boolean reseeds;
    private boolean setsCalendar;
    private int depth;

    CallModel(DataFlow flow, LocalFields local) {
        this.flow = flow;
        this.heap = flow.heap();
        this.application = flow.application();
        this.jdk = new JdkModel(flow, heap);
        this.local = local;
        this.verdicts = new CallVerdicts(flow, local);
    }

    /** Sees each call of an analysis, and may stand in for the methods of other beans. */
    public interface Summary {
        void onCall(ClassFile.Use use, List<Value> arguments);

        /** Returns the result of a call of a managed bean, or empty if the call must be interpreted. */
        Optional<Value> skip(DataFlow flow, Trace.BeanCall call, Context context);
    }

    /** Reports all calls to a summary, which decides whether the methods of other beans are interpreted. */
    public void reportTo(Summary method) {
        summary = method;
    }

    /** Returns whether an input is a generator in a field, and the analyzed code sets the seed of a generator. */
    boolean isReseeded(Nondeterminism source) {
        return reseeds && source.kind() == Kind.RANDOM_FIELD;
    }

    /** Returns whether an input is the time of a new calendar, and the analyzed code sets the time of a calendar. */
    boolean isOverwritten(Nondeterminism source) {
        return setsCalendar && source.kind() == Kind.CALENDAR;
    }

    /** Calls a method like a reference to it that was made at a site. The receiver is the first argument. */
    public Value apply(Context context, CallChain.Site made, Class<?> type, Method method, List<Value> given)
            throws IOException {
        String descriptor = Classes.signature(method).substring(method.getName().length());
        ClassFile.Use target = new ClassFile.Use(Opcode.INVOKEVIRTUAL, type.getName(), method.getName(), descriptor);
        return apply(context, new HeapObject.Lambda(made, method.getName(), target, 0), given);
    }

    /** Calls a lambda. If it takes more arguments than are given, the last one is repeated. */
    public Value apply(Context context, HeapObject.Lambda lambda, List<Value> given) throws IOException {
        ClassFile.Use made = flow.sites().use(lambda.site());
        if (flow.isCaller() && made != null && made.descriptor().contains(")Lio/muster/service/job/JobMethod")) {
            // The reference only names a job.
            return Value.NONE;
        }
        ClassFile.Use target = lambda.target();
        boolean constructs = target.opcode() == Opcode.NEW;
        List<Value> arguments = new ArrayList<>();
        if (constructs) {
            arguments.add(flow.create(context, target));
        }
        for (int i = 0; i < lambda.captures(); i++) {
            arguments.add(heap.load(Value.of(lambda), "capture " + i));
        }
        int count = Descriptor.of(target.descriptor()).parameters().size()
                + (target.opcode() == Opcode.INVOKESTATIC ? 0 : 1);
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
        if (summary != null) {
            summary.onCall(use, arguments);
        }
        Class<?> owner = context.load(use.owner());
        if (owner == null) {
            return context.allocate().dependingOn(verdicts.ofMissing(context, use));
        }
        if (CallTable.hashes(use)) {
            flow.trace().hashes.put(context.site(), use);
        }
        Optional<Value> work = verdicts.ofWork(context, use, arguments);
        if (work.isPresent()) {
            return work.get();
        }
        if (++depth > DEPTH_MAX) {
            throw new IOException("its calls are nested more than " + DEPTH_MAX + " deep");
        }
        if (flow.isCaller()) {
            new KeyTracing(flow).onCall(context, owner, use, arguments);
        }
        reseeds |= use.name().equals("setSeed");
        setsCalendar |=
                Calendar.class.isAssignableFrom(owner) && use.method().matches("setTime(InMillis)?\\(.*|clear\\(\\)V");
        Optional<Value> listed = verdicts.ofListed(context, owner, use, arguments);
        Value returned;
        if (listed.isPresent()) {
            returned = jdk.call(context, owner, use, arguments, listed.get());
        } else if (flow.isInitializing() && ApplicationClasses.isReplayable(owner)) {
            returned = Value.of(new HeapObject.Shared(owner, false));
        } else if (Provider.class.isAssignableFrom(owner) && use.name().matches("get|select")) {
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

    /** Returns the classes that an object may have if the analyzed code did not create it. */
    private Set<Class<?>> candidates(Context context, Class<?> owner, Value receiver) throws IOException {
        Class<?> declared = context.typeOf(receiver);
        Class<?> type = declared != null && owner.isAssignableFrom(declared) && application.contains(declared)
                ? declared
                : owner;
        Set<Class<?>> all = new LinkedHashSet<>(application.variants(type));
        if (!application.libraries()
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
            Class<?> type = switch (object) {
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
            } else if (!(object instanceof HeapObject.Blank || object instanceof HeapObject.Scoped)) {
                others = others.or(Value.of(object));
            }
        }
        // A field that holds a collection of known objects is modeled as both the collection and its elements.
        boolean isElement = (receiver.has(HeapObject.Lambda.class) || receiver.has(HeapObject.Shared.class))
                && !others.objects().isEmpty()
                && others.objects().stream()
                        .allMatch(object -> object instanceof HeapObject.Held(Field field)
                                && !owner.isAssignableFrom(field.getType())
                                && !local.changed().contains(field))
                && (CallVerdicts.isOpen(owner) || (owner.isInterface() && application.contains(owner)));
        if (receiver.without(HeapObject.Scoped.class).objects().isEmpty()
                || (!others.objects().isEmpty() && !isElement)) {
            Set<Class<?>> entered = new HashSet<>();
            for (Class<?> type : candidates(context, owner, receiver)) {
                if (entered.add(Objects.requireNonNullElse(application.declaring(type, use.method()), type))) {
                    returned = returned.or(
                            invoke(context, type, use, withReceiver(others.as(receiver.type()), arguments)));
                }
            }
            if (entered.size() > 1) {
                flow.trace().openCalls.add(List.copyOf(arguments));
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
            Value known = verdicts.ofUnread(context, type, use, arguments);
            Value modeled = jdk.call(context, type, use, arguments, known.onlySources());
            return known.objects().isEmpty()
                    ? modeled
                    : known.or(modeled.without(HeapObject.Local.class)).dependingOn(heap.deepSources(List.of(modeled)));
        }
        CallChain caller = context.site().chain();
        AnnotatedElement callee = ApplicationClasses.executable(owner, use.method());
        if (flow.role() == DataFlow.Role.READ && callee instanceof Method write && WriteAnnotations.isWrite(write)) {
            if (!arguments.isEmpty() && arguments.getFirst().has(HeapObject.Bean.class)) {
                flow.trace().calledWrites.add(write);
                flow.trace().stateChanges.putIfAbsent(context.site(), write.getName());
            }
            return heap.deepSources(arguments);
        }
        if (caller.contains(owner, use.method())) {
            return heap.deepSources(arguments);
        }
        CallChain chain =
                caller.then(context.site().index(), owner, use.method(), application.isReviewed(owner, use.method()));
        if (use.isVirtual()
                && callee instanceof Method method
                && (arguments.getFirst().has(HeapObject.Bean.class)
                        || arguments.getFirst().objects().contains(new HeapObject.Shared(type, true)))) {
            Trace.BeanCall call = new Trace.BeanCall(
                    context.site(), chain, type, method, List.copyOf(arguments.subList(1, arguments.size())));
            flow.trace().beanCalls.add(call);
            Optional<Value> skipped = summary == null || arguments.getFirst().has(HeapObject.Bean.class)
                    ? Optional.empty()
                    : summary.skip(flow, call, context);
            if (skipped.isPresent()) {
                return skipped.get();
            }
        }
        return flow.interpret(context, chain, use.method(), arguments);
    }
}
