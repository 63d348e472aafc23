package io.muster.node.divergence;

import io.muster.MusterConfig;
import io.muster.node.events.EventHub;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.raft.Payload;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the divergence checks of one group need from their node.
 *
 * @param group name of the group
 * @param sender sends a message to a peer; the message may be lost
 * @param nanoTime the monotonic clock
 * @param stopwatch starts to time the current thread's work
 * @param leader returns the key of the leader, or 0 if none is known
 * @param discarded null unless the group is an application's and its build is known
 * @param background runs the digest of a large state
 */
public record DivergenceContext(
        String group,
        MusterConfig config,
        BiConsumer<Long, Payload> sender,
        EventHub events,
        NodeMetrics metrics,
        LongSupplier nanoTime,
        Supplier<LongSupplier> stopwatch,
        LongSupplier leader,
        ReplicaBuilds builds,
        @Nullable DiscardedValues discarded,
        Executor background) {
    private static final int CHUNK_BYTES_MAX = 256 << 10;

    void send(long peer, PeerMessage message) {
        sender.accept(peer, message.encode());
    }

    long now() {
        return nanoTime.getAsLong();
    }

    int chunkBytes() {
        return Math.min(CHUNK_BYTES_MAX, config.limits().frameSize() / 2);
    }
}
