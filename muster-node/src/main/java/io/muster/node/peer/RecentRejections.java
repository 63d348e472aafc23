package io.muster.node.peer;

import io.muster.transport.DisconnectReason;
import io.muster.transport.PeerAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Why nodes do not let each other in, as long as that is so: whoever asks why a node is not ready must not have to look
 * for it in the log. Written by the thread of the transport, read by any.
 */
public final class RecentRejections {
    /** Each address is tried again within two seconds. */
    private static final long LASTS_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int SHOWN_MAX = 3;

    private final Map<String, Rejection> last = new ConcurrentHashMap<>();

    private record Rejection(String text, long at) {}

    public void add(PeerAddress address, DisconnectReason reason, String text, long now) {
        last.values().removeIf(old -> now - old.at() > LASTS_NANOS);
        last.put(address.endpoint(), new Rejection(reason.label() + " " + text, now));
    }

    /** To be put behind a reason; empty if nobody is refused now. */
    public String text(long now) {
        return last.entrySet().stream()
                .filter(each -> now - each.getValue().at() <= LASTS_NANOS)
                .sorted(Map.Entry.comparingByKey())
                .limit(SHOWN_MAX)
                .map(each -> "; " + each.getKey() + " " + each.getValue().text())
                .collect(Collectors.joining());
    }
}
