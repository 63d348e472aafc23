package io.muster.service.queue.internal;

import io.muster.service.internal.Driver;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.queue.QueueLimits;
import io.muster.service.sharding.internal.PartWorker;
import io.muster.service.sharding.internal.ShardLeader;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private final Map<String, Blocked> blocked = new TreeMap<>();
    private Set<String> reported = Set.of();

    /** The holders of a queue in which work waits, and since when they are the same. */
    private record Blocked(int holders, long since) {}

    QueueWorker(ShardLeader<QueueState, QueueCommand, QueueCommand.Reply> leader, Map<String, QueueLimits> configured) {
        this.leader = leader;
        this.configured = configured;
        leader.watchStalls((state, now) -> findStalls(state));
    }

    private List<Stall> findStalls(QueueState state) {
        long now = leader.node().host().nanoTime();
        Map<String, Integer> holders = state.blocked();
        blocked.entrySet().removeIf(known -> !Objects.equals(holders.get(known.getKey()), known.getValue().holders));
        holders.forEach((queue, hash) -> blocked.putIfAbsent(queue, new Blocked(hash, now)));
        return blocked.entrySet().stream()
                .map(each -> new Stall(
                        WorkKind.QUEUE,
                        "queue " + each.getKey(),
                        state.settings(each.getKey()) == null
                                ? "it is not declared"
                                : "the work that holds its slots does not end",
                        "",
                        Duration.ofNanos(now - each.getValue().since)))
                .toList();
    }

    @Override
    public void notice(Object notice) {}

    @Override
    public void scan() {
        if (leader.level() < 2) {
            return;
        }
        List<QueueCommand> missing = new ArrayList<>();
        Set<String> undeclared = leader.read(state -> {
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
        undeclared.stream()
                .filter(queue -> !reported.contains(queue))
                .forEach(queue -> Driver.LOG.log(
                        Level.WARNING,
                        "MUSTER-0915 work waits for the queue '" + queue + "', which is not declared: set muster.queue."
                                + queue
                                + ".concurrency on all nodes, or set its limits through Queues or the management API"));
        reported = undeclared;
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
