package io.muster.transport;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The clients that are connected to a member, with the bounds on their number and on their buffers.
 *
 * <p>A client has one connection, on the bulk lane, and is forgotten when that ends. Clients have their own memory, so
 * they cannot use up what the connections between members need.
 */
final class ClientLinks {
    /** The bytes that the send buffers of all clients may hold. The same amount serves their large incoming frames. */
    static final long BUFFER_BYTES_MAX = 64 << 20;

    final MemoryBudget memory;

    private final Map<Long, Link> links = new LinkedHashMap<>();
    private long growth;

    ClientLinks(int frameBytes) {
        this.memory = new MemoryBudget(Math.max(BUFFER_BYTES_MAX, frameBytes));
    }

    int size() {
        return links.size();
    }

    @Nullable
    Link get(long key) {
        return links.get(key);
    }

    void add(long key, Link link) {
        links.put(key, link);
    }

    /** Forgets a connection that has ended, and returns whether it was the client's current one. */
    boolean remove(long key, Link link) {
        return links.remove(key, link);
    }

    /**
     * Records that a send buffer has grown. While all buffers exceed their bound, the client with the most unread bytes
     * is disconnected. It connects again and repeats its calls.
     */
    void grown(int bytes) {
        growth += bytes;
        if (growth < BUFFER_BYTES_MAX / 16) {
            return;
        }
        growth = 0;
        if (bufferBytes() > BUFFER_BYTES_MAX) {
            links.values().forEach(link -> link.outbox().trim());
        }
        while (links.size() > 1 && bufferBytes() > BUFFER_BYTES_MAX) {
            links.values().stream()
                    .max(Comparator.comparingInt(link -> link.outbox().pending()))
                    .orElseThrow()
                    .end(DisconnectReason.TOO_MANY, "the client does not read its answers");
        }
    }

    long bufferBytes() {
        return links.values().stream()
                .mapToLong(link -> link.outbox().grownBytes())
                .sum();
    }
}
