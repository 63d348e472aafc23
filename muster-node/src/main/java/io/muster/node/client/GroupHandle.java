package io.muster.node.client;

import io.muster.BulkResult;
import io.muster.CallInterruptedException;
import io.muster.ClusterStatus;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.CommandResult;
import io.muster.CommandTimeoutException;
import io.muster.Group;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.Subscriber;
import io.muster.WriteOptions;
import io.muster.apply.entry.BulkFormat;
import io.muster.apply.entry.Envelope;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.config.RuntimeKeys;
import io.muster.duty.Mailbox;
import io.muster.node.call.CallFuture;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.CallSlots;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LockedSection;
import io.muster.node.call.LoopRequest;
import io.muster.node.call.NodeSession;
import io.muster.node.call.NodeSessions;
import io.muster.node.call.OpenBatch;
import io.muster.node.call.RefusalMapper;
import io.muster.node.call.WriteCall;
import io.muster.node.loop.GroupContext;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.EntryKind;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.scope.AcceptedWork;
import io.muster.scope.OwnKeys;
import io.muster.spi.CommandHandler;
import io.muster.spi.Tracer;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the API of one group.
 *
 * <p>It encodes and checks a call on the caller's thread and passes it to the event loop.
 */
public final class GroupHandle implements Group {
    /** How long a caller waits beyond its deadline, in case the event loop is stuck and does not fail the call. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final int id;
    private final String name;
    private final MusterConfig config;
    private final CommandHandler handler;
    private final GroupStateMachine state;
    private final NodeSessions sessions;
    private final CallSlots admission;
    private final CallSlots urgent;
    private final Mailbox<LoopRequest> requests;
    private final OpenBatch batch;

    private final NodeMetrics metrics;
    private final NodeEnvironment environment;
    private final GroupReads reads;
    private final GroupLifetime lifetime;
    private final Supplier<UUID> cluster;
    private final Supplier<ClusterStatus> status;
    private final BooleanSupplier local;
    private final TypedReplies replies;

    /**
     * What a handle uses of the group's replica on this node.
     *
     * @param batch the proposals that the event loop has not taken yet
     * @param holds whether this node holds a replica
     * @param status the status of the group
     */
    public record LocalReplica(OpenBatch batch, BooleanSupplier holds, Supplier<ClusterStatus> status) {}

    public GroupHandle(
            GroupContext groupContext,
            CommandHandler handler,
            CallLimiter admission,
            Mailbox<LoopRequest> requests,
            GroupReads reads,
            LocalReplica replica,
            Host host) {
        this.id = groupContext.id();
        this.name = groupContext.name();
        this.config = groupContext.node().config();
        this.handler = handler;
        this.state = groupContext.state();
        this.sessions = groupContext.sessions();
        this.admission = admission.withReserve();
        this.urgent = admission.withReserve();
        this.requests = requests;
        this.batch = replica.batch;
        this.local = replica.holds;

        this.metrics = groupContext.node().metrics();
        this.environment = groupContext.environment();
        this.reads = reads;
        this.lifetime = groupContext.lifetime();
        this.cluster = () -> clusterOf(groupContext);
        this.status = replica.status;
        this.replies = new TypedReplies(this, host);
    }

    /**
     * Returns the cluster id to store in the session tokens that a group issues to clients.
     *
     * <p>A group created at run time can be deleted and created again under the same name. For such a group, the unique
     * group id is mixed into the cluster id, so that tokens of the deleted group are not valid in the new group.
     */
    private static UUID clusterOf(GroupContext groupContext) {
        UUID cluster = groupContext.node().cluster();
        return groupContext.id() > 0
                ? cluster
                : new UUID(cluster.getMostSignificantBits(), cluster.getLeastSignificantBits() ^ groupContext.id());
    }

    public GroupReads reads() {
        return reads;
    }

    /** Returns what decodes the results of a typed state machine. */
    public TypedReplies replies() {
        return replies;
    }

    boolean mayReuseName() {
        return id < 0;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CommandId newCommand() {
        return sessions.allocate().id();
    }

    @Override
    public CompletableFuture<CommandResult> submit(byte[] command, WriteOptions options) {
        // The caller may reuse its array before a deferred call is sent.
        byte[] bytes = LockedSection.active() ? command.clone() : command;
        return LockedSection.start(environment, () -> write(bytes, options, Entry.FOREIGN).future);
    }

    @Override
    public CommandResult call(byte[] command, WriteOptions options) {
        LockedSection.forbid("a write");
        return await(options, each -> write(command, each, Entry.FOREIGN_WAITING));
    }

    /**
     * The ways to submit a command. They differ in whether the command's encoding is validated first, and in whether
     * the caller may block while too many calls are pending.
     */
    private enum Entry {
        FOREIGN(true, false),
        FOREIGN_WAITING(true, true),
        OWN(false, false),
        OWN_WAITING(false, true),
        BULK(false, false),
        BULK_WAITING(false, true);

        private final boolean checked;
        private final boolean waits;

        Entry(boolean checked, boolean waits) {
            this.checked = checked;
            this.waits = waits;
        }
    }

    /**
     * The identity of a write for deduplication. {@code session} is this node's current session, or null if {@code id}
     * belongs to another session. {@code fresh} is true if the id has never been used, so that the write is not a
     * retry.
     */
    private record Name(@Nullable NodeSession session, CommandId id, boolean fresh) {}

    /**
     * The command id and the result future of a submitted write. If the write was rejected immediately, the future has
     * already failed.
     */
    private record Submitted(
            CommandId id,
            CompletableFuture<CommandResult> future,
            @Nullable WriteCall open) {
        Submitted(CommandId id, MusterException refusal) {
            this(id, CompletableFuture.failedFuture(refusal), null);
        }

        /** Returns the id for a caller that stops waiting, and may retry with it. */
        CommandId revealId() {
            if (open != null) {
                open.unnamed = false;
            }
            return id;
        }
    }

    private Submitted write(byte[] command, WriteOptions options, Entry entry) {
        Name named = name(options.commandId());
        Tracer.Span span = metrics.telemetry().startCall(name, named.id);
        String traceParent = span == null ? null : metrics.telemetry().announcement(span);
        Submitted call = send(command, options, entry, named, traceParent);
        if (span != null) {
            var _ = call.future.whenComplete((_, failure) -> span.end(failure == null ? null : failure.getMessage()));
        }
        return call;
    }

    private Submitted send(
            byte[] command, WriteOptions options, Entry entry, Name named, @Nullable String traceParent) {
        MusterException refusal = fault(command, named.id, entry);
        if (refusal != null) {
            return refused(named, options, refusal);
        }
        CallSlots slots = slotsFor(command);
        WriteCall call = call(command, options, named, slots);
        call.unnamed = options.commandId() == null;
        call.traceParent = traceParent;
        call.blocking = entry.waits;

        if (entry == Entry.BULK || entry == Entry.BULK_WAITING) {
            Envelope.markBulk(call.envelope);
        }
        refusal = entry.waits ? slots.enter(call.bytes, call.id, call.deadline) : slots.enter(call.bytes, call.id);
        if (refusal == null && !requests.offerWithoutWaking(call)) {
            slots.leave(call.bytes);
            refusal = full(call.id);
        }
        if (refusal == null) {
            if (!batch.collects()) {
                requests.wakeIfWaiting();
            }
            lifetime.answer(call);
        }
        return refusal == null ? new Submitted(named.id, call.future, call) : refused(named, options, refusal);
    }

    private CallSlots slotsFor(byte[] command) {
        return admission.isHalfFull() && HandlerTraits.of(handler).service().isUrgent(command) ? urgent : admission;
    }

    private Name name(@Nullable CommandId given) {
        if (given == null) {
            NodeSessions.Allocation allocation = sessions.allocateAndClaim();
            return new Name(allocation.session(), allocation.id(), true);
        }
        NodeSession current = sessions.current();
        if (current.id != given.session()) {
            NodeSession spare = sessions.spare();
            return new Name(spare != null && spare.id == given.session() ? spare : null, given, false);
        }
        // The first use of an id from newCommand() is treated like a newly allocated id.
        return new Name(current, given, current.claim(given.sequence()));
    }

    /**
     * Validates the size and the encoding of a command. Returns the exception with which to reject the command, or null
     * if the command is valid.
     */
    private @Nullable MusterException fault(byte[] command, CommandId callId, Entry entry) {
        if (command.length > config.limits().commandSize()) {
            return RefusalMapper.tooLarge(command.length, config.limits().commandSize(), callId);
        }
        String fault;
        try {
            fault = entry.checked ? handler.fault(command) : null;
        } catch (OverloadedException full) {
            return full;
        }
        return fault == null
                ? null
                : new CommandRejectedException(
                        CommandRejectedException.Reason.NOT_ENCODABLE,
                        "these bytes are not a command of group " + name + ": " + fault,
                        callId);
    }

    private WriteCall call(byte[] command, WriteOptions options, Name named, CallSlots slots) {
        String key = options.idempotencyKey();
        NodeSession session = named.session;
        byte[] envelope = Envelope.command(
                named.id,
                session == null ? 0 : session.ackBelow(),
                key == null
                        ? null
                        : new Envelope.Key(
                                key,
                                config.sessions().idempotencyWindow().toMillis(),
                                RuntimeKeys.evictsKeys(config)
                                        ? config.sessions().idempotencyMax()
                                        : Envelope.Key.NO_EVICTION),
                command);
        if (AcceptedWork.isRunning()) {
            Envelope.markAccepted(envelope);
        } else if (key != null && OwnKeys.areUsed()) {
            Envelope.markOwnKey(envelope);
        }
        return new WriteCall(
                id,
                new WriteCall.Options(
                        EntryKind.COMMAND,
                        envelope,
                        named.id,
                        session,
                        named.fresh,
                        environment.nanoTime() + options.timeout().toNanos(),
                        options.forward(),
                        key),
                new CallFuture<>(environment),
                slots);
    }

    private Submitted refused(Name named, WriteOptions options, MusterException refusal) {
        metrics.failed(refusal.outcome());
        if (options.commandId() == null && refusal instanceof OverloadedException full) {
            return new Submitted(named.id, exchangeId(named.session, named.id, full));
        }
        sessions.refused(named.session, named.id, refusal.retryable());
        return new Submitted(named.id, refusal);
    }

    /** See {@link io.muster.internal.NodeInternals#exchangeId}. */
    public OverloadedException exchangeId(CommandId used, OverloadedException refusal) {
        NodeSession current = sessions.current();
        return current.id == used.session() ? exchangeId(current, used, refusal) : refusal;
    }

    private OverloadedException exchangeId(@Nullable NodeSession session, CommandId used, OverloadedException refusal) {
        return sessions.exchangeId(session, used, refusal, config.sessions().timeout(), environment.nanoTime());
    }

    private MusterException full(@Nullable CommandId callId) {
        // The queue also refuses calls after a stop. In that case the limiter supplies the reason.
        MusterException shut = admission.enter(0, callId);
        if (shut != null) {
            return shut;
        }
        admission.leave(0);
        return RefusalKind.LOAD.overload("muster.limits.queue", Duration.ofMillis(100), callId);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the result type is known to the caller
    public <R extends @Nullable Object> R write(Object command, Duration timeout) {
        LockedSection.forbid("a write");
        byte[] bytes = typed().encode(command);
        return replies.open(await(WriteOptions.of(timeout), each -> write(bytes, each, Entry.OWN_WAITING)));
    }

    private CommandResult await(WriteOptions options, Function<WriteOptions, Submitted> write) {
        return WriteResender.send(options, each -> await(write.apply(each), each.timeout()));
    }

    private CommandResult await(Submitted call, Duration timeout) {
        try {
            return call.future.get(timeout.plus(GRACE).toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw thrown(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallInterruptedException("the result of a write", call.revealId());
        } catch (TimeoutException e) {
            throw new CommandTimeoutException("the loop of this node did not answer", call.revealId());
        }
    }

    /**
     * Returns the {@link MusterException} that is the cause of {@code e}. Throws {@link IllegalStateException} if the
     * cause has any other type.
     */
    static MusterException thrown(ExecutionException e) {
        if (e.getCause() instanceof MusterException failure) {
            return failure;
        }
        throw new IllegalStateException("a call failed with an unexpected exception", e);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <R extends @Nullable Object> CompletableFuture<R> writeAsync(Object command, Duration timeout) {
        TypedStateMachine typed = typed();
        byte[] bytes = typed.encode(command);
        WriteOptions options = WriteOptions.of(timeout);
        return LockedSection.start(environment, () -> write(bytes, options, Entry.OWN).future)
                .thenCompose(replies::openLater);
    }

    TypedStateMachine typed() {
        TypedStateMachine typed = ForwardingHandler.find(handler, TypedStateMachine.class);
        if (typed != null) {
            return typed;
        }
        throw new IllegalStateException(
                "group " + name + " has no typed state machine: submit bytes, or give it a StateMachine");
    }

    @Override
    public <T extends @Nullable Object> T read(ReadOptions options, Supplier<T> query) {
        return reads.read(options, GroupReads.NO_SESSION, query);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> readAsync(ReadOptions options, Supplier<T> query) {
        return reads.readAsync(options, GroupReads.NO_SESSION, query);
    }

    /** Waits until this node has applied every entry that the group had committed at the time of the call. */
    public void catchUp(Duration timeout) {
        reads.catchUp(timeout);
    }

    @Override
    public CompletableFuture<BulkResult<byte[]>> submitAll(List<byte[]> commands, WriteOptions options) {
        Supplier<Submitted> write = bulk(commands, options, Entry.BULK);
        int count = commands.size();
        return LockedSection.start(environment, () -> write.get().future)
                .thenApply(result -> BulkFormat.results(result, count));
    }

    @Override
    public BulkResult<byte[]> callAll(List<byte[]> commands, WriteOptions options) {
        LockedSection.forbid("a write");
        CommandResult result =
                await(options, each -> bulk(commands, each, Entry.BULK_WAITING).get());
        return BulkFormat.results(result, commands.size());
    }

    @Override
    public <R extends @Nullable Object> BulkResult<R> writeAll(List<?> commands, WriteOptions options) {
        return replies.openAll(callAll(typed().encodeAll(commands), options));
    }

    /**
     * Prepares a write of several commands as one log entry: validates the commands and copies them into one payload.
     * The returned supplier submits the write, or fails it if validation failed. Neither happens until the supplier is
     * called.
     */
    private Supplier<Submitted> bulk(List<byte[]> commands, WriteOptions options, Entry entry) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("a bulk write of group " + name + " needs at least one command");
        }
        MusterException refusal = fault(commands, options.commandId());
        if (refusal != null) {
            return () -> refused(name(options.commandId()), options, refusal);
        }
        byte[] packed = BulkFormat.pack(commands);
        return () -> write(packed, options, entry);
    }

    private @Nullable MusterException fault(List<byte[]> commands, @Nullable CommandId callId) {
        long size = BulkFormat.size(commands);
        if (size > config.limits().commandSize()) {
            return RefusalMapper.tooLarge(
                    (int) Math.min(size, Integer.MAX_VALUE), config.limits().commandSize(), callId);
        }
        for (int i = 0; i < commands.size(); i++) {
            String fault;
            try {
                fault = handler.fault(Objects.requireNonNull(commands.get(i), "command"));
            } catch (OverloadedException full) {
                return full;
            }
            if (fault != null) {
                return new CommandRejectedException(
                        CommandRejectedException.Reason.NOT_ENCODABLE,
                        "element " + i + " of the bulk write is not a command of group " + name + ": " + fault,
                        callId);
            }
        }
        return null;
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the type of the answer is known to the caller
    public <A extends @Nullable Object> A query(ReadOptions options, Object query) {
        return typed().queries().ask(this, options, query);
    }

    @Override
    public <S> S machine(Class<S> type) {
        Object machine = typed().machine();
        if (!type.isInstance(machine)) {
            throw new IllegalStateException("the state machine of group " + name + " is a "
                    + machine.getClass().getName() + ", no " + type.getName());
        }
        return type.cast(machine);
    }

    @Override
    public Group in(ClientSession session) {
        return new SessionGroup(this, reads, state, cluster, session);
    }

    @Override
    public CompletableFuture<Long> whenApplied(long index, Duration timeout) {
        return LockedSection.start(environment, () -> reads.whenApplied(index, timeout));
    }

    @Override
    public AutoCloseable subscribe(Subscriber subscriber) {
        return state.notices().subscribe(subscriber);
    }

    @Override
    public ClusterStatus status() {
        return status.get();
    }

    @Override
    public boolean isLocal() {
        return local.getAsBoolean();
    }
}
