package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.ClusterSingleton;
import io.muster.cdi.Container;
import io.muster.cdi.TopicConsumer;
import io.muster.cdi.Workflow;
import io.muster.service.entity.Entities;
import io.muster.service.entity.Rpc;
import io.muster.service.lock.Locks;
import io.muster.service.schedule.SingletonContext;
import io.muster.service.schedule.SingletonTask;
import io.muster.service.topic.Topics;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.scale.Timeouts;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("deep")
class OrderlyStopTest {
    private static final Duration LIMIT = Timeouts.seconds(30);
    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();
    private static final Semaphore STARTED = new Semaphore(0);
    private static volatile Duration workTime = Duration.ZERO;

    @TempDir
    Path directory;

    private static void work(String name) throws InterruptedException {
        STARTED.release();
        try {
            var _ = new CountDownLatch(1).await(workTime.toMillis(), TimeUnit.MILLISECONDS);
            EVENTS.add(name);
        } catch (InterruptedException e) {
            EVENTS.add("interrupted");
            throw e;
        }
    }

    @ApplicationScoped
    static class Worker {
        @Activity(retries = 0)
        void bake() throws InterruptedException {
            work("activity");
        }

        @TopicConsumer(topic = "durable")
        void durable(String message) throws InterruptedException {
            work("consumer");
        }

        @TopicConsumer(topic = "news", durable = false)
        void news(String message) throws InterruptedException {
            work("subscriber");
        }
    }

    @ApplicationScoped
    @ClusterSingleton
    static class Janitor implements SingletonTask {
        @Override
        public void run(SingletonContext context) throws InterruptedException {
            work("singleton");
        }
    }

    @ApplicationScoped
    static class Resources {
        void close(@Observes @Priority(0) Shutdown event, Locks locks) {
            locks.lock("last").tryAcquire().orElseThrow().close();
            EVENTS.add("closed");
        }
    }

    @Workflow
    static class Baking implements WorkflowCode<String, String> {
        @Inject
        Worker worker;

        @Override
        public String run(String input, WorkflowContext wf) throws InterruptedException {
            worker.bake();
            return input;
        }
    }

    @Workflow
    static class Waiting implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            STARTED.release();
            return wf.receive("go", String.class);
        }
    }

    interface Oven {
        @Rpc(persisted = true)
        void heat();
    }

    @ClusterEntity(maxDeliveries = 1)
    static class OvenEntity implements Oven {
        @Inject
        ServiceRuntime runtime;

        @Override
        public void heat() {
            try {
                work("entity");
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            if (runtime.unready().isPresent()) {
                throw new IllegalStateException("the supplier has hung up");
            }
        }
    }

    @ApplicationScoped
    static class Kitchen {
        @Inject
        Entities<Oven> ovens;

        @Inject
        Workflows workflows;

        @Inject
        Topics topics;

        Entities<Oven> ovens() {
            return ovens;
        }

        void startAll() throws InterruptedException {
            workflows.start(Baking.class, "bread", "rye");
            ovens.ref("o").tell(Oven::heat);
            topics.durable("durable", String.class).publish("m");
            topics.transientTopic("news", String.class).publish("m");
            assertTrue(STARTED.tryAcquire(5, LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    @BeforeEach
    void reset() {
        EVENTS.clear();
        STARTED.drainPermits();
    }

    private Container start(String grace, Class<?>... beans) {
        return Container.with(
                Map.of("muster.data.dir", directory.toString(), "muster.shards", "1", "muster.shutdown.grace", grace),
                beans);
    }

    private Container startKitchen(String grace) {
        return start(
                grace, Worker.class, Janitor.class, Resources.class, Baking.class, OvenEntity.class, Kitchen.class);
    }

    private static Duration timeToClose(Container container) {
        long before = System.nanoTime();
        container.close();
        return Duration.ofNanos(System.nanoTime() - before);
    }

    @Test
    void runningWorkEndsBeforeTheApplicationsShutdownCodeAndAFailureIsNotRecorded() throws Exception {
        workTime = Duration.ofSeconds(5);
        try (Container container = startKitchen(Timeouts.scale(15) + "s")) {
            container.get(Kitchen.class).startAll();
        }
        assertEquals("closed", EVENTS.getLast(), EVENTS::toString);
        assertEquals(Set.of("activity", "consumer", "subscriber", "singleton", "entity", "closed"), Set.copyOf(EVENTS));
        reset();
        workTime = Duration.ZERO;
        try (Container container = startKitchen(Timeouts.scale(15) + "s")) {
            assertEquals(
                    "rye",
                    container.get(Workflows.class).handle(Baking.class, "bread").join(LIMIT));
            Entities<Oven> ovens = container.get(Kitchen.class).ovens();
            ovens.get("o").heat();
            assertEquals(List.of(), ovens.deadLetters("o"));
            assertEquals(
                    List.of("entity", "entity"),
                    EVENTS.stream().filter(event -> !event.equals("singleton")).toList());
        }
    }

    /** {@code SharedGraceTest} bounds the duration of such a stop, in virtual time. */
    @Test
    void workThatOutlastsTheGracePeriodIsInterrupted() throws Exception {
        workTime = Timeouts.seconds(12);
        Container container = startKitchen("3s");
        container.get(Kitchen.class).startAll();
        Duration time = timeToClose(container);
        assertTrue(time.toSeconds() >= 3, time::toString);
        assertEquals(4, EVENTS.stream().filter("interrupted"::equals).count(), EVENTS::toString);
    }

    @Test
    void aWaitingWorkflowDoesNotUseTheGracePeriod() throws Exception {
        Container container = start(2 * LIMIT.toSeconds() + "s", Waiting.class);
        container.get(Workflows.class).start(Waiting.class, "w", "");
        assertTrue(STARTED.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS));
        Duration time = timeToClose(container);
        assertTrue(time.compareTo(LIMIT) < 0, time::toString);
    }
}
