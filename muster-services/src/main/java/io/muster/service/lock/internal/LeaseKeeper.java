package io.muster.service.lock.internal;

import io.muster.Host;
import io.muster.WriteOptions;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import io.muster.spi.Telemetry;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Opens and renews this node's lease, and makes the replicated claims of the lease match those of this node. */
final class LeaseKeeper {
    private static final int RENEWALS_PER_TTL = 9;

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final LockTable table;
    private final Host host;
    private final Duration ttl;
    private final Driver driver;
    private final LongAdder renewals;
    private final LongAdder losses;
    private volatile @Nullable Lease current;
    private @Nullable CompletableFuture<Lease> opening;
    private volatile boolean stopped;
    private long nextRenewal;

    LeaseKeeper(ServiceGroup<CoordinationCommand, CoordinationReply> group, LockTable table, Duration ttl) {
        this.group = group;
        this.table = table;
        this.host = group.host();
        this.ttl = ttl;
        this.driver = Driver.dedicated(host, "muster-lease");
        this.nextRenewal = host.nanoTime();
        this.renewals = group.node().telemetry().counter("muster_lease_renewals_total");
        this.losses = group.node().telemetry().counter("muster_leases_lost_total");
    }

    void start() {
        Telemetry telemetry = group.node().telemetry();
        telemetry.gauge(
                "muster_locks_held",
                () -> holds().stream().filter(hold -> hold.token() != 0).count());
        telemetry.gauge(
                "muster_locks_waiting",
                () -> holds().stream().filter(hold -> hold.token() == 0).count());
        driver.start(this::step);
    }

    /** Returns the valid lease, or opens one. Concurrent callers share one attempt, which ends by itself. */
    CompletableFuture<Lease> lease() {
        Lease known = current;
        if (known != null && known.valid()) {
            return CompletableFuture.completedFuture(known);
        }
        // Opening a lease releases the locks of the previous one, so their holders must be told first.
        if (known != null) {
            lose(known);
        }
        synchronized (this) {
            Lease newer = current;
            if (newer != null && newer.valid()) {
                return CompletableFuture.completedFuture(newer);
            }
            if (opening == null || opening.isDone()) {
                opening = open(known == null ? 0 : known.id());
            }
            return opening;
        }
    }

    private CompletableFuture<Lease> open(long replaces) {
        long sent = host.nanoTime();
        return group.submit(new LockCommand.Open(group.node().id(), ttl.toMillis(), replaces))
                .thenCompose(reply -> reply instanceof CoordinationReply.Occupied other
                        ? open(other.lease())
                        : CompletableFuture.completedFuture(adopt(((CoordinationReply.Opened) reply).lease(), sent)));
    }

    private synchronized Lease adopt(long id, long sent) {
        Lease opened = new Lease(host, id, ttl, sent);
        current = opened;
        driver.wake();
        return opened;
    }

    void onNotice(Object notice) {
        Lease lease = current;
        if (notice instanceof LockTable.Granted grant && lease != null && grant.lease() == lease.id()) {
            Hold hold = lease.find(grant.request());
            if (hold != null) {
                hold.granted().complete(grant.token());
            }
        }
    }

    private Duration step() {
        Lease lease = current;
        if (lease == null || !lease.valid()) {
            if (lease != null) {
                lose(lease);
            }
            return Driver.IDLE;
        }
        if (host.nanoTime() - nextRenewal >= 0) {
            nextRenewal = Waits.deadline(host, ttl.dividedBy(RENEWALS_PER_TTL));
            if (!lease.idle()) {
                renew(lease);
            }
            reconcile(lease);
        }
        return Waits.min(Waits.left(host, nextRenewal), lease.left());
    }

    /** Does not wait, so that a slow answer delays neither the next renewal nor the report of a loss. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failed renewal is followed by the next one
    private void renew(Lease lease) {
        long sent = host.nanoTime();
        group.submit(new LockCommand.Renew(lease.id()), WriteOptions.of(ttl)).thenAccept(reply -> {
            if (reply instanceof CoordinationReply.Stale) {
                lose(lease);
            } else {
                lease.renewed(sent);
                renewals.increment();
            }
        });
    }

    /** Finds grants whose notice was lost, and claims whose release was lost or overtaken by their request. */
    @SuppressWarnings("FutureReturnValueIgnored") // the next comparison repeats a failed release
    private void reconcile(Lease lease) {
        group.local(() -> table.claimsOf(lease.id())).forEach((request, token) -> {
            Hold hold = lease.find(request);
            if (hold == null) {
                group.submit(new LockCommand.Release(lease.id(), request));
            } else if (token != 0) {
                hold.granted().complete(token);
            }
        });
    }

    void lose(Lease lease) {
        List<Hold> lost = lease.end();
        List<String> held = lost.stream()
                .filter(hold -> hold.token() != 0)
                .map(hold -> Namespace.plain(hold.name()))
                .toList();
        lost.forEach(Hold::lose);
        if (!held.isEmpty()) {
            losses.increment();
            Driver.LOG.log(
                    Level.WARNING,
                    "MUSTER-0804 node '" + group.node().id() + "' has lost " + held.size() + " locks, such as '"
                            + held.getFirst() + "': "
                            + (stopped
                                    ? "they were not closed before the node stopped"
                                    : "it could not renew its lease within muster.lease.ttl, " + ttl.toMillis()
                                            + " ms"));
        }
    }

    List<Hold> holds() {
        Lease lease = current;
        return lease == null ? List.of() : lease.holds();
    }

    /** Stops renewing. Locks that are still held expire, because their holders may still be working. */
    void stop() {
        stopped = true;
        driver.stop();
        Lease lease = current;
        if (lease != null) {
            lose(lease);
        }
    }
}
