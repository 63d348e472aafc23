package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.StoredSchedule;
import io.muster.service.lock.internal.LockService;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The work of {@link BlockedWorkload} that holds slots and locks, and its healthy work that takes long. */
final class Holders {
    static final String QUEUE = "queue approvals";
    static final String SCHEDULE = "stored schedule audit";
    static final String LOCK = "lock ledger";
    static final String SLOW = "job:slow";
    static final Map<String, String> CONFIGURATION = Map.of(
            "muster.queue.approvals.concurrency",
            "2",
            "muster.queue.slow.concurrency",
            "3",
            "muster.queue.exports.concurrency",
            "1");

    private final Predicate<String> blocked;
    private long token;

    interface Policy {
        boolean needsApproval(String subject);
    }

    record Approval(Policy policy) implements WorkflowCode<String, String> {
        @Override
        public String run(String subject, WorkflowContext wf) {
            return policy.needsApproval(subject) ? wf.receive("approval", String.class) : "";
        }
    }

    /** The jobs. */
    public class Work {
        private final Host host;

        Work(Host host) {
            this.host = host;
        }

        public void slow(String id) throws Exception {
            for (int second = 0; blocked.test(SLOW); second++) {
                if (second == 30) {
                    throw new SocketTimeoutException();
                }
                host.sleep(Duration.ofSeconds(1));
            }
        }

        public void export(String id) throws InterruptedException {
            host.sleep(Duration.ofMinutes(30));
        }
    }

    /** {@code blocked} tells whether the work with a subject must stand still. */
    Holders(Predicate<String> blocked) {
        this.blocked = blocked;
    }

    void install(Services services) {
        Work work = new Work(services.node().host());
        ActivityOptions patient =
                ActivityOptions.DEFAULT.withTimeout(Duration.ofHours(1)).withRetries(100);
        services.jobs()
                .register(work, "slow", JobOptions.DEFAULT.withName("slow").withAttempts(patient.withQueue("slow")));
        services.jobs()
                .register(
                        work,
                        "export",
                        JobOptions.DEFAULT.withName("export").withAttempts(patient.withQueue("exports")));
        Policy policy =
                services.workflowRegistry().activities(Policy.class, blocked::test, method -> ActivityOptions.DEFAULT);
        services.workflowRegistry()
                .register(Approval.class, WorkflowOptions.named("approval"), () -> new Approval(policy));
    }

    void prepare(Services services) {
        services.storedSchedules()
                .put(
                        "audit",
                        StoredSchedule.every(Duration.ofSeconds(5)),
                        Approval.class,
                        SCHEDULE,
                        StartOptions.DEFAULT);
        List.of("a", "b").forEach(key -> services.jobs().of(Work::export).enqueue(key, key, StartOptions.DEFAULT));
    }

    void send(Services services, String id) {
        services.jobs().of(Work::slow).enqueue(id, id, StartOptions.DEFAULT);
        services.workflows().start(Approval.class, id, QUEUE, StartOptions.DEFAULT.withQueue("approvals"));
    }

    /** Lets a client wait for a lock that a member never releases. */
    void blockLock(Services member, Services client) {
        token = member.locks().lock("ledger").tryAcquire().orElseThrow().token();
        client.node()
                .host()
                .start(
                        "waiter",
                        () -> assertDoesNotThrow(() -> client.locks()
                                .lock("ledger")
                                .acquire(Duration.ofHours(1))
                                .close()));
    }

    /** Ends the holds of the work that is no longer blocked. */
    void release(Services services) {
        if (token != 0 && !blocked.test(LOCK)) {
            assertTrue(((LockService) services.locks()).revoke("ledger", token));
            token = 0;
        }
        WorkflowSearch waiting = WorkflowSearch.ALL
                .withType("approval")
                .withState(WorkflowState.WAITING)
                .withLimit(1000);
        for (WorkflowInfo info : services.workflows().search(waiting).executions()) {
            if (info.waitingFor().startsWith("signal")
                    && !blocked.test(info.key().startsWith("audit") ? SCHEDULE : QUEUE)) {
                services.workflows().handle(Approval.class, info.key()).signal("approval", "");
            }
        }
    }

    void retire(Services services) {
        services.storedSchedules().delete("audit");
        cancelExports(services);
    }

    void cancelExports(Services services) {
        List.of("b", "a").forEach(services.jobs().of(Work::export)::cancel);
    }
}
