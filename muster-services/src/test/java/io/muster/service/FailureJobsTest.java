package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.job.JobOptions;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.scale.SeedRange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The last failure of a job enqueues another job, once. */
@Tag("slow")
class FailureJobsTest {
    private static final ActivityOptions TWICE =
            ActivityOptions.DEFAULT.withRetries(1).withTimeout(Duration.ofSeconds(10));

    private final List<String> notices = new ArrayList<>();
    private final Set<String> noticeKeys = new TreeSet<>();

    @AutoClose
    private ServiceCluster cluster;

    public class Hooks {
        private final Services on;

        Hooks(Services on) {
            this.on = on;
        }

        public void deliver(String server) throws IOException {
            try {
                on.node().host().sleep(Duration.ofSeconds(server.startsWith("silent") ? 600 : 1));
            } catch (InterruptedException e) {
                if (server.equals("silent, keeps the flag")) {
                    Thread.currentThread().interrupt();
                }
                if (server.startsWith("silent, ")) {
                    on.jobs().enqueue(Hooks::notice, "by hand");
                }
            }
            if (!server.equals("fine")) {
                throw new IOException("status 503");
            }
        }

        public void notice(String server) {
            ActivityContext context = on.workflowRegistry().activityContext();
            if (noticeKeys.add(context.key())) {
                notices.add(server + ": " + context.cause().orElse("no cause"));
            }
        }

        public void count(Integer number) {}
    }

    private void start(long seed) {
        cluster = new ServiceCluster(
                seed,
                Map.of("muster.shards", "3", "muster.snapshot.entries", "30", "muster.queue.support.concurrency", "5"),
                on -> {
                    Hooks hooks = new Hooks(on);
                    JobOptions queued = JobOptions.DEFAULT.withAttempts(ActivityOptions.DEFAULT.withQueue("support"));
                    on.jobs().register(hooks, "notice", queued.withName("notice"));
                    on.jobs()
                            .register(
                                    hooks,
                                    "deliver",
                                    JobOptions.DEFAULT.withOnFailure("notice").withAttempts(TWICE));
                },
                Service.WORKFLOWS);
        run(5);
    }

    private void run(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    private WorkflowHandle<Void> deliver(String server) {
        return cluster.on("n1").jobs().enqueue(Hooks::deliver, server);
    }

    @Test
    void eachLastFailureEnqueuesTheJobWithTheArgumentAndTheCause() {
        start(1);
        WorkflowHandle<Void> refused = deliver("refusing");
        deliver("silent");
        deliver("fine");
        run(2);
        assertEquals(List.of(), notices);
        run(30);
        assertEquals(2, notices.size(), notices::toString);
        assertEquals("refusing: " + refused.describe().failure(), notices.getFirst());
        assertTrue(notices.getFirst().contains("status 503"), notices::toString);
        assertTrue(notices.getLast().matches("silent: .*did not finish within PT10S"), notices::toString);

        refused.retry();
        run(10);
        assertEquals(3, notices.size(), notices::toString);
    }

    @Test
    void aCancellationAndATerminationEnqueueNothing() {
        start(1);
        WorkflowHandle<Void> cancelled = deliver("silent");
        WorkflowHandle<Void> terminated = deliver("silent");
        run(15);
        cancelled.cancel();
        terminated.terminate("enough");
        run(60);
        assertEquals(WorkflowState.CANCELLED, cancelled.describe().state());
        assertEquals(List.of(), notices);
    }

    @Test
    void crashesNeitherLoseNorDoubleTheJob() {
        for (long seed : SeedRange.of(2, 20).toArray()) {
            notices.clear();
            noticeKeys.clear();
            start(seed);
            SplittableRandom random = new SplittableRandom(seed);
            List<String> servers =
                    IntStream.range(10, 40).mapToObj(i -> "s" + i).toList();
            cluster.on("n1")
                    .jobs()
                    .of(Hooks::deliver)
                    .enqueueAll(
                            servers,
                            server -> server,
                            server -> StartOptions.DEFAULT.withDelay(Duration.ofMillis(random.nextInt(15_000))));
            IntStream.range(0, 4).forEach(round -> cluster.strike(random));
            run(90);
            assertEquals(
                    servers,
                    notices.stream()
                            .map(notice -> notice.substring(0, 3))
                            .sorted()
                            .toList(),
                    "seed " + seed);
            cluster.sim().converge();
            cluster.close();
        }
        cluster = null;
    }

    @Test
    void aCallAfterTheTimeoutWorksOrIsNamedInTheFailure() {
        start(1);
        deliver("silent, clears the flag");
        run(30);
        assertEquals(2, Collections.frequency(notices, "by hand: no cause"));

        WorkflowHandle<Void> job = deliver("silent, keeps the flag");
        run(30);
        String failure = job.describe().failure();
        assertTrue(failure.contains("its interrupt has ended a call to Muster: MUSTER-"), failure);
    }

    @Test
    void theJobMustExistAndTakeTheSameArgument() {
        start(1);
        Services on = cluster.on("n1");
        Function<String, String> refusal = name -> assertThrows(
                        IllegalArgumentException.class,
                        () -> on.jobs().register(new Hooks(on), "count", JobOptions.DEFAULT.withOnFailure(name)))
                .getMessage();
        assertTrue(refusal.apply("Hooks.count").contains("no other job has that name"));
        assertTrue(refusal.apply("notice").contains("takes java.lang.String, and would get java.lang.Integer"));
    }
}
