package io.muster.node.state;

import io.muster.codes.NodeCodes;
import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a group's leader reports about its waiting writes. The event loop records, and any thread may read. */
public final class OverloadReport {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /** A shorter wait without refusals is ordinary batching. */
    private static final long WAIT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long LASTING_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long CALM_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long LOG_NANOS = Duration.ofMinutes(10).toNanos();

    /** A period of overload, and the time that the group then took for each entry. */
    private record Episode(long began, long seen, long paceNanos) {}

    private final String group;
    private final ApplyCost cost;
    private @Nullable Long loggedAt;
    private volatile @Nullable Episode episode;
    private volatile long waitNanos;

    OverloadReport(String group, ApplyCost cost) {
        this.group = group;
        this.cost = cost;
    }

    /**
     * Records the state of the queue.
     *
     * @param waited for how long the oldest waiting write has waited
     * @param paceNanos the time for each entry while the queue stands, or else 0
     * @param refused whether a write was refused since the last call
     */
    public void record(long waited, long paceNanos, boolean refused, long now) {
        waitNanos = waited;
        cost.profile(paceNanos > 0);
        if (paceNanos > 0 && (refused || waited >= WAIT_NANOS)) {
            Episode known = current(now);
            episode = new Episode(known == null ? now : known.began, now, paceNanos);
            String text = loggedAt == null || now - loggedAt > LOG_NANOS ? warning(now) : null;
            if (text != null) {
                loggedAt = now;
                LOG.log(Level.WARNING, text);
            }
        }
    }

    private @Nullable Episode current(long now) {
        Episode known = episode;
        return known == null || now - known.seen > CALM_NANOS ? null : known;
    }

    public long waitMillis() {
        return waitNanos / 1_000_000;
    }

    /** Returns the description of a lasting overload, or null. */
    public @Nullable String warning(long now) {
        Episode known = current(now);
        if (known == null || known.seen - known.began < LASTING_NANOS) {
            return null;
        }
        String write = cost.costliest();
        return String.format(
                Locale.ROOT,
                "%s group %s gets more writes than the %.1f a second that it completes. %s",
                NodeCodes.OVERLOADED,
                group,
                1e9 / (double) known.paceNanos,
                write != null && 2 * cost.entryNanos() >= known.paceNanos
                        ? "Most of the time goes to " + write + ": make that write faster, or reduce the load"
                        : "Most of the time is spent outside its writes: check the disks, the network and the"
                                + " processors, or reduce the load");
    }
}
