package io.muster.service.schedule;

import java.util.List;

/**
 * Registers, inspects and controls schedules. Any node can control any schedule. Methods that take the name of an
 * unknown schedule throw {@link io.muster.ServiceException}. This interface is thread-safe.
 */
public interface ClusterSchedules {
    /**
     * Makes this node a candidate for running a schedule, without waiting for the cluster.
     *
     * @param name 1 to 255 characters, the same on all nodes
     * @param schedule when to run
     * @param task what to run
     * @return a handle that withdraws this node when closed
     * @throws IllegalArgumentException if the name is not valid or is already registered on this node
     */
    AutoCloseable register(String name, Schedule schedule, ScheduledTask task);

    /** {@return all schedules of the cluster, by name} */
    List<ScheduleStatus> list();

    /**
     * {@return the last 100 records of a schedule, oldest first}
     *
     * @param name the name of the schedule
     */
    List<RunRecord> records(String name);

    /**
     * Stops starting occurrences, also across restarts. A run in progress continues.
     *
     * @param name the name of the schedule
     */
    void pause(String name);

    /**
     * Ends a pause. The occurrences that fell into it are recorded as skipped.
     *
     * @param name the name of the schedule
     */
    void resume(String name);

    /**
     * Requests one run as soon as no other is in progress, even during a pause. Requests before its start count as one.
     *
     * @param name the name of the schedule
     * @throws io.muster.ServiceException if no node is a candidate for the schedule
     */
    void trigger(String name);

    /**
     * Removes a schedule with its records and its pause, and ends its registration on every node. A run in progress is
     * {@linkplain ScheduledRun#cancelled cancelled}. A later {@link #register} creates a new schedule, so one that the
     * application registers at its start returns with the next start of a node.
     *
     * @param name the name of the schedule
     */
    void delete(String name);
}
