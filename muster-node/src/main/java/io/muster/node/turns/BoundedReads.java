package io.muster.node.turns;

import io.muster.Host;
import io.muster.node.remote.StandbyReads;
import io.muster.read.ReadOptions;
import io.muster.release.PortableQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads that a replica cannot answer during its turn, without filling the queue of any node. Reads beyond the
 * bounds wait in order until their deadline. Thread-safe.
 */
public final class BoundedReads {
    /** Enough to share the rounds of the quorum, and so few that the serving node handles them in milliseconds. */
    private static final int FORWARDED_MAX = 128;

    private final StandbyReads remote;
    private final Supplier<List<String>> readers;
    private final Host host;
    private final ReadSlots forwarded;
    private final ReadSlots kept;
    // The number of open reads by the replica that they have tried first. Guarded by this.
    private final Map<String, Integer> open = new HashMap<>();

    /**
     * Creates the bounds of one group.
     *
     * @param readers returns the replicas that can serve, the best first, or none after the turn
     * @param queue the number of calls that may be pending on a node
     */
    public BoundedReads(StandbyReads remote, Supplier<List<String>> readers, int queue) {
        this.remote = remote;
        this.readers = readers;
        this.host = remote.group().host();
        this.forwarded = new ReadSlots(host, Math.clamp(queue / 8, 1, FORWARDED_MAX));
        this.kept = new ReadSlots(host, Math.max(1, queue / 4));
    }

    <T extends @Nullable Object> T read(
            ReadOptions options, long seen, Supplier<T> query, LongConsumer onIndex, Supplier<T> local) {
        // A command must fail in the same way on every replica, and the reads that hold the slots may wait for it.
        StandbyReads.forbidReentry();
        long deadline = host.nanoTime() + options.timeout().toNanos();
        Supplier<T> here = () -> {
            acquire(kept, options, seen, deadline);
            try {
                return local.get();
            } finally {
                kept.release();
            }
        };
        if (!(query instanceof PortableQuery<T> portable) || portable.usesCallersThread()) {
            return here.get();
        }
        acquire(forwarded, options, seen, deadline);
        Route route = new Route();
        try {
            return remote.readOn(route::nodes, until(deadline, options), seen, portable, onIndex, () -> {
                // A local read may wait for the whole turn.
                route.release();
                return here.get();
            });
        } finally {
            route.release();
        }
    }

    private void acquire(ReadSlots slots, ReadOptions options, long seen, long deadline) {
        if (!slots.acquire(deadline)) {
            throw remote.group()
                    .unanswered(options, seen, "this node is saving or hashing, and earlier reads still wait");
        }
    }

    private ReadOptions until(long deadline, ReadOptions options) {
        Duration left = Duration.ofNanos(Math.max(0, deadline - host.nanoTime()));
        return options.maxStaleness()
                .map(bound -> ReadOptions.bounded(bound, left))
                .orElseGet(() -> ReadOptions.of(options.level(), left));
    }

    /** Chooses the replica with the fewest open reads, so that a slow or silent one gets few. */
    private synchronized String choose(List<String> nodes) {
        String node = Collections.min(nodes, Comparator.comparingInt(each -> open.getOrDefault(each, 0)));
        open.merge(node, 1, Integer::sum);
        return node;
    }

    private synchronized void onEnded(String node) {
        open.computeIfPresent(node, (_, count) -> count == 1 ? null : count - 1);
    }

    /** The slot of one forwarded read, and the order in which it tries the replicas. */
    private final class Route {
        private @Nullable String first;
        private boolean released;

        List<String> nodes() {
            List<String> nodes = new ArrayList<>(readers.get());
            if (first == null && !nodes.isEmpty()) {
                first = choose(nodes);
            }
            Collections.rotate(nodes, -Math.max(0, nodes.indexOf(first)));
            return nodes;
        }

        void release() {
            if (!released) {
                released = true;
                if (first != null) {
                    onEnded(first);
                }
                forwarded.release();
            }
        }
    }
}
