package io.muster.service.entity.internal;

import io.muster.service.entity.EntityRef;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.sharding.internal.ShardId;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A persisted tell that is kept until it is sent. Its form is stored. Times are milliseconds.
 *
 * @param shardGroup the shard group of the entity's type
 * @param to the entity
 * @param method the stored name of the method
 * @param arguments its encoded arguments
 * @param context the values of the context carriers
 * @param key the caller's idempotency key, or null
 * @param delay the time from sending to delivery
 * @param notBefore the earliest time of delivery, or 0
 */
public record StoredTell(
        String shardGroup,
        Address to,
        String method,
        Bytes arguments,
        SortedMap<String, String> context,
        @Nullable String key,
        long delay,
        long notBefore) {
    /** Checks and encodes a tell, with the context of the calling thread. It needs no quorum. */
    public static <T> StoredTell of(EntityRef<T> entity, EntityRef.Tell<T> tell) {
        if (entity instanceof Reference<T> reference) {
            return reference.prepare(tell);
        }
        throw new IllegalArgumentException(
                entity.getClass().getName() + " is not a reference of Muster: get one from Entities.ref");
    }

    /**
     * Stores the tell in its shard. Its idempotency key is {@code key}, or {@code idempotencyKey} if {@code key} is
     * null.
     */
    Inboxes.Receipt send(EntityService service, @Nullable String idempotencyKey) {
        ShardId shard = shard(service);
        return service.stored()
                .store(
                        shard,
                        command(),
                        key == null ? idempotencyKey : key,
                        "",
                        service.shards().options().timeout());
    }

    /** Begins to store the call in its shard. */
    CompletableFuture<Inboxes.Receipt> submit(EntityService service) {
        ShardId shard = shard(service);
        return service.stored().submit(shard, command(), key);
    }

    private ShardId shard(EntityService service) {
        return service.shards().layout().locate(shardGroup, to.type(), to.id());
    }

    private InboxCommand.Enqueue command() {
        CallContexts.Values values = context.isEmpty() ? null : new CallContexts.Values(context);
        return new InboxCommand.Enqueue(
                "", new InboxCommand.Call(to, method, arguments, List.of(), 0, values), delay, notBefore);
    }
}
