package io.muster.service;

import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.JobOptions;
import io.muster.service.queue.Rate;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowOptions;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;

/** A simulated cluster with jobs and workflows that are slow, fail or wait as their arguments say. */
abstract class WorkFixture {
    final List<Duration> begun = new ArrayList<>();
    ServiceCluster cluster;

    public class Work {
        private final Services on;

        Work(Services on) {
            this.on = on;
        }

        /** Takes some seconds, and then fails if their number is negative. */
        public void call(Integer seconds) throws Exception {
            begun.add(cluster.sim().now());
            on.node().host().sleep(Duration.ofSeconds(Math.abs(seconds)));
            if (seconds < 0) {
                throw new SocketTimeoutException("no answer");
            }
        }

        public void retried(Integer seconds) throws Exception {
            call(seconds);
        }

        public void export(Integer seconds) throws Exception {
            call(seconds);
        }

        public void limited(Integer number) throws Exception {
            on.locks().rateLimiter("partner", Rate.parse("1/m")).acquire(Duration.ofMinutes(4));
        }
    }

    record Order() implements WorkflowCode<String, String> {
        @Override
        public String run(String how, WorkflowContext wf) {
            if (how.startsWith("child ")) {
                return wf.child(Order.class, how.substring(6)).join();
            }
            while (how.equals("busy")) {
                wf.sleep(Duration.ofSeconds(10));
            }
            if (how.equals("declined")) {
                throw new WorkflowFailure("declined");
            }
            return wf.receive("approval", String.class);
        }
    }

    void start(int activities) {
        start(activities, on -> {}, Service.LOCKS);
    }

    void start(int activities, Consumer<Services> setUp, Service other) {
        cluster = new ServiceCluster(
                1,
                Map.of(
                        "muster.shards",
                        "1",
                        "muster.election-timeout",
                        "3s",
                        "muster.heartbeat-interval",
                        "1s",
                        "muster.workflow.max-activities",
                        "" + activities),
                on -> {
                    Work work = new Work(on);
                    on.jobs()
                            .register(
                                    work,
                                    "call",
                                    JobOptions.DEFAULT.withName("call").withRetention(Duration.ofDays(3)));
                    on.jobs().register(work, "limited", JobOptions.DEFAULT.withName("limited"));
                    on.jobs()
                            .register(
                                    work,
                                    "export",
                                    JobOptions.DEFAULT
                                            .withName("export")
                                            .withAttempts(ActivityOptions.DEFAULT.withTimeout(Duration.ofHours(1))));
                    on.jobs()
                            .register(
                                    work,
                                    "retried",
                                    JobOptions.DEFAULT
                                            .withName("retried")
                                            .withAttempts(ActivityOptions.DEFAULT.withRetries(100)));
                    on.workflowRegistry().register(Order.class, WorkflowOptions.named("order"), Order::new);
                    setUp.accept(on);
                },
                Service.WORKFLOWS,
                other);
        run(15);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    Services node() {
        return cluster.on("n1");
    }

    void run(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    List<Problem> problems() {
        return node().unwrap(ProblemMonitor.class).view().problems();
    }

    List<String> listed(ProblemKind kind) {
        return problems().stream()
                .filter(problem -> problem.is(kind))
                .map(problem -> problem.subject() + ": " + problem.cause())
                .sorted()
                .toList();
    }
}
