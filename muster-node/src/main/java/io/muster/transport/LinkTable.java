package io.muster.transport;

import io.muster.tls.TlsFailure;
import io.muster.tls.TransportSecurity;
import io.muster.wire.FrameLimits;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * All connections of one transport and their shared state: time, timers, memory budget, counters and pending writes.
 */
final class LinkTable {
    /**
     * The delay until the next timer check if no deadline is pending: one hour. {@code Long.MAX_VALUE} cannot be used,
     * because nanosecond times may overflow.
     */
    static final long FAR_NANOS = 3_600_000_000_000L;

    final TransportConfig config;
    final TransportStats stats;
    final MemoryBudget memory;
    final ClientLinks clients;
    /**
     * The limits that received frames are checked against. They include this node's Raft term, to reject implausibly
     * high terms, and are replaced when it changes.
     */
    FrameLimits limits;
    /** The current time in nanoseconds, as last read by the transport's poll loop. */
    long now;

    private final Runnable wakeup;
    private final Queue<Link> computed = new ConcurrentLinkedQueue<>();
    private long reloadAt;
    private long credentials;
    private final List<Link> links = new ArrayList<>();
    private List<Link> dirty = new ArrayList<>();
    private List<Link> flushing = new ArrayList<>();
    private int paused;
    /**
     * The nanosecond time at which the connections' timers are checked next. It is never later than their earliest
     * deadline.
     */
    private long wakeAt;

    /** The time at which this process last resumed after a pause, such as a long garbage collection. */
    long resumedAt;

    LinkTable(TransportConfig config, TransportStats stats, long now, Runnable wakeup) {
        this.wakeup = wakeup;
        this.reloadAt = now;
        this.config = config;
        this.stats = stats;
        this.limits = config.bounds().frames();
        this.memory = new MemoryBudget(Math.max(FrameLimits.FRAME_BYTES_MAX, limits.frameBytes()));
        this.clients = new ClientLinks(limits.frameBytes());
        this.now = now;
        this.resumedAt = now - 1;
        this.wakeAt = now + FAR_NANOS;
    }

    void add(Link link) {
        links.add(link);
        stats.open(links.size());
    }

    void remove(Link link) {
        links.remove(link);
        stats.open(links.size());
    }

    int size() {
        return links.size() - clients.size();
    }

    /** Returns a copy of the list of connections, so that the caller can close connections while iterating. */
    List<Link> all() {
        return List.copyOf(links);
    }

    /** Counts the accepted connections that have not completed the handshake or are being rejected. */
    int unidentified() {
        int count = 0;
        for (Link link : links) {
            if (link.isUnidentified()) {
                count++;
            }
        }
        return count;
    }

    /** Counts the inbound connections from one address that have not completed the handshake or are being rejected. */
    int unidentifiedFrom(InetAddress address) {
        int count = 0;
        for (Link link : links) {
            if (link.isUnidentified() && address.equals(link.remoteAddress())) {
                count++;
            }
        }
        return count;
    }

    /**
     * Returns the oldest inbound connection from an address that has not completed its handshake, or null if there is
     * none. A null address matches all connections.
     */
    @Nullable
    Link oldestUnidentified(@Nullable InetAddress address) {
        for (Link link : links) {
            if (link.isUnidentified() && (address == null || address.equals(link.remoteAddress()))) {
                return link;
            }
        }
        return null;
    }

    /** Adds a connection to those that have buffered bytes waiting to be written to their sockets. */
    void markDirty(Link link) {
        dirty.add(link);
    }

    /** Writes to the socket of each connection that has queued frames since the last flush. */
    void flush() {
        if (dirty.isEmpty()) {
            return;
        }
        List<Link> batch = dirty;
        dirty = flushing;
        flushing = batch;
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).flush();
        }
        batch.clear();
    }

    /** Ensures that the timers are checked no later than the given time. */
    void wakeAt(long time) {
        if (time - wakeAt < 0) {
            wakeAt = time;
        }
    }

    /** Returns the nanoseconds until the next timer is due, or 0 if one is already due. */
    long untilTimer() {
        return Math.max(0, wakeAt - now);
    }

    /** Handles the due pings and timeouts of all connections, and checks for changed TLS credentials. */
    void runTimers() {
        wakeAt = now + FAR_NANOS;
        for (Link link : all()) {
            wakeAt(link.onTimer());
        }
        countPlain();
        TransportSecurity security = config.security();
        if (security != null) {
            followCredentials(security);
        }
    }

    /** Periodically reloads the TLS credentials, and closes the connections of peers that are no longer trusted. */
    private void followCredentials(TransportSecurity security) {
        if (now - reloadAt >= 0) {
            reloadAt = now + TransportSecurity.RELOAD_INTERVAL.toNanos();
            security.reloadLater();
        }
        wakeAt(reloadAt);
        long generation = security.generation();
        if (generation == credentials) {
            return;
        }
        credentials = generation;
        for (Link link : all()) {
            try {
                link.channel().checkAgain();
            } catch (TlsFailure failure) {
                // In a rotation the peer has new credentials too and reconnects at once, so this must not start an
                // election.
                link.refuse(DisconnectReason.REPLACED, "the credentials have changed");
            }
        }
    }

    /**
     * Schedules a connection to continue its TLS handshake after a background task has finished, and wakes the
     * selector. Any thread may call this.
     */
    void computed(Link link) {
        computed.add(link);
        wakeup.run();
    }

    /** Resumes each TLS handshake whose background task has finished. */
    void continueHandshakes() {
        for (int left = computed.isEmpty() ? 0 : computed.size(); left > 0; left--) {
            computed.remove().read();
        }
    }

    /** Updates the statistic that counts the established connections without TLS. */
    private void countPlain() {
        stats.plain((int) links.stream()
                .filter(link -> link.isUp() && link.channel().isPlain())
                .count());
    }

    /**
     * Restarts the idle timers after this process was paused, so that the pause does not count as silence of the peers.
     */
    void excludeProcessPause() {
        for (Link link : links) {
            link.keepAlive().excludeProcessPause();
        }
        resumedAt = now;
    }

    /**
     * Records that a connection has started ({@code waits} is true) or stopped waiting for the memory to receive a
     * large frame.
     */
    void paused(boolean waits) {
        paused += waits ? 1 : -1;
        stats.add(TransportStats.Counter.PAUSED, waits ? 1 : 0);
    }

    /** Tries to resume reading on the connections that were paused for lack of memory for a large frame. */
    void resume() {
        if (paused > 0) {
            for (Link link : all()) {
                link.resume();
            }
        }
    }
}
