package io.muster.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus.Phase;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.WithCluster;
import io.muster.status.ProbeRules;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that start without data, and list their peers by id. */
@Tag("slow")
class GrowthTest extends WithCluster {
    private static final WriteOptions SHORT = WriteOptions.of(Duration.ofMillis(400));

    private static void awaitSilence(Cluster.Member waiting, String silent) {
        Await.until("it names " + silent, () -> waiting.reason().contains("an answer from [" + silent));
    }

    @ParameterizedTest
    @ValueSource(strings = {"012", "021", "102", "120", "201", "210"})
    void aListOfThreeGrowsASingleNodeInEveryOrder(String order) {
        cluster = Cluster.of(directory, 3).initialVoters(1);
        cluster.start(0).write("kept");
        cluster.stop(0);

        cluster.initialVoters(3);
        order.chars().forEach(node -> cluster.start(node - '0'));

        cluster.awaitVoters(3);
        cluster.running().forEach(node -> assertEquals(List.of("kept"), node.read()));
    }

    @Test
    void newNodesWaitForTheFirstAndNameIt() {
        cluster = Cluster.of(directory, 3).initialVoters(1);
        cluster.start(0).write("kept");
        cluster.stop(0);
        cluster.initialVoters(3);
        cluster.start(1);
        Cluster.Member third = cluster.start(2);

        awaitSilence(third, "n1=" + cluster.address(0) + "]");
        assertTrue(String.valueOf(ProbeRules.notStarted(third.status())).contains("n1="));
        NotReadyException refused = assertThrows(
                NotReadyException.class, () -> third.node().group(Cluster.GROUP).call(new byte[1], SHORT));
        assertTrue(refused.getMessage().contains("n1="), refused::getMessage);

        cluster.start(0);
        cluster.awaitVoters(3);
        assertEquals(List.of("kept"), third.read());
    }

    @Test
    void aBlockingCallWaitsForTheLastNode() {
        cluster = Cluster.of(directory, 3);
        Cluster.Member first = cluster.start(0);
        CompletableFuture<List<String>> read = CompletableFuture.supplyAsync(first::read);
        cluster.start(1);
        awaitSilence(first, "n3=");

        cluster.start(2);

        assertEquals(List.of(), read.join());
    }

    @Test
    void aWipedMajorityElectsNoLeader() {
        cluster = Cluster.started(directory, 3);
        cluster.leader().write("kept");
        cluster.awaitNamed();
        cluster.converge();
        for (int node = 1; node < 3; node++) {
            cluster.stop(node);
            Directories.wipe(cluster.data(node));
        }

        List<Cluster.Member> wiped = List.of(cluster.start(1), cluster.start(2));

        for (Cluster.Member node : wiped) {
            Await.until("it has opened its log", () -> node.status().phase() != Phase.STARTING);
            assertEquals(0, node.status().lastIndex());
        }
        cluster.stop(0);
        assertThrows(
                MusterException.class, () -> wiped.getFirst().write("lost", WriteOptions.of(Duration.ofSeconds(2))));
        wiped.forEach(node -> assertEquals(0, node.status().lastIndex()));
    }

    @Test
    void aNodeWithAnotherIdIsNoAnswer() {
        cluster = Cluster.of(directory, 3);
        Cluster.Member first = cluster.with("muster.peers", "n1=" + cluster.address(0) + ",other=" + cluster.address(1))
                .start(0);
        cluster.with("muster.peers", "n2=" + cluster.address(1) + ",n3=" + cluster.address(2))
                .start(1);

        awaitSilence(first, "other=" + cluster.address(1) + " (which answers as 'n2')");
    }
}
