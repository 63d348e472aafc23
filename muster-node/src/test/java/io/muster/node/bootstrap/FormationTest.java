package io.muster.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.Member;
import io.muster.log.FileDevice;
import io.muster.log.IdentityFile;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any start order and any peer list give one cluster in which all members know each other. */
@Tag("deep")
class FormationTest extends WithCluster {
    private static final int ORDERS = 20;

    @Test
    void nodesFormASingleClusterRegardlessOfTheOrderInWhichTheyStart() {
        for (int seed = 0; seed < ORDERS; seed++) {
            Random random = new Random(seed);
            cluster = Cluster.of(directory.resolve("order" + seed), 3).bare();
            List<Integer> order = new ArrayList<>(List.of(0, 1, 2));
            Collections.shuffle(order, random);
            for (int place : order) {
                cluster.start(place);
            }
            if (random.nextBoolean()) {
                // Restarts one node during or just after the bootstrap.
                int again = random.nextInt(3);
                cluster.stop(again);
                cluster.start(again);
            }
            cluster.leader().write("one");
            cluster.converge();
            TreeSet<UUID> ids = new TreeSet<>();
            for (int place : order) {
                ids.add(IdentityFile.peek(new FileDevice(cluster.data(place)))
                        .orElseThrow()
                        .clusterId());
            }
            assertEquals(1, ids.size(), () -> "order " + order + " formed " + ids);
            cluster.close();
        }
    }

    @Test
    void tenNodesThatKnowOneAddressFindEachOther() {
        cluster = Cluster.of(directory, 10).initialVoters(2).with("muster.autopilot.min-voters", "10");
        cluster.startFirst(10);
        awaitMembers(10, 10);
        cluster.stop(9);
        awaitMembers(10, 9);
        cluster.kill(0);
        awaitMembers(10, 8);
    }

    private void awaitMembers(int known, int reachable) {
        Await.until(
                known + " members, " + reachable + " of them reachable",
                () -> cluster.running().stream()
                        .map(member -> member.status().members())
                        .allMatch(seen -> seen.size() == known
                                && seen.stream()
                                                .filter(each -> each.state() != Member.State.UNREACHABLE)
                                                .count()
                                        == reachable));
    }
}
