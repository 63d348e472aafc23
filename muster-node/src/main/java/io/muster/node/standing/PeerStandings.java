package io.muster.node.standing;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * The standings that the other members have reported for one group. Reports expire, so a member repeats any standing
 * other than {@link ReplicaStanding#SERVING}. Thread-safe.
 */
public final class PeerStandings {

    /** How long a report stays valid. */
    public static final Duration VALID = Duration.ofSeconds(3);

    /** How long a replica may be unavailable before nodes report not ready. Callers simply wait that long. */
    public static final Duration GRACE = Duration.ofSeconds(2);

    /** A report, and since when the member has been available or unavailable. */
    private record Report(ReplicaStanding standing, long at, long since) {
        boolean holds(long now) {
            return now - at < VALID.toNanos();
        }
    }

    /** When a member last reported that it cannot catch up, and the release that it runs, or 0 if unknown. */
    private record Lag(long at, long release) {}

    private final Map<Long, Report> reports = new ConcurrentHashMap<>();
    private final Map<Long, Lag> lags = new ConcurrentHashMap<>();
    private final LongPredicate onStandby;
    private volatile boolean commitStalled;

    /** Creates an empty table. {@code onStandby} tells whether a member without a report is on standby. */
    public PeerStandings(LongPredicate onStandby) {
        this.onStandby = onStandby;
    }

    /** Returns whether entries have waited longer than {@link #GRACE} for a majority of the members. */
    public boolean commitStalled() {
        return commitStalled;
    }

    public void commitStalled(boolean now) {
        commitStalled = now;
    }

    /** Records a member's report. */
    public void record(long peer, ReplicaStanding standing, long now) {
        reports.values().removeIf(each -> !each.holds(now));
        reports.merge(
                peer,
                new Report(standing, now, now),
                (old, next) -> old.standing.isAvailable() == standing.isAvailable()
                        ? new Report(standing, now, old.since)
                        : next);
    }

    /** Returns a member's standing. Without a valid report, the log decides. */
    public ReplicaStanding of(long peer, long now) {
        Report report = reports.get(peer);
        if (report != null && report.holds(now)) {
            return report.standing;
        }
        return onStandby.test(peer) ? ReplicaStanding.STANDBY : ReplicaStanding.SERVING;
    }

    /** Returns whether a member that applies the writes has reported a dispute. */
    public boolean hasDisputedReplica(long now) {
        return reports.values().stream()
                .anyMatch(each -> each.holds(now) && each.standing.isDisputed() && !each.standing.isStandby());
    }

    /** Returns whether a member has been unavailable for longer than {@link #GRACE}. */
    public boolean isOut(long peer, long now) {
        Report report = reports.get(peer);
        return !of(peer, now).isAvailable() && (report == null || now - report.since >= GRACE.toNanos());
    }

    /** Records whether a member reports that it cannot catch up. */
    public void recordBehind(long peer, boolean behind, long release, long now) {
        lags.keySet().removeIf(key -> key == peer || !isBehind(key, now));
        if (behind) {
            lags.put(peer, new Lag(now, release));
        }
    }

    /** Returns whether a member cannot catch up, and runs another release than {@code active}. */
    public boolean isBehindWithOtherRelease(long peer, long active, long now) {
        Lag lag = lags.get(peer);
        return lag != null && lag.release != 0 && lag.release != active && isBehind(peer, now);
    }

    /** Returns whether a member cannot catch up, so that it could not replace one that fails. */
    public boolean isBehind(long peer, long now) {
        Lag lag = lags.get(peer);
        return lag != null && now - lag.at < VALID.toNanos();
    }
}
