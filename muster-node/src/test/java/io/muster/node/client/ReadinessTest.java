package io.muster.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ClusterStatus;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status, the events and the health probes use the same definition of readiness. */
class ReadinessTest extends WithCluster {
    @ParameterizedTest
    @CsvSource({"member, true", "quorum, false", "caught-up, false"})
    @Tag("deep")
    void theReadinessSettingDecidesWhetherANodeWithoutAQuorumIsReady(String standard, boolean ready) {
        cluster = Cluster.of(directory, 3).with("muster.health.readiness", standard);
        cluster.startFirst(3);
        cluster.leader().write("x");
        cluster.awaitContact();
        cluster.stop(1);
        cluster.stop(2);
        Cluster.Member last = cluster.get(0);
        // Waits longer than the timeout for contact with the leader.
        Await.until(
                "the others are gone",
                () -> last.status().members().stream()
                                .filter(each -> each.lastContactMillis() > 3_000)
                                .count()
                        == 2);
        ClusterStatus status = last.status();
        assertEquals(ready, status.ready(), status::toString);
    }
}
