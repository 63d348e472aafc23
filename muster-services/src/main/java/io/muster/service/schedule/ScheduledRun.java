package io.muster.service.schedule;

import java.time.Instant;

/** One run of a schedule. */
public interface ScheduledRun extends SingletonContext {
    /** {@return when the run was due; the same in every attempt, so it can serve as an idempotency key} */
    Instant scheduledTime();

    /**
     * Returns the number of this attempt. It starts at 4 for a run that was due before a restore or a forced new
     * cluster, because the cluster may have lost the records of three attempts.
     *
     * @return 1, or a larger number if there may have been an earlier attempt
     */
    int attempt();

    /** {@return whether {@link ClusterSchedules#trigger} requested this run} */
    boolean triggered();
}
