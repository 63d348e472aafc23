package io.muster.transport;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one outbound connection that this node maintains: its target, failure count and next retry time. It
 * outlives the individual links.
 */
final class Dial {
    private final int lane;
    private PeerAddress address;
    /** The last resolved addresses, which stay in use if the resolver does not answer. */
    private List<InetAddress> known = List.of();

    private int turn;
    private int failures;
    private boolean plainAttempt;

    /**
     * The earliest nanosecond time of the next connection attempt. While a DNS lookup runs, it is that lookup's
     * deadline instead.
     */
    long notBefore;

    /** Whether the current connection attempt is waiting for a DNS lookup. */
    boolean resolving;

    /** The running DNS lookup, or null. If it outlasts a connection attempt, the next attempt reuses it. */
    @Nullable
    Lookup<InetAddress> lookup;

    /** The connection that is open or being opened, or null. */
    @Nullable
    Link link;

    /**
     * Whether no further connection attempts are made. This is set when the address is removed, or when it was dialled
     * only to learn which node listens there and that node has answered.
     */
    boolean finished;

    Dial(PeerAddress address, int lane) {
        this.address = address;
        this.lane = lane;
    }

    PeerAddress address() {
        return address;
    }

    int lane() {
        return lane;
    }

    void move(PeerAddress next) {
        if (!next.equals(address)) {
            address = next;
            known = List.of();
            failures = 0;
        }
    }

    void found(List<InetAddress> addresses) {
        known = addresses;
    }

    /**
     * Returns the IP address for the next connection attempt, or null if none is known. Successive calls rotate through
     * the host's addresses, because some of them may be unreachable.
     */
    @Nullable
    InetAddress nextAddress() {
        return known.isEmpty() ? null : known.get(Math.floorMod(turn++, known.size()));
    }

    /** Counts a failed or lost connection, and returns the number of consecutive failures. */
    int failed() {
        return ++failures;
    }

    /** Makes the next attempt, and only that one, a connection without TLS. */
    void fallBack() {
        plainAttempt = true;
    }

    boolean takePlainAttempt() {
        boolean plain = plainAttempt;
        plainAttempt = false;
        return plain;
    }

    void succeeded() {
        failures = 0;
    }
}
