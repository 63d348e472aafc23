package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sleeping workflows on a real node cost heap, but no thread, and leave nothing behind. */
@Tag("deep")
class SleepersTest {
    private static final int COUNT = 100_000;
    private static final int CALLERS = 200;
    private static final Duration TIMEOUT = Timeouts.minutes(3);

    record Sleeper(LongAdder threads) implements WorkflowCode<Integer, Void> {
        @Override
        public Void run(Integer number, WorkflowContext wf) {
            threads.increment();
            try {
                wf.sleep(Duration.ofDays(3));
                return null;
            } finally {
                threads.decrement();
            }
        }
    }

    private static long heap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long metric(Services services, String name) {
        return services.node().metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith(name))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static void forAll(IntConsumer call) throws Exception {
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            var all = IntStream.range(0, CALLERS)
                    .mapToObj(first -> callers.submit(() -> IntStream.iterate(first, i -> i < COUNT, i -> i + CALLERS)
                            .forEach(call)))
                    .toList();
            for (var caller : all) {
                caller.get();
            }
        }
    }

    @Test
    void aHundredThousandFitInto200MegabytesAndAreRemoved(@TempDir Path directory) throws Exception {
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.DEVELOPMENT)
                .nodeId("n1")
                .port(0)
                // On a busy machine, the first applies of a cold JVM can outlast the preset's timeouts.
                .property("muster.read.timeout", "30s")
                .property("muster.write.timeout", "30s")
                .dataDirectory(directory);
        try (Services services = Services.start(node, Service.WORKFLOWS)) {
            LongAdder threads = new LongAdder();
            WorkflowOptions options = WorkflowOptions.named("sleeper").withRetention(Duration.ofSeconds(1));
            services.workflowRegistry().register(Sleeper.class, options, () -> new Sleeper(threads));
            Workflows workflows = services.workflows();
            long before = heap();
            forAll(i -> workflows.start(Sleeper.class, "order-" + i, i));
            Await.until("all sleep", TIMEOUT, () -> metric(services, "muster_workflows{state=\"waiting\"}") == COUNT);
            Await.until("no thread is left in workflow code", TIMEOUT, () -> threads.sum() == 0);
            long used = heap() - before;
            System.out.println(COUNT + " sleeping workflows use " + used / 1_000_000 + " MB");
            assertTrue(used <= 200_000_000, used + " bytes");

            forAll(i -> workflows.execution("sleeper", "order-" + i).cancel());
            Await.until("the state is empty", TIMEOUT, () -> metric(services, "muster_shard_bytes") == 0);
            assertEquals(List.of(), workflows.list(WorkflowQuery.ALL).executions());
        }
    }
}
