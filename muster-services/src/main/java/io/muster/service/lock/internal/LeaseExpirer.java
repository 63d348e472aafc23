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
import java.util.concurrent.atomic.LongAdder;

/**
 * Expires, on the leader, the leases that have not been renewed for their time to live. It measures on its monotonic
 * clock from when it first saw a renewal, which is never before the holder sent it.
 */
final class LeaseExpirer {
    private static final int CHECKS_PER_TTL = 30;

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final LockTable table;
    private final Duration period;
    private final LongAdder expired;
    private final Map<Long, Seen> seen = new HashMap<>();
    private long term;

    private record Seen(long renewals, long deadline) {}

    LeaseExpirer(ServiceGroup<CoordinationCommand, CoordinationReply> group, LockTable table, Duration ttl) {
        this.group = group;
        this.table = table;
        this.expired = group.node().telemetry().counter("muster_leases_expired_total");
        this.period = ttl.dividedBy(CHECKS_PER_TTL);
    }

    Duration step() {
        long leading = group.leadingTerm();
        if (leading != term) {
            // Holders could not renew without a leader, so each gets a full time to live.
            seen.clear();
            term = leading;
        }
        Map<Long, LockTable.LeaseRow> leases = group.local(table::leases);
        seen.keySet().retainAll(leases.keySet());
        if (leading != 0) {
            leases.forEach(this::check);
        }
        return leases.isEmpty() ? Driver.IDLE : period;
    }

    private void check(long id, LockTable.LeaseRow lease) {
        Seen last = seen.get(id);
        if (last == null || last.renewals() != lease.renewals()) {
            long deadline = Waits.deadline(group.host(), Duration.ofMillis(lease.ttlMillis()));
            seen.put(id, new Seen(lease.renewals(), deadline));
        } else if (group.host().nanoTime() - last.deadline() >= 0) {
            CoordinationReply reply = group.call(new LockCommand.Expire(id, lease.renewals()));
            expired.add(reply instanceof CoordinationReply.Done ? 1 : 0);
        }
    }
}
