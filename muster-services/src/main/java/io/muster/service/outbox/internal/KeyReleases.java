package io.muster.service.outbox.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardModule;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the idempotency keys of rows that no node can send again, and removes them from their groups in batches. A
 * key that a fault keeps from being removed stays for its window. This class is thread-safe.
 *
 * <p>A failover of the database can lose the latest deletions, and the relay then sends those rows again. So a key is
 * removed only if the database still lacks its row some seconds later.
 */
final class KeyReleases {
    private static final Duration CONFIRM_AFTER = Duration.ofSeconds(5);
    private static final int PENDING_MAX = 100_000;
    private static final int BATCH_MAX = 1000;
    /** More than a row's key takes in a command, and more than the command itself. */
    private static final int KEY_BYTES = 100;

    private final Host host;
    private final OutboxTable table;
    private final Clients clients;
    private final Supplier<ShardModule> shards;
    private final int batchSize;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    /** The key of a deleted row, as its group stores it. Without a shard, that group is the one of the topics. */
    private record Pending(RowId row, @Nullable ShardId shard, String key, long due) {}

    KeyReleases(MusterNode node, OutboxTable table, Clients clients, Supplier<ShardModule> shards) {
        this.host = node.host();
        this.table = table;
        this.clients = clients;
        this.shards = shards;
        this.batchSize = Math.min(BATCH_MAX, node.config().limits().commandSize() / KEY_BYTES - 1);
    }

    /** Notes the key of a row that this node has delivered and deleted, while no other attempt was in doubt. */
    void add(Row row) {
        String key = row.idempotencyKey();
        switch (Objects.requireNonNull(Effect.CODEC.decode(row.payload().array()))) {
            case Effect.Start it ->
                add(
                        row.id(),
                        shards.get().locate(ShardId.DEFAULT_GROUP, it.start().type(), it.key()),
                        key);
            case Effect.Tell it -> {
                String stored = it.tell().storedKey(key);
                if (stored != null) {
                    add(row.id(), it.tell().shardIn(shards.get()), stored);
                }
            }
            case Effect.Publish it -> add(row.id(), null, key);
            case Effect.Signal it -> {
                // The engine derives its key from the run, which the row does not name. It stays for its window.
            }
        }
    }

    private synchronized void add(RowId row, @Nullable ShardId shard, String key) {
        if (pending.size() < PENDING_MAX) {
            pending.add(new Pending(row, shard, key, Waits.deadline(host, CONFIRM_AFTER)));
        }
    }

    /** Removes the keys that are due, and returns the time until the next call. */
    Duration flush() {
        Map<ShardId, List<String>> byShard = new TreeMap<>();
        List<String> published = new ArrayList<>();
        for (Pending each : stillDeleted(takeDue())) {
            ShardId shard = each.shard;
            (shard == null ? published : byShard.computeIfAbsent(shard, first -> new ArrayList<>())).add(each.key);
        }
        byShard.forEach((shard, keys) -> send(keys, batch -> shards.get().releaseKeys(shard, batch)));
        send(published, batch -> clients.topics().get().releaseKeys(batch));
        return Driver.IDLE;
    }

    private synchronized List<Pending> takeDue() {
        List<Pending> due = new ArrayList<>();
        while (!pending.isEmpty() && !Waits.left(host, pending.getFirst().due).isPositive()) {
            due.add(pending.remove());
        }
        return due;
    }

    private List<Pending> stillDeleted(List<Pending> due) {
        try {
            Set<RowId> present = table.rowsOf(
                    due.stream().map(each -> each.row.batch()).distinct().toList());
            return due.stream().filter(each -> !present.contains(each.row)).toList();
        } catch (MusterException e) {
            logKept(e);
            return List.of();
        }
    }

    private void send(List<String> keys, Consumer<List<String>> release) {
        try {
            for (int from = 0; from < keys.size(); from += batchSize) {
                release.accept(List.copyOf(keys.subList(from, Math.min(keys.size(), from + batchSize))));
            }
        } catch (MusterException e) {
            logKept(e);
        }
    }

    private static void logKept(MusterException cause) {
        Driver.LOG.log(Level.DEBUG, () -> "keys of the outbox stay for their window: " + cause.getMessage());
    }
}
