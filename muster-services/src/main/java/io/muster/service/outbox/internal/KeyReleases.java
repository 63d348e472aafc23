package io.muster.service.outbox.internal;

import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.service.internal.Driver;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardModule;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Collects the idempotency keys of rows that no node can send again, and removes them from their groups in batches. A
 * key that a fault keeps from being removed stays for its window. This class is thread-safe.
 */
final class KeyReleases {
    private static final int PENDING_MAX = 100_000;
    private static final int BATCH_MAX = 1000;
    /** More than a row's key takes in a command, and more than the command itself. */
    private static final int KEY_BYTES = 100;

    private final Clients clients;
    private final Supplier<ShardModule> shards;
    private final int batchSize;
    private Map<ShardId, List<String>> ofShards = new TreeMap<>();
    private List<String> ofTopics = new ArrayList<>();
    private int pending;

    KeyReleases(MusterNode node, Clients clients, Supplier<ShardModule> shards) {
        this.clients = clients;
        this.shards = shards;
        this.batchSize = Math.min(BATCH_MAX, node.config().limits().commandSize() / KEY_BYTES - 1);
    }

    /** Notes the key of a row that this node has delivered and deleted, while no other attempt was in doubt. */
    void add(Row row) {
        Effect effect = Objects.requireNonNull(Effect.CODEC.decode(row.payload().array()));
        synchronized (this) {
            if (pending++ < PENDING_MAX) {
                add(effect, row.idempotencyKey());
            }
        }
    }

    private void add(Effect effect, String key) {
        switch (effect) {
            case Effect.Start it ->
                add(shards.get().locate(ShardId.DEFAULT_GROUP, it.start().type(), it.key()), key);
            case Effect.Tell it -> {
                String stored = it.tell().storedKey(key);
                if (stored != null) {
                    add(it.tell().shardIn(shards.get()), stored);
                }
            }
            case Effect.Publish it -> ofTopics.add(key);
            case Effect.Signal it -> {
                // The engine derives its key from the run, which the row does not name. It stays for its window.
            }
        }
    }

    private void add(ShardId shard, String key) {
        ofShards.computeIfAbsent(shard, first -> new ArrayList<>()).add(key);
    }

    /** Removes the collected keys, and returns the time until the next call. */
    Duration flush() {
        Map<ShardId, List<String>> byShard;
        List<String> published;
        synchronized (this) {
            byShard = ofShards;
            published = ofTopics;
            ofShards = new TreeMap<>();
            ofTopics = new ArrayList<>();
            pending = 0;
        }
        byShard.forEach((shard, keys) -> send(keys, batch -> shards.get().releaseKeys(shard, batch)));
        send(published, batch -> clients.topics().get().releaseKeys(batch));
        return Driver.IDLE;
    }

    private void send(List<String> keys, Consumer<List<String>> release) {
        try {
            for (int from = 0; from < keys.size(); from += batchSize) {
                release.accept(List.copyOf(keys.subList(from, Math.min(keys.size(), from + batchSize))));
            }
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> "keys of the outbox stay for their window: " + e.getMessage());
        }
    }
}
