package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.CallVerdicts;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reports code that can change the state of a bean outside its construction, its writes and its reads (problem 1147).
 * Other code reaches the state only through an object that one of those three hands over. So the check takes each
 * handed object, and analyzes what its receiver can call.
 *
 * @param writes the analyses of the writes of all beans
 * @param others the classes of all beans
 * @param tasks collects the methods of the bean that a timer or a thread certainly runs to change the state
 */
record EntranceCheck(
        List<DataFlow> writes, Collection<Class<?>> others, Set<Method> tasks, Severity certain, Problems problems) {
    /** The calls that run their argument on another thread. */
    private static final Pattern THREADS = Pattern.compile("java/lang/Thread[\\w$]*\\.(<init>|start\\w*|unstarted)"
            + "|java/lang/ref/Cleaner\\.register|java/util/concurrent/Complet\\w+\\.\\w+Async"
            + "|.*(Executor|Pool|Timer|Schedul|Vertx)[\\w/$]*\\.(execute\\w*|submit|schedule\\w*"
            + "|\\w+Async|set(Periodic|Timer))"
            + "|io/helidon/scheduling/.*\\.task");

    private static final Pattern LISTENS =
            Pattern.compile("(add|register|set)\\w*(Listener|Observer|Callback|Handler)");
    private static final Pattern WAITS = Pattern.compile("java/(lang/(Thread|Object)|util/concurrent/[\\w/]*"
            + "(Future|Task|Service|Pool|Executor|Latch|Semaphore|Barrier|Phaser|Condition|BlockingQueue))"
            + "\\.(join|get|close|take|\\w*[wW]ait\\w*|acquire\\w*|is(Done|Terminated|Alive))");

    private static final String TIMER = "Remove that. For a periodic task, annotate a public method with @Replicated"
            + " and @ClusterScheduled(every = ..). Otherwise call a @Replicated method"
            + " from a bean that is not replicated";
    private static final String LISTENER =
            "Do that in a bean that is not replicated, which injects this one and calls a @Replicated method";

    /**
     * An object that leaves the bean.
     *
     * @param as the type under which the receiver knows it
     * @param to the receiver, for a message
     * @param later whether the receiver certainly calls it outside the construction and the writes
     */
    private record Handover(Site site, Value value, Class<?> as, String to, boolean later, String remedy) {}

    /** Checks the analysis of a write or read, and returns whether only what it hands over changes the state. */
    boolean inMethod(DataFlow flow, String where) throws IOException {
        Set<Site> reported = new HashSet<>();
        for (Handover each : handovers(flow, false)) {
            if (check(flow, each, where, false) && each.later()) {
                reported.add(each.site());
                flow.trace().handedOver.add(flow.sites().place(each.site()));
            }
        }
        return !reported.isEmpty()
                && flow.trace().stateChanges.keySet().stream()
                        .allMatch(change -> change.path().stream().anyMatch(reported::contains));
    }

    void inConstruction(DataFlow flow) throws IOException {
        for (Handover each : handovers(flow, true)) {
            check(flow, each, each.site().path().getFirst().chain().member(), true);
        }
    }

    private List<Handover> handovers(DataFlow flow, boolean constructs) throws IOException {
        List<Handover> found = new ArrayList<>();
        for (JdkModel.Call call : flow.trace().handovers) {
            Site site = call.context().site();
            String to = CallVerdicts.name(call.type(), call.use());
            boolean starts = call.on(Thread.class) && call.name().equals("start");
            boolean thread = starts || call.isStatic(THREADS);
            boolean later = thread
                    ? !waits(flow, site)
                    : call.is(LISTENS)
                            && call.receiver().objects().stream()
                                    .noneMatch(each -> each instanceof HeapObject.Local
                                            || (each instanceof HeapObject.Held(Field field)
                                                    && isUsedInside(flow, site, field)));
            // In a write or read, the verdict of the call reports what is only unknown.
            if (later || (constructs && (thread || mayKeep(flow, call)))) {
                for (int i = 0; i < call.arguments().size(); i++) {
                    Class<?> as = call.context().typeOf(Value.NONE.as(call.parameter(i)));
                    if (as != null) {
                        found.add(
                                new Handover(site, call.arguments().get(i), as, to, later, thread ? TIMER : LISTENER));
                    }
                }
                if (starts) {
                    found.add(new Handover(site, call.receiver(), Runnable.class, "Thread.start()", later, TIMER));
                }
            }
        }
        for (Trace.Held held : flow.trace().held) {
            Field field = held.field();
            if (JdkModel.mayReachState(held.value())
                    && !isOwn(flow, field)
                    && !flow.application().files().isReviewed(field)) {
                List<Type> contents = UntypedValueCheck.contentTypes(field.getGenericType(), Heap.ELEMENTS);
                Class<?> as = contents.isEmpty() || CallVerdicts.isOpen(field.getType())
                        ? field.getType()
                        : TypeVariables.erasure(contents.getLast());
                boolean whole = held.value().has(HeapObject.Bean.class) && !as.isInterface();
                boolean later = !isUsedInside(flow, held.site(), field) && (!whole || isWrittenThrough(flow, field));
                found.add(new Handover(
                        held.site(), held.value(), as, "the field " + FieldModel.name(field), later, LISTENER));
            }
        }
        return found;
    }

    /** Returns whether the code waits for another thread after a call, other than in a handed task. */
    private static boolean waits(DataFlow flow, Site site) {
        List<Site> tasks = flow.trace().handovers.stream()
                .filter(call -> call.isStatic(THREADS))
                .map(call -> call.context().site())
                .toList();
        return flow.sites()
                .using(use -> WAITS.matcher(use.owner() + "." + use.name()).matches())
                .anyMatch(wait -> flow.sites().precedes(site, wait) && Collections.disjoint(tasks, wait.path()));
    }

    /** Returns whether unread code may use its arguments after it has returned. */
    private static boolean mayKeep(DataFlow flow, JdkModel.Call call) {
        Kind verdict =
                flow.application().files().verdict(call.type(), call.use().method());
        if ((verdict != Kind.UNKNOWN && verdict != Kind.SERVICE) || call.name().startsWith("forEach")) {
            return call.on(CompletionStage.class);
        }
        return call.use().opcode() != Opcode.INVOKESTATIC
                || ClassFile.Descriptor.isReference(call.descriptor().result())
                || flow.local()
                                .libraries()
                                .of(call.type(), call.use(), call.arguments(), false)
                                .doubt()
                        != null;
    }

    /** Returns whether a field belongs to a replicated bean, or to a helper object that this one has created. */
    private static boolean isOwn(DataFlow flow, Field field) {
        Class<?> bean = flow.application().bean();
        Class<?> owner = field.getDeclaringClass();
        return !Modifier.isStatic(field.getModifiers())
                && (owner.isAssignableFrom(bean)
                        || Stereotypes.isReplicated(owner)
                        || flow.trace().held.stream()
                                .filter(each -> each.field().getDeclaringClass().isAssignableFrom(bean))
                                .flatMap(each -> each.value().objects().stream())
                                .anyMatch(each -> each instanceof HeapObject.Local created
                                        && created.type() != null
                                        && owner.isAssignableFrom(created.type())));
    }

    /** Returns whether a write or the analyzed code loads a field, other than to hand an object over at a site. */
    private boolean isUsedInside(DataFlow flow, Site site, Field field) {
        return Stream.concat(Stream.of(flow), writes.stream())
                .flatMap(each -> each.sites().using(use -> reads(use, field)))
                .anyMatch(load -> load.chain().type() != site.chain().type()
                        || !load.chain().method().equals(site.chain().method())
                        || load.index() > site.index());
    }

    private static boolean reads(ClassFile.Use use, Field field) {
        return (use.opcode() == Opcode.GETSTATIC || use.opcode() == Opcode.GETFIELD)
                && use.name().equals(field.getName())
                && use.owner()
                        .replace('/', '.')
                        .equals(field.getDeclaringClass().getName());
    }

    /** Returns whether a method of a bean loads a field, also through its getter, and calls a write. */
    private boolean isWrittenThrough(DataFlow flow, Field field) {
        Set<String> changing = new HashSet<>();
        writes.stream()
                .filter(write -> write.changesState()
                        && write.application().bean() == flow.application().bean())
                .forEach(write -> changing.add(write.sites().start()));
        Set<String> getters = new HashSet<>();
        Set<Class<?>> users = new LinkedHashSet<>(List.of(field.getDeclaringClass()));
        others.stream().filter(flow.application()::contains).forEach(users::add);
        for (Class<?> user : users) {
            try {
                ClassFile file = flow.application().files().file(user);
                for (String method : file.methods()) {
                    List<ClassFile.Use> uses = file.uses(method);
                    boolean reads = file.body(method).instructions().stream()
                            .flatMap(each -> Stream.ofNullable(each.use()))
                            .anyMatch(use -> reads(use, field));
                    if (reads && method.endsWith(field.getType().descriptorString())) {
                        getters.add(method);
                    }
                    if ((reads || uses.stream().anyMatch(use -> getters.contains(use.method())))
                            && uses.stream()
                                    .anyMatch(use -> changing.contains(use.method())
                                            && Classes.load(use.owner(), user)
                                                    .filter(field.getType()::equals)
                                                    .isPresent())) {
                        return true;
                    }
                }
            } catch (IOException generated) {
                // A class without a file has no code of the application.
            }
        }
        return false;
    }

    /** Reports a handed object if its receiver can change the state through it, and returns whether that is certain. */
    private boolean check(DataFlow flow, Handover handover, String where, boolean constructs) throws IOException {
        Site site = handover.site();
        if (site.chain().reviewed()) {
            return false;
        }
        DataFlow task = flow.later();
        Value value = handover.value();
        Context context =
                new Context(new Site(new CallChain(flow.application().bean(), "call()", false), 0), Value.NONE, false);
        for (HeapObject object :
                value.or(task.heap().load(value, Heap.ELEMENTS)).objects()) {
            if (!task.heap().isKept(Value.of(object))) {
                run(task, context, object, handover.as());
            }
        }
        Map<Site, String> changes = new LinkedHashMap<>(task.trace().stateChanges);
        task.trace().changes.stream()
                .filter(change -> flow.heap().isKept(change.target()))
                .forEach(change -> changes.putIfAbsent(change.site(), "the state"));
        changes.keySet().removeIf(change -> change.chain().reviewed());
        changes.values()
                .removeIf(id -> flow.local()
                        .stateField(id)
                        .filter(flow.application().files()::isReviewed)
                        .isPresent());
        boolean isCertain = handover.later()
                && changes.entrySet().stream().anyMatch(change -> isUnrouted(task, change.getKey(), change.getValue()));
        if (isCertain && handover.remedy().equals(TIMER)) {
            task.trace().beanCalls.stream()
                    .filter(call -> call.bean() == flow.application().bean())
                    .filter(call -> changes.keySet().stream()
                            .anyMatch(change -> change.chain()
                                    .contains(
                                            call.callee().type(), call.callee().method())))
                    .findFirst()
                    .ifPresent(call -> tasks.add(call.method()));
        }
        String fault;
        if (!changes.isEmpty()) {
            fault = "code that changes " + changes.values().iterator().next();
        } else if (constructs
                && flow.heap().isKept(value)
                && CallVerdicts.isMutable(value.declaredClass(site.chain().type()))) {
            fault = "a mutable part of the state";
        } else {
            return false;
        }
        problems.report(
                isCertain ? certain : Severity.WARNING,
                DeploymentErrors.CHANGE_OUTSIDE_WRITE,
                where,
                "hands " + fault + " to " + handover.to() + ". "
                        + (isCertain ? "Each node would change" : "If that is used later, each node can change")
                        + " its own replica, outside the log. "
                        + (changes.isEmpty() ? "Pass a copy" : handover.remedy()),
                flow.sites().place(site),
                "handover at " + flow.sites().place(site) + site.chain().type().getName()
                        + site.chain().method());
        return isCertain;
    }

    /** Analyzes the calls that the receiver of an object can make. */
    private static void run(DataFlow task, Context context, HeapObject object, Class<?> as) throws IOException {
        Class<?> type = object instanceof HeapObject.Bean bean
                ? bean.type()
                : object instanceof HeapObject.Local created ? created.type() : null;
        if (object instanceof HeapObject.Lambda lambda) {
            task.calls().apply(context, lambda, List.of());
        } else if (type != null && task.application().contains(type)) {
            Class<?> view = as == Object.class || !as.isAssignableFrom(type) ? type : as;
            for (Method method : Stream.concat(ClassMembers.methods(view).stream(), Stream.of(view.getMethods()))
                    .filter(each -> (each.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE)) == 0)
                    .filter(each -> !LocalFields.isInitializer(each))
                    .sorted(Comparator.comparing(Method::toString))
                    .toList()) {
                if (task.application().declaring(type, Classes.signature(method)) != null) {
                    task.calls().apply(context, context.site(), type, method, List.of(Value.of(object), Value.NONE));
                }
            }
        }
    }

    /**
     * Returns whether a change certainly bypasses the log. A bean that is not replicated calls an injected one through
     * the log, and a bean with snapshot methods may not save a transient field.
     */
    private static boolean isUnrouted(DataFlow task, Site change, String id) {
        Class<?> bean = task.application().bean();
        return task.local()
                        .stateField(id)
                        .filter(field -> Modifier.isTransient(field.getModifiers()))
                        .isEmpty()
                && task.trace().beanCalls.stream()
                        .filter(call -> !call.bean().isAssignableFrom(bean) && !Stereotypes.isReplicated(call.bean()))
                        .filter(call -> !call.method().isSynthetic())
                        .noneMatch(call -> change.path().stream()
                                .anyMatch(step -> step.chain().equals(call.callee())));
    }
}
