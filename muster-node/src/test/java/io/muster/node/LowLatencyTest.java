package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short timeouts on real nodes. The core's tests show in virtual time that the leader is stable with them. */
@Tag("deep")
class LowLatencyTest extends WithCluster {
    @Test
    void clusterWithShortTimeoutsReplacesAKilledLeaderWithoutLosingWrites() {
        cluster = Cluster.of(directory, 3)
                .with("muster.heartbeat-interval", "50ms")
                .with("muster.election-timeout", "150ms")
                .with("muster.election-jitter", "1.0");
        cluster.startFirst(3);
        Cluster.Member caller = cluster.get(0);
        for (int i = 1; i <= 50; i++) {
            assertEquals(i, caller.write("line " + i));
        }
        Cluster.Member leader = cluster.leader();
        cluster.kill(cluster.indexOf(leader));
        Cluster.Member left = cluster.running().get(0);
        assertEquals(51, left.write("line 51"));
        assertNotEquals(leader.id(), cluster.leader().id());
        assertEquals(51, cluster.running().get(1).read().size());
    }
}
