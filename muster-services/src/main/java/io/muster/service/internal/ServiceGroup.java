package io.muster.service.internal;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.Host;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.Subscriber;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    private volatile @Nullable GroupUpgrader<C> upgrader;
    private volatile @Nullable Queries queries;

    /** What a group needs from its named queries. */
    public interface Queries {
        /** Returns the command level by a linearizable read. */
        int level(Duration timeout);

        /** Returns the command level of the leader's replica, or empty if the leader does not answer. */
        Optional<Integer> peekLevel();

        /** Releases the large results that clients have abandoned. */
        void forgetOld();
    }

    /** Binds the handler of a group to the node that runs it. */
    public ServiceGroup(MusterNode node, String name, ServiceState<C, R> state) {
        this.node = node;
        this.group = node.group(name);
        this.state = state;
        this.client = node.config().client();
        this.defaults = WriteOptions.of(node.config().calls().writeTimeout());
    }

    /**
     * Starts to raise the group to the level of a command, and returns the action that stops it.
     *
     * @param upgrade a command of that level without an effect of its own
     */
    public Runnable startUpgrade(C upgrade) {
        return startUpgrade(upgrade, null);
    }

    /** Like the other {@code startUpgrade}, and then writes {@code newest} once all members have the newest level. */
    public Runnable startUpgrade(C upgrade, @Nullable C newest) {
        GroupUpgrader<C> made = new GroupUpgrader<>(this, state, upgrade);
        upgrader = made;
        return made.start(newest);
    }

    /**
     * Returns the command level that this replica has reached. A replica that is behind may report too low a level. A
     * client may ask the leader, and reports too low a level if that does not answer.
     */
    public int level() {
        GroupUpgrader<C> known = upgrader;
        return known != null && onClient() ? known.reportedLevel() : state.appliedLevel();
    }

    /** Returns the command level that the group has reached, by a linearizable read. */
    public int currentLevel() {
        GroupUpgrader<C> known = upgrader;
        return known != null && client
                ? known.currentLevel(node.config().calls().readTimeout())
                : read(this::level);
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

    /** Returns the named queries, through which a client asks the leader for the command level. */
    Queries leader() {
        return Objects.requireNonNull(queries, "the service has declared no query");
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

    /** Writes a command and waits for its reply. */
    public R call(C command) {
        return call(command, defaults);
    }

    /** Writes a command and waits for its reply. */
    public R call(C command, WriteOptions options) {
        WorkflowThread.forbid("a service");
        GroupUpgrader<C> known = upgrader;
        if (known != null) {
            known.beforeWrite(options);
            known.checkSupported(command, options);
        }
        return callAtAnyLevel(command, options);
    }

    /** Like {@link #call}, but returns false if a member may not support the command's level. */
    public boolean callIfSupported(C command) {
        try {
            call(command);
            return true;
        } catch (ServiceException e) {
            if (!e.code().equals(ServiceCodes.GROUP_LEVEL_TOO_LOW)) {
                throw e;
            }
            return false;
        }
    }

    /** Returns the lead of this replica's {@link GroupClock}. */
    public long clockLead() {
        return state.clockLead();
    }

    /** Like {@link #call}, without an attempt to raise the level first. */
    R callAtAnyLevel(C command, WriteOptions options) {
        WorkflowThread.forbid("a service");
        return state.reply(group.call(state.encodeToSubmit(command), options));
    }

    /** Writes a command without waiting. Callbacks of the future must not block. */
    public CompletableFuture<R> submit(C command) {
        return submit(command, defaults);
    }

    /** Writes a command without waiting. Callbacks of the future must not block. */
    public CompletableFuture<R> submit(C command, WriteOptions options) {
        WorkflowThread.forbid("a service");
        byte[] bytes = state.encodeToSubmit(command);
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
