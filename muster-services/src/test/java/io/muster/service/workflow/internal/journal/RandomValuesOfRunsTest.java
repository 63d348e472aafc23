package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.sharding.internal.ShardLevels;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RandomValuesOfRunsTest extends JournalFixture {
    private static String drawAndWait(WorkflowContext wf, Work work) {
        String value = Long.toString(wf.random().nextLong());
        work.a(value);
        wf.receive("go", String.class);
        return value;
    }

    @Test
    void aRunFromBeforeTheUpgradeKeepsItsValues() throws Exception {
        memberAbsent = true;
        workflows = open();
        ShardLevels.raise(cluster.on("n1").node(), 0, 6);
        reach(start("old", RandomValuesOfRunsTest::drawAndWait), WorkflowState.WAITING);

        var run = restartAll("old");
        assertEquals(3 * 8, metric("muster_shard_level"));
        run.signal("go", "");

        assertEquals(predicted(run.runId(), 0), Long.parseLong(run.join(LIMIT)));
    }

    @Test
    void theValuesSurviveARestartAndAnExport() throws Exception {
        properties.put("muster.snapshot.entries", "2");
        reach(start("k", RandomValuesOfRunsTest::drawAndWait), WorkflowState.WAITING);

        var run = restartAll("k");
        assertEquals(Optional.empty(), workflows.verify(run.export()));
        run.signal("go", "");

        assertEquals(effects, List.of(run.join(LIMIT)));
        var later = start("later", (wf, work) -> Long.toString(wf.random().nextLong()));
        assertNotEquals(predicted(later.runId(), 0), Long.parseLong(later.join(LIMIT)));
    }

    @Test
    void theFirstWorkflowOfAClusterHasASecret() throws Exception {
        memberAbsent = true;
        open();
        cluster.sim().restart("n3");
        cluster.sim()
                .runUntil(
                        "n3 has caught up",
                        LIMIT,
                        () -> cluster.on("n3").node().glance("muster-shard-0").commitIndex() > 1);
        workflows = cluster.on("n3").workflows();
        assertTrue(metric("muster_shard_level") < 3 * 7, "an upgrade is still to come");

        // Several keys, so that one reaches such a shard.
        var runs = IntStream.range(0, 9)
                .mapToObj(i ->
                        start("k" + i, (wf, work) -> Long.toString(wf.random().nextLong())))
                .toList();

        for (var run : runs) {
            assertNotEquals(predicted(run.runId(), 0), Long.parseLong(run.join(LIMIT)));
        }
    }
}
