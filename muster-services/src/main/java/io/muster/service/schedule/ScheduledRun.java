package io.muster.service.schedule;

import java.time.Instant;

/** One run of a schedule. */
public interface ScheduledRun extends SingletonContext {
    /** {@return when the run was due; the same in every attempt, so it can serve as an idempotency key} */
    Instant scheduledTime();

    /** {@return 1, or a larger number if a node failed during an earlier attempt} */
    int attempt();

    /** {@return whether {@link ClusterSchedules#trigger} requested this run} */
    boolean triggered();
}
