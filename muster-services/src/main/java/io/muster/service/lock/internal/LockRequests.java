package io.muster.service.lock.internal;

import io.muster.CallInterruptedException;
import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
import io.muster.config.CountLimits.Limit;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Acquires locks and semaphore permits, and retries after a lost message, a new leader or a lapsed lease. */
final class LockRequests {
    static final Limit NAMES = new Limit("locks", 100_000, true, "release locks sooner, or let one guard more");
    static final Limit WAITERS = new Limit("requests for a lock", 10_000, true, "wait less long, or use a queue");
    static final Limit READERS = new Limit("readers of a lock", 10_000, true, "release read locks sooner");
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final LockQueries queries;
    private final LeaseKeeper keeper;
    private final Host host;
    private volatile boolean stopping;

    /**
     * A request for a lock. It waits in the queue until {@code waitUntil}. The cluster's first answer may take until
     * {@code answerBy}, even if the caller does not wait in the queue.
     */
    private record Request(
            String name,
            int permits,
            boolean shared,
            boolean queue,
            long waitUntil,
            long answerBy,
            boolean election,
            CompletableFuture<?> abandoned) {}

    LockRequests(ServiceGroup<CoordinationCommand, CoordinationReply> group, LockQueries queries, LeaseKeeper keeper) {
        this.group = group;
        this.queries = queries;
        this.keeper = keeper;
        this.host = group.host();
    }

    /** Takes part in an election. Returns the hold, or empty if others held the lock for the whole wait. */
    Optional<Hold> acquire(String name, int permits, Duration wait) throws InterruptedException {
        return acquire(name, permits, false, wait, true, new CompletableFuture<>());
    }

    /** Returns the hold, or empty once the wait has passed or {@code abandoned} has completed. */
    Optional<Hold> acquire(String name, int permits, boolean shared, Duration wait, CompletableFuture<?> abandoned)
            throws InterruptedException {
        return acquire(name, permits, shared, wait, false, abandoned);
    }

    private Optional<Hold> acquire(
            String name, int permits, boolean shared, Duration wait, boolean election, CompletableFuture<?> abandoned)
            throws InterruptedException {
        Request request = new Request(
                name,
                permits,
                shared,
                wait.isPositive(),
                Waits.deadline(host, wait),
                Waits.deadline(host, Waits.max(wait, group.options().timeout())),
                election,
                abandoned);
        while (true) {
            host.sleep(Duration.ZERO);
            checkRunning();
            try {
                checkBounds(request);
                return attempt(request);
            } catch (CallInterruptedException e) {
                Thread.interrupted();
                throw new InterruptedException(e.getMessage());
            } catch (MusterException e) {
                // A write has a shorter timeout than a long wait, so its refusal need not end that wait.
                boolean waits = e.commandId().isPresent()
                        && group.node().config().limits().waits();
                boolean hopeless = !e.retryable() || (e instanceof OverloadedException && !waits) || stopping;
                if (hopeless || Waits.left(host, request.answerBy()).compareTo(RETRY_AFTER) <= 0) {
                    throw e;
                }
                host.sleep(RETRY_AFTER);
            }
        }
    }

    private void checkRunning() {
        if (stopping) {
            throw new NotReadyException(ClusterStatus.Phase.STOPPING, "the node is stopping and takes no locks", null);
        }
    }

    private void checkBounds(Request request) {
        String full =
                queries.load(request.name()).map(load -> full(request, load)).orElse(null);
        if (full != null) {
            throw new OverloadedException(full, Driver.IDLE, null);
        }
    }

    private static @Nullable String full(Request request, LockQueries.Load load) {
        String name = Namespace.plain(request.name());
        if (request.shared() && load.holders() >= READERS.max()) {
            return "the table of " + READERS.max() + " readers of the lock '" + name + "'";
        }
        if (load.waiters() >= WAITERS.max()) {
            return "the queue of " + WAITERS.max() + " requests for the lock '" + name + "'";
        }
        // Elections have limits of their own, so that locks never keep a singleton, schedule or consumer from running.
        boolean adds = load.waiters() < 0 && !request.election();
        return adds && load.names() >= NAMES.max() ? "the table of " + NAMES.max() + " locks" : null;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // LeaseKeeper repeats a failed withdrawal
    private Optional<Hold> attempt(Request request) throws InterruptedException {
        CompletableFuture<NodeLease> opening = keeper.lease();
        if (!Waits.done(host, opening, Waits.left(host, request.answerBy()).plus(RETRY_AFTER))) {
            throw withoutLease(request);
        }
        NodeLease lease = Waits.result(opening);
        Hold hold = lease.claim(number -> new Hold(group, lease, number, request.name()));
        if (hold == null) {
            throw withoutLease(request);
        }
        boolean kept = false;
        try {
            checkRunning();
            kept = send(request, lease, hold) && await(request, hold);
            return kept ? Optional.of(hold) : Optional.empty();
        } finally {
            if (!kept) {
                hold.withdraw();
            }
        }
    }

    /** Sends the request, and returns whether the claim was granted or queued. */
    private boolean send(Request request, NodeLease lease, Hold hold) {
        long sent = host.nanoTime();
        Duration left = Waits.max(Waits.left(host, request.answerBy()), RETRY_AFTER);
        WriteOptions options = WriteOptions.of(Waits.min(left, group.options().timeout()));
        var acquire =
                new LockCommand.Acquire(lease.id(), hold.request(), request.name(), request.permits(), request.queue());
        CoordinationReply reply = group.call(
                request.shared()
                        ? new LockCommand.AcquireShared(lease.id(), hold.request(), request.name(), request.queue())
                        : acquire,
                options);
        if (reply instanceof CoordinationReply.Conflict other && other.permits() > 1 && request.permits() > 1) {
            reply = group.call(new LockCommand.AcquireMixed(acquire), options);
        }
        if (reply instanceof CoordinationReply.Stale) {
            keeper.lose(lease);
            throw withoutLease(request);
        }
        lease.renewed(sent);
        if (reply instanceof CoordinationReply.Claimed claimed) {
            if (claimed.token() != 0) {
                hold.granted().complete(claimed.token());
            } else {
                keeper.expectGrant();
            }
            return true;
        }
        hold.discard();
        if (reply instanceof CoordinationReply.Conflict conflict) {
            throw new ServiceException(
                    ServiceCodes.OTHER_PERMITS,
                    ServiceException.Reason.CONFLICT,
                    "'" + Namespace.plain(request.name()) + "' is in use with " + conflict.permits() + " permits, not "
                            + request.permits() + ": use the same number everywhere, or another name");
        }
        return false;
    }

    /** Returns whether the claim was granted in time. */
    private boolean await(Request request, Hold hold) throws InterruptedException {
        CompletableFuture<?> decided = CompletableFuture.anyOf(hold.granted(), request.abandoned());
        while (!request.election()
                && Waits.left(host, request.waitUntil()).compareTo(BlockedCallers.EVERY) > 0
                && !Waits.done(host, decided, BlockedCallers.EVERY)) {
            queries.reportWait(request.name());
        }
        if (!Waits.done(host, decided, Waits.left(host, request.waitUntil()))
                || !hold.granted().isDone()) {
            return false;
        }
        if (hold.token() == 0 || !hold.valid()) {
            checkRunning();
            throw withoutLease(request);
        }
        return true;
    }

    private ServiceException withoutLease(Request request) {
        return new ServiceException(
                ServiceCodes.NO_LEASE,
                ServiceException.Reason.UNAVAILABLE,
                "'" + Namespace.plain(request.name()) + "' was not acquired, because node '"
                        + group.node().id() + "' could not open or renew its lease: try again when it has a quorum");
    }

    /** Refuses new requests, and ends those that wait. */
    @SuppressWarnings("FutureReturnValueIgnored") // the claims expire if the withdrawals fail
    void stop() {
        stopping = true;
        for (Hold hold : keeper.holds()) {
            if (hold.granted().complete(0L)) {
                hold.withdraw();
            }
        }
    }
}
