package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Names;
import io.muster.service.internal.UserFailures;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits how often this node reruns the method of an SQL step that ends without an outcome. Each such run costs a part
 * of the step's budget, depending on the error. This class is thread-safe.
 */
final class Repetitions {
    private static final int BUDGET = 100;
    private static final int LOST_CONNECTION = 20;
    private static final int CONFLICT = 5;

    /**
     * The cost of a conflict while other steps commit. It is low because that is probably temporary contention for a
     * row.
     */
    private static final int CONFLICT_AMID_COMMITS = 1;

    private static final int STEPS_MAX = 10_000;

    /** How long after its last run a step may be forgotten. By then it has ended, or runs on another node. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    private final Map<String, Used> steps = new HashMap<>();
    private long commits;

    private record Used(int runs, int budget, Throwable cause, long commits, long nanoTime) {}

    /** Notes that the method of a step has run, and that an error has left it without an outcome. */
    synchronized void stalled(String key, Throwable cause, long nanoTime) {
        Used before = steps.get(key);
        if (before == null) {
            if (steps.size() >= STEPS_MAX) {
                steps.values().removeIf(used -> nanoTime - used.nanoTime() > ABANDONED.toNanos());
            }
            if (steps.size() >= STEPS_MAX) {
                // The map is full, so this run is not counted. There is room again when the tracked steps end.
                return;
            }
            before = new Used(0, 0, cause, commits, nanoTime);
        }
        int conflict = commits == before.commits() ? CONFLICT : CONFLICT_AMID_COMMITS;
        int cost = SqlErrors.conflict(cause) ? conflict : LOST_CONNECTION;
        steps.put(key, new Used(before.runs() + 1, before.budget() + cost, cause, commits, nanoTime));
    }

    /** Records that a step's attempt has ended with an outcome, so that its next attempt starts with a full budget. */
    synchronized void ended(String key, boolean committed) {
        steps.remove(key);
        commits += committed ? 1 : 0;
    }

    /** Returns the failure of a step that has used up its budget, or null. */
    synchronized @Nullable SQLException exhausted(String key) {
        Used used = steps.get(key);
        if (used == null || used.budget() < BUDGET) {
            return null;
        }
        return new SQLException(
                ServiceCodes.STEP_RAN_TOO_OFTEN + " the step has run " + used.runs()
                        + " times without a commit, although the database is" + " reachable. The last error is: "
                        + Names.shown(UserFailures.describe(used.cause()), 300),
                used.cause());
    }
}
