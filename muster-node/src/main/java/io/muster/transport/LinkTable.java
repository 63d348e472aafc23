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
    /** A time that is far away; an hour, since the clock may wrap. */
    static final long FAR_NANOS = 3_600_000_000_000L;

    final TransportConfig config;
    final TransportStats stats;
    final MemoryBudget memory;
    /** Limits of received frames; its own term follows the node. */
    FrameLimits limits;
    /** Time of this turn. */
    long now;

    private final Runnable wakeup;
    private final Queue<Link> computed = new ConcurrentLinkedQueue<>();
    private long reloadAt;
    private long credentials;
    private final List<Link> links = new ArrayList<>();
    private List<Link> dirty = new ArrayList<>();
    private List<Link> flushing = new ArrayList<>();
    private int paused;
    /** When the next timer is due; may be too early, never too late. */
    private long wakeAt;

    private long forgivenAt;

    LinkTable(TransportConfig config, TransportStats stats, long now, Runnable wakeup) {
        this.wakeup = wakeup;
        this.reloadAt = now;
        this.config = config;
        this.stats = stats;
        this.limits = config.bounds().frames();
        this.memory = new MemoryBudget(Math.max(FrameLimits.FRAME_BYTES_MAX, limits.frameBytes()));
        this.now = now;
        this.forgivenAt = now - 1;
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
        return links.size();
    }

    /** A copy, since what is done to a link may remove it. */
    List<Link> all() {
        return List.copyOf(links);
    }

    /** Accepted connections that have not proven who they are, or are being thrown out. */
    int strangers() {
        int count = 0;
        for (Link link : links) {
            if (link.isStranger()) {
                count++;
            }
        }
        return count;
    }

    /** The same from one address. */
    int strangersFrom(InetAddress address) {
        int count = 0;
        for (Link link : links) {
            if (link.isStranger() && address.equals(link.remoteAddress())) {
                count++;
            }
        }
        return count;
    }

    /** The stranger that has been here longest, of one address or of any. */
    @Nullable
    Link oldestStranger(@Nullable InetAddress address) {
        for (Link link : links) {
            if (link.isStranger() && (address == null || address.equals(link.remoteAddress()))) {
                return link;
            }
        }
        return null;
    }

    /** Remembers that a link has bytes to write. */
    void markDirty(Link link) {
        dirty.add(link);
    }

    /** One write for each link that has something new. */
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

    /** Asks for a look at the timers at a time. */
    void wakeAt(long time) {
        if (time - wakeAt < 0) {
            wakeAt = time;
        }
    }

    /** Nanoseconds until a timer is due, 0 if one is. */
    long untilTimer() {
        return Math.max(0, wakeAt - now);
    }

    /** Looks after the deadlines of all links. */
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

    /** Looks for new credentials, and closes the links of peers that they no longer cover. */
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

    /** Reports that the TLS handshake of a link can continue; on any thread. */
    void computed(Link link) {
        computed.add(link);
        wakeup.run();
    }

    /** Continues the TLS handshakes whose computation has ended. */
    void continueHandshakes() {
        for (int left = computed.isEmpty() ? 0 : computed.size(); left > 0; left--) {
            computed.remove().read();
        }
    }

    /** Counts the established links without TLS. */
    private void countPlain() {
        stats.plain((int) links.stream()
                .filter(link -> link.isUp() && link.channel().isPlain())
                .count());
    }

    /** After this node itself has been stopped for a while: what it did not hear is not the fault of its peers. */
    void forgive() {
        for (Link link : links) {
            link.forgive();
        }
        forgivenAt = now;
    }

    /**
     * When a peer counts as heard after a stall of this node. Now, since it may have stalled with it on one host; but
     * only once until it speaks again, or a node that keeps stalling would never miss anybody.
     */
    long forgiven(long heardAt) {
        return heardAt - forgivenAt > 0 ? now : heardAt;
    }

    /** Since when this node has listened in vain to somebody whom it has heard last at a time. */
    long listeningSince(long heardAt) {
        return forgivenAt - heardAt > 0 ? forgivenAt : heardAt;
    }

    /** A link waits for memory, or does so no more. */
    void paused(boolean waits) {
        paused += waits ? 1 : -1;
        stats.add(TransportStats.Counter.PAUSED, waits ? 1 : 0);
    }

    /** Goes on with links that waited for memory. */
    void resume() {
        if (paused > 0) {
            for (Link link : all()) {
                link.resume();
            }
        }
    }
}
