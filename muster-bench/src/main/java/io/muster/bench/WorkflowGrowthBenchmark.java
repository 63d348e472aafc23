package io.muster.bench;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.files.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Measures a workflow with ten times the long waits, and the restart of one node with many closed workflows. A shard
 * with over 256 live runs treats every wait as a long one, so the first measurement crowds its shard and waits 1 ms.
 */
public final class WorkflowGrowthBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int BATCH = 4000;
    private static final int CROWD = 300;
    private static final int SHARDS = 12;
    private static final Logger LOG = Logger.getLogger("io.muster");

    private WorkflowGrowthBenchmark() {}

    record Loop() implements WorkflowCode<Integer, Integer> {
        @Override
        public Integer run(Integer waits, WorkflowContext wf) {
            for (int i = 0; i < waits; i++) {
                wf.sleep(Duration.ofMillis(1));
            }
            return waits;
        }
    }

    interface Gate {
        void pass() throws InterruptedException;
    }

    record Blocked(Gate gate) implements WorkflowCode<Integer, Integer> {
        @Override
        public Integer run(Integer number, WorkflowContext wf) throws InterruptedException {
            gate.pass();
            return number;
        }
    }

    interface Printer {
        String print(int number);
    }

    record Receipt(Printer printer) implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer number, WorkflowContext wf) {
            return printer.print(number);
        }
    }

    /**
     * Runs both measurements.
     *
     * @param arguments a directory for the data, the closed workflows (1,000,000), the most seconds to create them
     *     (100), and the most waits (10,000); a count of 0 skips its measurement
     */
    public static void main(String[] arguments) throws Exception {
        LOG.setLevel(Level.SEVERE);
        int closed = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1_000_000;
        int fillSeconds = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 100;
        int waits = arguments.length > 3 ? Integer.parseInt(arguments[3]) : 10_000;
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of(arguments[0])), "growth-");
        try {
            if (waits > 0) {
                longWaits(directory.resolve("waits"), waits);
            }
            if (closed > 0) {
                restarts(directory, closed, fillSeconds);
            }
        } finally {
            Directories.delete(directory);
        }
    }

    private static void longWaits(Path directory, int waits) throws Exception {
        try (Services services = start(directory, 1)) {
            CountDownLatch end = new CountDownLatch(1);
            WorkflowRegistry registry = services.workflowRegistry();
            Gate gate = registry.activities(Gate.class, end::await, _ -> ActivityOptions.DEFAULT);
            registry.register(Blocked.class, WorkflowOptions.named("blocked"), () -> new Blocked(gate));
            registry.register(Loop.class, WorkflowOptions.named("loop"), Loop::new);
            for (int i = 0; i < CROWD; i++) {
                services.workflows().start(Blocked.class, "blocked-" + i, i);
            }
            loop(services, "warm-up", waits / 3);
            double few = loop(services, "few", waits / 10);
            double many = loop(services, "many", waits);
            System.out.printf(Locale.ROOT, "ten times the long waits: %.1f times the time%n", many / few);
            end.countDown();
        }
    }

    private static double loop(Services services, String key, int waits) throws Exception {
        long before = replayed(services);
        long begun = System.nanoTime();
        services.workflows().execute(Loop.class, key, waits, TIMEOUT);
        double seconds = secondsSince(begun);
        System.out.printf(
                Locale.ROOT,
                "%s: %d waits in %.2f s, %d steps replayed%n",
                key,
                waits,
                seconds,
                replayed(services) - before);
        return seconds;
    }

    private static long replayed(Services services) {
        return services.node().metrics().getOrDefault("muster_workflow_steps_replayed_total", 0L);
    }

    private static void restarts(Path directory, int wanted, int fillSeconds) throws InterruptedException {
        int count = fill(directory.resolve("full"), wanted, fillSeconds);
        fill(directory.resolve("empty"), 0, 0);
        double empty = restart(directory.resolve("empty"), 0);
        double full = restart(directory.resolve("full"), count);
        System.out.printf(
                Locale.ROOT,
                "orderly restart in a warm JVM: %.2f s with %d closed workflows, %.2f s with none: %.1f times%n",
                full,
                count,
                empty,
                full / empty);
    }

    private static int fill(Path directory, int wanted, int seconds) throws InterruptedException {
        long begun = System.nanoTime();
        int count = 0;
        try (Services services = start(directory, SHARDS)) {
            while (count < wanted && secondsSince(begun) < seconds) {
                Map<String, Integer> inputs = new HashMap<>();
                for (; count < wanted && inputs.size() < BATCH; count++) {
                    inputs.put("order-" + count, count);
                }
                services.workflows().startAll(Receipt.class, inputs);
                awaitCompleted(services, count - BATCH / 2);
            }
            awaitCompleted(services, count);
        }
        if (count > 0) {
            System.out.printf(Locale.ROOT, "%d workflows closed in %.1f s%n", count, secondsSince(begun));
        }
        return count;
    }

    private static double restart(Path directory, int count) throws InterruptedException {
        System.gc();
        long begun = System.nanoTime();
        try (Services services = start(directory, SHARDS)) {
            awaitCompleted(services, count);
            return secondsSince(begun);
        }
    }

    private static Services start(Path directory, int shards) {
        Services services = Services.start(
                MusterNode.builder()
                        .preset(Preset.DEVELOPMENT)
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .dataDirectory(directory)
                        .property("muster.shards", Integer.toString(shards))
                        .property("muster.write.timeout", "5m")
                        .property("muster.read.timeout", "5m")
                        .property("muster.workflow.store", "mvstore"),
                Service.WORKFLOWS);
        WorkflowRegistry registry = services.workflowRegistry();
        Printer printer = registry.activities(
                Printer.class,
                number -> ("receipt " + number + ";").repeat(7),
                _ -> ActivityOptions.DEFAULT.withPure(true));
        registry.register(Receipt.class, WorkflowOptions.named("receipt"), () -> new Receipt(printer));
        return services;
    }

    /** The count is a linearizable read of every shard. */
    private static void awaitCompleted(Services services, int count) throws InterruptedException {
        long begun = System.nanoTime();
        while (services.workflows().counts().stream()
                        .filter(each -> each.state() == WorkflowState.COMPLETED)
                        .mapToLong(WorkflowSearch.Count::count)
                        .sum()
                < count) {
            if (secondsSince(begun) > TIMEOUT.toSeconds()) {
                throw new IllegalStateException("fewer than " + count + " workflows have completed in " + TIMEOUT);
            }
            services.node().host().sleep(Duration.ofMillis(10));
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
