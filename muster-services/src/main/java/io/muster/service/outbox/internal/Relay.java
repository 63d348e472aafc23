package io.muster.service.outbox.internal;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.internal.Starts;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Delivers the rows of a batch in order: it records an attempt, sends the row, and deletes it. It holds no connection
 * while it waits for the cluster. A row first waits for its {@linkplain TargetOrder predecessors}. This class is
 * thread-safe.
 *
 * <p>Any number of nodes may relay a batch at once, because they use the same idempotency keys. The cluster forgets a
 * key after its window. A row whose earlier attempt may have had its effect is therefore sent for only half that time.
 */
final class Relay {
    private static final Duration BACKOFF_MIN = Duration.ofMillis(500);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);

    private final OutboxTable table;
    private final TargetOrder order;
    private final Sender sender;
    private final KeyReleases releases;
    private final Host host;
    private final Duration doubtMax;
    private final LongAdder relayed;
    private final LongAdder refused;

    /**
     * The delivered rows whose deletion has failed. They are few, because no attempt begins while the database fails.
     */
    private final Set<RowId> undeleted = ConcurrentHashMap.newKeySet();

    private volatile boolean stopped;

    Relay(MusterNode node, OutboxTable table, TargetOrder order, Sender sender, KeyReleases releases) {
        this.releases = releases;
        this.order = order;
        this.table = table;
        this.sender = sender;
        this.host = node.host();
        this.doubtMax = node.config().sessions().idempotencyWindow().dividedBy(2);
        this.relayed = node.telemetry().counter("muster_outbox_relayed_total");
        this.refused = node.telemetry().counter("muster_outbox_refused_total");
    }

    /**
     * Relays a batch until it is empty or blocked, and returns whether it had rows.
     *
     * @param released receives the batches that may have waited for this one
     */
    boolean relay(String batch, Consumer<String> released) {
        List<Row> page = table.firstRows(batch);
        boolean found = !page.isEmpty();
        while (relay(page, released) && page.size() == OutboxTable.PAGE) {
            page = table.firstRows(batch);
        }
        return found;
    }

    /** Delivers the rows of a page in order until one is blocked, and returns whether all were delivered. */
    private boolean relay(List<Row> page, Consumer<String> released) {
        Set<Target> reached = new LinkedHashSet<>();
        boolean all = true;
        for (int i = 0; all && i < page.size(); i++) {
            Row row = page.get(i);
            all = !stopped && !row.dead() && (reached.contains(row.target()) || hasTurn(row));
            if (all) {
                reached.add(row.target());
                all = deliver(row);
            }
        }
        // Look for the next batch of each target only after the deletions. A batch that commits later does not see the
        // deleted rows and so does not wait, which means that none is missed.
        reached.forEach(
                target -> order.successor(page.getFirst().id().batch(), target).ifPresent(released));
        return all;
    }

    private boolean hasTurn(Row row) {
        Optional<RowId> predecessor = order.predecessor(row);
        predecessor.ifPresent(earlier -> table.hold(row, earlier, backoff(row)));
        return predecessor.isEmpty();
    }

    private Duration backoff(Row row) {
        Duration backoff = Duration.ofMillis((LogClock.timeOfDay(host).toEpochMilli() - row.created()) / 4);
        return Waits.max(BACKOFF_MIN, Waits.min(backoff, BACKOFF_MAX));
    }

    /** Makes one attempt to deliver a row. Returns whether this call has deleted it, so that the next may follow. */
    private boolean deliver(Row row) {
        if (undeleted.contains(row.id())) {
            return delete(row.id());
        }
        long now = LogClock.timeOfDay(host).toEpochMilli();
        if (row.doubtSince() != 0 && now - row.doubtSince() > doubtMax.toMillis()) {
            bury(
                    row,
                    ServiceCodes.ROW_IN_DOUBT + " an attempt at " + Instant.ofEpochMilli(row.doubtSince())
                            + " may have taken effect,"
                            + " and is too old to be repeated safely: drop the row if its target shows the effect,"
                            + " and otherwise retry it");
            return false;
        }
        if (!table.beginAttempt(row)) {
            return false;
        }
        Sender.Result result = sender.send(row);
        if (result.verdict() == Sender.Verdict.DONE) {
            Starts.Created created = result.created();
            return delete(
                    row.id(), () -> (created != null && deleteAndRelease(row, created)) || table.delete(row.id()));
        } else if (result.verdict() == Sender.Verdict.REFUSED) {
            bury(row, result.reason());
        } else {
            table.postpone(row, result, backoff(row));
        }
        return false;
    }

    /**
     * Deletes a row and schedules the release of its idempotency key. Returns false if another attempt may still reach
     * the cluster; the key must then stay for its window.
     */
    private boolean deleteAndRelease(Row row, Starts.Created created) {
        boolean alone = table.deleteAfterOnlyAttempt(row);
        if (alone) {
            releases.add(row, created);
        }
        return alone;
    }

    private boolean delete(RowId id) {
        return delete(id, () -> table.delete(id));
    }

    private boolean delete(RowId id, BooleanSupplier deletion) {
        boolean deleted;
        try {
            deleted = deletion.getAsBoolean();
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
                    ServiceCodes.ROW_DEAD_LETTER + " the outbox row " + row.id() + " (" + row.target()
                            + ") is a dead letter, and holds"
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
