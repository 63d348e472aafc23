package io.muster.service.sharding.internal;

import io.muster.service.internal.Bytes;

/** The replies of a shard. */
sealed interface ShardReply {
    /**
     * The command took effect. The value is the new fencing token for {@code Begin}, the number of attempts for {@code
     * Attempt}, the number of the last letter received for a relay command, and otherwise 0.
     */
    record Done(long value) implements ShardReply {}

    /** The reply of a part. */
    record Answered(Bytes body) implements ShardReply {}

    /** The term, token or hold of the command is no longer valid. */
    record Stale() implements ShardReply {}
}
