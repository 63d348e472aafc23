package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import java.util.Optional;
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
        var run = restored("level6-random", "old", RandomValuesOfRunsTest::drawAndWait);
        assertEquals(3 * 9, metric("muster_shard_level"));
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
    void theFirstWorkflowOfAClusterHasASecretAlthoughAMemberIsLate() throws Exception {
        memberAbsent = true;

        var run = start("k", (wf, work) -> Long.toString(wf.random().nextLong()));

        assertNotEquals(predicted(run.runId(), 0), Long.parseLong(run.join(LIMIT)));
    }
}
