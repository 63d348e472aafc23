package io.muster.service.job.internal.schedule;

import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.ShardId;

/**
 * Names the stored schedule that has started an execution.
 *
 * @param shard the number of its shard
 * @param name its name
 * @param waits whether it waits for the end of the execution
 */
public record ScheduleRef(int shard, String name, boolean waits) {
    /** Tells the schedule, during apply, that the execution with a key has ended. */
    public void ended(String key, PartContext<?> context) {
        if (waits) {
            context.send(
                    ScheduleState.PART,
                    new ShardId(ShardId.DEFAULT_GROUP, shard),
                    new ScheduleCommand.Ended(name, key));
        }
    }

    /** Asks the schedule, during apply, to let a reopened execution run as soon as its overlap rule allows. */
    public void requestTurn(String type, String key, int round, PartContext<?> context) {
        context.send(
                ScheduleState.PART,
                new ShardId(ShardId.DEFAULT_GROUP, shard),
                new ScheduleCommand.RequestTurn(name, type, key, round));
    }
}
