package io.muster.transport;

import io.muster.codes.NodeCodes;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limited logging of connection events: one line per reason and peer every 30 seconds, with its code. The counters
 * still count every event.
 */
final class LinkLog {
    private static final System.Logger LOG = System.getLogger("io.muster.transport");
    /** The prefix that marks a disconnect message as received from the peer. */
    static final String PEER_REASON_PREFIX = "says: ";

    private static final long PAUSE_NANOS = 30_000_000_000L;
    private static final int REMEMBERED_MAX = 512;

    private final String nodeId;
    private @Nullable Long firstEndedAt;
    /** When each message was last logged, and how often it was suppressed since. */
    private final Map<String, Written> written = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Written> eldest) {
            return size() > REMEMBERED_MAX;
        }
    };

    private record Written(long at, int leftOut) {}

    LinkLog(String nodeId) {
        this.nodeId = nodeId;
    }

    /** Logs that a connection could not be established, or has dropped a frame. */
    void ended(String who, DisconnectReason reason, String text, long now) {
        ended(who, false, reason, text, now);
    }

    /**
     * Logs that a connection has ended. Nodes do not start at the same moment, are slow at first, and close the
     * connections with which they have found the cluster. So an attempt that ends without a refusal is routine for the
     * first 30 seconds.
     */
    void ended(String who, boolean established, DisconnectReason reason, String text, long now) {
        if (firstEndedAt == null) {
            firstEndedAt = now;
        }
        boolean unanswered =
                !established && (level(reason) == Level.INFO || reason == DisconnectReason.HANDSHAKE_TIMEOUT);
        boolean early = unanswered && now - firstEndedAt < PAUSE_NANOS;
        write(
                early ? Level.DEBUG : level(reason),
                reason.label(),
                reason + ", connection with " + who + ": " + text,
                who,
                now);
    }

    /** Logs that a peer's host name could not be resolved. */
    void unresolved(PeerAddress address, String text, long now) {
        write(
                Level.WARNING,
                DisconnectReason.UNRESOLVED.label(),
                "cannot look up " + address + ": " + text,
                address.toString(),
                now);
    }

    /** Warns that a peer's configuration differs from this node's in a way that is allowed but rarely intended. */
    void differs(String who, String text, long now) {
        write(
                Level.WARNING,
                NodeCodes.CONFIGURATION_DIFFERS,
                "configuration of " + who + " differs: " + text,
                who + text,
                now);
    }

    /**
     * Logs that a peer's credentials are invalid but its connection stays open. This happens if its earlier credentials
     * are still valid, or if authentication is optional.
     */
    void tolerated(String who, String text, long now) {
        write(Level.WARNING, NodeCodes.TICKET_NOT_VALID, text + ". The connection stays open for now", who, now);
    }

    /** Logs a warning that inbound connections cannot be accepted for now, for example for lack of file descriptors. */
    void cannotAccept(String text, long now) {
        write(Level.WARNING, NodeCodes.CANNOT_ACCEPT, "temporarily cannot accept connections: " + text, "", now);
    }

    /** Logs the end of a client's connection. Clients come and go, so only an unusual end is a warning. */
    void clientEnded(String who, DisconnectReason reason, String text, long now) {
        Level level = level(reason) == Level.WARNING ? Level.WARNING : Level.DEBUG;
        write(level, reason.label(), reason + ", connection with " + who + ": " + text, "a client", now);
    }

    private static Level level(DisconnectReason reason) {
        return switch (reason.kind) {
            case ROUTINE -> Level.DEBUG;
            case OUTAGE -> Level.INFO;
            case UNUSUAL, PERSISTENT -> Level.WARNING;
        };
    }

    private void write(Level level, String code, String text, String who, long now) {
        if (!LOG.isLoggable(level)) {
            return;
        }
        String fact = code + who;
        Written last = written.get(fact);
        if (last != null && now - last.at() < PAUSE_NANOS) {
            written.put(fact, new Written(last.at(), last.leftOut() + 1));
            return;
        }
        String more = last == null || last.leftOut() == 0 ? "" : " (" + last.leftOut() + " more since the last line)";
        written.remove(fact);
        written.put(fact, new Written(now, 0));
        LOG.log(level, code + " node " + nodeId + ": " + text + more);
    }
}
