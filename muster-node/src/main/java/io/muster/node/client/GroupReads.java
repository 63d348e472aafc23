package io.muster.node.client;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.ReadTimeoutException;
import io.muster.duty.Mailbox;
import io.muster.internal.Interruptions;
import io.muster.node.call.CallFuture;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.CallSlots;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LockedSection;
import io.muster.node.call.LoopRequest;
import io.muster.node.call.ReadCall;
import io.muster.node.loop.GroupContext;
import io.muster.node.loop.ReadLeases;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.NoLocalStateException;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.telemetry.StepObserver;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.SystemThreads;
import io.muster.read.ReadOptions;
import io.muster.read.SessionTokenException;
import io.muster.read.StaleReadException;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads of one group on their callers' threads.
 *
 * <p>Each consistency level is a condition on the local state. The event loop is asked only when published values
 * cannot decide it, so most reads below LINEARIZABLE involve no other thread. A waiting read holds no lock.
 */
public final class GroupReads {
    /** How long a caller waits beyond its deadline, in case the event loop is stuck and does not fail the read. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** The value passed in place of a client session's last seen log index when a read does not belong to a session. */
    static final long NO_SESSION = -1;

    private final int group;
    private final GroupStateMachine state;
    private final GroupLifetime lifetime;
    private final ReadLeases readLeases;
    private final CallSlots admission;
    private final Mailbox<LoopRequest> requests;
    private final NodeMetrics metrics;
    private final NodeEnvironment environment;
    private final Supplier<@Nullable MusterException> refusal;
    private final @Nullable StepObserver observer;
    private @Nullable ReadRouter router;
    private final AtomicLong leaseRenewed = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong confirmationRenewed = new AtomicLong(Long.MIN_VALUE);

    /**
     * Creates the object that runs one group's read queries at the consistency level that each caller requests.
     *
     * @param refusal supplies the exception with which a read must fail now, or null if the state machine can be read
     */
    public GroupReads(
            GroupContext groupContext,
            ReadLeases readLeases,
            CallLimiter admission,
            Mailbox<LoopRequest> requests,
            Supplier<@Nullable MusterException> refusal) {
        this.group = groupContext.id();
        this.state = groupContext.state();
        this.lifetime = groupContext.lifetime();
        this.metrics = groupContext.node().metrics();
        this.environment = groupContext.environment();
        this.observer = groupContext.environment().observer();
        this.readLeases = readLeases;
        this.admission = admission.withReserve();
        this.requests = requests;
        this.refusal = refusal;
    }

    /** The state of one read in progress. */
    private final class Reading<T extends @Nullable Object> {
        private final ReadOptions options;
        private final Consistency level;
        private final long deadline;
        private final long maxNanos;
        private final long seen;
        private final Supplier<T> query;
        // Whether the event loop has confirmed that the local state is recent enough for this read. The flag is already
        // set when the confirmation is requested, but is read only after the request has succeeded.
        private boolean confirmed;
        // Whether the lease expired during the read, so that the quorum must confirm it.
        private boolean outlived;
        // Whether the permission to read can expire, because it comes from a leader lease or a maximum staleness. If
        // so, the expiry time is checked again after the query has run.
        private boolean ends;
        private long until;

        Reading(ReadOptions options, long seen, Supplier<T> query, long began) {
            this.level = options.level();
            this.deadline = began + options.timeout().toNanos();
            this.maxNanos = options.maxStaleness().map(Duration::toNanos).orElse(0L);
            this.options = options;
            this.seen = seen;
            this.query = query;
            if (level == Consistency.SESSION && seen == NO_SESSION) {
                throw new IllegalArgumentException("SESSION without a session: read through group.in(session)");
            }
        }

        /**
         * Returns whether the local state is known to be recent enough for this read's consistency level, so that the
         * query may run now.
         */
        boolean mayRead() {
            ends = false;
            if (confirmed && (level == Consistency.LINEARIZABLE || level == Consistency.LEASE)) {
                return true;
            }
            MusterException closed = refusal.get();
            if (closed != null && level == Consistency.LOCAL) {
                throw closed;
            }
            return closed == null
                    && switch (level) {
                        case LINEARIZABLE -> false;
                        case LEASE -> leased();
                        case SESSION -> readLeases.known() && caughtUp();
                        case BOUNDED -> isFreshEnough();
                        case LOCAL -> true;
                    };
        }

        private boolean leased() {
            ReadLeases.Lease lease = lease();
            if (lease == null || state.applied() < lease.index()) {
                return false;
            }
            if (lease.renewAt() - environment.nanoTime() <= 0) {
                renew(ReadCall.Need.LEADER, leaseRenewed, lease.until());
            }
            ends = true;
            return true;
        }

        /** Returns this node's leader lease, or null if it has none or the lease has expired. */
        private ReadLeases.@Nullable Lease lease() {
            ReadLeases.Lease lease = outlived ? null : readLeases.lease();
            return lease != null && lease.until() - environment.nanoTime() > 0 ? lease : null;
        }

        private boolean caughtUp() {
            boolean there = state.applied() >= seen;
            if (!there && confirmed) {
                // This node has applied everything that was committed when the read began, so the token is invalid.
                throw new SessionTokenException("position " + seen + " lies ahead of all that is committed");
            }
            return there;
        }

        private boolean isFreshEnough() {
            if (!readLeases.known()) {
                return false;
            }
            long caughtUpAt = readLeases.caughtUpAt();
            long left = caughtUpAt + maxNanos - environment.nanoTime();
            if (left > 0 && left < maxNanos / 2) {
                renew(ReadCall.Need.QUORUM, confirmationRenewed, caughtUpAt);
            }
            ends = true;
            until = caughtUpAt + maxNanos;
            return left > 0;
        }

        /**
         * Submits this read to the event loop, which completes {@code mayRun} when the local state is recent enough for
         * the read's consistency level. {@code waits} tells whether to block if the node has too many calls in flight.
         */
        CallFuture<Boolean> ask(CallFuture<Boolean> mayRun, boolean waits) {
            if (level == Consistency.BOUNDED && confirmed && deadline - environment.nanoTime() <= 0) {
                throw new ReadTimeoutException("no confirmation from the quorum was recent enough");
            }
            ReadLeases.Lease lease = level == Consistency.LEASE ? lease() : null;
            if (lease != null) {
                return GroupReads.this.ask(ReadCall.Need.INDEX, lease.index(), deadline, mayRun, waits);
            }
            ReadCall.Need need = switch (level) {
                case LEASE -> ReadCall.Need.LEADER;
                case SESSION -> readLeases.known() ? ReadCall.Need.SEEN : ReadCall.Need.QUORUM;
                case LINEARIZABLE, BOUNDED, LOCAL -> ReadCall.Need.QUORUM;
            };
            confirmed = true;
            return GroupReads.this.ask(need, seen, deadline, mayRun, waits);
        }

        T answer() {
            MusterException deferred = state.refusalInDispute(null);
            if (deferred != null && !(level == Consistency.LOCAL && query instanceof ReplicaQuery)) {
                throw deferred;
            }
            return state.read(query, deadline - environment.nanoTime(), level == Consistency.LOCAL);
        }

        /**
         * Returns whether the result of the query that has just run may be given to the caller. The thread may have
         * been paused during the query. If the leader lease has expired or the maximum staleness was exceeded
         * meanwhile, the read must be repeated.
         */
        boolean isStillValid() {
            if (ends) {
                outlived = level == Consistency.LEASE && lease() == null;
                boolean old = level == Consistency.BOUNDED && until - environment.nanoTime() <= 0;
                if (outlived || old) {
                    return false;
                }
            }
            if (observer != null && !(confirmed && !ends)) {
                observer.known(group, level);
            }
            metrics.read(level, level == Consistency.LEASE && confirmed);
            return true;
        }

        /**
         * Counts a failed read in the metrics, and returns the exception to give to the reader. For a session read or a
         * bounded-staleness read, a timeout or a missing quorum becomes a {@code StaleReadException}. Any other failure
         * is returned unchanged.
         */
        MusterException toCallerFailure(MusterException failure) {
            metrics.readFailed();
            boolean late = failure instanceof ReadTimeoutException || failure instanceof NoQuorumException;
            if (!late || (level != Consistency.SESSION && level != Consistency.BOUNDED)) {
                return failure;
            }
            Duration age =
                    readLeases.known() ? Duration.ofNanos(environment.nanoTime() - readLeases.caughtUpAt()) : null;
            return new StaleReadException(level + ": " + failure.getMessage(), age, Math.max(0, seen));
        }
    }

    /**
     * Asks the event loop to renew the leader lease, or to confirm the commit index with a quorum again, in the
     * background. Renewing before the expiry keeps later reads from blocking.
     *
     * <p>Many readers may call this at once, but only the first sends a request. {@code proof} is the timestamp of the
     * lease or confirmation that is about to expire. {@code renewed} holds the last such timestamp for which a request
     * was sent.
     */
    private void renew(ReadCall.Need need, AtomicLong renewed, long proof) {
        long last = renewed.get();
        if (last != proof && renewed.compareAndSet(last, proof)) {
            long deadline = environment.nanoTime() + GRACE.toNanos();
            requests.offer(new ReadCall(group, need, 0, new CallFuture<>(environment), deadline));
        }
    }

    /**
     * Blocks until the local state meets the requested consistency level, then runs the query on the calling thread and
     * returns its result.
     *
     * @param seen the highest log index that the client's session has seen, or {@link #NO_SESSION}
     */
    <T extends @Nullable Object> T read(ReadOptions options, long seen, Supplier<T> query) {
        ReadRouter remote = router;
        if (remote == null) {
            return readLocally(options, seen, query);
        }
        if (!remote.isRemote()) {
            try {
                return readLocally(options, seen, query);
            } catch (NoLocalStateException e) {
                // A release switch has begun or ended meanwhile, so pass the read to the router.
            }
        }
        long began = environment.nanoTime();
        return SessionGroup.route(remote, options, seen, query, () -> readLocally(options, seen, query, began));
    }

    /** Sets where reads go while this node does not serve the state. Must be called before the first read. */
    public void routeWith(ReadRouter remote) {
        router = remote;
    }

    /**
     * Runs a read on this node's state.
     *
     * @throws NoLocalStateException if this node does not serve the state now
     */
    public <T extends @Nullable Object> T readLocally(ReadOptions options, long seen, Supplier<T> query) {
        return readLocally(options, seen, query, environment.nanoTime());
    }

    private <T extends @Nullable Object> T readLocally(ReadOptions options, long seen, Supplier<T> query, long began) {
        // Rejected even if this read would not block now, because a command must fail in the same way on every replica.
        if (options.level() != Consistency.LOCAL) {
            LockedSection.forbid("a read above LOCAL");
        }
        Reading<T> reading = new Reading<>(options, seen, query, began);
        while (true) {
            try {
                while (!reading.mayRead()) {
                    await(reading.ask(new CallFuture<>(environment), true), reading.deadline);
                }
                T answer = reading.answer();
                if (reading.isStillValid()) {
                    return answer;
                }
            } catch (MusterException e) {
                throw reading.toCallerFailure(e);
            }
        }
    }

    /**
     * Blocks until this node has applied every entry that was committed before this call. Unlike a read, this also
     * works on a witness, a member that keeps no application state.
     */
    void catchUp(Duration timeout) {
        LockedSection.forbid("an administration call");
        long deadline = environment.nanoTime() + timeout.toNanos();
        await(ask(ReadCall.Need.QUORUM, NO_SESSION, deadline, new CallFuture<>(environment), true), deadline);
    }

    /** Returns the commit index that a quorum confirms. It does not wait for this node's state. */
    public long commitIndex(Duration timeout) {
        LockedSection.forbid("an administration call");
        long deadline = environment.nanoTime() + timeout.toNanos();
        ReadCall call = new ReadCall(group, ReadCall.Need.COMMIT_INDEX, 0, new CallFuture<>(environment), deadline);
        await(ask(call, true), deadline);
        return call.commitIndex;
    }

    private void await(CallFuture<Boolean> mayRun, long deadline) {
        try {
            mayRun.get(deadline - environment.nanoTime() + GRACE.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw GroupHandle.thrown(e);
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a read");
        } catch (TimeoutException e) {
            throw new ReadTimeoutException("the loop of this node did not answer");
        } finally {
            admission.leave(0);
        }
    }

    /**
     * Asks the event loop for permission to run a read, and returns {@code mayRun}, which completes when the local
     * state is recent enough. The read counts against the limit on concurrent calls, so the caller must call {@link
     * CallLimiter#leave} once the future has completed or failed.
     */
    private CallFuture<Boolean> ask(
            ReadCall.Need need, long index, long deadline, CallFuture<Boolean> mayRun, boolean waits) {
        return ask(new ReadCall(group, need, index, mayRun, deadline), waits);
    }

    private CallFuture<Boolean> ask(ReadCall call, boolean waits) {
        MusterException shut = waits ? admission.enter(0, null, call.deadline) : admission.enter(0, null);
        if (shut != null) {
            throw shut;
        }
        if (requests.offerWithoutWaking(call)) {
            if (call.need != ReadCall.Need.QUORUM || !readLeases.isRoundOpen()) {
                requests.wakeIfWaiting();
            }
            MusterException gone = lifetime.gone(null);
            if (gone != null) {
                // The event loop may already have removed the group.
                call.mayRun.settleFailure(gone);
            }
            return call.mayRun;
        }
        admission.leave(0);
        MusterException why = admission.enter(0, null);
        if (why != null) {
            throw why;
        }
        admission.leave(0);
        throw RefusalKind.LOAD.overload("muster.limits.queue", Duration.ofMillis(100), null);
    }

    /**
     * Runs a query on another thread once the local state meets the requested consistency level, and returns a future
     * of the result.
     */
    <T extends @Nullable Object> CompletableFuture<T> readAsync(ReadOptions options, long seen, Supplier<T> query) {
        Reading<T> reading = new Reading<>(options, seen, query, environment.nanoTime());
        return LockedSection.start(environment, () -> {
            CompletableFuture<T> result = new CompletableFuture<>();
            ReadRouter remote = router;
            // Reads that wait for the end of a turn must leave space for other calls.
            if (remote != null
                    && (remote.isAlwaysRemote()
                            || state.defersTo() != 0
                            || (admission.isHalfFull() && remote.isRemote()))) {
                remote.async(() -> read(options, seen, query), result);
            } else {
                start(reading, result);
            }
            return result;
        });
    }

    private <T extends @Nullable Object> void start(Reading<T> reading, CompletableFuture<T> result) {
        try {
            if (reading.mayRead()) {
                SystemThreads.answer(
                        environment, SystemThreads.callerIsSystem(environment), () -> finish(reading, result, true));
                return;
            }
            // The stage is added before the loop knows the call, so that the query never runs on this thread.
            CallFuture<Boolean> mayRun = new CallFuture<>(environment);
            CompletableFuture<Boolean> unused = mayRun.whenComplete((_, failure) -> {
                admission.leave(0);
                if (failure == null) {
                    finish(reading, result, false);
                } else {
                    fail(reading, result, failure);
                }
            });
            unused = reading.ask(mayRun, false);
        } catch (MusterException e) {
            fail(reading, result, e);
        }
    }

    private <T extends @Nullable Object> void finish(Reading<T> reading, CompletableFuture<T> result, boolean proven) {
        try {
            if (proven || reading.mayRead()) {
                T answer = reading.answer();
                if (reading.isStillValid()) {
                    result.complete(answer);
                    return;
                }
            }
            start(reading, result);
        } catch (Throwable e) {
            ReadRouter remote = router;
            if (remote != null && e instanceof NoLocalStateException) {
                remote.async(() -> read(reading.options, reading.seen, reading.query), result);
            } else {
                fail(reading, result, e);
            }
        }
    }

    private static void fail(Reading<?> reading, CompletableFuture<?> result, Throwable failure) {
        result.completeExceptionally(failure instanceof MusterException ours ? reading.toCallerFailure(ours) : failure);
    }

    /** Returns the cause of a {@link CompletionException}, or the throwable itself if it is not such a wrapper. */
    private static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /**
     * Returns a future that completes with the applied index once this node has applied the log up to {@code index}. On
     * timeout it fails with {@link StaleReadException}.
     */
    CompletableFuture<Long> whenApplied(long index, Duration timeout) {
        long deadline = environment.nanoTime() + timeout.toNanos();
        CallFuture<Boolean> applied;
        try {
            applied = ask(ReadCall.Need.INDEX, index, deadline, new CallFuture<>(environment), false);
        } catch (MusterException e) {
            return CompletableFuture.failedFuture(e);
        }
        return applied.whenComplete((_, _) -> admission.leave(0)).handle((_, failure) -> {
            if (failure == null) {
                return state.applied();
            }
            Throwable cause = causeOf(failure);
            throw new CompletionException(
                    cause instanceof ReadTimeoutException late
                            ? new StaleReadException(String.valueOf(late.getMessage()), null, index)
                            : cause);
        });
    }
}
