package io.muster.service.queue.internal;

import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.stalls.DueWork;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.queue.QueueLimits;
import io.muster.service.sharding.internal.PartWorker;
import io.muster.service.sharding.internal.ShardLeader;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Writes the limits that this node is configured with to a shard that it leads, and reports undeclared queues. */
final class QueueWorker implements PartWorker {
    private final ShardLeader<QueueState, QueueCommand, QueueCommand.Reply> leader;
    private final Map<String, QueueLimits> configured;
    private final AtomicBoolean writing = new AtomicBoolean();

    // The queues in which work waits although they are not declared.
    private Map<String, DueWork> undeclared = Map.of();

    QueueWorker(ShardLeader<QueueState, QueueCommand, QueueCommand.Reply> leader, Map<String, QueueLimits> configured) {
        this.leader = leader;
        this.configured = configured;
        leader.onEnd(() -> report(Set.of()));
    }

    /** Reports the given undeclared queues as stalled. */
    private synchronized void report(Set<String> queues) {
        Map<String, DueWork> next = new TreeMap<>();
        for (String queue : leader.active() ? queues : Set.<String>of()) {
            DueWork work = undeclared.get(queue);
            if (work == null) {
                work = leader.track(WorkKind.QUEUE, "queue " + queue);
                work.begin("it is not declared", "");
                Driver.LOG.log(
                        Level.WARNING,
                        ServiceCodes.QUEUE_UNDECLARED + " work waits for the queue '" + queue
                                + "', which is not declared: set muster.queue."
                                + queue
                                + ".concurrency on all nodes, or set its limits through Queues or the management API");
            }
            next.put(queue, work);
        }
        undeclared.forEach((queue, work) -> {
            if (!next.containsKey(queue)) {
                work.end();
            }
        });
        undeclared = next;
    }

    @Override
    public void notice(Object notice) {}

    @Override
    public void scan() {
        List<QueueCommand> missing = new ArrayList<>();
        Set<String> waiting = leader.read(state -> {
            configured.forEach((queue, limits) -> {
                QueueState.Settings settings = state.settings(queue);
                if (settings == null || !limits.equals(settings.configured())) {
                    missing.add(new QueueCommand.Configure(queue, limits));
                }
            });
            return state.queues().stream()
                    .filter(queue -> state.settings(queue) == null && !configured.containsKey(queue))
                    .collect(Collectors.toCollection(TreeSet::new));
        });
        report(waiting);
        if (!missing.isEmpty() && writing.compareAndSet(false, true)) {
            leader.start("muster-queue", () -> write(missing));
        }
    }

    private void write(List<QueueCommand> commands) throws InterruptedException {
        try {
            for (QueueCommand command : commands) {
                leader.write(command);
            }
        } finally {
            writing.set(false);
        }
    }
}
