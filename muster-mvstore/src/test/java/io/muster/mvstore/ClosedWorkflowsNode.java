package io.muster.mvstore;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The process of {@link ClosedWorkflowsTest}: {@code fill|check DIRECTORY COUNT}. It ends like a crash. */
final class ClosedWorkflowsNode {
    private static final int CALLERS = 400;
    private static final Duration TIMEOUT = Timeouts.minutes(5);

    private ClosedWorkflowsNode() {}

    private interface Call {
        void make(int number) throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Path directory = Path.of(arguments[1]);
        int count = Integer.parseInt(arguments[2]);
        long begun = System.nanoTime();
        Services services = Services.start(
                MusterNode.builder()
                        .preset(Preset.DEVELOPMENT)
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .dataDirectory(directory)
                        .property("muster.write.timeout", "5m")
                        .property("muster.read.timeout", "5m")

                        // The default leaves most of a small heap to the application and to keys.
                        .property("muster.shard.max-bytes", "32MiB")
                        .property("muster.workflow.store", "mvstore"),
                Service.WORKFLOWS);
        Receipt.register(services);
        Workflows workflows = services.workflows();
        if (arguments[0].equals("fill")) {
            workflows.execute(Receipt.class, "order-0", 0, TIMEOUT);
            long empty = heap();
            forAll(count, i -> {
                var run = workflows.start(Receipt.class, "order-" + i, i);
                // An occasional wait keeps the callers from running ahead of the workers.
                if (i % 13 == 0) {
                    run.join(TIMEOUT);
                }
                if (i % 50_000 == 0) {
                    System.out.println(i + " started after "
                            + Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s");
                }
            });
            Await.until("all have completed", TIMEOUT, () -> completed(services, count));
            System.out.println("heap bytes for each workflow: " + (heap() - empty) / count + "; empty node: " + empty);
        } else {
            Await.until("the replay", TIMEOUT, () -> completed(services, count));
            System.out.println("seconds to restart: "
                    + Duration.ofNanos(System.nanoTime() - begun).toSeconds());
            LongAdder correct = new LongAdder();
            forAll(count, i -> {
                var run = workflows.handle(Receipt.class, "order-" + i);
                if (run.poll().orElseThrow().equals(Receipt.text(i))
                        && (i % 10 != 0 || run.history().size() == 1)) {
                    correct.increment();
                }
            });
            System.out.println("correct answers: " + correct.sum() + "; heap: " + heap());
        }
        System.out.println("disk bytes for each workflow: " + disk(directory, "blobs-.*") / count + " in the store, "
                + disk(directory, ".*\\.snap.*") / count + " in snapshots, " + disk(directory, ".*") / count
                + " in all; body: " + metric(services, "muster_workflows_closed_bytes") / count
                + "; seconds: " + Duration.ofNanos(System.nanoTime() - begun).toSeconds());
        Runtime.getRuntime().halt(0);
    }

    private static boolean completed(Services services, int count) {
        return metric(services, "muster_workflows{state=\"completed\"}") == count;
    }

    private static long metric(Services services, String name) {
        return services.node().metrics().getOrDefault(name, 0L);
    }

    private static void forAll(int count, Call call) throws Exception {
        int callers = Math.min(CALLERS, Math.max(1, count / 500));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var all = IntStream.range(0, callers)
                    .mapToObj(first -> threads.submit(() -> {
                        for (int i = first; i < count; i += callers) {
                            call.make(i);
                        }
                        return null;
                    }))
                    .toList();
            for (var caller : all) {
                caller.get();
            }
        }
    }

    private static long heap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long disk(Path directory, String names) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(names))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
