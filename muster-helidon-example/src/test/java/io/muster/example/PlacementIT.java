package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory;
import io.muster.MusterException;
import io.muster.service.management.ManagementClient;
import io.muster.service.sharding.NodeShards;
import io.muster.service.sharding.PlacementStatus;
import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes become five, and one is drained, while callers deposit. No call is repeated, and none may fail. */
@Tag("deep")
class PlacementIT {
    private static final Duration TIMEOUT = Timeouts.minutes(3);
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";
    private static final int CALLERS = 3;
    private static final int WALLETS = 24;

    @TempDir
    Path directory;

    private final List<NodeProcess> ready = new CopyOnWriteArrayList<>();
    private final Map<String, AtomicInteger> deposits = new ConcurrentHashMap<>();
    private volatile boolean loading = true;

    @Test
    void growingFromThreeToFiveNodesFailsNoPersistedCall() throws Exception {
        List<String> command = ExampleNodes.command(
                "-Dmuster.placement.enabled=true",
                "-Dmuster.election-timeout=3s",
                "-Dmuster.management.admin-token=" + TOKEN);
        try (ProcessCluster cluster = ProcessCluster.startFounders(5, 3, directory, command);
                ManagementClient client = new ManagementClient(
                        List.of("http://127.0.0.1:" + cluster.node("n2").httpPort()), TOKEN);
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.awaitReady();
            ready.addAll(cluster.nodes().subList(0, 3));
            List<Future<?>> load = new ArrayList<>();
            IntStream.range(0, CALLERS).forEach(caller -> load.add(callers.submit(() -> load(caller))));
            try {
                cluster.nodes().subList(3, 5).forEach(NodeProcess::start);
                cluster.awaitReady();
                ready.addAll(cluster.nodes().subList(3, 5));
                // 12 shards have 36 replicas.
                await(client, status -> held(status).equals(List.of(7, 7, 7, 7, 8)));
                client.setDraining("n1", true);
                await(client, status -> held(status).equals(List.of(0, 9, 9, 9, 9)));
            } finally {
                loading = false;
            }
            for (Future<?> caller : load) {
                caller.get();
            }
            NodeProcess empty = cluster.node("n1");
            assertTrue(empty.ready());
            assertEquals(WALLETS, deposits.size());
            deposits.forEach((wallet, count) -> assertEquals(
                    count.toString(),
                    empty.http().within(TIMEOUT).get("/wallets/" + wallet).field("count"),
                    wallet));
            System.out.println(
                    deposits.values().stream().mapToInt(AtomicInteger::get).sum() + " deposits");

            Await.until(
                    "the last drop", TIMEOUT, () -> empty.printed().split("has dropped its replica", -1).length > 12);
            assertTrue(empty.stop(TIMEOUT));
            MusterException refusal = assertThrows(
                    MusterException.class, () -> DataDirectory.at(empty.data()).unsafeNewCluster("n1 goes on alone"));
            assertTrue(refusal.getMessage().contains("MUSTER-0933 'n1' lacks 12 shards"), refusal::getMessage);
        }
    }

    private static List<Integer> held(PlacementStatus status) {
        return status.nodes().stream().map(NodeShards::held).sorted().toList();
    }

    private static void await(ManagementClient client, Predicate<PlacementStatus> condition) {
        AtomicInteger looks = new AtomicInteger();
        Await.until("the placement", TIMEOUT, () -> {
            // Each look asks every node.
            if (looks.incrementAndGet() % 10 != 0) {
                return false;
            }
            PlacementStatus status = client.placement();
            return status.settled() && condition.test(status);
        });
    }

    private void load(int caller) {
        for (int round = 0; loading; round++) {
            String wallet = "w" + (round * CALLERS + caller) % WALLETS;
            NodeProcess node = ready.get((round + caller) % ready.size());
            Answer answer = node.http()
                    .within(TIMEOUT)
                    .post(
                            "/wallets/" + wallet + "/deposits",
                            "application/json",
                            "{\"cents\":1,\"ref\":\"r" + round + "\"}",
                            "");
            assertEquals(200, answer.code(), () -> node.id() + ": " + answer.body());
            deposits.computeIfAbsent(wallet, none -> new AtomicInteger()).incrementAndGet();
        }
    }
}
