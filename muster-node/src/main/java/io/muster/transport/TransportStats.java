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
    /** The counters other than disconnects. */
    public enum Counter {
        /** Connections that were accepted. */
        ACCEPTED,
        /** Connects that were started. */
        DIALLED,
        /** Successful handshakes. */
        ESTABLISHED,
        /** Raft messages received. */
        MESSAGES_IN,
        /** Raft messages handed to a connection. */
        MESSAGES_OUT,
        /** Calls received. */
        CALLS_IN,
        /** Calls handed to a connection. */
        CALLS_OUT,
        /** Bytes read. */
        BYTES_IN,
        /** Bytes written. */
        BYTES_OUT,
        /** Writes to a socket. */
        WRITES,
        /** Messages and calls dropped because there was no connection. */
        DROPPED_UNCONNECTED,
        /** Messages and calls dropped because too much was waiting for the peer. */
        DROPPED_FULL,
        /** Messages and calls dropped because they exceed what the peer takes. */
        DROPPED_TOO_LARGE,
        /** Times that a connection was not read for a while, since memory for large frames was used up. */
        PAUSED,
        /** Sockets that could not be closed in an orderly way. */
        CLOSE_FAILURES,
        /** Times that the system refused to accept more connections for now. */
        ACCEPT_FAILURES
    }

    private final Map<Counter, LongAdder> counters = adders(Counter.class);
    private final Map<DisconnectReason, LongAdder> disconnects = adders(DisconnectReason.class);
    private final Map<DisconnectReason, LongAdder> refusals = adders(DisconnectReason.class);
    private volatile int open;
    private volatile int plain;

    /** A full map that never changes, so that any thread may read it. */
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

    /** Returns the number of established connections that ended for a reason. */
    public long disconnects(DisconnectReason reason) {
        return of(disconnects, reason).sum();
    }

    /** Returns the number of connections that either side ended, for a reason, before they were established. */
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

    /** {@return the number of established connections without TLS, at most one heartbeat interval ago} */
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
