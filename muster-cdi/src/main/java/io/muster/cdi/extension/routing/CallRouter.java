package io.muster.cdi.extension.routing;

import io.muster.ApplicationFailedException;
import io.muster.CommandRejectedException;
import io.muster.CommandResult;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.IdempotencyConflictException;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.cdi.Bulk;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.BeanMethod.ReadMethod;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Reviews;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Stages;
import io.muster.cdi.extension.model.StartupCalls;
import io.muster.cdi.extension.replica.BeanStateMachine;
import io.muster.cdi.extension.replica.CallObserver;
import io.muster.cdi.extension.replica.CommandTable;
import io.muster.cdi.extension.replica.RemoteReads;
import io.muster.cdi.extension.replica.ReplicaInstances;
import io.muster.cdi.extension.replica.ReplicaScope;
import io.muster.cdi.extension.replica.ResultCodec;
import io.muster.cdi.result.ResultForms;
import io.muster.codec.RecentFailures;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.options.OptionScope;
import io.muster.options.ScopedStage;
import io.muster.read.ReadOptions;
import io.muster.release.ContextUse;
import io.muster.release.PortableQuery;
import jakarta.interceptor.InvocationContext;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes the calls of replicated beans. A write becomes a command of the bean's group. A read runs on the plain
 * instance under the shared lock. A call from inside a write or read of the same group runs directly.
 */
public final class CallRouter {
    private final Object identity;
    private final Supplier<MusterNode> node;
    private final ReplicaInstances instances;
    private final Map<String, BeanStateMachine> machines;
    private final MusterConfig.Calls defaults;
    /** Tells whether a read of a bean may depend on the caller's thread. */
    private final BiPredicate<ReplicatedBean<?>, Method> threadBound;

    private final Map<Method, ContextUse> contextUses;
    private final @Nullable CallObserver observer;
    private final RequestPropagation requests = new RequestPropagation();
    private final WriteReplies replies;
    private volatile StartupCalls startup = new StartupCalls();

    public CallRouter(
            Object identity,
            Supplier<MusterNode> node,
            ReplicaInstances instances,
            Map<String, BeanStateMachine> machines,
            MusterConfig.Calls defaults,
            BiPredicate<ReplicatedBean<?>, Method> threadBound,
            Map<Method, ContextUse> contextUses) {
        this.contextUses = new ConcurrentHashMap<>(contextUses);
        this.identity = identity;
        this.node = node;
        this.instances = instances;
        this.machines = machines;
        this.observer = machines.values().stream()
                .findAny()
                .map(BeanStateMachine::observer)
                .orElse(null);
        this.defaults = defaults;
        this.threadBound = threadBound;
        this.replies = new WriteReplies(node, machines);
    }

    WriteReplies replies() {
        return replies;
    }

    /** Sets the record of the writes that a reset of a test repeats. */
    public void recordIn(StartupCalls calls) {
        startup = calls;
    }

    /** Runs a call of a facade as a write or a read. */
    @SuppressWarnings("ReferenceEquality") // a token of the node
    public @Nullable Object route(
            InvocationContext call, CallerContext caller, ReplicatedBean<?> bean, BeanMethod method) throws Exception {
        ReplicaScope scope = ReplicaScope.current();
        if (scope != null && scope.node() == identity) {
            checkInside(scope, bean, method);
            return runInside(call, bean, method.invoker().method(), method instanceof WriteMethod);
        }
        if (observer != null && method instanceof WriteMethod) {
            observer.beforeWrite(call.getParameters());
        }
        Object result = switch (method) {
            case WriteMethod write -> write(call, caller, bean, write);
            case ReadMethod read -> read(call, caller, bean, read);
        };
        if (observer != null) {
            observer.afterCall(bean, method, result);
        }
        return method.invoker().isAsync() && result instanceof CompletableFuture<?> stage
                ? Stages.asDeclared(method.invoker().method(), ScopedStage.of(caller.scope(), stage))
                : result;
    }

    /** Runs a call as a part of the write or read that this thread is running. */
    public @Nullable Object runInside(InvocationContext call, ReplicatedBean<?> bean, Method method, boolean writes)
            throws Exception {
        if (writes) {
            Objects.requireNonNull(machines.get(bean.group())).beforeWrite(bean);
        }
        return ClassMembers.invoke(method, instances.of(bean), call.getParameters());
    }

    /** Checks a call made through a facade inside a write or read, for example via a bean that is not replicated. */
    private static void checkInside(ReplicaScope scope, ReplicatedBean<?> bean, BeanMethod method) {
        if (!scope.group().equals(bean.group())) {
            throw new IllegalStateException(
                    DeploymentErrors.OTHER_GROUP + " " + method.where() + " of group " + bean.group()
                            + " was called inside group " + scope.group()
                            + ": such a call is neither atomic nor deterministic. Move it to the caller of that"
                            + " write or read, or put both beans in one group");
        }
        if (!scope.applies() && method instanceof WriteMethod) {
            throw new IllegalStateException(DeploymentErrors.READ_WRITES + " " + method.where()
                    + " was called inside a read: it would change this replica only. Make the caller a @Write"
                    + " or @Replicated method");
        }
    }

    /** Returns the group of a bean, bound to the caller's session. */
    private Group groupOf(ReplicatedBean<?> bean, CallerContext caller) {
        return node.get().group(bean.group()).in(caller.session());
    }

    // --- writes ---

    @SuppressWarnings("FutureReturnValueIgnored") // it is the answer of the call
    private @Nullable Object write(
            InvocationContext call, CallerContext caller, ReplicatedBean<?> bean, WriteMethod method) throws Exception {
        Group group = groupOf(bean, caller);
        Duration timeout = Objects.requireNonNullElse(method.timeout(), defaults.writeTimeout());
        WriteInvocation attempt = WriteInvocation.of(call, caller, method, timeout);
        Bulk.Recording bulk = caller.bulk();
        if (bulk != null) {
            byte[] command = encode(call, bean, method, attempt);
            bulk.accept(new BulkCall(this, group, caller.session(), method, timeout, command));
            return placeholder(call.getMethod().getReturnType(), method);
        }
        if (!method.invoker().isAsync()) {
            return open(method, attempt, awaitWrite(call, caller, bean, method, group, attempt));
        }
        if (requests.shouldWait(method.invoker().method())) {
            try {
                Reply reply = awaitWrite(call, caller, bean, method, group, attempt);
                return CompletableFuture.completedFuture(open(method, attempt, reply));
            } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        Executor inRequest = requests.capture();
        return submit(call, bean, method, group, attempt)
                .exceptionallyCompose(failure -> causeOf(failure) instanceof IdempotencyConflictException e
                        ? replies.first(group, attempt, caller.session(), e)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(result -> reply(group, method, result))
                .handleAsync((reply, failure) -> later(method, attempt, reply, failure), inRequest);
    }

    private Reply awaitWrite(
            InvocationContext call,
            CallerContext caller,
            ReplicatedBean<?> bean,
            WriteMethod method,
            Group group,
            WriteInvocation attempt) {
        CommandResult result = attempt.returned();
        try {
            if (result == null) {
                byte[] command = encode(call, bean, method, attempt);
                try {
                    result = group.call(command, attempt.blockingOptions(node, group, method.forward()));
                } catch (IdempotencyConflictException e) {
                    result = replies.awaitFirst(group, attempt, caller.session(), e);
                }
            }
        } catch (MusterException e) {
            throw attempt.failed(e);
        }
        byte[] outcome = result.bytes();
        RecentFailures.OfEntry thrown =
                ResultCodec.isFailure(outcome) ? replies.await(thrown(group, method, result, outcome)) : null;
        return new Reply(result, outcome, thrown);
    }

    /**
     * Returns the dummy result of a write that a {@code Bulk} records. It is not always null, because interceptors may
     * need a stage and callers unbox primitives.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // It is the result of the call.
    private static @Nullable Object placeholder(Class<?> type, WriteMethod method) {
        if (method.invoker().isAsync()) {
            return CompletableFuture.completedFuture(null);
        }
        return type.isPrimitive() && type != void.class ? Array.get(Array.newInstance(type, 1), 0) : null;
    }

    Supplier<MusterNode> node() {
        return node;
    }

    private CompletableFuture<CommandResult> submit(
            InvocationContext call, ReplicatedBean<?> bean, WriteMethod method, Group group, WriteInvocation attempt) {
        CommandResult returned = attempt.returned();
        if (returned != null) {
            return CompletableFuture.completedFuture(returned);
        }
        try {
            byte[] command = encode(call, bean, method, attempt);
            return group.submit(command, attempt.options(node, group, method.forward()));
        } catch (MusterException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private byte[] encode(InvocationContext call, ReplicatedBean<?> bean, WriteMethod method, WriteInvocation attempt) {
        try {
            String id = method.formerly().isEmpty()
                    ? method.id()
                    : Objects.requireNonNull(machines.get(bean.group())).idOf(bean, method);
            byte[] command = CommandTable.encode(bean, method, id, call.getParameters());
            if (startup.isRecording()) {
                // The writes of a bulk share one key, and are repeated one by one.
                String key = Bulk.recording().isPresent() ? null : attempt.key();
                WriteOptions options = WriteOptions.of(defaults.writeTimeout()).withIdempotencyKey(key);
                startup.add(method.where(), () -> node.get().group(bean.group()).call(command, options));
            }
            return command;
        } catch (NotEncodableException e) {
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.NOT_ENCODABLE, String.valueOf(e.getMessage()), attempt.id());
        }
    }

    /** The result of a write, a copy of its bytes, and the details of its exception if it has failed. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Reply(CommandResult result, byte[] outcome, RecentFailures.@Nullable OfEntry thrown) {}

    /** Returns the value of a write's result, or throws its exception. */
    private @Nullable Object open(WriteMethod method, WriteInvocation attempt, Reply reply) throws Exception {
        if (method.timed() && !ResultCodec.isFailure(reply.outcome)) {
            attempt.keep(reply.result);
        } else {
            attempt.answered();
        }
        try {
            return replies.open(method, reply.outcome, reply.result.index(), reply.thrown);
        } catch (ApplicationFailedException applied) {
            attempt.keep(reply.result);
            throw applied;
        }
    }

    private CompletableFuture<RecentFailures.OfEntry> thrown(
            Group group, WriteMethod method, CommandResult result, byte[] outcome) {
        return replies.thrown(group, result.index(), 1, ResultCodec.isIncomplete(method, outcome));
    }

    private CompletableFuture<Reply> reply(Group group, WriteMethod method, CommandResult result) {
        byte[] outcome = result.bytes();
        return ResultCodec.isFailure(outcome)
                ? thrown(group, method, result, outcome).thenApply(thrown -> new Reply(result, outcome, thrown))
                : CompletableFuture.completedFuture(new Reply(result, outcome, null));
    }

    static @Nullable Throwable causeOf(@Nullable Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private @Nullable Object later(
            WriteMethod method, WriteInvocation attempt, @Nullable Reply reply, @Nullable Throwable failure) {
        if (failure != null || reply == null) {
            throw attempt.failedLater(failure);
        }
        try {
            return open(method, attempt, reply);
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    // --- reads ---

    /** The outcome of a read, as a value because a supplier cannot throw a checked exception. */
    private record Answer(
            Supplier<? extends @Nullable Object> value,
            @Nullable Throwable thrown) {
        @Nullable
        Object open() throws Exception {
            if (thrown == null) {
                return value.get();
            }
            if (thrown instanceof Exception exception) {
                throw exception;
            }
            if (thrown instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException(thrown);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it is the answer of the call
    private @Nullable Object read(
            InvocationContext call, CallerContext caller, ReplicatedBean<?> bean, ReadMethod method) throws Exception {
        Group group = groupOf(bean, caller);
        BeanQuery query = new BeanQuery(bean, method, instances.behind(bean, call.getTarget()), call.getParameters());
        ReadOptions options = options(method, caller.scope());
        if (!method.invoker().isAsync()) {
            try {
                return group.read(options, query).open();
            } catch (MusterException e) {
                if (e instanceof ApplicationFailedException
                        || !Roles.isLivenessCheck(
                                bean.javaClass(), method.invoker().method())) {
                    throw e;
                }
                // A restart would only begin the recovery again. Muster's own check reports a node that is stuck.
                return ResultForms.notChecked(bean.javaClass().getSimpleName(), String.valueOf(e.getMessage()));
            }
        }
        ReadStage stage = new ReadStage();
        Runnable read = () -> {
            try {
                stage.complete(group.read(options, query).open());
            } catch (Throwable e) {
                stage.completeExceptionally(e);
            }
        };
        if (query.contextUse() != ContextUse.CERTAIN
                && !requests.shouldWait(method.invoker().method())) {
            Executor inRequest = requests.capture();
            stage.start(node.get().host(), () -> inRequest.execute(read));
        } else {
            read.run();
        }
        return stage;
    }

    /** Returns the method's read options, overridden by the enclosing block of {@code CallOptions}. */
    private ReadOptions options(ReadMethod method, @Nullable OptionScope scope) {
        Duration timeout = method.timeout() == null ? defaults.readTimeout() : method.timeout();
        Consistency level = method.level();
        Duration bound = method.maxStaleness();
        if (scope != null) {
            OptionScope.Options block = scope.options();
            timeout = Objects.requireNonNullElse(block.timeout(), timeout);
            level = Objects.requireNonNullElse(block.level(), level);
            bound = block.maxStaleness() == null ? bound : block.maxStaleness();
        }
        return level == Consistency.BOUNDED && bound != null
                ? ReadOptions.bounded(bound, timeout)
                : ReadOptions.of(level, timeout);
    }

    /** One call of a read, which runs on the plain instance or, from a standby, on a replica. */
    private final class BeanQuery implements PortableQuery<Answer> {
        private final ReplicatedBean<?> bean;
        private final ReadMethod method;
        private final Method code;
        private final Object target;
        private final @Nullable Object[] arguments;

        BeanQuery(ReplicatedBean<?> bean, ReadMethod method, Object target, @Nullable Object[] arguments) {
            this.bean = bean;
            this.method = method;
            this.code = method.invoker().method();
            this.target = target;
            this.arguments = arguments;
        }

        @Override
        public Answer get() {
            BeanStateMachine machine = Objects.requireNonNull(machines.get(bean.group()));
            ReplicaScope scope = new ReplicaScope(identity, bean.group(), null, machine.lastTime());
            try {
                Object copy = scope.run(() -> observer == null
                        ? copied(method, method.invoker().invoke(target, arguments))
                        : observer.read(
                                bean,
                                method,
                                () -> method.invoker().invoke(target, arguments),
                                result -> copied(method, result)));
                return new Answer((Supplier<?>) Objects.requireNonNull(copy), null);
            } catch (Throwable e) {
                return new Answer(() -> null, e);
            }
        }

        @Override
        public byte @Nullable [] encode() {
            return RemoteReads.encode(bean, method, arguments);
        }

        @Override
        public boolean usesCallersThread() {
            return threadBound.test(bean, code);
        }

        @Override
        public ContextUse contextUse() {
            return contextUses.getOrDefault(code, ContextUse.NONE);
        }

        @Override
        public void onNoCopy() {
            // Each further attempt would encode a part of a large state in vain.
            if (contextUses.remove(code) != null) {
                System.getLogger("io.muster.cdi")
                        .log(
                                System.Logger.Level.WARNING,
                                DeploymentWarnings.UNKNOWN_CALL + " " + method.where()
                                        + " calls code that may use the request of its caller."
                                        + " This node cannot copy the state,"
                                        + " so the read runs on another node, without that request. Pass such values as"
                                        + " arguments, or annotate the read with "
                                        + Reviews.line(DeploymentWarnings.UNKNOWN_CALL));
            }
        }

        @Override
        public boolean needsCaller(Answer result) {
            // Repeat a failed read on the caller's node: the other node lacks the caller's request.
            return result.thrown() != null;
        }

        @Override
        public Answer decode(byte[] result) {
            try {
                Object value = ResultCodec.open(method, result, 0, null);
                return new Answer(() -> value, null);
            } catch (Throwable e) {
                return new Answer(() -> null, e);
            }
        }
    }

    /** Begins to copy a result, so that it shares nothing mutable with the state after the lock is released. */
    private static Supplier<@Nullable Object> copied(ReadMethod method, @Nullable Object returned) throws Throwable {
        Object value = returned;
        if (method.invoker().isAsync() && returned instanceof CompletionStage<?> stage) {
            CompletableFuture<?> future = stage.toCompletableFuture();
            if (!future.isDone()) {
                throw new ResultCodec.IncompleteStageException(method.where());
            }
            try {
                value = future.join();
            } catch (CompletionException e) {
                throw e.getCause() == null ? e : e.getCause();
            }
        }
        TypeCodec<Object> codec = method.result();
        return codec == null ? () -> null : codec.beginCopy(value);
    }
}
