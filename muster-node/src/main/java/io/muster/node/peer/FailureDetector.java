package io.muster.node.peer;

import io.muster.MusterConfig;
import io.muster.duty.ConfinedTo;
import io.muster.transport.Transport;
import io.muster.wire.NodeKey;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Judges from this node's connections whether each peer is reachable.
 *
 * <p>Connections carry keep-alive traffic also while all groups are quiescent. There are three levels: {@link
 * #connected}, {@link #responsive} and {@link #alive}. The event loop writes the state; any thread may read {@code
 * alive} and the counts.
 */
public final class FailureDetector {
    /** Receives changes in the reachability of peers, on the event loop. */
    public interface Listener {
        /** Called when contact with a peer begins or resumes. */
        void joined(long peer);

        /** Called when a peer stops responding or its connection breaks. */
        void suspected(long peer);

        /**
         * Called when a peer becomes unreachable ({@code is} is true) or reachable ({@code is} is false). Idle groups
         * exchange no heartbeats, so they rely on this call to detect a failed peer. Every peer initially counts as
         * unreachable.
         */
        void silent(long peer, boolean is);
    }

    private static final long NEVER = Long.MIN_VALUE;

    /** The reachability and round-trip time of one peer. */
    private static final class Contact {
        private volatile long heard = NEVER;
        private volatile boolean up;
        private long pausesUntil = NEVER;
        private final RoundTripTime roundTrip = new RoundTripTime();
    }

    private final long self;
    private volatile long silenceMax;
    private final long configuredSilence;
    private final long responsiveNanos;
    private final Transport transport;
    private volatile Map<Long, Contact> peers = Map.of();
    private volatile long ownPauseUntil = NEVER;

    /**
     * Creates a failure detector for which no peer is reachable yet.
     *
     * @param silenceMax nanoseconds of silence after which a peer counts as unreachable
     */
    public FailureDetector(MusterConfig config, Transport transport, long silenceMax) {
        this.self = NodeKey.of(config.node().id());
        this.transport = transport;
        this.silenceMax = silenceMax;
        this.configuredSilence = silenceMax;
        this.responsiveNanos = 2 * config.timing().heartbeatInterval().toNanos();
    }

    /**
     * Returns whether this node has an open connection to the peer. This does not prove that the peer is alive, because
     * a connection can stay open after the peer's machine has crashed.
     */
    @ConfinedTo("loop")
    boolean connected(long peer) {
        return transport.connected(peer);
    }

    /** Returns whether a message from the peer arrived within the last two heartbeat intervals. */
    @ConfinedTo("loop")
    boolean responsive(long peer) {
        return transport.silenceNanos(peer) < responsiveNanos;
    }

    /**
     * Replaces the set of members whose reachability is monitored. A reachable peer that is not in the new set is
     * reported to {@code listener} as unreachable.
     */
    @ConfinedTo("loop")
    public void follow(Collection<Long> members, Listener listener) {
        Map<Long, Contact> next = new LinkedHashMap<>();
        for (long key : members) {
            if (key != self) {
                Contact known = peers.get(key);
                next.put(key, known == null ? new Contact() : known);
            }
        }
        peers.forEach((key, peer) -> {
            if (peer.up && !next.containsKey(key)) {
                listener.silent(key, true);
            }
        });
        peers = next;
    }

    /**
     * Decides for each peer whether it is reachable, from the time since its last message, and reports each change to
     * {@code listener}.
     */
    @ConfinedTo("loop")
    public void tick(long now, Listener listener) {
        peers.forEach((key, peer) -> {
            boolean alive = false;
            if (transport.connected(key)) {
                long silence = transport.silenceNanos(key);
                peer.heard = now - silence;
                alive = silence < silenceMax || (peer.pausesUntil != NEVER && now - peer.pausesUntil < 0);
            } else {
                peer.pausesUntil = NEVER;
            }
            if (peer.up != alive) {
                peer.up = alive;
                listener.silent(key, !alive);
                if (alive) {
                    peer.roundTrip.restart();
                    listener.joined(key);
                } else {
                    listener.suspected(key);
                }
            }
        });
    }

    /**
     * Adds {@code nanos} to the configured time without a message after which a peer counts as unreachable. Every group
     * must be notified of an unreachable peer, which stalls a node that has very many groups. Such a node therefore
     * waits longer before it suspects a peer.
     */
    public void tolerate(long nanos) {
        silenceMax = configuredSilence + nanos;
    }

    /** Records that a node, which may be this one, has announced a pause. It stays reachable while it is connected. */
    @ConfinedTo("loop")
    public void expectPause(long key, long until) {
        Contact peer = peers.get(key);
        if (key == self) {
            ownPauseUntil = until;
        } else if (peer != null) {
            peer.pausesUntil = until;
            transport.expectSilence(key, until);
        }
    }

    /** Returns whether this node is about to pause, or has just paused. Its own timings then prove nothing. */
    public boolean isPausing(long now) {
        return ownPauseUntil != NEVER && now - ownPauseUntil < 0;
    }

    long tolerance() {
        return silenceMax - configuredSilence;
    }

    /**
     * Returns whether, at the last tick, a peer was connected and had sent a message recently enough to count as
     * reachable. Always true for this node.
     */
    public boolean alive(long key) {
        Contact peer = peers.get(key);
        return key == self || (peer != null && peer.up);
    }

    /** Passes each peer that is alive, with its round-trip time, to an action. */
    @ConfinedTo("loop")
    public void forEachAlive(BiConsumer<Long, RoundTripTime> action) {
        peers.forEach((key, peer) -> {
            if (peer.up) {
                action.accept(key, peer.roundTrip);
            }
        });
    }

    /** Returns the smoothed round-trip time to a node, or -1 if it is unknown. */
    public long roundTripMicros(long key) {
        Contact peer = peers.get(key);
        return key == self ? 0 : peer == null ? -1 : peer.roundTrip.micros();
    }

    /** Returns the milliseconds since the last message from a peer, or -1 if there was none. */
    public long ageMillis(long key, long now) {
        @Nullable Contact peer = peers.get(key);
        long last = peer == null ? NEVER : peer.heard;
        return last == NEVER ? -1 : Math.max(0, now - last) / 1_000_000;
    }

    /** Returns how many of the given nodes are reachable. This node counts as reachable. */
    public int reached(Collection<Long> keys) {
        int count = 0;
        for (long key : keys) {
            count += alive(key) ? 1 : 0;
        }
        return count;
    }

    /** Returns the number of reachable members, including this node. */
    public int reached() {
        return 1 + reached(peers.keySet());
    }
}
