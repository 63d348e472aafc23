package io.muster.service.lock.internal;

import io.muster.Host;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of its lease. The node trusts the lease for 90 % of its time to live, counted from when it sent the
 * last acknowledged renewal. It therefore stops using the lease before the leader can expire it. A lease that has
 * lapsed never becomes valid again.
 */
final class NodeLease {
    private final Host host;
    private final long id;
    private final long trustNanos;
    private final Map<Long, Hold> holds = new LinkedHashMap<>();
    private long trustedUntil;
    private long requests;
    private boolean ended;

    NodeLease(Host host, long id, Duration ttl, long sent) {
        this.host = host;
        this.id = id;
        this.trustNanos = ttl.toNanos() / 10 * 9;
        this.trustedUntil = sent + trustNanos;
    }

    long id() {
        return id;
    }

    synchronized boolean valid() {
        return !ended && trustedUntil - host.nanoTime() > 0;
    }

    synchronized Duration left() {
        return Waits.left(host, trustedUntil);
    }

    /** Records the acknowledgement of a renewal that was sent at the given monotonic time. */
    synchronized void renewed(long sent) {
        if (valid() && sent + trustNanos - trustedUntil > 0) {
            trustedUntil = sent + trustNanos;
        }
    }

    /** Adds a claim, or returns null if the lease has ended. */
    synchronized @Nullable Hold claim(LongFunction<Hold> forRequest) {
        if (ended) {
            return null;
        }
        Hold hold = forRequest.apply(++requests);
        holds.put(requests, hold);
        return hold;
    }

    synchronized @Nullable Hold find(long request) {
        return holds.get(request);
    }

    /** Removes a claim, and returns whether it was still present. */
    synchronized boolean remove(long request) {
        return holds.remove(request) != null;
    }

    synchronized boolean idle() {
        return holds.isEmpty();
    }

    synchronized List<Hold> holds() {
        return List.copyOf(holds.values());
    }

    /** Ends the lease on this node, and returns the claims that are lost with it. */
    synchronized List<Hold> end() {
        ended = true;
        List<Hold> lost = holds();
        holds.clear();
        return lost;
    }
}
