package io.muster.service.outbox.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Waits;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardModule;
import io.muster.service.workflow.internal.Starts;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Releases the idempotency key of a delivered start early, if the execution itself refuses a repeated start. This class
 * is thread-safe.
 *
 * <p>A restore or a failover of the database can bring a deleted row back. All other keys therefore stay for {@code
 * muster.idempotency.window}, as does a key whose release fails.
 */
final class KeyReleases {
    /** The delay before a key is released. Most jobs have completed by then. */
    private static final Duration CHECK_AFTER = Duration.ofMinutes(1);

    private static final int PENDING_MAX = 100_000;
    private static final int BATCH_MAX = 1000;
    /** An upper bound on the encoded size of one idempotency key, and on the overhead of the release command. */
    private static final int KEY_BYTES = 100;

    private final Host host;
    private final Clients clients;
    private final Supplier<ShardModule> shards;
    private final Duration window;
    private final int batchSize;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    private record Pending(Starts.Created execution, String idempotencyKey, long due) {}

    KeyReleases(MusterNode node, Clients clients, Supplier<ShardModule> shards) {
        this.host = node.host();
        this.clients = clients;
        this.shards = shards;
        this.window = node.config().sessions().idempotencyWindow();
        this.batchSize = Math.clamp(node.config().limits().commandSize() / KEY_BYTES - 1, 1, BATCH_MAX);
    }

    /**
     * Schedules the release of the idempotency key of a delivered start, if the key may be released early. The caller
     * has deleted the row while no other attempt was in doubt.
     */
    synchronized void add(Row row, Starts.Created execution) {
        if (row.keyNumber() == 0
                && execution.refusesRepetitionFor().compareTo(window) >= 0
                && pending.size() < PENDING_MAX) {
            pending.add(new Pending(execution, row.idempotencyKey(), Waits.deadline(host, CHECK_AFTER)));
        }
    }

    /**
     * Returns whether a start may have been delivered before, although neither its key nor its execution would refuse
     * it now. A row that an operator has retried is sent in any case.
     */
    boolean mayRepeatDeleted(Row row, RowAction.Start start) {
        // The key of a recent row cannot have been released. Only half the delay counts, because clocks differ.
        if (row.keyNumber() > 0
                || LogClock.timeOfDay(host).toEpochMilli() - row.created() < CHECK_AFTER.toMillis() / 2) {
            return false;
        }
        String type = start.start().type();
        ShardId shard = shards.get().locate(ShardId.DEFAULT_GROUP, type, start.key());
        return shards.get().deletions().isUnguarded(shard, type, start.key(), row.idempotencyKey());
    }

    /** Releases a batch of the idempotency keys that are due, and returns the time until the next call. */
    Duration flush() {
        List<Pending> due = takeDue();
        Map<ShardId, List<String>> byShard = new TreeMap<>();
        try {
            for (Pending each : due) {
                Starts.Created run = each.execution;
                if (clients.workflows().get().workflows().starts().keepsItsKey(run)) {
                    ShardId shard = shards.get().locate(ShardId.DEFAULT_GROUP, run.type(), run.key());
                    byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(each.idempotencyKey);
                }
            }
            byShard.forEach((shard, keys) -> shards.get().releaseKeys(shard, keys));
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> "keys of the outbox stay for their window: " + e.getMessage());
        }
        return due.size() == batchSize ? Duration.ZERO : Driver.IDLE;
    }

    private synchronized List<Pending> takeDue() {
        List<Pending> due = new ArrayList<>();
        while (due.size() < batchSize
                && !pending.isEmpty()
                && !Waits.left(host, pending.getFirst().due).isPositive()) {
            due.add(pending.remove());
        }
        return due;
    }
}
