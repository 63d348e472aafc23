package io.muster.service.job;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** Three simulated nodes with one job, which records its attempts, and two workflows. */
abstract class JobFixture {
    static final Duration SECOND = Duration.ofSeconds(1);

    /** What an attempt does: it sleeps, and fails unless it has had a number of predecessors. */
    record Work(String name, long millis, int failures) {
        static Work of(String name, long millis) {
            return new Work(name, millis, 0);
        }
    }

    record Start(String name, String key, String node, Duration time, int attempt, int beside) {}

    interface Partner {
        void call(Work work) throws Exception;
    }

    final class Worker implements Partner {
        private final Services services;

        Worker(Services services) {
            this.services = services;
        }

        @Override
        public void call(Work work) throws Exception {
            ActivityContext context = services.workflowRegistry().activityContext();
            running.removeIf(other -> !cluster.sim().isRunning(other.node()));
            Start start = new Start(
                    work.name(),
                    context.workflowKey(),
                    services.node().id(),
                    cluster.sim().now(),
                    context.attempt(),
                    running.size());
            starts.add(start);
            running.add(start);
            try {
                services.node().host().sleep(Duration.ofMillis(work.millis()));
            } finally {
                running.remove(start);
            }
            if (context.attempt() <= work.failures()) {
                throw new IOException("a planned failure");
            }
        }

        void sweep() throws Exception {
            call(Work.of("sweep", 0));
        }

        void other(Work work) {}
    }

    /** Calls the partner for all items at once. It has a bug if it has none. */
    record FanOut(Partner partner) implements WorkflowCode<List<Work>, Integer> {
        @Override
        public Integer run(List<Work> items, WorkflowContext wf) {
            wf.compensate(() -> wf.status("compensated"));
            items.getFirst();
            items.stream()
                    .map(item -> wf.start(() -> partner.call(item)))
                    .toList()
                    .forEach(Task::join);
            return items.size();
        }
    }

    record Parent() implements WorkflowCode<List<Work>, Integer> {
        @Override
        public Integer run(List<Work> items, WorkflowContext wf) {
            return wf.child(FanOut.class, items).join();
        }
    }

    final Map<String, String> properties = new TreeMap<>(Map.of("muster.shards", "3"));
    final List<Start> starts = new ArrayList<>();
    final Map<String, Partner> partners = new TreeMap<>();
    private final List<Start> running = new ArrayList<>();
    ActivityOptions attempts = ActivityOptions.DEFAULT;
    ActivityOptions partnerCalls = ActivityOptions.DEFAULT;
    String workflowQueue = "";
    String jobName = "";
    ServiceCluster cluster;

    void open() {
        cluster = new ServiceCluster(1, properties, this::deploy, Service.WORKFLOWS);
        pass(4);
    }

    private void deploy(Services services) {
        Worker worker = new Worker(services);
        services.jobs()
                .register(worker, "call", JobOptions.DEFAULT.withName(jobName).withAttempts(attempts));
        services.jobs().register(worker, "sweep", JobOptions.DEFAULT.withAttempts(attempts));
        WorkflowRegistry registry = services.workflowRegistry();
        Partner partner = registry.activities(Partner.class, worker, method -> partnerCalls);
        partners.put(services.node().id(), partner);
        registry.register(
                FanOut.class, WorkflowOptions.named("fan-out").withQueue(workflowQueue), () -> new FanOut(partner));
        registry.register(Parent.class, WorkflowOptions.named("parent").withQueue(workflowQueue), Parent::new);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Configures the queue {@code q} with pairs of a setting and its value. */
    void queue(String... settings) {
        for (int i = 0; i < settings.length; i += 2) {
            properties.put("muster.queue.q." + settings[i], settings[i + 1]);
        }
    }

    void pass(double seconds) {
        cluster.sim().runFor(Duration.ofMillis((long) (seconds * 1000)));
    }

    void awaitStarts(int count) {
        cluster.sim().runUntil(count + " starts", Duration.ofMinutes(2), () -> starts.size() >= count);
    }

    Services services() {
        return cluster.on(cluster.other());
    }

    JobType<Work> job() {
        return services().jobs().of(Worker::call);
    }

    Instant now() {
        return services().node().host().clock().instant();
    }

    static List<Work> items(String prefix, int count, long millis) {
        return IntStream.range(0, count)
                .mapToObj(i -> Work.of(prefix + i, millis))
                .toList();
    }

    List<Enqueued> enqueue(List<Work> items, StartOptions options) {
        return job().enqueueAll(items, Work::name, item -> options);
    }

    List<String> started() {
        return starts.stream().map(Start::name).toList();
    }

    int mostAtOnce() {
        return starts.stream().mapToInt(start -> start.beside() + 1).max().orElse(0);
    }

    WorkflowState stateOf(String key) {
        return job().handle(key).describe().state();
    }

    void restartAll() {
        cluster.sim().ids().forEach(cluster.sim()::crash);
        running.clear();
        cluster.sim().ids().forEach(cluster.sim()::restart);
        pass(5);
    }
}
