package io.muster.service.lock.internal;

import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Expires the leases that have not been renewed for their time to live. Each member measures that time on its monotonic
 * clock, from when it first saw a renewal, which is never before the holder sent it. A new leader therefore need not
 * restart any deadline. A follower expires a lease only if the leader is late, for example because the leader has just
 * started.
 */
final class LeaseExpirer {
    private static final int CHECKS_PER_TTL = 30;
    private static final int FOLLOWER_GRACE_DIVISOR = 3;

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final LockTable table;
    private final Duration period;
    private final LongAdder expired;
    private final Map<Long, Seen> seen = new HashMap<>();

    private record Seen(
            long renewals, long deadline, @Nullable CompletableFuture<?> expiry) {}

    LeaseExpirer(ServiceGroup<CoordinationCommand, CoordinationReply> group, LockTable table, Duration ttl) {
        this.group = group;
        this.table = table;
        this.expired = group.node().telemetry().counter("muster_leases_expired_total");
        this.period = ttl.dividedBy(CHECKS_PER_TTL);
    }

    Duration step() {

        Map<Long, LockTable.LeaseRow> leases = group.local(table::leases);
        seen.keySet().retainAll(leases.keySet());
        leases.forEach(this::check);
        return leases.isEmpty() ? Driver.IDLE : period;
    }

    private void check(long id, LockTable.LeaseRow lease) {
        Seen last = seen.get(id);
        if (last == null || last.renewals() != lease.renewals()) {
            long deadline = Waits.deadline(group.host(), Duration.ofMillis(lease.ttlMillis()));
            seen.put(id, new Seen(lease.renewals(), deadline, null));
            return;
        }
        long grace = group.leadingTerm() > 0
                ? 0
                : Duration.ofMillis(lease.ttlMillis()).toNanos() / FOLLOWER_GRACE_DIVISOR;
        if (group.host().nanoTime() - last.deadline() >= grace
                && (last.expiry() == null || last.expiry().isDone())) {
            seen.put(
                    id,
                    new Seen(
                            last.renewals(),
                            last.deadline(),
                            group.submit(new LockCommand.Expire(id, lease.renewals()))
                                    .thenAccept(
                                            reply -> expired.add(reply instanceof CoordinationReply.Done ? 1 : 0))));
        }
    }
}
