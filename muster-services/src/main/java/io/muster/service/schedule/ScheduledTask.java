package io.muster.service.schedule;

/** The code of a schedule. */
@FunctionalInterface
public interface ScheduledTask {
    /**
     * Runs one occurrence. Runs of one schedule never overlap while their node keeps its lease.
     *
     * @param run the occurrence
     * @throws Exception to record the run as failed; it is not repeated
     */
    void run(ScheduledRun run) throws Exception;
}
