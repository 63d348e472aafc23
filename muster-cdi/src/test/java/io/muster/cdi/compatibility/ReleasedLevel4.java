package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.OldServicesTest.awaitEqual;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static io.muster.cdi.compatibility.ReleasedCode.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.service.Services;
import io.muster.service.internal.Levels;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.job.StoredSchedule;
import io.muster.service.queue.Rate;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Records and checks what only command level 4 can store: receipts, the idempotency keys of retried steps, and a rate
 * limiter with two periods.
 *
 * <p>The archives contain the names and the order of its steps, so add to it and change nothing.
 */
final class ReleasedLevel4 {
    private static final Duration KEY_WINDOW = Duration.ofDays(30);
    private static final Rate DAILY = new Rate(5, Duration.ofDays(1));
    private static final Rate HALF_DAILY = new Rate(3, Duration.ofHours(12));

    /** The bookings, by the operator's last action on each. All have failed and compensated. */
    private static final List<String> BOOKINGS = List.of("untouched", "retried", "renewed");

    /** The idempotency key of the latest call of each activity, by {@code BOOKING.ACTIVITY}. */
    private final Map<String, String> keys = new ConcurrentHashMap<>();

    private final Set<String> reports = ConcurrentHashMap.newKeySet();
    private final boolean recording;

    ReleasedLevel4(boolean recording) {
        this.recording = recording;
    }

    public interface Desk {
        String serve(String step);
    }

    record Booking(Desk desk) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            String seat = desk.serve("reserve");
            wf.compensate(() -> desk.serve("release"));
            return seat + ", " + desk.serve("charge");
        }
    }

    final class Reporter {
        void report(String text) {
            reports.add(text);
        }
    }

    void register(Services node) {
        WorkflowRegistry registry = node.workflowRegistry();
        Desk desk = registry.activities(
                Desk.class,
                step -> serve(step, registry.activityContext()),
                method -> ActivityOptions.DEFAULT.withRetries(0));
        registry.register(Booking.class, WorkflowOptions.named("booking"), () -> new Booking(desk));
        JobOptions brief = JobOptions.DEFAULT.withName("report").withRetention(Duration.ofSeconds(1));
        node.jobs().register(new Reporter(), "report", brief, KEY_WINDOW);
    }

    private String serve(String step, ActivityContext activity) {
        keys.put(activity.workflowKey() + "." + step, activity.key());
        if (recording && step.equals("charge")) {
            throw new WorkflowFailure("declined");
        }
        return step + (recording ? " then" : " now");
    }

    /** Waits until every shard has reached the latest level. A node without a replica does not know it. */
    static void awaitLevel(ReleasedCluster cluster) {
        awaitEqual(true, () -> {
            Map<String, Long> levels = cluster.nodes().stream()
                    .flatMap(each -> each.node().metrics().entrySet().stream())
                    .filter(metric -> metric.getKey().startsWith("muster_shard_level"))
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Math::max));
            return !levels.isEmpty() && Collections.min(levels.values()) >= Levels.KEPT_RETENTIONS;
        });
    }

    void record(Services node, Properties facts) throws InterruptedException {
        assertTrue(node.locks().rateLimiter("partner", DAILY).tryAcquire(2));
        assertTrue(node.locks().rateLimiter("partner", HALF_DAILY).tryAcquire());

        JobType<String> report = node.jobs().of(Reporter::report);
        WorkflowHandle<Void> sent = report.enqueue("sent", "sent", StartOptions.DEFAULT);
        facts.put("run.sent", sent.runId());
        awaitEqual(true, () -> isReceipt(sent));
        StoredSchedule hourly = StoredSchedule.cron("0 0 * * * *", ZoneOffset.UTC);
        node.storedSchedules().put("reports", hourly.withCatchUp(HOUR), report, "scheduled", StartOptions.DEFAULT);

        for (String key : BOOKINGS) {
            awaitFailure(node.workflows().start(Booking.class, key, key));
        }
        booking(node, "retried").retry();
        booking(node, "renewed").retryAnew(0);
        for (String key : BOOKINGS) {
            awaitFailure(booking(node, key));
        }
        facts.putAll(keys);
    }

    private static void awaitFailure(WorkflowExecution execution) throws InterruptedException {
        assertEquals(WorkflowState.FAILED, execution.await(TIMEOUT).state());
    }

    /** Returns whether nothing but a receipt is left of an execution. */
    static boolean isReceipt(WorkflowHandle<?> execution) {
        try {
            var unused = execution.poll();
            return false;
        } catch (MusterException e) {
            assertEquals("MUSTER-0987", e.code(), e::toString);
            return true;
        }
    }

    /** Finishes the work after the recorded timers have become due. */
    void finish(Services node, Properties facts) throws Exception {
        assertFalse(node.locks().rateLimiter("partner", HALF_DAILY).tryAcquire());
        assertFalse(node.locks().rateLimiter("partner", DAILY).tryAcquire(3));
        assertTrue(node.locks().rateLimiter("partner", DAILY).tryAcquire(2));

        JobType<String> report = node.jobs().of(Reporter::report);
        WorkflowHandle<Void> again = report.enqueue("sent", "sent", StartOptions.DEFAULT);
        assertEquals(facts.get("run.sent"), again.runId());
        assertEquals(WorkflowState.COMPLETED, again.describe().state());
        assertTrue(isReceipt(again));
        MusterException conflict =
                assertThrows(MusterException.class, () -> report.enqueue("sent", "other", StartOptions.DEFAULT));
        assertEquals("MUSTER-0881", conflict.code());
        awaitEqual(Set.of("scheduled"), () -> Set.copyOf(reports));

        for (String key : BOOKINGS) {
            booking(node, key).retry();
            assertEquals("reserve now, charge now", booking(node, key).join(TIMEOUT));
            assertNotEquals(facts.get(key + ".reserve"), keys.get(key + ".reserve"), "the step was undone in " + key);
            assertEquals(facts.get(key + ".charge"), keys.get(key + ".charge"), "the step has failed in " + key);
        }
    }

    private static WorkflowHandle<String> booking(Services node, String key) {
        return node.workflows().handle(Booking.class, key);
    }
}
