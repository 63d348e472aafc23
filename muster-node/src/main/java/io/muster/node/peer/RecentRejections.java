package io.muster.node.peer;

import io.muster.transport.DisconnectReason;
import io.muster.transport.PeerAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Remembers recent handshake rejections, so that the readiness reason can name them.
 *
 * <p>The transport's thread writes the state; any thread may read it.
 */
public final class RecentRejections {
    /**
     * How long a rejected handshake is remembered. The transport retries each address within two seconds, so the record
     * of a peer that keeps rejecting this node is renewed before it expires.
     */
    private static final long TTL_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int SHOWN_MAX = 3;

    private final Map<String, Rejection> last = new ConcurrentHashMap<>();

    private record Rejection(String text, long at) {}

    public void add(PeerAddress address, DisconnectReason reason, String text, long now) {
        last.values().removeIf(old -> now - old.at() > TTL_NANOS);
        last.put(address.endpoint(), new Rejection(reason.label() + " " + text, now));
    }

    /**
     * Describes why peers have recently rejected this node's handshakes, as text to append to a status message. Returns
     * an empty string if none has.
     */
    public String text(long now) {
        return last.entrySet().stream()
                .filter(each -> now - each.getValue().at() <= TTL_NANOS)
                .sorted(Map.Entry.comparingByKey())
                .limit(SHOWN_MAX)
                .map(each -> "; " + each.getKey() + " " + each.getValue().text())
                .collect(Collectors.joining());
    }
}
