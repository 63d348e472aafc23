package io.muster.node.write;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.raft.Payload;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A write for the {@link WriteQueue}, which calls exactly one of its two actions, with the time.
 *
 * @param id the id of a local caller's write; null for a forwarded one
 * @param envelope the payload of its entry
 * @param deadline the monotonic time at which its caller stops waiting
 * @param proceed proposes the write, or sends it on its way to another leader
 * @param refuse answers that this attempt has not entered the log
 */
public record QueuedWrite(
        @Nullable CommandId id,
        Payload envelope,
        long deadline,
        LongConsumer proceed,
        ObjLongConsumer<MusterException> refuse) {

    /** Returns the bytes that only the queue bounds. The limit on open calls covers those of local callers. */
    int forwardedBytes() {
        return id == null ? envelope.size() : 0;
    }
}
