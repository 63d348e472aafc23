package io.muster.service.entity.internal;

import io.muster.ServiceException;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codes.ServiceCodes;
import io.muster.options.KeyClaim;
import io.muster.options.OptionScope;
import io.muster.scope.ThreadScope;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.ShardGroupResolver;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.MessageIds;
import io.muster.service.entity.internal.inbox.Replies;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Names;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.sharding.internal.ShardId;
import io.muster.spi.Tracer;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of an entity's code on one thread, with the state and the tells that it has produced. */
final class EntityRun {
    /** The context value of a best-effort call that a repeated request would make again. */
    static final String FORBIDS_WRITES = "muster.forbids-writes";

    private static final ThreadScope<EntityRun> CURRENT = new ThreadScope<>();
    private static final int TELLS_MAX = 1000;
    private static final int NESTED_MAX = 10_000;
    private static final int TELL_BYTES_MAX = 4 << 20;

    private final EntityWorker worker;
    private final Activation entity;
    private final Inboxes.@Nullable Message message;
    private final String serving;
    /** The call that this turn serves; null for an eviction and for a further page of a stream. */
    private final InboxCommand.@Nullable Call call;

    private final List<InboxCommand.Enqueue> tells = new ArrayList<>();
    private final Map<String, Integer> calls = new HashMap<>();
    private final List<String> nested = new ArrayList<>();
    private @Nullable Bytes saved;
    private @Nullable Connection connection;
    private long tellBytes;
    private Activation.@Nullable Waiting timedOut;
    private boolean endedCycle;
    private @Nullable Unreadable unreadable;
    private @Nullable MalformedValueException refusedState;
    private BooleanSupplier callerGone = () -> false;

    /** The result of user code, or what it has thrown. */
    record Ending<R>(@Nullable R value, @Nullable Throwable failure) {}

    EntityRun(
            EntityWorker worker,
            Activation entity,
            Inboxes.@Nullable Message message,
            String serving,
            InboxCommand.@Nullable Call call) {
        this.worker = worker;
        this.entity = entity;
        this.message = message;
        this.serving = serving;
        this.call = call;
    }

    static @Nullable EntityRun current() {
        return CURRENT.current();
    }

    /** Runs the method of the current turn, and refuses its writes if the caller's key cannot reach them. */
    static <R extends @Nullable Object> R runMethod(OptionScope.Call<R, Exception> method) throws Exception {
        EntityRun turn = current();
        if (turn == null || turn.call == null || !turn.call.values().containsKey(FORBIDS_WRITES)) {
            return method.run();
        }
        KeyClaim claim = KeyClaim.refusing(new IllegalStateException("the caller's key cannot cover a write in a"
                + " best-effort method of an entity, so nothing was sent. Make the method persisted, or call it inside"
                + " CallOptions.withoutKey()"));
        return OptionScope.<R, Exception>call(OptionScope.ofRequest(claim), method);
    }

    /** Runs user code as this turn, and throws what it throws. */
    <R> R run(Callable<R> code) throws Exception {
        Map<String, String> context = call == null ? Map.of() : call.values();
        Tracer.Span span = span(context);
        Runnable deactivate = span.activate();
        String error = null;
        try {
            return CURRENT.where(this)
                    .call(() -> entity.type().container().run(() -> {
                        checkShardGroup();
                        return worker.registry().contexts().run(context, code);
                    }));
        } catch (Exception e) {
            // Records only the class name, because the message may quote a sensitive argument.
            error = e.getClass().getName();
            throw e;
        } finally {
            deactivate.run();
            span.end(error);
            // Clears an interrupt that user code may have left. The leader's state shows whether Muster requested a
            // stop.
            Thread.interrupted();
        }
    }

    /**
     * Throws if this node's resolver assigns the entity to another shard group than the one it was called in. Nodes
     * whose resolvers disagree would otherwise run one entity twice, each time with its own state.
     */
    private void checkShardGroup() {
        if (call == null || entity.type().shardGroupResolver().equals(ShardGroupResolver.NONE)) {
            return;
        }
        String resolved = entity.model().shardGroup(address().id());
        if (!resolved.equals(shard().group())) {
            throw new ServiceException(
                    ServiceCodes.NO_SUCH_SHARD_GROUP,
                    ServiceException.Reason.MISUSE,
                    address() + " was called in the shard group '" + shard().group() + "', but node '"
                            + worker.leader().node().id() + "' resolves it to '" + Names.shown(resolved, 40)
                            + "': use the same ShardGroupResolver on all nodes");
        }
    }

    ClusterEntities entities() {
        return worker.service();
    }

    /** Sets the test of whether the caller of a best-effort call has stopped waiting. */
    EntityRun cancelledWhen(BooleanSupplier gone) {
        callerGone = gone;
        return this;
    }

    boolean cancelRequested() {
        Inboxes.Message stored = message;
        return !worker.leader().accepting()
                || callerGone.getAsBoolean()
                || (stored != null && worker.leader().read(inboxes -> inboxes.message(stored.id()) == null));
    }

    /** Starts a span for the call if its caller was traced, and otherwise returns {@code Span.NONE}. */
    private Tracer.Span span(Map<String, String> context) {
        String parent = context.get(CallContexts.TRACE_PARENT);
        if (parent == null || call == null) {
            return Tracer.Span.NONE;
        }
        Map<String, String> attributes = Map.of(
                "muster.entity.type",
                address().type(),
                "muster.entity.id",
                address().id(),
                "muster.entity.method",
                call.method());
        return CallContexts.startSpan(
                worker.leader().node().telemetry().tracer(), context, "entity/" + parent, "muster.entity", attributes);
    }

    <R> Ending<R> attempt(Callable<R> code) {
        try {
            return new Ending<>(run(code), null);
        } catch (Throwable e) {
            return new Ending<>(null, UserFailures.unlessCrash(e));
        }
    }

    Address address() {
        return entity.address();
    }

    ShardId shard() {
        return worker.leader().shard();
    }

    long token() {
        return worker.leader().token();
    }

    Inboxes.@Nullable Message message() {
        return message;
    }

    /**
     * Returns the chain of callers for a call that this entity makes: the entities that wait for it, and then itself.
     */
    List<Address> chain() {
        return Stream.concat(call == null ? Stream.empty() : call.callers().stream(), Stream.of(address()))
                .toList();
    }

    String newId() {
        return worker.newId();
    }

    void beginWait(NestedRequest.Wait wait) {
        worker.change(() -> entity.waits.add(new Activation.Waiting(serving, wait)));
    }

    void endWait(NestedRequest.Wait wait, boolean late) {
        Activation.Waiting waiting = new Activation.Waiting(serving, wait);
        worker.change(() -> entity.waits.remove(waiting));
        timedOut = late && wait.call().persisted() ? waiting : null;
    }

    /** Returns the last wait of this turn if it was for a persisted call and has timed out. */
    Activation.@Nullable Waiting timedOutWait() {
        return timedOut;
    }

    void endedCycle() {
        endedCycle = true;
    }

    /** Returns whether a call of this turn has failed in order to end a cycle. */
    boolean hasEndedCycle() {
        return endedCycle;
    }

    @SuppressWarnings("unchecked") // Class.cast refuses a primitive class
    <S> Optional<S> state(Class<S> type) {
        Bytes bytes = saved != null ? saved : worker.leader().read(inboxes -> inboxes.state(address()));
        if (bytes.size() == 0) {
            return Optional.empty();
        }
        TypeCodec<Object> codec = worker.registry().stateCodec(type);
        entity.saw(codec, bytes);
        try {
            worker.registry()
                    .waiting()
                    .builds()
                    .beforeRead(worker.registry().statePlace(address().type(), type));
            return Optional.ofNullable((S) worker.registry()
                    .waiting()
                    .builds()
                    .<@Nullable Object>read(() -> codec.decodeStored(bytes.array())));
        } catch (Unreadable newer) {
            throw held(newer);
        } catch (MalformedValueException refusal) {
            // Throws if the state is of another type, which the code may try next. Otherwise it loses elements.
            var _ = codec.decode(bytes.array());
            refusedState = refusal;
            throw refusal;
        }
    }

    /** Returns the refusal of a state that would lose elements, or null. It fails the turn even if it is caught. */
    @Nullable
    MalformedValueException refusedState() {
        return refusedState;
    }

    private Unreadable held(Unreadable reason) {
        unreadable = reason;
        worker.reportWaiting(address(), reason.need(), reason.lacking());
        return reason;
    }

    /** Returns why this turn could not read the saved state, or null. Such a turn must have no outcome. */
    @Nullable
    Unreadable unreadable() {
        return unreadable;
    }

    void save(Class<?> type, Object state) {
        try {
            worker.registry()
                    .waiting()
                    .builds()
                    .beforeWrite(worker.registry().statePlace(address().type(), type));
        } catch (Unreadable retyped) {
            throw held(retyped);
        }
        TypeCodec<Object> codec = worker.registry().stateCodec(type);
        Bytes encoded = RpcMethod.bounded(codec.encodeStored(state), "state", address());
        entity.saw(codec, encoded);
        replaceState(encoded);
    }

    void replaceState(Bytes state) {
        if (message == null || entity.type().concurrency() > 1) {
            throw new IllegalStateException(
                    address() + " cannot save here: use @Rpc(persisted = true) and a concurrency of 1");
        }
        saved = state;
    }

    void lend(Connection lent) {
        connection = lent;
    }

    Connection connection() {
        if (connection == null) {
            throw new IllegalStateException(
                    address() + " has no connection here: use @Rpc(persisted = true, sql = true)");
        }
        return connection;
    }

    /**
     * Returns the idempotency key for this turn's next call to another entity, or null outside a persisted method. The
     * same call gets the same key in each delivery of the message.
     */
    @Nullable
    String nextKey(Address to, String method) {
        return message == null ? null : message.id() + "/" + method + "/" + calls.merge(to + method, 1, Integer::sum);
    }

    /**
     * Records a call that was made with a key from {@link #nextKey}. Its reply is dropped when this turn's message has
     * ended.
     */
    void called(String messageId) {
        if (message != null && nested.size() < NESTED_MAX) {
            nested.add(messageId);
        }
    }

    /** Returns the ids passed to {@code called}, or null if there are none. */
    @Nullable
    List<String> nested() {
        return nested.isEmpty() ? null : List.copyOf(nested);
    }

    /** Adds a tell to the result of this persisted method, and returns its id. */
    String tell(ShardId target, InboxCommand.Enqueue tell) {
        tellBytes += tell.call().arguments().size();
        if (tells.size() >= TELLS_MAX || tellBytes > TELL_BYTES_MAX) {
            throw new IllegalStateException(address() + " sends more than " + TELLS_MAX
                    + " tells or 4 MiB in one call: continue in a tell to itself");
        }
        String id = MessageIds.ofTell(
                target, worker.leader().shard(), Objects.requireNonNull(message).position(), tells.size());
        tells.add(new InboxCommand.Enqueue(id, tell.call(), tell.delay(), tell.notBefore()));
        return id;
    }

    InboxCommand.Done done(Bytes reply) {
        if (unreadable != null) {
            // The entity's code has caught this exception, and may have saved a state that ignores the stored one.
            throw unreadable;
        }
        if (refusedState != null) {
            throw refusedState;
        }
        Inboxes.Message stored = Objects.requireNonNull(message);
        return new InboxCommand.Done(
                stored.id(),
                Replies.Kind.RETURNED,
                stored.call().keepReply() > 0 ? reply : Bytes.EMPTY,
                saved,
                List.copyOf(tells));
    }
}
