package io.muster.service.internal;

import io.muster.AlreadyAppliedException;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.Host;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.NoQuorumException;
import io.muster.Outcome;
import io.muster.Subscriber;
import io.muster.WriteOptions;
import io.muster.internal.NodeInternals;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to one service group through this node. This class is thread-safe.
 *
 * @param <C> the sealed type of the commands
 * @param <R> the sealed type of the replies
 */
public final class ServiceGroup<C, R> {
    private final MusterNode node;
    private final Group group;
    private final ServiceState<C, R> state;
    private final WriteOptions defaults;
    private final boolean client;
    private final Supplier<C> upgrade;
    /** Whether this node has written the entry that raises the group to its floor. */
    private volatile boolean raised;
    /** The latest such entry that {@link #submit} has sent. Guarded by this. */
    private CompletableFuture<?> raising = CompletableFuture.completedFuture(true);

    private volatile @Nullable Queries queries;

    private volatile Function<String, @Nullable Bytes> storedReplies = _ -> null;

    /** What a group needs from its named queries. */
    public interface Queries {
        /** Releases the large results that clients have abandoned. */
        void forgetOld();
    }

    /**
     * Binds the handler of a group to the node that runs it.
     *
     * @param upgrade returns the command of the entry that raises the group to its {@linkplain Levels floor}. The
     *     previous release must apply it, and a repetition must have no effect
     */
    public ServiceGroup(MusterNode node, String name, ServiceState<C, R> state, Supplier<C> upgrade) {
        this.upgrade = upgrade;
        this.node = node;
        this.group = node.group(name);
        this.state = state;
        this.client = node.config().client();
        this.defaults = WriteOptions.of(node.config().calls().writeTimeout());
    }

    /** Returns whether this node has no replica, so that only a named query can read the group. */
    public boolean onClient() {
        return client;
    }

    /** Returns the named queries of this group. The first call creates them with {@code factory}. */
    public synchronized Queries queries(Function<ServiceGroup<?, ?>, Queries> factory) {
        Queries known = queries;
        if (known == null) {
            known = factory.apply(this);
            queries = known;
        }
        return known;
    }

    /** Releases the large results that clients have abandoned. */
    void forgetOldResults() {
        Queries known = queries;
        if (known != null) {
            known.forgetOld();
        }
    }

    /** Returns whether a command is within {@code muster.limits.command-size}. */
    public boolean fits(C command) {
        return room(command) >= 0;
    }

    /** Returns by how many bytes a command could grow within {@code muster.limits.command-size}. */
    public int room(C command) {
        return node.config().limits().commandSize() - state.encode(command).length;
    }

    /** Returns the node. */
    public MusterNode node() {
        return node;
    }

    /** Returns the node's threads and clocks. */
    public Host host() {
        return node.host();
    }

    /** Returns the untyped group. */
    public Group group() {
        return group;
    }

    /** Returns options with {@code muster.write.timeout}. */
    public WriteOptions options() {
        return defaults;
    }

    /** Writes a command as the write of the caller's block, which {@link RequestKey} knows by {@code name}. */
    public R write(String name, C command) {
        return RequestKey.write(name, null, key -> call(command, defaults.withIdempotencyKey(key)));
    }

    /** Writes a command and waits for its reply. */
    public R call(C command) {
        return call(command, defaults);
    }

    /** Writes a command and waits for its reply. */
    public R call(C command, WriteOptions options) {
        WorkflowThread.forbid("a service");
        reachFloor(options);
        try {
            return state.reply(group.call(state.encodeToSubmit(command), options));
        } catch (IdempotencyConflictException conflict) {
            return stored(RequestKey.ignoresArguments() ? options.idempotencyKey() : null)
                    .orElseThrow(() -> conflict);
        }
    }

    /**
     * Returns the reply that the group keeps under an idempotency key. It is empty for null.
     *
     * @throws AlreadyAppliedException if that reply has shrunk to a receipt
     */
    public Optional<R> stored(@Nullable String key) {
        Bytes reply = key == null ? null : storedReplies.apply(key);
        if (reply != null && reply.size() == 0) {
            throw new AlreadyAppliedException(null);
        }
        return Optional.ofNullable(reply).map(bytes -> state.reply(bytes.array()));
    }

    /** Lets {@link #stored} use a named query, which this node also answers. Call it at the start. */
    public void serveStoredReplies() {
        var query = ServiceQuery.declare(
                this, "reply", String.class, Bytes.class, key -> localReply(node, group.name(), key));
        findStoredReplies(key -> query.read(Consistency.LINEARIZABLE, key));
    }

    /** Sets the query of {@link #stored}, for a group whose replica may be elsewhere. */
    public void findStoredReplies(Function<String, @Nullable Bytes> query) {
        storedReplies = query;
    }

    /** Returns the encoded reply under an idempotency key; see {@link NodeInternals#resultOf}. */
    public static @Nullable Bytes localReply(MusterNode node, String group, String key) {
        byte[] reply = NodeInternals.of(node).resultOf(group, key);
        return reply == null ? null : Bytes.of(reply);
    }

    /**
     * Raises the group to its floor, unless this node knows that it has reached it. A node without a replica cannot
     * know, so it writes that entry once.
     */
    void reachFloor(WriteOptions caller) {
        if (!isAtFloor()) {
            try {
                var _ = group.call(state.encodeAtFloor(upgrade.get()), withoutIdentity(caller));
            } catch (MusterException e) {
                throw unsent(e);
            }
            raised = true;
        }
    }

    /**
     * Writes a command at the newest level, if this node leads a group below it that is in use, and all members support
     * that level.
     */
    public void reachNewest(C command) {
        if (state.hasNewer() && state.isAtFloor() && leadingTerm() > 0 && supportsNewest()) {
            var _ = group.call(state.encodeAtNewest(command), defaults.withForward(false));
        }
    }

    /** Returns whether this member knows that all members support the newest level. */
    public boolean supportsNewest() {
        return !state.hasNewer() || NodeInternals.of(node).isUpgraded();
    }

    /** Like {@link #reachFloor}, without waiting. Concurrent callers share one entry. */
    private synchronized CompletableFuture<?> submitFloor(WriteOptions caller) {
        if (raising.isDone()) {
            raising = send(state.encodeAtFloor(upgrade.get()), withoutIdentity(caller))
                    .handle((_, failure) -> {
                        if (failure != null) {
                            throw failure.getCause() instanceof MusterException known
                                    ? unsent(known)
                                    : new CompletionException(failure);
                        }
                        raised = true;
                        return true;
                    });
        }
        return raising;
    }

    private boolean isAtFloor() {
        return raised || state.isAtFloor();
    }

    private static WriteOptions withoutIdentity(WriteOptions caller) {
        return WriteOptions.of(caller.timeout()).withForward(caller.forward());
    }

    /**
     * Returns the failure of a command that was not sent. Its outcome is definite, even if that of the upgrade is not.
     */
    private MusterException unsent(MusterException ofUpgrade) {
        return ofUpgrade.outcome() == Outcome.DEFINITE
                ? ofUpgrade
                : new NoQuorumException(group.name() + " has not confirmed a write", Driver.IDLE, null);
    }

    /** Returns the lead of this replica's {@link GroupClock}. */
    public long clockLead() {
        return state.clockLead();
    }

    /** Writes a command without waiting. Callbacks of the future must not block. */
    public CompletableFuture<R> submit(C command) {
        return submit(command, defaults);
    }

    /**
     * Writes a command without waiting. Callbacks of the future must not block. Commands that are in flight together
     * may be applied in any order.
     */
    public CompletableFuture<R> submit(C command, WriteOptions options) {
        WorkflowThread.forbid("a service");
        byte[] bytes = state.encodeToSubmit(command);
        return isAtFloor() ? send(bytes, options) : submitFloor(options).thenCompose(_ -> send(bytes, options));
    }

    private CompletableFuture<R> send(byte[] bytes, WriteOptions options) {
        return host().system().withCallbacks(() -> group.submit(bytes, options)).thenApply(state::reply);
    }

    /** Runs a linearizable query. */
    public <T extends @Nullable Object> T read(Supplier<T> query) {
        return read(Consistency.LINEARIZABLE, query);
    }

    /** Runs a query on the local replica, which may be behind. */
    public <T extends @Nullable Object> T local(Supplier<T> query) {
        return read(Consistency.LOCAL, query);
    }

    /** Runs a query at a consistency level, within {@code muster.read.timeout}. */
    public <T extends @Nullable Object> T read(Consistency level, Supplier<T> query) {
        WorkflowThread.forbid("a service");
        return group.read(level, node.config().calls().readTimeout(), query);
    }

    /** Returns the term in which this node leads the group, or 0. */
    public long leadingTerm() {
        return node.fencingToken(group.name());
    }

    /** Subscribes to the group's notices, and returns the action that ends the subscription. */
    public Runnable subscribe(Consumer<Object> onNotice, Runnable onReset) {
        return subscribe(group, onNotice, onReset);
    }

    /** Subscribes to the notices of any group, and returns the action that ends the subscription. */
    public static Runnable subscribe(Group group, Consumer<Object> onNotice, Runnable onReset) {
        return subscribe(group, new Subscriber() {
            @Override
            public void notice(long index, Object notice) {
                onNotice.accept(notice);
            }

            @Override
            public void reset(long index) {
                onReset.run();
            }
        });
    }

    /** Subscribes to the group's notices, and returns the action that ends the subscription. */
    public Runnable subscribe(Subscriber subscriber) {
        return subscribe(group, subscriber);
    }

    private static Runnable subscribe(Group group, Subscriber subscriber) {
        AutoCloseable subscription = group.subscribe(subscriber);
        return () -> {
            try {
                subscription.close();
            } catch (Exception e) {
                throw new IllegalStateException("a subscription of " + group.name() + " did not end", e);
            }
        };
    }

    long timerCount() {
        return local(state.tables()::timerCount);
    }

    Optional<Instant> nextTimer() {
        return local(state.tables()::nextTimer);
    }
}
