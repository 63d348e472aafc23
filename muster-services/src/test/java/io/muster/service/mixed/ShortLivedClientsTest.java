package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.service.Services;
import io.muster.service.queue.QueueLimits;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that come and go, most of them killed in the middle of their work, leave nothing on the members. */
@Tag("slow")
class ShortLivedClientsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofHours(1);

    /** Longer than a lease. */
    private static final Duration WAIT = Duration.ofSeconds(5);

    private static final int BATCH = 100;

    private int begun;
    private int holders;

    @Test
    void aHundred() throws Exception {
        comeAndGo(100);
    }

    @Test
    @Tag("deep")
    void tenThousand() throws Exception {
        comeAndGo(10_000);
    }

    private void comeAndGo(int count) throws Exception {
        try (MixedCluster cluster = new MixedCluster(1, new MixedCluster.Shape(3, 3, false), List.of())) {
            SimNodes sim = cluster.sim();
            sim.runUntil("the cluster to form", LIMIT, cluster::ready);
            // The first clients create what all later ones share.
            run(cluster, 20);
            expire(cluster);
            List<Map<String, Long>> before = cluster.running().stream()
                    .map(id -> Footprint.of(cluster.on(id)))
                    .toList();

            for (int done = 0; done < count; done += BATCH) {
                // The jump also empties the simulator's queue, whose events keep killed nodes in memory.
                sim.jump(Duration.ofDays(2));
                run(cluster, BATCH);
            }
            assertTrue(holders > count / 10, holders + " clients have held a lock");
            assertFalse(Residue.of(cluster, now(cluster).plus(LONG)).isEmpty(), "the probe sees nothing");
            expire(cluster);

            for (int i = 0; i < before.size(); i++) {
                Map<String, Long> earlier = before.get(i);
                Map<String, Long> grown =
                        Footprint.of(cluster.on(cluster.running().get(i)));
                assertTrue(grown.containsKey("ConnectedClients.keys"), "the probe does not reach the tables of peers");
                // The forecast of budgets keeps a sample for each of the last minutes, whatever the clients do.
                grown.remove("Trend.samples");
                // The tables of recent work vary by a few entries.
                grown.entrySet().removeIf(table -> table.getValue() <= earlier.getOrDefault(table.getKey(), 0L) + 10);
                assertEquals(Map.of(), grown, "tables that have grown");
            }
        }
    }

    private void run(MixedCluster cluster, int count) {
        SimNodes sim = cluster.sim();
        for (int i = 0; i < count; i++) {
            String machine = cluster.clients().get(i % 2);
            if (sim.isRunning(machine) && i % 10 != 0) {
                sim.crash(machine);
            }
            sim.restart(machine);
            Services client = cluster.on(machine);
            int number = i;
            int wanted = begun + 1;
            client.node().host().start("work", () -> work(client, number));
            sim.runUntil("the first write of client " + i, LIMIT, () -> begun >= wanted);
            sim.runFor(Duration.ofMillis(20));
        }
        cluster.clients().forEach(sim::crash);
    }

    private void work(Services client, int number) {
        client.queues().setLimits("shared", QueueLimits.NONE.withConcurrency(1 + number % 5));
        begun++;
        try {
            switch (number % 4) {
                case 0 -> client.locks().lock("brief").acquire(WAIT).close();
                case 1 -> {
                    var _ = client.locks().lock("own-" + number).acquire(WAIT);
                    holders++;
                }
                case 2 ->
                    client.locks().lock("own-" + (number - 1)).acquire(WAIT).close();
                default -> client.collections().queue("empty", String.class).poll(WAIT);
            }
        } catch (InterruptedException | TimeoutException | MusterException stopped) {
            // Its node has stopped in order.
        }
    }

    private static Instant now(MixedCluster cluster) {
        return cluster.on("n1").node().host().clock().instant();
    }

    private static void expire(MixedCluster cluster) throws Exception {
        SimNodes sim = cluster.sim();
        Services member = cluster.on("n1");
        sim.runUntil("the leases to end", Duration.ofMinutes(2), () -> {
            sim.runFor(Duration.ofSeconds(1));
            return member.locks().list("", 1).isEmpty();
        });
        sim.jump(LONG);
        Instant since = now(cluster);
        sim.runFor(Duration.ofSeconds(20));
        // Sessions expire in log time, which advances only with a write.
        member.queues().resetLimits("shared");
        member.locks().lock("brief").acquire(LIMIT).close();
        member.collections().queue("other", String.class).add("x");
        member.collections().delete("other");
        member.topics().durable("other", String.class).publish("x");
        member.topics().delete("other");
        sim.runFor(Duration.ofSeconds(20));
        assertEquals(List.of(), Residue.of(cluster, since));
        sim.converge();
    }
}
