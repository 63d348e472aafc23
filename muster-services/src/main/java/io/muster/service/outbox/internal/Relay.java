package io.muster.service.outbox.internal;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Delivers the rows of a batch in order: it records an attempt, sends the row, and deletes it. It holds no connection
 * while it waits for the cluster. This class is thread-safe.
 *
 * <p>Any number of nodes may relay a batch at once, because they use the same idempotency keys. The cluster forgets a
 * key after its window. A row whose earlier attempt may have had its effect is therefore sent for only half that time.
 */
final class Relay {
    private static final Duration BACKOFF_MIN = Duration.ofMillis(500);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);

    private final OutboxTable table;
    private final Sender sender;
    private final Host host;
    private final Duration doubtMax;
    private final LongAdder relayed;
    private final LongAdder refused;

    /** Delivered rows that the database has failed to delete. No attempt begins while it fails, so they are few. */
    private final Set<RowId> undeleted = ConcurrentHashMap.newKeySet();

    private volatile boolean stopped;

    Relay(MusterNode node, OutboxTable table, Sender sender) {
        this.table = table;
        this.sender = sender;
        this.host = node.host();
        this.doubtMax = node.config().sessions().idempotencyWindow().dividedBy(2);
        this.relayed = node.telemetry().counter("muster_outbox_relayed_total");
        this.refused = node.telemetry().counter("muster_outbox_refused_total");
    }

    /** Relays a batch until it is empty or blocked, and returns whether it had rows. */
    boolean relay(String batch) {
        List<Row> page = table.firstRows(batch);
        boolean found = !page.isEmpty();
        while (page.stream().allMatch(this::deliver) && page.size() == OutboxTable.PAGE) {
            page = table.firstRows(batch);
        }
        return found;
    }

    /** Returns whether this call has removed the row, and so may go on to the next. */
    private boolean deliver(Row row) {
        if (stopped || row.dead()) {
            return false;
        }
        if (undeleted.contains(row.id())) {
            return delete(row.id());
        }
        long now = host.clock().millis();
        if (row.doubtSince() != 0 && now - row.doubtSince() > doubtMax.toMillis()) {
            bury(
                    row,
                    "MUSTER-0925 an attempt at " + Instant.ofEpochMilli(row.doubtSince()) + " may have taken effect,"
                            + " and is too old to be repeated safely: drop the row if its target shows the effect,"
                            + " and otherwise retry it");
            return false;
        }
        if (!table.beginAttempt(row)) {
            return false;
        }
        Sender.Result result = sender.send(row);
        if (result.verdict() == Sender.Verdict.DONE) {
            return delete(row.id());
        } else if (result.verdict() == Sender.Verdict.REFUSED) {
            bury(row, result.reason());
        } else {
            Duration backoff = Duration.ofMillis((now - row.created()) / 4);
            table.postpone(row, result, Waits.max(BACKOFF_MIN, Waits.min(backoff, BACKOFF_MAX)));
        }
        return false;
    }

    private boolean delete(RowId id) {
        boolean deleted;
        try {
            deleted = table.delete(id);
        } catch (ServiceException e) {
            undeleted.add(id);
            throw e;
        }
        undeleted.remove(id);
        if (deleted) {
            relayed.increment();
        }
        return deleted;
    }

    private void bury(Row row, String reason) {
        if (table.bury(row, reason)) {
            refused.increment();
            Driver.LOG.log(
                    Level.WARNING,
                    "MUSTER-0924 the outbox row " + row.id() + " (" + row.subject() + ") is a dead letter, and holds"
                            + " back the later rows of its transaction. Retry or drop it. The cause is: " + reason);
        }
    }

    /** Repeats the deletions that have failed. */
    void deleteDelivered() {
        List.copyOf(undeleted).forEach(this::delete);
    }

    /** Begins no further attempt. */
    void stop() {
        stopped = true;
    }
}
