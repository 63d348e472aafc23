package io.muster.service.queue.internal;

import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardQuery;
import io.muster.spi.Telemetry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Adds the metrics of each queue that this node is configured with, or whose work its replicas hold. */
final class QueueGauges {
    private static final int QUEUES_MAX = 1000;

    private final PartClient<?, ?, ?> client;
    private final ShardQuery<String, TicketTable.Load> load;
    private final List<ShardId> shards;
    private final Set<String> known = new HashSet<>();
    private final Driver driver;

    QueueGauges(
            PartClient<?, ?, ?> client,
            ShardQuery<String, TicketTable.Load> load,
            ShardQuery<Boolean, QueueClient.QueueNames> inUse,
            Set<String> configured) {
        this.client = client;
        this.load = load;
        this.shards = client.layout().of(ShardId.DEFAULT_GROUP);
        this.driver = new Driver(client.node().host(), "muster-queue-metrics");
        if (client.node().config().client()) {
            return;
        }
        configured.forEach(this::add);
        driver.start(() -> {
            for (ShardId shard : shards) {
                client.peek(shard, inUse, true)
                        .ifPresent(queues -> queues.names().forEach(this::add));
            }
            return Driver.IDLE;
        });
    }

    private synchronized void add(String queue) {
        if (known.size() < QUEUES_MAX && known.add(queue)) {
            Telemetry telemetry = client.node().telemetry();
            String label = "{queue=\"" + queue + "\"}";
            telemetry.gauge("muster_queue_waiting" + label, () -> load(queue).waiting());
            telemetry.gauge("muster_queue_running" + label, () -> load(queue).running());
            telemetry.gauge("muster_queue_oldest_age_seconds" + label, () -> {
                long oldest = load(queue).oldest();
                return oldest == 0
                        ? 0
                        : Math.max(0, LogClock.timeOfDay(client.node().host()).toEpochMilli() - oldest) / 1000;
            });
        }
    }

    private TicketTable.Load load(String queue) {
        return shards.stream()
                .flatMap(shard -> client.peek(shard, load, queue).stream())
                .reduce(TicketTable.Load.NONE, TicketTable.Load::plus);
    }

    void stop() {
        driver.stop();
    }
}
