package io.muster.service.lock.internal;

import io.muster.codes.ServiceCodes;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.sql.CurrentTransaction;
import io.muster.service.internal.sql.ParkingCause;
import io.muster.service.lock.Held;
import io.muster.service.lock.Holder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each hold until it is closed, and the transactions in which it was taken or closed have completed. The next
 * holder would otherwise read rows whose changes are not yet committed. A closed hold never blocks such a transaction,
 * which could not commit while it waits, and is refused to its thread while it is suspended. A semaphore with several
 * permits guards no rows, so no transaction keeps its holds.
 *
 * <p>Thread-safe: this object's monitor guards the nested classes. It is never held during a call of the cluster, or a
 * call of the transaction manager that can wait.
 */
final class TransactionHolds {
    private static final int HOLDERS_SHOWN = 5;

    private final ServiceGroup<?, ?> group;
    private final LockRequests requests;
    private final CurrentTransaction transaction;
    private final Map<Object, Scope> scopes = new ConcurrentHashMap<>();
    private final Map<String, Collection<Grant>> byName = new ConcurrentHashMap<>();

    private final boolean releasesAtClose;

    /** The grants that one transaction keeps. */
    private static final class Scope {
        final List<Grant> grants = new ArrayList<>();
        /** The thread on which the transaction has last used a lock. */
        volatile Thread thread = Thread.currentThread();

        volatile BooleanSupplier ending = () -> false;
        boolean completed;

        void keep(Grant grant) {
            if (!completed && grant.transactions.add(this)) {
                grants.add(grant);
            }
        }

        boolean isOfCaller() {
            return thread.equals(Thread.currentThread());
        }
    }

    /** A hold, with the handles and the transactions that keep it. */
    private static final class Grant {
        final Hold hold;
        final int permits;
        final boolean shared;
        final List<Handle> open = new ArrayList<>(1);
        final Set<Scope> transactions = new HashSet<>();
        /** Completes, and is replaced, when the last handle is closed and a transaction keeps the hold. */
        CompletableFuture<Void> nextClose = new CompletableFuture<>();

        boolean wasClosed;

        Grant(Hold hold, int permits, boolean shared) {
            this.hold = hold;
            this.permits = permits;
            this.shared = shared;
        }

        /** Returns whether a further request of its transaction can use this grant. */
        boolean serves(int wantedPermits, boolean reader) {
            boolean free = reader ? open.stream().allMatch(handle -> handle.reader) : !shared && open.isEmpty();
            return wasClosed && free && permits == wantedPermits && hold.valid();
        }

        boolean isUnused() {
            return open.isEmpty() && transactions.isEmpty();
        }

        boolean isKeptForCaller(@Nullable Scope scope) {
            return transactions.stream().anyMatch(each -> each.equals(scope) || each.isOfCaller());
        }
    }

    TransactionHolds(ServiceGroup<?, ?> group, LockRequests requests, CurrentTransaction transaction) {
        this.group = group;
        this.requests = requests;
        this.transaction = transaction;
        this.releasesAtClose = group.node().config().get(ServiceKeys.LOCKS_RELEASE_AT_CLOSE);
    }

    /** Returns a hold that the caller's transaction or thread has closed, or else requests one. */
    Optional<Held> acquire(String name, int permits, boolean shared, Duration wait) throws InterruptedException {
        // Registers before the caller's work, because a transaction that is marked for rollback may take no listener.
        Scope scope = scope(permits);
        long deadline = Waits.deadline(group.host(), wait);
        for (Duration left = wait; ; left = Waits.left(group.host(), deadline)) {
            List<Hold> inTheWay = new ArrayList<>();
            List<CompletableFuture<?>> closes = new ArrayList<>();
            synchronized (this) {
                for (Grant grant : byName.getOrDefault(name, List.of())) {
                    if (!grant.isKeptForCaller(scope)) {
                        continue;
                    }
                    if (grant.serves(permits, shared)) {
                        refuseOutside(grant, scope);
                        return Optional.of(open(grant, shared, scope));
                    }
                    // A writer would wait for its own closed read hold, which guards no changes.
                    if (grant.shared && grant.open.isEmpty() && !shared && permits == 1) {
                        inTheWay.add(grant.hold);
                    }
                    closes.add(grant.nextClose);
                }
            }
            inTheWay.forEach(Hold::close);
            // Another thread may close one of the caller's holds during the wait.
            CompletableFuture<?> closed = CompletableFuture.anyOf(closes.toArray(CompletableFuture<?>[]::new));
            Optional<Hold> granted = requests.acquire(name, permits, shared, left, closed);
            if (granted.isPresent() || !closed.isDone()) {
                return granted.map(hold -> open(register(hold, permits, shared), shared, scope));
            }
        }
    }

    /**
     * Throws if the caller would not see the rows that the lock guards, and could not wait for them either. An observer
     * of the transaction's end may run before this class learns of it.
     */
    private static void refuseOutside(Grant grant, @Nullable Scope scope) {
        if (!grant.shared
                && !grant.transactions.contains(scope)
                && grant.transactions.stream().anyMatch(keeper -> !keeper.ending.getAsBoolean())) {
            throw ParkingCause.refusal(
                    ServiceCodes.HOLD_PASSED_ON,
                    "the lock '" + Namespace.plain(grant.hold.name())
                            + "' is kept by a transaction that this thread has suspended, as REQUIRES_NEW does. The"
                            + " caller would not see that transaction's changes. Use one transaction, or another lock"
                            + " name");
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback only updates the table
    private Grant register(Hold hold, int permits, boolean shared) {
        Grant grant = new Grant(hold, permits, shared);
        byName.compute(hold.name(), (_, known) -> {
            Collection<Grant> grants = known == null ? new ConcurrentLinkedQueue<>() : known;
            grants.add(grant);
            return grants;
        });
        hold.ended()
                .thenRun(() -> byName.computeIfPresent(hold.name(), (_, grants) -> {
                    grants.remove(grant);
                    return grants.isEmpty() ? null : grants;
                }));
        return grant;
    }

    /**
     * Describes who holds a stored name, for a caller whose wait has timed out.
     *
     * @param recorded the holders that the cluster has recorded
     */
    synchronized String describeHolders(String name, int permits, List<Holder> recorded) {
        String self = group.node().id();
        List<String> holders = new ArrayList<>();
        Set<String> remedies = new LinkedHashSet<>();
        String setting = "set " + ServiceKeys.LOCKS_RELEASE_AT_CLOSE.name() + "=true if no lock guards database rows";
        for (Grant grant : byName.getOrDefault(name, List.of())) {
            String where = " on node '" + self + "' with token " + grant.hold.token();
            if (grant.open.stream().anyMatch(handle -> handle.taker.equals(Thread.currentThread()))) {
                holders.addFirst("the calling thread itself" + where);
                remedies.add(". Locks are not reentrant: close the first hold, or pass it to the inner code");
            } else if (!grant.open.isEmpty()) {
                holders.add("thread '" + grant.open.getFirst().taker.getName() + "'" + where);
            } else if (!grant.isUnused()) {
                holders.addFirst("a finished block in an open transaction" + where);
                remedies.add(". Commit sooner and take locks in one order, or " + setting);
            }
        }
        for (Holder holder : recorded) {
            if (!holder.node().equals(self)) {
                holders.add("node '" + holder.node() + "' with token " + holder.token() + " since " + holder.since());
            }
        }
        if (holders.isEmpty()) {
            return "Its holder has just released it, or is not known to this node";
        }
        // Only the holding node knows whether the hold is closed.
        if (remedies.isEmpty() && isKeptByTransactions(permits) && !byName.containsKey(name)) {
            remedies.add(". If that is a finished block in an open transaction, commit sooner, or " + setting);
        }
        int shown = Math.min(holders.size(), HOLDERS_SHOWN);
        return "It is held by " + String.join(", ", holders.subList(0, shown))
                + (shown < holders.size() ? " and " + (holders.size() - shown) + " more" : "")
                + String.join("", remedies);
    }

    /** Returns the application's handle of an election's hold. */
    Held elected(Hold hold) {
        return open(register(hold, 1, false), false, null);
    }

    private synchronized Held open(Grant grant, boolean reader, @Nullable Scope scope) {
        Handle handle = new Handle(grant, reader);
        grant.open.add(handle);
        if (scope != null) {
            scope.keep(grant);
        }
        return handle;
    }

    private boolean isKeptByTransactions(int permits) {
        return !releasesAtClose && permits == 1;
    }

    /** Returns the scope of the calling thread's transaction, or null if no transaction keeps such a hold. */
    private @Nullable Scope scope(int permits) {
        Object key = isKeptByTransactions(permits) ? transaction.key() : null;
        if (key == null) {
            return null;
        }
        Scope made = new Scope();
        Scope known = scopes.putIfAbsent(key, made);
        if (known != null) {
            known.thread = Thread.currentThread();
            return known;
        }
        BooleanSupplier ending = transaction.afterCompletion(() -> complete(key, made));
        if (ending == null) {
            complete(key, made);
        } else {
            made.ending = ending;
        }
        return made;
    }

    private void complete(Object key, Scope scope) {
        scopes.remove(key, scope);
        List<Hold> unused = new ArrayList<>();
        synchronized (this) {
            scope.completed = true;
            scope.grants.forEach(grant -> {
                grant.transactions.remove(scope);
                if (grant.isUnused()) {
                    unused.add(grant.hold);
                }
            });
            scope.grants.clear();
        }
        CompletableFuture<?> released =
                CompletableFuture.allOf(unused.stream().map(Hold::withdraw).toArray(CompletableFuture<?>[]::new));
        // The caller must find the locks free afterwards. The thread that times transactions out must not wait.
        if (scope.isOfCaller()) {
            Waits.doneUninterruptibly(group.host(), released, group.options().timeout());
        }
    }

    private final class Handle implements Held {
        private final Grant grant;
        private final boolean reader;
        private final Thread taker = Thread.currentThread();
        private volatile boolean closed;

        Handle(Grant grant, boolean reader) {
            this.grant = grant;
            this.reader = reader;
        }

        @Override
        public long token() {
            return grant.hold.token();
        }

        @Override
        public boolean valid() {
            return !closed && grant.hold.valid();
        }

        @Override
        public CompletableFuture<Void> lost() {
            return grant.hold.lost();
        }

        @Override
        public void close() {
            Scope closing = scope(grant.permits);
            CompletableFuture<Void> kept;
            synchronized (TransactionHolds.this) {
                if (!grant.open.remove(this)) {
                    return;
                }
                closed = true;
                grant.wasClosed = true;
                if (closing != null) {
                    closing.keep(grant);
                }
                if (!grant.open.isEmpty()) {
                    return;
                }
                kept = grant.isUnused() ? null : grant.nextClose;
                grant.nextClose = new CompletableFuture<>();
            }
            if (kept == null) {
                grant.hold.close();
            } else {
                kept.complete(null);
            }
        }

        @Override
        public String toString() {
            return grant.hold.toString();
        }
    }
}
