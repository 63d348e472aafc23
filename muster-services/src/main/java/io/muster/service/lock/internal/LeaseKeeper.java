package io.muster.service.lock.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Opens and renews this node's lease, and makes the replicated claims of the lease match those of this node. */
final class LeaseKeeper {
    private static final int RENEWALS_PER_TTL = 9;

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final LockQueries queries;
    private final Host host;
    private final Duration ttl;
    private final Driver driver;

    /**
     * On a client, reconciles the claims. It is separate from {@code driver}, so that a slow answer delays no renewal.
     */
    private final Driver grants;

    private final LongAdder renewals;
    private final LongAdder losses;
    private volatile @Nullable NodeLease current;
    private @Nullable CompletableFuture<NodeLease> opening;
    private volatile boolean stopped;
    private long nextRenewal;
    private long newestToken;

    LeaseKeeper(ServiceGroup<CoordinationCommand, CoordinationReply> group, LockQueries queries, Duration ttl) {
        this.group = group;
        this.queries = queries;
        this.host = group.host();
        this.ttl = ttl;
        this.driver = Driver.dedicated(host, "muster-lease");
        this.grants = Driver.dedicated(host, "muster-lease-grants");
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
        if (group.onClient()) {
            grants.start(this::followGrants);
        }
    }

    /** Reports that a claim has been queued. A client gets no notice of the grant, so it starts to query for it. */
    void expectGrant() {
        if (group.onClient()) {
            grants.wake();
        }
    }

    /** Returns the valid lease, or opens one. Concurrent callers share one attempt, which ends by itself. */
    CompletableFuture<NodeLease> lease() {
        NodeLease known = current;
        if (known != null && known.valid()) {
            return CompletableFuture.completedFuture(known);
        }
        // Opening a lease releases the locks of the previous one, so their holders must be told first.
        if (known != null) {
            lose(known);
        }
        synchronized (this) {
            NodeLease newer = current;
            if (newer != null && newer.valid()) {
                return CompletableFuture.completedFuture(newer);
            }
            if (opening == null || opening.isDone()) {
                opening = open(known == null ? 0 : known.id());
            }
            return opening;
        }
    }

    private CompletableFuture<NodeLease> open(long replaces) {
        long sent = host.nanoTime();
        return group.submit(new LockCommand.Open(group.node().id(), ttl.toMillis(), replaces))
                .thenCompose(reply -> reply instanceof CoordinationReply.Occupied other
                        ? open(other.lease())
                        : CompletableFuture.completedFuture(adopt(((CoordinationReply.Opened) reply).lease(), sent)));
    }

    private synchronized NodeLease adopt(long id, long sent) {
        NodeLease opened = new NodeLease(host, id, ttl, sent);
        current = opened;
        driver.wake();
        return opened;
    }

    void onNotice(Object notice) {
        NodeLease lease = current;
        if (notice instanceof LockTable.Granted grant && lease != null && grant.lease() == lease.id()) {
            Hold hold = lease.find(grant.request());
            if (hold != null) {
                hold.granted().complete(grant.token());
            }
        }
    }

    private Duration step() {
        NodeLease lease = current;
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
            if (!group.onClient()) {
                reconcile(lease, queries.claims(lease.id()));
            }
        }
        return Waits.min(Waits.left(host, nextRenewal), lease.left());
    }

    /**
     * Reconciles the claims of a client. While a claim waits, it keeps one query for grants open on the leader.
     * Otherwise it polls once per renewal period, as a member does.
     */
    private Duration followGrants() {
        NodeLease lease = current;
        if (lease == null || !lease.valid()) {
            return Driver.IDLE;
        }
        Duration period = ttl.dividedBy(RENEWALS_PER_TTL);
        boolean waits = lease.holds().stream().anyMatch(hold -> !hold.granted().isDone());
        try {
            Optional<Map<Long, Long>> granted =
                    waits ? queries.awaitGrant(lease.id(), newestToken, period) : Optional.empty();
            Map<Long, Long> claims = granted.orElseGet(() -> queries.claims(lease.id()));
            reconcile(lease, claims);
            claims.values().forEach(token -> newestToken = Math.max(newestToken, token));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            grants.stop();
        }
        return waits ? Duration.ZERO : period;
    }

    /** Sends a renewal without waiting, so that a slow answer delays neither the next one nor the report of a loss. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failed renewal is followed by the next one
    private void renew(NodeLease lease) {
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

    /**
     * Compares the replicated claims with this node's. It completes a grant whose notice was lost, and releases a claim
     * whose release was lost or was applied before its request.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the next comparison repeats a failed release
    private void reconcile(NodeLease lease, Map<Long, Long> claims) {
        claims.forEach((request, token) -> {
            Hold hold = lease.find(request);
            if (hold == null) {
                group.submit(new LockCommand.Release(lease.id(), request));
            } else if (token == LockTable.REVOKED) {
                Driver.LOG.log(Level.WARNING, ServiceCodes.LOCKS_LOST + " an administrator has revoked the " + hold);
                hold.lose();
                hold.withdraw();
            } else if (token != 0) {
                hold.granted().complete(token);
            }
        });
    }

    /** Ends a lease on this node, and returns whether it held a lock. */
    boolean lose(NodeLease lease) {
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
                    ServiceCodes.LOCKS_LOST + " node '" + group.node().id() + "' has lost " + held.size()
                            + " locks, such as '"
                            + held.getFirst() + "': "
                            + (stopped
                                    ? "they were not closed before the node stopped"
                                    : "it could not renew its lease within muster.lease.ttl, " + ttl.toMillis()
                                            + " ms"));
        }
        return !held.isEmpty();
    }

    List<Hold> holds() {
        NodeLease lease = current;
        return lease == null ? List.of() : lease.holds();
    }

    /** Stops renewing. Locks that are still held expire, because their holders may still be working. */
    void stop() {
        stopped = true;
        driver.stop();
        grants.stop();
        NodeLease lease = current;
        if (lease != null) {
            boolean valid = lease.valid();
            boolean held = lose(lease);
            if (valid && !held && group.onClient()) {
                giveUp(lease);
            }
        }
    }

    /**
     * Expires the lease of a stopping client, and with it the claims that are still being released. No later process
     * has the client's id, so none would replace the lease.
     */
    private void giveUp(NodeLease lease) {
        try {
            queries.renewals(lease.id())
                    .ifPresent(count ->
                            group.call(new LockCommand.Expire(lease.id(), count), WriteOptions.of(Driver.IDLE)));
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> "the lease of this client is left to expire: " + e.getMessage());
        }
    }
}
