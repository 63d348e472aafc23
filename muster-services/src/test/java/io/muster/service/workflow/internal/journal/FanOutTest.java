package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Parallel activities whose results together exceed a journal. */
@Tag("slow")
class FanOutTest {
    private final AtomicInteger fetched = new AtomicInteger();
    private final AtomicInteger released = new AtomicInteger();

    public interface Store {
        byte[] fetch(int page);

        void release();
    }

    private record Collect(Store store) implements WorkflowCode<Integer, Void> {
        @Override
        public Void run(Integer pages, WorkflowContext wf) {
            List<Task<byte[]>> tasks = IntStream.range(0, pages)
                    .mapToObj(page -> wf.start(() -> store.fetch(page)))
                    .toList();
            wf.compensate(store::release);
            tasks.forEach(Task::join);
            return null;
        }
    }

    private void deploy(Services services) {
        Store store = new Store() {
            @Override
            public byte[] fetch(int page) {
                fetched.incrementAndGet();
                try {
                    services.node().host().sleep(Duration.ofMillis(50));
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
                return new byte[250_000];
            }

            @Override
            public void release() {
                released.incrementAndGet();
            }
        };
        Store steps = services.workflowRegistry().activities(Store.class, store, method -> ActivityOptions.DEFAULT);
        services.workflowRegistry().register(Collect.class, WorkflowOptions.named("collect"), () -> new Collect(steps));
    }

    @Test
    void theExecutionIsParkedWithinItsBoundAndCanStillCompensate() throws InterruptedException {
        Map<String, String> keys = Map.of("muster.shards", "1", "muster.workflow.max-activities", "2");
        try (ServiceCluster cluster = new ServiceCluster(1, keys, this::deploy, Service.WORKFLOWS)) {
            cluster.sim().runFor(Duration.ofSeconds(5));
            WorkflowHandle<Void> handle = cluster.on("n1").workflows().start(Collect.class, "all", 300);
            WorkflowInfo parked = handle.await(Duration.ofSeconds(30));
            assertEquals(WorkflowState.PARKED, parked.state());
            assertTrue(parked.failure().contains("have filled the journal"), parked::failure);
            assertTrue(cluster.on("n1").sharding().status().getFirst().bytes() < 9 << 20);
            assertTrue(fetched.get() < 40, fetched + " activities have run");

            handle.cancel();
            assertEquals(
                    WorkflowState.CANCELLED,
                    handle.await(Duration.ofSeconds(30)).state());
            assertEquals(1, released.get());
        }
    }
}
