package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.scope.AcceptedWork;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowOptions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BudgetWarningTest {
    record Failing() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            throw new WorkflowFailure("planned");
        }
    }

    /** Fails one workflow and uses one key in each of 17 minutes, and returns the metrics of a node. */
    private static Map<String, Long> metricsAfterLoad(Duration kept) {
        Map<String, String> properties = Map.of(
                "muster.shards", "1",
                "muster.shard.max-bytes", "256KiB",
                "muster.idempotency.max-bytes", "16KiB",
                "muster.idempotency.window", kept.toString());
        WorkflowOptions options = WorkflowOptions.named("failing").withRetention(kept);
        try (ServiceCluster cluster = new ServiceCluster(
                1,
                properties,
                services -> services.workflowRegistry().register(Failing.class, options, Failing::new),
                Service.WORKFLOWS,
                Service.COLLECTIONS)) {
            cluster.sim().runFor(Duration.ofSeconds(4));
            for (int minute = 0; minute < 17; minute++) {
                cluster.on("n1").workflows().start(Failing.class, "w" + minute, "x".repeat(500));
                // The results of other keys would shrink in time.
                String key = "k".repeat(50) + minute;
                AcceptedWork.run(
                        null, () -> cluster.on("n1").collections().counter("c").add(1, key));
                cluster.sim().runFor(Duration.ofSeconds(1));
                cluster.sim().jump(Duration.ofMinutes(1));
                cluster.sim().runFor(Duration.ofSeconds(2));
            }
            cluster.sim().runFor(Duration.ofSeconds(11));
            return cluster.on("n2").node().metrics();
        }
    }

    @Test
    void failuresAndKeysThatWillExhaustTheirBudgetsAreReportedHoursAhead() {
        Map<String, Long> metrics = metricsAfterLoad(Duration.ofDays(1));

        assertEquals(2, metrics.get("muster_budgets_exhausting"));
        assertEquals(2, metrics.get("muster_problems{kind=\"budget-filling\"}"));
        assertTrue(
                metrics.get("muster_budget_seconds_left") > 3600, () -> "" + metrics.get("muster_budget_seconds_left"));
    }

    @Test
    void theSameLoadIsNotReportedIfItExpiresInTime() {
        Map<String, Long> metrics = metricsAfterLoad(Duration.ofHours(1));

        assertEquals(0, metrics.get("muster_budgets_exhausting"));
        assertEquals(-1, metrics.get("muster_budget_seconds_left"));
    }
}
