package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.sharding.internal.PlacedCluster;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.WorkflowEngineContract;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** The contract of workflows for a caller on a node that holds no shard. */
@Tag("deep")
class PlacedWorkflowsTest extends WorkflowEngineContract {
    private PlacedCluster cluster;

    @Override
    protected Workflows open() {
        cluster = new PlacedCluster(
                1,
                4,
                4,
                services ->
                        register(services.workflowRegistry(), 1, services.node().host()),
                "muster.shards",
                "2");
        cluster.on("n1").sharding().setDraining("n1", true);
        assertEquals(0, cluster.settle().nodes().getFirst().held());
        return cluster.on("n1").workflows();
    }

    @Override
    protected void pass(Duration time) {
        cluster.sim.runFor(time);
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
