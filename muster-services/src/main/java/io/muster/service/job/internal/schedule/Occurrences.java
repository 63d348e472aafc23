package io.muster.service.job.internal.schedule;

import io.muster.service.queue.internal.Claim;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.ScheduleRef;

/** The messages between stored schedules and the executions that they start. They are sent during apply. */
public final class Occurrences implements ScheduleRef.Sender {
    /**
     * Sends the start of an occurrence to the shard of its execution, with a reference to the schedule for reporting
     * its end.
     */
    static void start(PartContext<?> context, StoredStart start, String key, ScheduleRef schedule) {
        int home = context.locate(Claim.HOME_TYPE, start.options().queue()).number();
        JournalCommand.Launch launch = JournalCommand.Launch.of(start, home, null, schedule);
        context.send(
                JournalState.PART,
                context.locate(start.type(), key),
                JournalCommand.Start.of(new RunKey(start.type(), key), start, launch));
    }

    /** Tells the execution of a retried or restarted occurrence that it may run. */
    static void grantTurn(PartContext<?> context, ScheduleCommand.RequestTurn request, ScheduleRef schedule) {
        RunKey key = new RunKey(request.type(), request.key());
        context.send(
                JournalState.PART,
                context.locate(key.type(), key.key()),
                new JournalCommand.Turn(key, request.round(), schedule));
    }

    @Override
    public void ended(ScheduleRef schedule, RunKey key, PartContext<?> context) {
        if (schedule.waits()) {
            send(schedule, new ScheduleCommand.Ended(schedule.name(), key.key()), context);
        }
    }

    @Override
    public void requestTurn(ScheduleRef schedule, RunKey key, int round, PartContext<?> context) {
        send(schedule, new ScheduleCommand.RequestTurn(schedule.name(), key.type(), key.key(), round), context);
    }

    private static void send(ScheduleRef schedule, ScheduleCommand command, PartContext<?> context) {
        context.send(ScheduleState.PART, new ShardId(ShardId.DEFAULT_GROUP, schedule.shard()), command);
    }
}
