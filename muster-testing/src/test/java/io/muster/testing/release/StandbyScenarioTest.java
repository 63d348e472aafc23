package io.muster.testing.release;

import static io.muster.testing.release.JournalCluster.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the status says of nodes that stay on standby, and whether its remedies work. */
@Tag("slow")
class StandbyScenarioTest {
    private static final List<String> SURVIVORS = List.of("n1", "n2");

    private final JournalCluster cluster = JournalCluster.ofThree(7);
    private final SimNodes sim = cluster.sim;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertAllSay(int tolerated, String warning) {
        for (String id : cluster.running()) {
            assertEquals(tolerated, sim.node(id).glance(GROUP).failuresTolerated(), id);
            assertTrue(cluster.warning(id).matches(warning), cluster::describe);
        }
    }

    private void runThreeBuilds() {
        cluster.deploy("n2", Build.B);
        cluster.awaitReady();
        cluster.deploy("n3", Build.C);
        cluster.awaitReady();
        sim.runFor(Duration.ofSeconds(10));
    }

    private void loseTheOnlyReplica() {
        runThreeBuilds();
        sim.await(cluster.write("n1"));
        sim.crash("n3");
        sim.restart("n1");
        sim.runFor(Duration.ofSeconds(10));
        for (String id : SURVIVORS) {
            String reason = sim.node(id).glance(GROUP).reason();
            assertTrue(
                    reason.matches(".*version C, first started on n3 at 2.*Start that build.*one new build.*"), reason);
        }
    }

    @Test
    void aCanaryIsReportedOnceItLasts() {
        sim.runFor(Duration.ofSeconds(70));
        cluster.deploy("n3", Build.B);
        sim.runFor(Duration.ofSeconds(50));
        assertAllSay(1, "null");

        sim.runFor(Duration.ofSeconds(20));
        assertAllSay(1, "MUSTER-0615 only 2 of 3 .*version A.*On standby: n3.*differ in rules.txt");

        cluster.rollOut(Build.B);
        sim.runFor(Duration.ofSeconds(70));
        assertAllSay(1, "null");
    }

    @Test
    void aSingleReplicaToleratesNoFailure() {
        runThreeBuilds();

        assertAllSay(0, "MUSTER-0615 only 1 of 3 .*version C.*On standby: n1, n2.*differ in rules.txt");
    }

    @Test
    void theLostReplicasBuildServesOnAnotherNode() {
        loseTheOnlyReplica();

        cluster.deploy("n1", Build.C);

        cluster.awaitReady();
        sim.await(cluster.write("n2"));
        assertEquals(2, cluster.verify(List.of("n1")).size());
    }

    @Test
    void aNewBuildOnTheRemainingVotersCanBeForced() {
        loseTheOnlyReplica();
        ServiceException refusal = assertThrows(ServiceException.class, this::force);
        assertTrue(refusal.getMessage().contains("deploy one new build"), refusal::getMessage);

        SURVIVORS.forEach(id -> cluster.deploy(id, Build.B));
        cluster.await("the request for a build", () -> cluster.warning("n1").matches(".*version C.*release force.*"));
        force();

        cluster.awaitReady();
        assertEquals(2, sim.await(cluster.write("n2")).length());
    }

    private void force() {
        cluster.administration("n1").forceRelease(GROUP, false, Duration.ofSeconds(30));
    }
}
