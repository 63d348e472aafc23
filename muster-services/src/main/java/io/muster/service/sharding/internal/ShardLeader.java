package io.muster.service.sharding.internal;

import io.muster.ApplyContext;
import io.muster.CommandRejectedException;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.internal.stalls.DueWork;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the worker of one {@code ShardPart} can do while this node leads one shard under one fencing token. This class
 * is thread-safe.
 *
 * @param <P> the part's state in one shard
 * @param <C> the sealed type of its commands
 * @param <R> the type of its replies
 */
public final class ShardLeader<P extends PartLogic<C, R>, C, R> {
    /** The number of attempts without an outcome after which work is set aside. */
    public static final int ATTEMPTS_MAX = 6;

    private static final int ALONE_AFTER = 3;
    private static final String WAITS_FOR_TURN =
            "it waits for its turn, because a node runs work alone after three crashes";
    /** An upper bound on the bytes that {@code ShardCommand.Run} adds to a part's command. */
    private static final int RUN_OVERHEAD = 64;

    private final ShardTenure tenure;
    private final ShardPart<P, C, R> part;
    private final AttemptGate gate;
    private final Stalls stalls;

    /** Code on a thread of the leader. An {@link InterruptedException} ends it silently. */
    public interface Task {
        /** Runs the code. */
        void run() throws InterruptedException;
    }

    /** The permission to run work inherited from an earlier leader. Close it when the user's code has returned. */
    public interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    ShardLeader(ShardTenure tenure, ShardPart<P, C, R> part, AttemptGate gate, Stalls stalls) {
        this.stalls = stalls;
        this.tenure = tenure;
        this.part = part;
        this.gate = gate;
    }

    /** Returns the node. */
    public MusterNode node() {
        return tenure.shards().node();
    }

    /** Returns the number of shards in the cluster. */
    public int shardCount() {
        return tenure.shards().layout().all().size();
    }

    /** Returns a new progress tracker for work that this leader runs. */
    public DueWork track(WorkKind kind, String subject) {
        return stalls.track(node().host(), kind, subject);
    }

    /** Returns the wait for the writes of one attempt. It ends with this leader, or if {@code ended} says so. */
    public OverloadWait newWait(WorkKind kind, String subject, BooleanSupplier ended) {
        return stalls.newWait(node().host(), kind, subject, () -> !active() || ended.getAsBoolean());
    }

    /**
     * Registers a function that finds stalled work in the part's state, for as long as this node leads. Its second
     * argument is the log time in milliseconds.
     */
    public void watchStalls(BiFunction<P, Long, List<Stall>> source) {
        onEnd(stalls.watch(() ->
                read(state -> source.apply(state, LogClock.now(node().host()).toEpochMilli()))));
    }

    /** Returns the shard. */
    public ShardId shard() {
        return tenure.id();
    }

    /** Returns the token, which is larger than that of every earlier leader of this shard. */
    public long token() {
        return tenure.token();
    }

    /** Returns whether a version without command level 4 may have led the shard at a log time. */
    public boolean precedesEvictionLevel(long time) {
        return tenure.shards().local(shard(), state -> state.precedesEvictionLevel(time));
    }

    /** Returns whether this node is shutting down. Work that fails now may have failed for that reason alone. */
    public boolean stopping() {
        return tenure.shards().stopping();
    }

    /** Returns whether this node still leads under this token. Ask right before running user code. */
    public boolean active() {
        return tenure.active();
    }

    /** Returns whether new work may begin: the leader is active and is not handing the shard over. */
    public boolean accepting() {
        return !tenure.draining() && tenure.active();
    }

    /** Runs an action, which must not block, when this leader ends. Call it once, when the worker is created. */
    @SuppressWarnings("FutureReturnValueIgnored") // the actions only signal
    public void onEnd(Runnable action) {
        tenure.ended().thenRun(action);
    }

    /**
     * Starts a thread, or returns false if this leader takes no new work. The thread is interrupted when the leader
     * ends; a hand-over first waits {@code muster.shard.handover-timeout} for it.
     */
    public boolean start(String name, Task task) {
        return start(name, task, () -> {});
    }

    /** Like {@link #start}, and runs {@code skipped} instead of the task if the leader ends before it begins. */
    public boolean start(String name, Task task, Runnable skipped) {
        return tenure.start(name, quietly(task, skipped), false);
    }

    /** Like {@link #start}, but for a thread that helps running work to finish, so a hand-over does not refuse it. */
    public boolean startHelper(String name, Task task) {
        return tenure.start(name, quietly(task, () -> {}), true);
    }

    /**
     * Returns the tracker of running user code. A hand-over that only balances the load does not interrupt that code.
     */
    public RunningCode code() {
        return tenure.code();
    }

    /** Stops waiting for a thread of this leader that ignores its interrupt, so that it delays no hand-over. */
    public void abandon(Thread thread) {
        tenure.abandon(thread);
    }

    private Runnable quietly(Task task, Runnable skipped) {
        return () -> {
            try {
                if (tenure.active()) {
                    task.run();
                } else {
                    skipped.run();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (MusterException e) {
                Driver.LOG.log(
                        tenure.active() ? Level.WARNING : Level.DEBUG, "work of " + shard().name() + " failed", e);
            }
        };
    }

    /**
     * Writes a command under the token, exactly once, and waits for its reply.
     *
     * @throws InterruptedException if this leader has ended; the command may have been applied, but not after the
     *     next leader began
     * @throws CommandRejectedException if the command exceeds {@code muster.limits.command-size}
     */
    public R write(C command) throws InterruptedException {
        return part.reply(tenure.write(new ShardCommand.Run(part.name(), token(), part.encode(command))));
    }

    /** Throws {@link CommandRejectedException} if a command exceeds {@code muster.limits.command-size}. */
    public void requireFits(C command) {
        int size = part.encode(command).size() + RUN_OVERHEAD;
        int limit = node().config().limits().commandSize();
        if (size > limit) {
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.TOO_LARGE,
                    "the outcome needs " + size + " bytes, and muster.limits.command-size is " + limit
                            + ": return and save less, or raise that limit",
                    null);
        }
    }

    /** Returns the {@linkplain ApplyContext#recovery number of the shard's latest recovery}. */
    public long recovery() {
        return ApplyContext.recoveryOf(tenure.term());
    }

    /** Returns whether the cluster is a restored copy that must run no work, and must leave the database alone. */
    public boolean isPaused() {
        return NodeInternals.of(node()).pause().isPaused();
    }

    /** Returns whether an entry with this log time may be from before the shard's latest recovery. */
    public boolean mayPrecedeRecovery(long millis) {
        return tenure.shards().local(shard(), state -> state.mayPrecedeRecovery(millis));
    }

    /** Returns the shard's latest recovery, for comparing the database with it. */
    public SqlSteps.Rewind rewind() {
        long since = recovery() == 0 ? 0 : tenure.shards().local(shard(), ShardState::rewoundTo);
        return new SqlSteps.Rewind(shard().name(), token(), recovery(), since);
    }

    /** Runs a query on the state, which includes every write of this leader that has returned. */
    public <T extends @Nullable Object> T read(Function<P, T> query) {
        return tenure.shards().local(shard(), state -> query.apply(state.logic(part)));
    }

    /** Confirms with a quorum that no later leader has begun. */
    public boolean confirm() {
        return tenure.shards().read(shard(), Consistency.LINEARIZABLE, ShardState::token) == token() && active();
    }

    /**
     * Records an attempt at work inherited from an earlier leader, before its code runs. After three attempts during
     * which the JVM ended, the work waits until it can run alone. After six, the result is empty, and the part must set
     * the work aside.
     *
     * <p>Apply must call {@link PartContext#settled} with the same name when the work has an outcome, is set aside or
     * is removed.
     *
     * @param progress reports a long wait as stuck work, with {@code example}
     */
    public Optional<Permit> admit(String work, DueWork progress, String example) throws InterruptedException {
        String stored = part.name() + "/" + work;
        int before = tenure.shards().local(shard(), state -> state.attemptsBefore(stored, token()));
        if (before >= ATTEMPTS_MAX) {
            return Optional.empty();
        }
        Runnable endWait = progress.replaceCurrent(WAITS_FOR_TURN, example);
        Runnable leave;
        try {
            leave = gate.enter(before >= ALONE_AFTER);
        } finally {
            endWait.run();
        }
        boolean admitted = false;
        try {
            tenure.write(new ShardCommand.Attempt(token(), stored));
            admitted = true;
            return Optional.of(leave::run);
        } finally {
            if (!admitted) {
                leave.run();
            }
        }
    }
}
