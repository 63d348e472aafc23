package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import io.muster.service.Services;
import io.muster.service.workflow.StartOptions;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the dashboard's lists over HTTP, on one node with 12 shards. It runs only by name. */
final class ListsBenchmark {
    private static final int BATCH = 500;
    private static final int ROUNDS = 5;
    private static final Duration WARM_UP = Duration.ofSeconds(1);
    private static final StartOptions TOMORROW = StartOptions.DEFAULT.withDelay(Duration.ofDays(1));
    private static final List<String> ROUTES = List.of(
            "jobs",
            "jobs/search?limit=50",
            "jobs/search?limit=50&text=absent",
            "workflows/search?limit=50&withoutJobs=true",
            "workflows?limit=50&prefix=order-1",
            "workflows/counts",
            "locks?limit=50",
            "collections?limit=50",
            "shards",
            "problems",
            "metrics");

    @Test
    void run(@TempDir Path directory) {
        // As in ManagementServer.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.deploy(
                    "n1",
                    new Customers(),
                    "muster.release",
                    "off",
                    "muster.shards",
                    "12",
                    "muster.queue.mail.concurrency",
                    "20",
                    TestNode.COLLECTIONS,
                    "");
            cluster.awaitReady();
            Services services = cluster.on("n1").services;
            Post.on(services);
            int size = 0;
            for (int goal : List.of(5_000, 50_000)) {
                for (; size < goal; size += BATCH) {
                    fill(services, IntStream.range(size, size + BATCH).boxed().toList());
                }
                ROUTES.forEach(route -> measure(cluster, route, goal));
            }
        }
    }

    /** Adds a waiting job and a map entry for each number, and a workflow and a held lock for each tenth. */
    private static void fill(Services services, List<Integer> numbers) {
        services.jobs()
                .of(Post::send)
                .enqueueAll(
                        numbers.stream().map(i -> new Post.Letter("to-" + i, i)).toList(),
                        Post.Letter::to,
                        _ -> TOMORROW);
        services.collections()
                .map("m", Integer.class, Integer.class)
                .putAll(numbers.stream().collect(Collectors.toMap(i -> i, i -> i)));
        numbers.stream().filter(i -> i % 10 == 0).forEach(i -> {
            services.workflows().start(TestNode.Order.class, "order-" + i, "tea");
            var _ = services.locks().lock("lock-" + i).tryAcquire().orElseThrow();
        });
    }

    private static void measure(TestCluster cluster, String route, int size) {
        Runnable call = () -> assertEquals(
                200,
                cluster.send("GET", route, "", "Authorization", "Bearer " + TestNode.ADMIN)
                        .statusCode(),
                route);
        for (long began = System.nanoTime(); System.nanoTime() - began < WARM_UP.toNanos(); ) {
            call.run();
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = threads.getTotalThreadAllocatedBytes();
        double[] millis = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            long began = System.nanoTime();
            call.run();
            millis[round] = (System.nanoTime() - began) / 1e6;
        }
        double megabytes = (threads.getTotalThreadAllocatedBytes() - allocated) / 1e6 / ROUNDS;
        Arrays.sort(millis);
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %.1f ms (%.1f to %.1f) | %.1f MB |%n",
                route,
                size,
                millis[ROUNDS / 2],
                millis[0],
                millis[ROUNDS - 1],
                megabytes);
    }
}
