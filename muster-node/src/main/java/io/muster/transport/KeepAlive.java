package io.muster.transport;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Tracks the traffic of one {@link Link} to decide when to send a ping and when the peer has timed out. */
final class KeepAlive {
    /**
     * The nanoseconds allowed per byte for receiving a large frame, which amounts to a minimum rate of 256 KiB/s. The
     * idle timeout is added to the total.
     */
    private static final long BYTE_NANOS = 1_000_000_000L >> 18;

    private final LinkTable table;
    private final Duration idleTimeout;
    private final long pingNanos;

    private long receivedAt;
    private long sentAt;

    /** The end of the pause that the peer has announced. */
    private long pausesUntil;

    /** The length of the large frame that is being received, or 0 if there is none. */
    private int frameBytes;

    /**
     * The nanosecond time by which the large frame being received must be complete. The time is limited because the
     * frame holds memory that other connections may need.
     */
    private long frameDeadline;

    KeepAlive(LinkTable table) {
        this.table = table;
        this.idleTimeout = table.config.timing().election();
        this.pingNanos = table.config.timing().heartbeat().toNanos();
        this.receivedAt = table.now;
        this.sentAt = table.now;
        this.pausesUntil = table.now;
    }

    long receivedAt() {
        return receivedAt;
    }

    void received() {
        receivedAt = table.now;
    }

    void sent() {
        sentAt = table.now;
    }

    /**
     * Sets the deadline by which a partly received large frame of {@code bytes} bytes must be complete. Repeated calls
     * with the same length do not extend it.
     */
    void awaitFrame(int bytes) {
        if (bytes != frameBytes) {
            frameBytes = bytes;
            frameDeadline = table.now + idleTimeout.toNanos() + bytes * BYTE_NANOS;
        }
    }

    void frameComplete() {
        frameBytes = 0;
    }

    /**
     * Returns why the connection has timed out (it is idle, or a large frame has stalled), or null if it has not. The
     * idle timeout does not apply while reading is paused.
     */
    @Nullable
    String timeout(boolean readingPaused) {
        if (!readingPaused && table.now - idleAt() >= 0) {
            return "nothing received for " + idleTimeout;
        }
        boolean stalled = frameBytes > 0 && table.now - frameDeadline >= 0 && table.now - pausesUntil >= 0;
        return stalled ? "a frame of " + frameBytes + " bytes has stalled" : null;
    }

    boolean isPingDue() {
        return table.now - sentAt >= pingNanos;
    }

    /** Returns the time of the next ping or of the idle timeout, whichever is earlier. */
    long nextCheck(boolean readingPaused) {
        long pingAt = (isPingDue() ? table.now : sentAt) + pingNanos;
        return !readingPaused && idleAt() - pingAt < 0 ? idleAt() : pingAt;
    }

    private long idleAt() {
        long silentSince = table.resumedAt - receivedAt > 0 ? table.resumedAt : receivedAt;
        long idleAt = silentSince + idleTimeout.toNanos();
        return pausesUntil - idleAt > 0 ? pausesUntil : idleAt;
    }

    /** Postpones the timeouts until a monotonic time, because the peer has announced a pause. */
    void expectSilence(long until) {
        pausesUntil = until;
    }

    /**
     * Restarts the idle timeout after this process was paused, because the peer may have been paused too. The timeout
     * is restarted only if bytes have arrived since the previous pause, so that repeated pauses cannot hide a dead
     * peer.
     */
    void excludeProcessPause() {
        if (receivedAt - table.resumedAt > 0) {
            receivedAt = table.now;
        }
        frameBytes = 0; // The frame's deadline restarts with its next bytes.
    }

    /** Like {@link #nextCheck}, but rounded up, so that one pass over the connections serves many clients. */
    long nextSharedCheck(boolean readingPaused) {
        long step = Math.max(1, pingNanos / 4);
        return Math.ceilDiv(nextCheck(readingPaused), step) * step;
    }
}
