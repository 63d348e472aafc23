package io.muster.service.internal.stalls;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * When each kind of activity has last succeeded, and how it has failed since. All replicas of a node record what they
 * apply, so the record covers the work of other nodes. Apply never reads it. Times are milliseconds of log time.
 * Thread-safe.
 */
public final class Outcomes {
    private static final int KINDS_MAX = 10_000;

    /** The time that it may take to begin the next attempt. */
    private static final long PAUSE_MILLIS = 5_000;

    private final Map<Kind, Long> successes = new ConcurrentHashMap<>();
    private final Map<Kind, Series> series = new ConcurrentHashMap<>();

    /** An activity of a workflow or job. */
    public record Kind(String type, String activity) {}

    /** A failed attempt, which has ended at {@code time} after {@code millis}. */
    public record Failure(WorkKind work, String exception, String example, long time, long millis) {}

    /** Failed attempts that have followed each other without a success or a pause. */
    public record Series(Kind kind, long since, long count, Failure last) {}

    /** Returns how soon a further failure must follow one that took {@code millis}, if the cause is still there. */
    public static long patience(long millis) {
        return 2 * millis + PAUSE_MILLIS;
    }

    /** Records a success. */
    public void succeeded(Kind kind, long time) {
        makeRoom(successes);
        successes.merge(kind, time, Math::max);
        series.computeIfPresent(kind, (_, known) -> known.since <= time ? null : known);
    }

    /** Records a failure. */
    public void failed(Kind kind, Failure failure) {
        makeRoom(series);
        long began = Math.max(failure.time - failure.millis, lastSuccess(kind));
        series.merge(
                kind,
                new Series(kind, began, 1, failure),
                (known, first) -> began - known.last.time > patience(known.last.millis)
                        ? first
                        : new Series(
                                kind,
                                known.since,
                                known.count + 1,
                                failure.time < known.last.time ? known.last : failure));
    }

    private static void makeRoom(Map<Kind, ?> table) {
        if (table.size() > KINDS_MAX) {
            table.clear();
        }
    }

    /** Returns the time of the last success, or 0. */
    public long lastSuccess(Kind kind) {
        return successes.getOrDefault(kind, 0L);
    }

    /** Returns the series of two or more failures that are still going on. */
    public List<Series> failing(long now) {
        return series.values().stream()
                .filter(each -> each.count > 1 && now - each.last.time <= patience(each.last.millis))
                .toList();
    }
}
