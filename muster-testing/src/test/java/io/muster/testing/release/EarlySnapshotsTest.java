package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that is told to stop, and is killed while it waits for the application's work. */
@Tag("slow")
class EarlySnapshotsTest {
    /** Too short for the snapshot that a small state gets when it is idle. */
    private static final Duration WORK = Duration.ofMillis(800);

    @ParameterizedTest
    @CsvSource({"1,false", "1,true", "3,true"})
    void changedCodeTakesOver(int nodes, boolean workWrites) {
        try (TallyCluster cluster = new TallyCluster(nodes, Map.of("muster.release", "auto"))) {
            SimNodes sim = cluster.sim;
            cluster.run(5);
            long sum = sim.await(cluster.add("n1", 1));
            sim.ids().forEach(id -> sim.node(id).prepareToClose());
            sim.runFor(WORK);
            if (workWrites) {
                sum = sim.await(cluster.add("n1", 1));
                sim.runFor(WORK);
            }
            sim.ids().forEach(sim::crash);
            cluster.version = "2";
            sim.ids().forEach(sim::restart);
            cluster.awaitReady();
            assertEquals(sum + 1, sim.await(cluster.add("n1", 1)));
        }
    }
}
