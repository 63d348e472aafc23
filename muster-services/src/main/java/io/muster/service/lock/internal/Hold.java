package io.muster.service.lock.internal;

import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import io.muster.service.lock.Held;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One claim of this node, that is, a request for a lock, from the request to its release or loss. */
public final class Hold implements Held {
    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final NodeLease lease;
    private final long request;
    private final String name;
    /** Completes with the fencing token when the lock is granted, or with 0 if the claim ends before that. */
    private final CompletableFuture<Long> granted = new CompletableFuture<>();
    /** Completes with true for a loss and false for a release. Only Muster's own non-blocking code depends on it. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private @Nullable CompletableFuture<Void> lost;

    Hold(ServiceGroup<CoordinationCommand, CoordinationReply> group, NodeLease lease, long request, String name) {
        this.group = group;
        this.lease = lease;
        this.request = request;
        this.name = name;
    }

    long request() {
        return request;
    }

    /** Returns the stored name of the lock, which starts with the prefix of its namespace. */
    public String name() {
        return name;
    }

    CompletableFuture<Long> granted() {
        return granted;
    }

    CompletableFuture<Boolean> ended() {
        return ended;
    }

    @Override
    public long token() {
        return granted.getNow(0L);
    }

    @Override
    public boolean valid() {
        return !ended.isDone() && lease.valid();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the callback only starts a thread
    public synchronized CompletableFuture<Void> lost() {
        if (lost == null) {
            CompletableFuture<Void> made = new CompletableFuture<>();
            lost = made;
            // The application's callbacks may block, so they get a thread of their own.
            ended.thenAccept(wasLost -> {
                if (wasLost) {
                    group.host().start("muster-lock-lost", () -> made.complete(null));
                }
            });
        }
        return lost;
    }

    /** Ends the claim on this node, and reports it to its holder as lost. */
    void lose() {
        ended.complete(true);
        granted.complete(0L);
    }

    /** Ends the claim and sends its release. If that fails, {@link LeaseKeeper} finds the claim and sends it again. */
    CompletableFuture<?> withdraw() {
        ended.complete(false);
        granted.complete(0L);
        return lease.remove(request)
                ? group.submit(new LockCommand.Release(lease.id(), request))
                : CompletableFuture.completedFuture(null);
    }

    /** Ends a claim that the cluster has refused, so there is nothing to release. */
    void discard() {
        ended.complete(false);
        lease.remove(request);
    }

    @Override
    public void close() {
        Waits.doneUninterruptibly(group.host(), withdraw(), group.options().timeout());
    }

    @Override
    public String toString() {
        return "hold of '" + Namespace.plain(name) + "' with token " + token();
    }
}
