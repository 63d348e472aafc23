package io.muster.service.workflow.internal.journal.state;

import io.muster.service.sharding.internal.PartContext;

/**
 * Names the stored schedule that has started an execution.
 *
 * @param shard the number of its shard
 * @param name its name
 * @param waits whether it waits for the end of the execution
 */
public record ScheduleRef(int shard, String name, boolean waits) {

    /** Carries the messages of executions to their schedules, during apply. The stored schedules implement it. */
    public interface Sender {
        /** A sender that does nothing, for a shard part that is only an identifier or has no scheduled executions. */
        Sender NONE = new Sender() {};

        /** Tells a schedule that an execution has ended, if it waits for that. */
        default void ended(ScheduleRef schedule, RunKey key, PartContext<?> context) {}

        /** Asks a schedule to let a reopened execution run as soon as its overlap rule allows. */
        default void requestTurn(ScheduleRef schedule, RunKey key, int round, PartContext<?> context) {}
    }
}
