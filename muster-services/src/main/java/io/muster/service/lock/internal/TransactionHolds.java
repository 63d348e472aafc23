package io.muster.service.lock.internal;

import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.sql.CurrentTransaction;
import io.muster.service.lock.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each hold until it is closed, and the transactions in which it was taken or closed have completed. The next
 * holder would otherwise read rows whose changes are not yet committed.
 *
 * <p>Thread-safe: this object's monitor guards the nested classes. It is never held during a call of the cluster or of
 * the transaction manager.
 */
final class TransactionHolds {
    private final ServiceGroup<?, ?> group;
    private final LockRequests requests;
    private final CurrentTransaction transaction;
    private final Map<Object, Scope> scopes = new ConcurrentHashMap<>();

    /** The grants that one transaction keeps. */
    private static final class Scope {
        final Thread thread = Thread.currentThread();
        final Map<String, Set<Grant>> byName = new LinkedHashMap<>();
        boolean completed;

        void keep(Grant grant) {
            if (!completed
                    && byName.computeIfAbsent(grant.hold.name(), name -> new LinkedHashSet<>())
                            .add(grant)) {
                grant.transactions++;
            }
        }
    }

    /** A hold, with the handles and the number of transactions that keep it. */
    private static final class Grant {
        final Hold hold;
        final int permits;
        final boolean shared;
        final List<Handle> open = new ArrayList<>(1);
        int transactions;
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
            return open.isEmpty() && transactions == 0;
        }
    }

    TransactionHolds(ServiceGroup<?, ?> group, LockRequests requests, CurrentTransaction transaction) {
        this.group = group;
        this.requests = requests;
        this.transaction = transaction;
    }

    /** Returns a hold that the caller's transaction has closed, or else requests one. */
    Optional<Held> acquire(String name, int permits, boolean shared, Duration wait) throws InterruptedException {
        // Registers before the caller's work, because a transaction that is marked for rollback may take no listener.
        Scope scope = scope();
        if (scope != null) {
            List<Hold> inTheWay = new ArrayList<>();
            synchronized (this) {
                for (Grant grant : scope.byName.getOrDefault(name, Set.of())) {
                    if (grant.serves(permits, shared)) {
                        return Optional.of(open(grant, shared, scope));
                    }
                    // A writer would wait for its own closed read hold, which guards no changes.
                    if (grant.shared && grant.open.isEmpty() && !shared && permits == 1) {
                        inTheWay.add(grant.hold);
                    }
                }
            }
            inTheWay.forEach(Hold::close);
        }
        return requests.acquire(name, permits, shared, wait)
                .map(hold -> open(new Grant(hold, permits, shared), shared, scope));
    }

    /** Returns the application's handle of an election's hold. */
    Held elected(Hold hold) {
        return open(new Grant(hold, 1, false), false, null);
    }

    private synchronized Held open(Grant grant, boolean reader, @Nullable Scope scope) {
        Handle handle = new Handle(grant, reader);
        grant.open.add(handle);
        if (scope != null) {
            scope.keep(grant);
        }
        return handle;
    }

    /** Returns the scope of the calling thread's transaction, or null if it has none. */
    private @Nullable Scope scope() {
        Object key = transaction.key();
        if (key == null) {
            return null;
        }
        Scope made = new Scope();
        Scope known = scopes.putIfAbsent(key, made);
        if (known != null) {
            return known;
        }
        if (!transaction.afterCompletion(() -> complete(key, made))) {
            complete(key, made);
        }
        return made;
    }

    private void complete(Object key, Scope scope) {
        scopes.remove(key, scope);
        List<Hold> unused = new ArrayList<>();
        synchronized (this) {
            scope.completed = true;
            scope.byName.values().stream().flatMap(Set::stream).forEach(grant -> {
                grant.transactions--;
                if (grant.isUnused()) {
                    unused.add(grant.hold);
                }
            });
            scope.byName.clear();
        }
        CompletableFuture<?> released =
                CompletableFuture.allOf(unused.stream().map(Hold::withdraw).toArray(CompletableFuture<?>[]::new));
        // The caller must find the locks free afterwards. The thread that times transactions out must not wait.
        if (scope.thread.equals(Thread.currentThread())) {
            Waits.doneUninterruptibly(group.host(), released, group.options().timeout());
        }
    }

    private final class Handle implements Held {
        private final Grant grant;
        private final boolean reader;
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
            Scope closing = scope();
            synchronized (TransactionHolds.this) {
                if (!grant.open.remove(this)) {
                    return;
                }
                closed = true;
                grant.wasClosed = true;
                if (closing != null) {
                    closing.keep(grant);
                }
                if (!grant.isUnused()) {
                    return;
                }
            }
            grant.hold.close();
        }

        @Override
        public String toString() {
            return grant.hold.toString();
        }
    }
}
