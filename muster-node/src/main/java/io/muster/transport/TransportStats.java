package io.muster.transport;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * The counters of one transport, written by its owner and readable from any thread. Each disconnect reason has its own
 * counter, so an attack or a misconfiguration is visible without reading logs.
 */
public final class TransportStats {
    /** The traffic and error counters of a transport. Disconnects are counted separately, by reason. */
    public enum Counter {
        /** The number of inbound connections accepted. */
        ACCEPTED,
        /** The number of outbound connection attempts. */
        DIALLED,
        /** The number of connections whose handshake succeeded. */
        ESTABLISHED,
        /** The number of Raft messages received. */
        MESSAGES_IN,
        /** The number of Raft messages queued for sending. */
        MESSAGES_OUT,
        /** The number of non-Raft messages received, such as forwarded writes and snapshot chunks. */
        CALLS_IN,
        /** The number of non-Raft messages queued for sending, such as forwarded writes and snapshot chunks. */
        CALLS_OUT,
        /** The number of bytes read from all connections. */
        BYTES_IN,
        /** The number of bytes written to all connections. */
        BYTES_OUT,
        /** The number of socket write calls. */
        WRITES,
        /** The number of outgoing messages, Raft or other, dropped because the peer was not connected. */
        DROPPED_UNCONNECTED,
        /** The number of outgoing messages, Raft or other, dropped because the connection's send buffer was full. */
        DROPPED_FULL,
        /** The number of outgoing messages, Raft or other, dropped because they exceed the peer's frame size limit. */
        DROPPED_TOO_LARGE,
        /** Times that reading from a connection was paused because the memory for large frames was exhausted. */
        PAUSED,
        /** The number of sockets that could not be closed in an orderly way. */
        CLOSE_FAILURES,
        /** Failures to accept a connection, such as for lack of file descriptors. */
        ACCEPT_FAILURES
    }

    private final Map<Counter, LongAdder> counters = adders(Counter.class);
    private final Map<DisconnectReason, LongAdder> disconnects = adders(DisconnectReason.class);
    private final Map<DisconnectReason, LongAdder> refusals = adders(DisconnectReason.class);
    private volatile int open;
    private volatile int plain;

    /** Creates a counter for every enum constant. The map is never modified afterwards, so any thread may read it. */
    private static <E extends Enum<E>> Map<E, LongAdder> adders(Class<E> type) {
        Map<E, LongAdder> adders = new EnumMap<>(type);
        for (E key : type.getEnumConstants()) {
            adders.put(key, new LongAdder());
        }
        return adders;
    }

    private static <E extends Enum<E>> LongAdder of(Map<E, LongAdder> adders, E key) {
        return Objects.requireNonNull(adders.get(key));
    }

    /** Returns the value of a counter. */
    public long count(Counter counter) {
        return of(counters, counter).sum();
    }

    /** Returns the number of established connections that ended for the given reason. */
    public long disconnects(DisconnectReason reason) {
        return of(disconnects, reason).sum();
    }

    /** Returns the number of connections that ended for the given reason before they were established. */
    public long refusals(DisconnectReason reason) {
        return of(refusals, reason).sum();
    }

    /** Returns the number of open connections in any state. */
    public int open() {
        return open;
    }

    void add(Counter counter, long amount) {
        of(counters, counter).add(amount);
    }

    void ended(DisconnectReason reason, boolean established) {
        of(established ? disconnects : refusals, reason).increment();
    }

    /**
     * {@return the number of established connections without TLS} The value may be up to one heartbeat interval old.
     */
    public int plain() {
        return plain;
    }

    void plain(int connections) {
        plain = connections;
    }

    void open(int connections) {
        open = connections;
    }
}
