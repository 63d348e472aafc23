package io.muster.node.request;

import io.muster.Requests;
import java.util.HashMap;
import java.util.Map;

/** Bounds the number and size of the open requests per peer, in one direction. Thread-safe. */
final class RequestQuota {
    static final String LIMITS = "at most " + Requests.OPEN_MAX + " requests with 64 MiB may be open";

    private static final long BYTES_MAX = 64 << 20;

    private record Usage(int requests, long bytes) {}

    private final Map<Long, Usage> used = new HashMap<>();
    private final int requestsMax;

    RequestQuota() {
        this(Requests.OPEN_MAX);
    }

    RequestQuota(int requestsMax) {
        this.requestsMax = requestsMax;
    }

    /**
     * Reserves capacity for one request. Returns false if the peer's open requests would exceed the limit on their
     * number or total size.
     */
    synchronized boolean acquire(long peer, int bytes) {
        Usage usage = used.getOrDefault(peer, new Usage(0, 0));
        if (usage.requests >= requestsMax || usage.bytes + bytes > BYTES_MAX) {
            return false;
        }
        used.put(peer, new Usage(usage.requests + 1, usage.bytes + bytes));
        return true;
    }

    synchronized void release(long peer, int bytes) {
        used.computeIfPresent(
                peer, (_, usage) -> usage.requests == 1 ? null : new Usage(usage.requests - 1, usage.bytes - bytes));
    }
}
