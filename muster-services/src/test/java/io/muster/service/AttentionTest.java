package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.JobOptions;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Work that stands still or disappears is listed, and work that moves is not. */
class AttentionTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private volatile boolean blocked;
    private int ticks;
    private int refunds;
    private boolean hasOrders = true;
    private ServiceCluster cluster;

    public class Partner {
        public void refuse(String key) {
            if (blocked) {
                throw new IllegalStateException("502");
            }
        }

        public void hang(String key) throws InterruptedException {
            while (blocked) {
                cluster.on(cluster.sim().leader("muster-shard-0")).node().host().sleep(Duration.ofSeconds(1));
            }
        }

        public void once(String key) {
            refuse(key);
        }
    }

    interface Step {
        void take();
    }

    record Misspelled(Step step) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            step.take();
            return input;
        }
    }

    interface Till {
        void book(int cents);
    }

    record Order(Till till) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            till.book(100);
            wf.compensate(() -> till.book(-100));
            return wf.receive("shipped", String.class);
        }
    }

    private void start(long seed) {
        cluster = new ServiceCluster(
                seed,
                Map.of("muster.shards", "1", "muster.queue.carrier.concurrency", "1"),
                services -> {
                    Partner partner = new Partner();
                    ActivityOptions retried = ActivityOptions.DEFAULT
                            .withRetries(1000)
                            .withBackoff(Backoff.CONSTANT, Duration.ofSeconds(2));
                    services.jobs()
                            .register(
                                    partner,
                                    "refuse",
                                    JobOptions.DEFAULT.withName("refuse").withAttempts(retried));
                    services.jobs()
                            .register(
                                    partner,
                                    "hang",
                                    JobOptions.DEFAULT
                                            .withName("hang")
                                            .withAttempts(ActivityOptions.DEFAULT.withQueue("carrier")));
                    services.jobs().register(partner, "once", JobOptions.DEFAULT.withName("once"));
                    Step step = services.workflowRegistry()
                            .activities(Step.class, () -> {}, method -> ActivityOptions.DEFAULT.withQueue("typo"));
                    services.workflowRegistry()
                            .register(
                                    Misspelled.class, WorkflowOptions.named("misspelled"), () -> new Misspelled(step));
                    if (hasOrders) {
                        Till till = services.workflowRegistry()
                                .activities(
                                        Till.class,
                                        cents -> refunds += cents < 0 ? 1 : 0,
                                        method -> ActivityOptions.DEFAULT);
                        services.workflowRegistry()
                                .register(Order.class, WorkflowOptions.named("order"), () -> new Order(till));
                    }
                    services.schedules().register("billing", Schedule.every(Duration.ofSeconds(5)), run -> {
                        ticks++;
                        partner.refuse("");
                    });
                    services.topics()
                            .durable("mail", String.class)
                            .consume("sender", message -> partner.refuse(message.value()));
                },
                Service.WORKFLOWS,
                Service.LOCKS,
                Service.TOPICS,
                Service.COLLECTIONS);
        cluster.sim().runFor(Duration.ofSeconds(10));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Services node() {
        return cluster.on("n1");
    }

    private List<String> listed(ProblemKind kind) {
        return node().unwrap(ProblemMonitor.class).view().problems().stream()
                .filter(problem -> problem.is(kind))
                .map(Problem::subject)
                .distinct()
                .sorted()
                .toList();
    }

    private void enqueue(String key) {
        node().jobs().of(Partner::refuse).enqueue(key, key, StartOptions.DEFAULT);
        node().jobs().of(Partner::hang).enqueue(key, key, StartOptions.DEFAULT);
        node().topics().durable("mail", String.class).publish(key);
    }

    @Test
    void blockedWorkIsListedWithinAMinuteAndUntilItMoves() {
        start(1);
        for (int second = 0; second < 60; second++) {
            enqueue("healthy" + second);
            cluster.sim().runFor(Duration.ofSeconds(1));
            assertEquals(List.of(), listed(ProblemKind.STUCK_WORK));
        }

        blocked = true;
        enqueue("a");
        enqueue("b");
        node().workflows().start(Misspelled.class, "c", "");
        cluster.sim().runFor(MINUTE);
        assertEquals(
                List.of("consumer mail/sender", "job:hang", "job:refuse", "queue typo", "schedule billing"),
                listed(ProblemKind.STUCK_WORK));

        blocked = false;
        node().workflows().execution("misspelled", "c").cancel();
        cluster.sim().runFor(Duration.ofSeconds(40));
        assertEquals(List.of(), listed(ProblemKind.STUCK_WORK));
    }

    private void fail(String key) {
        blocked = true;
        node().jobs().of(Partner::once).enqueue(key, key, StartOptions.DEFAULT);
        cluster.sim().runFor(Duration.ofSeconds(2));
        blocked = false;
    }

    private void jump(Duration time) {
        cluster.sim().jump(time);
        cluster.sim().runFor(Duration.ofSeconds(35));
    }

    @Test
    void aFailureStaysForTwoWeeksAndItsRemovalIsListed() {
        start(2);
        fail("kept");
        fail("repeated");
        jump(Duration.ofDays(13));
        assertEquals(List.of("job:once"), listed(ProblemKind.FAILED_WORK));
        node().jobs().of(Partner::once).enqueue("repeated", "repeated", StartOptions.DEFAULT);
        cluster.sim().runFor(Duration.ofSeconds(2));
        assertEquals(
                WorkflowState.COMPLETED,
                node().workflows().execution("job:once", "repeated").describe().state());

        jump(Duration.ofDays(1));
        assertEquals(List.of(), listed(ProblemKind.FAILED_WORK));
        assertEquals(List.of("job:once"), listed(ProblemKind.FAILURE_DROPPED));

        node().workflows().execution("job:once", "kept").delete();
        cluster.sim().runFor(Duration.ofSeconds(2));
        assertEquals(List.of(), listed(ProblemKind.FAILURE_DROPPED));
    }

    private void deploy(boolean withOrders) {
        hasOrders = withOrders;
        cluster.sim().ids().forEach(cluster.sim()::restart);
        cluster.sim().runFor(Duration.ofSeconds(10));
    }

    @Test
    void aCancelledWorkflowWaitsForTheCodeOfItsCompensations() {
        start(5);
        node().workflows().start(Order.class, "o", "");
        cluster.sim().runFor(Duration.ofSeconds(2));
        deploy(false);
        node().workflows().execution("order", "o").cancel();
        cluster.sim().runFor(MINUTE);
        assertEquals(1, listed(ProblemKind.STRANDED_WORK).size());

        deploy(true);
        assertEquals(1, refunds);
        assertEquals(
                WorkflowState.CANCELLED,
                node().workflows().execution("order", "o").describe().state());
    }

    @Test
    void timersGoOnAfterAllClocksWereADayAhead() {
        start(3);
        cluster.sim().ids().forEach(id -> cluster.sim().clockOffset(id, Duration.ofDays(1)));
        cluster.sim().runFor(Duration.ofSeconds(20));
        cluster.sim().ids().forEach(id -> cluster.sim().clockOffset(id, Duration.ZERO));
        for (int round = 0; round < 2; round++) {
            cluster.sim().runFor(Duration.ofSeconds(10));
            int before = ticks;
            var codes = node().collections().map("codes", String.class, String.class);
            codes.put("code", "x", Duration.ofSeconds(10));
            cluster.sim().runFor(Duration.ofSeconds(9));
            assertEquals("x", codes.get("code"));
            cluster.sim().runFor(Duration.ofSeconds(11));
            assertNull(codes.get("code"));
            assertEquals(3, ticks - before, 1);

            cluster.sim().ids().forEach(cluster.sim()::crash);
            cluster.sim().ids().forEach(cluster.sim()::restart);
        }
    }

    @Test
    void theLeaseOfADeadHolderEndsAlthoughTheLeaderKeepsChanging() throws Exception {
        start(4);
        var _ = cluster.on("n3").locks().lock("export").acquire(Duration.ofSeconds(5));
        cluster.sim().crash("n3");
        cluster.sim().runFor(Duration.ofSeconds(2));
        for (int i = 0; i < 8; i++) {
            node().node().administration().transfer("muster-locks", i % 2 == 0 ? "n1" : "n2", Duration.ofSeconds(5));
            cluster.sim().runFor(Duration.ofMillis(700));
        }
        assertTrue(node().locks().list("", 10).stream()
                .noneMatch(lock -> lock.name().equals("export")));
    }
}
