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
    /** The delay when no timer is due. It is finite, because the clock may wrap. */
    static final long FAR_NANOS = 3_600_000_000_000L;

    final TransportConfig config;
    final TransportStats stats;
    final MemoryBudget memory;
    /** The limits for received frames, updated with this node's term. */
    FrameLimits limits;
    /** The time of the current poll. */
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

    /** Counts the accepted connections that have not completed the handshake or are being rejected. */
    int strangers() {
        int count = 0;
        for (Link link : links) {
            if (link.isStranger()) {
                count++;
            }
        }
        return count;
    }

    /** Like {@link #strangers}, for one address. */
    int strangersFrom(InetAddress address) {
        int count = 0;
        for (Link link : links) {
            if (link.isStranger() && address.equals(link.remoteAddress())) {
                count++;
            }
        }
        return count;
    }

    /** Returns the oldest accepted connection without a handshake, from one address or from any. */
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

    /** Schedules a run of the timers. */
    void wakeAt(long time) {
        if (time - wakeAt < 0) {
            wakeAt = time;
        }
    }

    /** Nanoseconds until a timer is due, 0 if one is. */
    long untilTimer() {
        return Math.max(0, wakeAt - now);
    }

    /** Handles the deadlines of all links. */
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

    /** Resets the idle timers after a pause of this process, whose silence was not caused by the peers. */
    void forgive() {
        for (Link link : links) {
            link.forgive();
        }
        forgivenAt = now;
    }

    /**
     * Returns when a peer counts as last heard after a pause of this process. That is now, because it may share the
     * paused host. It applies once until the peer is heard again, or repeated pauses would hide a dead peer.
     */
    long forgiven(long heardAt) {
        return heardAt - forgivenAt > 0 ? now : heardAt;
    }

    /** Returns when a peer's silence began, not counting the last pause of this process. */
    long listeningSince(long heardAt) {
        return forgivenAt - heardAt > 0 ? forgivenAt : heardAt;
    }

    /** Counts a link that begins or ceases to wait for memory. */
    void paused(boolean waits) {
        paused += waits ? 1 : -1;
        stats.add(TransportStats.Counter.PAUSED, waits ? 1 : 0);
    }

    /** Resumes the links that waited for memory. */
    void resume() {
        if (paused > 0) {
            for (Link link : all()) {
                link.resume();
            }
        }
    }
}
