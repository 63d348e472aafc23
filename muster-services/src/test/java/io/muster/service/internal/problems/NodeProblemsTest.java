package io.muster.service.internal.problems;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sorts the warnings of a status into kinds of problems. */
class NodeProblemsTest {
    @Test
    void aLastingStandbyNamesItsGroupAndShowsPathsToAdministrators() {
        String warning = "MUSTER-0615 only 1 of 3 members. The builds differ in a.yaml, rules/fees.txt";
        ClusterStatus status = new ClusterStatus(
                "n1",
                "shop",
                "orders",
                ClusterStatus.Phase.RUNNING,
                "LEADER",
                1,
                "n1",
                List.of(),
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                null,
                null,
                warning);

        Problem problem = NodeProblems.of(List.of(status)).getFirst();

        assertEquals(
                List.of("lasting-standby", "orders", warning),
                List.of(problem.kind(), problem.subject(), problem.example()));
        assertTrue(problem.cause().contains("a.yaml"), problem::cause);
    }
}
