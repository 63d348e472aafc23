package io.muster.service.workflow.internal;

import io.muster.Host;
import io.muster.bytecode.CodeFingerprint;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.UserValues;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.builds.Definition;
import io.muster.service.internal.builds.StartChecks;
import io.muster.service.internal.builds.WaitingWork;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowParked;
import io.muster.service.workflow.WorkflowRegistry;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The workflows and activities whose code this node has. This class is thread-safe. */
public final class WorkflowCatalog implements WorkflowRegistry {
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}._:$-]{1,100}");

    private final Payloads payloads;
    private final WaitingWork waiting;
    private final Map<String, WorkflowType> workflows = new ConcurrentSkipListMap<>();
    private final Map<Class<?>, WorkflowType> byClass = new ConcurrentHashMap<>();
    private final Map<String, ActivityType> activities = new ConcurrentHashMap<>();
    private final List<Consumer<WorkflowParked>> listeners = new CopyOnWriteArrayList<>();
    private final Set<Class<?>> implementations = ConcurrentHashMap.newKeySet();
    private final CallContexts contexts;

    /** For each job that has one, the job that its failure enqueues. That was added earlier, so there is no cycle. */
    private final Map<String, WorkflowType> failureJobs = new ConcurrentHashMap<>();

    private final Map<String, Type> jobArguments = new HashMap<>();
    private volatile @Nullable WorkflowMonitor monitor;

    private volatile boolean complete;
    private volatile Set<String> declared = workflows.keySet();

    /** Creates an empty catalog, with the context carriers on the class path. */
    public WorkflowCatalog() {
        this(new CallContexts());
    }

    /** Creates an empty catalog. */
    public WorkflowCatalog(CallContexts contexts) {
        this(contexts, new WaitingWork());
    }

    /** Creates the empty catalog of a node. */
    public WorkflowCatalog(CallContexts contexts, WaitingWork waiting) {
        this.contexts = contexts;
        this.waiting = waiting;
        this.payloads = new Payloads(waiting.builds());
    }

    /** Returns the tracker of the work that waits because this node's build cannot run it. */
    public WaitingWork waiting() {
        return waiting;
    }

    /** Returns the start checks of this node, to which each engine adds the verification of the workflows. */
    public StartChecks checks() {
        return waiting.builds().checks();
    }

    /** Returns a secret for an execution on an external engine. */
    public Bytes newSecret(Host host) {
        return Bytes.of(NodeInternals.of(host).newSecret());
    }

    /** Returns the context carriers of this node. */
    public CallContexts contexts() {
        return contexts;
    }

    /** Returns the encoder of the application's values. */
    public Payloads payloads() {
        return payloads;
    }

    /** Sets the monitor of the started node, before any engine runs code. */
    public void attach(WorkflowMonitor started) {
        monitor = started;
    }

    /** Returns the monitor of the started node. */
    public WorkflowMonitor monitor() {
        return Objects.requireNonNull(monitor, "the workflows have not started");
    }

    /** Names classes that workflow code may reach through their supertypes, so that fingerprints cover them. */
    public void addImplementations(Collection<Class<?>> classes) {
        implementations.addAll(classes);
    }

    Set<Class<?>> implementations() {
        return implementations;
    }

    /** Fixes what writes can start. The replay of the log may precede any later registration. */
    public void endDeclarations() {
        declared = Set.copyOf(workflows.keySet());
    }

    /** Returns whether this thread can start a job or a workflow of this catalog. */
    public boolean isVisible(WorkflowType type) {
        return WriteScope.current() == null || declared.contains(type.name());
    }

    /** Ends the registration of the annotated code. */
    public void endRegistration() {
        complete = true;
    }

    /** Returns whether the engine must not run code yet. */
    public boolean held() {
        return contexts.gate().isClosed();
    }

    /** Returns the names of the workflows, in order. */
    public List<String> names() {
        return List.copyOf(workflows.keySet());
    }

    /** Returns a workflow by its stored name, or null. */
    public @Nullable WorkflowType workflow(String name) {
        return workflows.get(name);
    }

    /** Returns an activity by its stored name, or null. */
    public @Nullable ActivityType activity(String name) {
        return activities.get(name);
    }

    /** Returns whether a workflow is missing, but may still be registered. */
    boolean mayArrive(Class<?> type) {
        return !complete && !byClass.containsKey(type);
    }

    /** Returns the workflow of a class, or throws {@link io.muster.ServiceException}. */
    public WorkflowType require(Class<?> type) {
        WorkflowType found = byClass.get(type);
        if (found == null || !isVisible(found)) {
            throw Refusals.misuse(type.getName() + " is not a workflow on this node: annotate it with @Workflow"
                    + (WriteScope.current() == null ? ", or register it with Services.workflowRegistry()" : ""));
        }
        return found;
    }

    /** Adds a workflow, or throws {@link IllegalArgumentException}. A null {@code keyWindow} means the retention. */
    public synchronized void add(
            Class<?> type, WorkflowOptions options, @Nullable Duration keyWindow, WorkflowType.Instances instances) {
        checkName("workflow", options.name(), workflows.keySet());
        if (byClass.containsKey(type)) {
            throw new IllegalArgumentException(type.getName() + " is already registered. Register a class once");
        }
        WorkflowType added = new WorkflowType(this, type, options, keyWindow, instances, null);
        byClass.put(type, added);
        workflows.put(options.name(), added);
        waiting.builds().define(type, Definition.workflow(options.name(), options.version()));
    }

    /** Adds a method of a bean class as an activity, or throws {@link IllegalArgumentException} with the remedy. */
    public synchronized ActivityType add(
            String name, ActivityOptions options, Class<?> bean, Method method, ActivityType.Body body) {
        checkName("activity", name, activities.keySet());
        ActivityType added = new ActivityType(name, options, bean, method, payloads, body, false);
        activities.put(name, added);
        return added;
    }

    /**
     * Adds a method as a job: a workflow whose only step is that method. It throws {@link IllegalArgumentException}
     * with the remedy.
     */
    public synchronized WorkflowType addJob(
            WorkflowOptions options,
            @Nullable Duration keyWindow,
            ActivityOptions attempts,
            String onFailure,
            Class<?> bean,
            Method method,
            ActivityType.Body body) {
        String name = options.name();
        checkName("job", name, workflows.keySet());
        checkName("job", name, activities.keySet());
        Type[] parameters = new TypeVariables(bean).resolve(method.getGenericParameterTypes());
        if (parameters.length > 1) {
            throw new IllegalArgumentException("has " + parameters.length + " parameters. Put them into one record");
        }
        Type argumentType = parameters.length == 0 ? Void.class : parameters[0];
        WorkflowType failureJob = onFailure.isEmpty() ? null : requireFailureJob(onFailure, argumentType);
        ActivityType activity = new ActivityType(name, attempts, bean, method, payloads, body, true);
        WorkflowCode<@Nullable Object, @Nullable Void> code = (argument, _) -> {
            var _ = activity.call(parameters.length == 0 ? new Object[0] : new @Nullable Object[] {argument});
            return null;
        };
        WorkflowType added = new WorkflowType(
                this, WorkflowCode.class, options, keyWindow, replay -> replay.apply(code), argumentType);
        jobArguments.put(name, argumentType);
        if (failureJob != null) {
            failureJobs.put(name, failureJob);
        }
        activities.put(name, activity);
        workflows.put(name, added);
        waiting.builds().define(bean, Definition.workflow(name, options.version()));
        return added;
    }

    private WorkflowType requireFailureJob(String name, Type argument) {
        Type taken = jobArguments.get(WorkflowType.JOB_PREFIX + name);
        if (taken == null) {
            throw new IllegalArgumentException("its onFailure is '" + Names.shown(name, 100) + "', but no other job"
                    + " has that name. Use the name of a job, by default Class.method; without CDI, register it first");
        }
        if (!UserValues.boxed(taken)
                .getTypeName()
                .equals(UserValues.boxed(argument).getTypeName())) {
            throw new IllegalArgumentException("its onFailure job '" + name + "' takes " + taken.getTypeName()
                    + ", and would get " + argument.getTypeName() + ". Give both methods the same parameter");
        }
        return Objects.requireNonNull(workflows.get(WorkflowType.JOB_PREFIX + name));
    }

    /** Returns the job that the failure of a job enqueues, or null. */
    public @Nullable WorkflowType failureJobOf(String type) {
        return failureJobs.get(type);
    }

    private static void checkName(String what, String name, Set<String> taken) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + Names.shown(name, 40) + "' is not a valid " + what
                    + " name. Use 1 to 100 letters, digits and . _ - : $");
        }
        if (taken.contains(name)) {
            throw new IllegalArgumentException("another " + what + " has the name '" + name + "'. Use another name");
        }
    }

    @Override
    public <W extends WorkflowCode<?, ?>> void register(
            Class<W> type, WorkflowOptions options, Supplier<? extends W> instances) {
        declare(type, options, null, instances);
    }

    @Override
    public <W extends WorkflowCode<?, ?>> void register(
            Class<W> type, WorkflowOptions options, Duration keyWindow, Supplier<? extends W> instances) {
        declare(type, options, Objects.requireNonNull(keyWindow, "keyWindow"), instances);
    }

    private <W extends WorkflowCode<?, ?>> void declare(
            Class<W> type, WorkflowOptions options, @Nullable Duration keyWindow, Supplier<? extends W> instances) {
        AtomicBoolean inspected = new AtomicBoolean();
        add(type, options, keyWindow, replay -> {
            W code = instances.get();
            if (!inspected.get()) {
                require(type).addCollaborators(CodeFingerprint.collaborators(code));
                inspected.set(true);
            }
            return replay.apply(code);
        });
    }

    @Override
    public <A> A activities(Class<A> type, A implementation, Function<String, ActivityOptions> options) {
        if (!type.isInterface()) {
            throw new IllegalArgumentException(type.getName() + " is not an interface. Declare the activities in one");
        }
        Map<String, ActivityType> byMethod = new HashMap<>();
        for (Method method : type.getMethods()) {
            if (!Modifier.isStatic(method.getModifiers()) && !method.isSynthetic()) {
                String name = type.getSimpleName() + "." + method.getName();
                byMethod.put(
                        method.getName(),
                        add(
                                name,
                                options.apply(method.getName()),
                                implementation.getClass(),
                                method,
                                values -> invoke(method, implementation, values)));
            }
        }
        InvocationHandler handler = (_, method, given) -> {
            @Nullable Object[] values = given == null ? new Object[0] : given;
            ActivityType activity = method.getDeclaringClass() == Object.class ? null : byMethod.get(method.getName());
            return activity != null && ActivityType.journaled()
                    ? activity.call(values)
                    : invoke(method, implementation, values);
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Calls a method of the application, and throws what it throws. */
    public static @Nullable Object invoke(Method method, Object target, @Nullable Object[] values) throws Exception {
        try {
            method.trySetAccessible();
            return method.invoke(target, values);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception failure ? failure : e;
        }
    }

    @Override
    public ActivityContext activityContext() {
        return CurrentActivity.INSTANCE;
    }

    @Override
    public void onParked(Consumer<WorkflowParked> listener) {
        listeners.add(Objects.requireNonNull(listener, "listener"));
    }

    /** Logs that this node has parked an execution, and tells the listeners. */
    public void parked(WorkflowParked event, @Nullable Throwable cause) {
        Driver.LOG.log(
                Level.WARNING,
                ServiceCodes.PARKED + " workflow " + event.type() + "/" + event.key() + " is parked: " + event.reason()
                        + ". Fix the cause and resume it, or terminate it",
                cause);
        for (Consumer<WorkflowParked> listener : listeners) {
            try {
                listener.accept(event);
            } catch (Throwable e) {
                Driver.LOG.log(Level.WARNING, "a listener of parked workflows failed", UserFailures.unlessCrash(e));
            }
        }
    }
}
