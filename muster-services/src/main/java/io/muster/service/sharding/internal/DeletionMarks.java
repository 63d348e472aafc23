package io.muster.service.sharding.internal;

import io.muster.IdempotencyConflictException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * Remembers for {@code muster.idempotency.window} that an execution was deleted. The outbox releases a row's
 * idempotency key early if the execution itself refuses a repeated start, so it needs this mark once that execution is
 * gone. This class is thread-safe.
 *
 * <p>A mark is an idempotency key of the execution's shard, so it is counted and expires like any other.
 */
public final class DeletionMarks {
    private final Shards shards;

    private volatile boolean enabled;

    DeletionMarks(Shards shards) {
        this.shards = shards;
    }

    /** Starts to record deletions, which only the outbox needs. */
    public void enable() {
        enabled = true;
    }

    /** Records a deletion. Call this before the deletion itself. */
    public void mark(ShardId shard, String type, String key) {
        if (enabled) {
            String mark = markOf(type, key);
            // First remove the key that isTaken() or an earlier mark may have left, which would expire too soon.
            shards.call(shard, new ShardCommand.ReleaseKeys(List.of(mark)), shards.options());
            shards.call(
                    shard,
                    new ShardCommand.ReleaseKeys(List.of()),
                    shards.options().withIdempotencyKey(mark));
        }
    }

    /**
     * Returns whether an execution with this key was deleted within the window, and nothing would refuse a start under
     * the given idempotency key. That idempotency key is then spent. The check costs a write and stores a key.
     */
    public boolean isUnguarded(ShardId shard, String type, String key, String idempotencyKey) {
        return isTaken(shard, markOf(type, key)) && !isTaken(shard, idempotencyKey);
    }

    /**
     * Returns whether an idempotency key is taken, by sending under it a command that no one else sends. A taken key
     * causes a conflict. A free key stays stored as the record of this check.
     */
    private boolean isTaken(ShardId shard, String key) {
        try {
            shards.call(
                    shard,
                    new ShardCommand.ReleaseKeys(List.of(key)),
                    shards.options().withIdempotencyKey(key));
            return false;
        } catch (IdempotencyConflictException taken) {
            return true;
        }
    }

    private static String markOf(String type, String key) {
        byte[] name = (type.length() + "/" + type + key).getBytes(StandardCharsets.UTF_8);
        return "outbox/deleted/" + UUID.nameUUIDFromBytes(name);
    }
}
