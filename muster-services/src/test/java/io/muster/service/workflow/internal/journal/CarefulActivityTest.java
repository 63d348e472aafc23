package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import io.muster.spi.ContextCarrier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checkpoints, the limits of retries, and the context that reaches activities. */
@Tag("slow")
class CarefulActivityTest extends JournalFixture {
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final List<Long> attemptTimes = new CopyOnWriteArrayList<>();
    private ActivityOptions options = ActivityOptions.DEFAULT.withRetries(5);
    private volatile Body body;

    interface Body {
        String run(ActivityContext context, Services services) throws Exception;
    }

    public interface Job {
        String perform() throws Exception;
    }

    record Careful(Job activity) implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer depth, WorkflowContext wf) throws Exception {
            return depth == 0
                    ? activity.perform()
                    : TENANT.get() + "/" + wf.child(Careful.class, depth - 1).join();
        }
    }

    private static final class TenantCarrier implements ContextCarrier {
        @Override
        public Map<String, String> capture() {
            return TENANT.get() == null ? Map.of() : Map.of("tenant", TENANT.get());
        }

        @Override
        public Runnable restore(Map<String, String> values) {
            TENANT.set(values.get("tenant"));
            return TENANT::remove;
        }
    }

    private WorkflowHandle<String> run(int depth, Body code) {
        body = code;
        deployment = services -> {
            services.addContextCarrier(new TenantCarrier());
            WorkflowRegistry registry = services.workflowRegistry();
            Job activity = registry.activities(
                    Job.class,
                    () -> {
                        attemptTimes.add(services.node().host().clock().millis());
                        return body.run(registry.activityContext(), services);
                    },
                    method -> options);
            registry.register(Careful.class, WorkflowOptions.named("careful"), () -> new Careful(activity));
        };
        workflows = open();
        return workflows.start(Careful.class, "job", depth);
    }

    private List<Long> delaysInTenths() {
        return IntStream.range(1, attemptTimes.size())
                .mapToObj(i -> Math.round((attemptTimes.get(i) - attemptTimes.get(i - 1)) / 100.0))
                .toList();
    }

    private static String fail(ActivityContext context, Services services) throws IOException {
        throw new IOException("attempt " + context.attempt());
    }

    @Test
    void anAttemptContinuesFromTheCheckpointOfAFailedOrCrashedOne() throws Exception {
        WorkflowHandle<String> run = run(0, (context, services) -> {
            for (int row = context.checkpoint(Integer.class).orElse(0); row < 6; row++) {
                if (row == 2 && context.attempt() == 1) {
                    throw new IOException("interrupted import");
                }
                services.node().host().sleep(SECOND);
                effects.add("row " + row);
                context.heartbeat(row + 1);
            }
            return "done";
        });
        pass(Duration.ofMillis(1500));
        assertEquals(
                List.of(HistoryEntry.Outcome.PENDING, "1"),
                List.of(
                        run.details().steps().getFirst().entry().outcome(),
                        run.details().steps().getFirst().checkpoint()));
        pass(Duration.ofSeconds(3));
        restartAll("job");
        run = workflows.handle(Careful.class, "job");
        assertEquals("done", run.join(LIMIT));
        assertEquals(IntStream.range(0, 6).mapToObj(row -> "row " + row).toList(), effects);
        assertEquals("", run.details().steps().getFirst().checkpoint());
    }

    @Test
    void theHeartbeatOfAnAttemptThatHasTimedOutEndsIt() throws Exception {
        options = ActivityOptions.DEFAULT.withTimeout(SECOND);
        WorkflowHandle<String> run = run(0, (context, services) -> {
            while (true) {
                context.heartbeat("busy");
            }
        });
        assertTrue(run.await(LIMIT).failure().contains("did not finish within PT1S"));
        assertEquals(1, attemptTimes.size());
    }

    @Test
    void theDelayStopsAtItsLargestValueAndTheHistoryHasEachFailure() throws Exception {
        options = options.withMaxDelay(Duration.ofSeconds(3));
        WorkflowHandle<String> run = run(0, CarefulActivityTest::fail);
        run.await(LIMIT);
        assertEquals(List.of(10L, 20L, 30L, 30L, 30L), delaysInTenths());
        WorkflowDetails.Step step = run.details().steps().getFirst();
        assertEquals(
                IntStream.rangeClosed(1, 6)
                        .mapToObj(n -> "java.io.IOException: attempt " + n)
                        .toList(),
                step.failures().stream().map(WorkflowDetails.Failure::rootCause).toList());
        assertTrue(step.failures().getFirst().stackTrace().contains("CarefulActivityTest.fail"));
        assertEquals(12, step.durationMillis() / 1000);
        assertTrue(step.node().matches("n[123]"));
    }

    @Test
    void jitterShortensTheDelays() throws Exception {
        options = options.withBackoff(Backoff.CONSTANT, Duration.ofSeconds(2)).withJitter(0.5);
        run(0, CarefulActivityTest::fail).await(LIMIT);
        assertTrue(
                delaysInTenths().stream().allMatch(tenths -> tenths >= 10 && tenths <= 21), delaysInTenths()::toString);
        assertTrue(Set.copyOf(delaysInTenths()).size() > 2, delaysInTenths()::toString);
    }

    @Test
    void anExceptionThatIsNotRetriedCountsAlsoAsACause() throws Exception {
        options = options.withNoRetryOn(IOException.class);
        WorkflowHandle<String> run = run(0, (context, services) -> {
            throw context.attempt() == 1 ? new IllegalStateException() : new UncheckedIOException(new IOException());
        });
        assertEquals(WorkflowState.FAILED, run.await(LIMIT).state());
        assertEquals(2, attemptTimes.size());
    }

    @Test
    void theTotalTimeoutEndsTheLastAttemptAndTheRetries() throws Exception {
        options = options.withTimeout(Duration.ofSeconds(3)).withTotalTimeout(Duration.ofSeconds(5));
        WorkflowInfo end = run(0, (context, services) -> {
                    services.node().host().sleep(LIMIT);
                    return "";
                })
                .await(LIMIT);
        assertEquals(2, attemptTimes.size());
        assertEquals(5, Duration.between(end.started(), end.updated()).toSeconds());
    }

    @Test
    void theContextOfTheCallerReachesCodeChildrenAndActivities() throws Exception {
        TENANT.set("acme");
        WorkflowHandle<String> run;
        try {
            run = run(1, (context, services) -> TENANT.get());
        } finally {
            TENANT.remove();
        }
        assertEquals("acme/acme", run.join(LIMIT));
    }
}
