package io.muster.service.sharding.internal;

import io.muster.MusterConfig;
import io.muster.codes.ServiceCodes;
import io.muster.config.ClusterKeys;
import io.muster.config.HeapBudget;
import io.muster.config.RuntimeKeys;
import io.muster.service.internal.config.ServiceKeys;
import java.util.Optional;

/** Compares the heap with what full shards and idempotency keys would take. */
final class HeapCheck {
    /** The measured heap bytes for each byte that counts against a shard's limit, with the smallest rows. */
    static final double HEAP_PER_BYTE = 1.47;

    private HeapCheck() {}

    /** Returns the warning for a node whose limits exceed its heap. */
    static Optional<String> warning(MusterConfig config, int shards, long heap) {
        // A limit that is not set follows the budget.
        long each = config.beans().containsKey(ServiceKeys.SHARD_MAX_BYTES.name())
                ? config.get(ServiceKeys.SHARD_MAX_BYTES)
                : HeapBudget.GROUP_BYTES_MIN;
        int held = held(config, shards);
        long ofShards = (long) (HEAP_PER_BYTE * held * each);
        long ofKeys = RuntimeKeys.keyBudget(config, heap);
        if (ofShards + ofKeys <= heap) {
            return Optional.empty();
        }
        return Optional.of(ServiceCodes.HEAP_TOO_SMALL + " the limits do not fit the heap of " + (heap >> 20) + " MiB: "
                + held
                + " full shards (muster.shards, muster.shard.max-bytes=" + each + ") take up to " + (ofShards >> 20)
                + " MiB, and idempotency keys (muster.idempotency.max-bytes) " + (ofKeys >> 20)
                + " MiB. Finished work fills the shards over time: raise the heap, or lower muster.shard.max-bytes"
                + ". Limits that are not set follow the heap, or muster.limits.heap");
    }

    /** Returns how many shards this node is expected to hold. With placement, the initial voters share the replicas. */
    private static int held(MusterConfig config, int shards) {
        int nodes = config.peers().bootstrapExpect();
        return config.get(ClusterKeys.PLACEMENT_ENABLED) && nodes > 0
                ? Math.min(shards, Math.ceilDiv(shards * config.get(ServiceKeys.PLACEMENT_REPLICAS), nodes))
                : shards;
    }
}
