package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class InitialEntriesTest {
    private static void startWithLearner(Cluster cluster) {
        cluster.with("muster.role", "voter").startFirst(3);
        cluster.with("muster.role", "learner").start(3);
    }

    @Test
    void aLearnerJoinsAGroupThatALaterBuildAdds(@TempDir Path directory) {
        try (Cluster cluster = Cluster.of(directory, 4).initialVoters(3)) {
            startWithLearner(cluster);
            Await.until("the learner is ready", () -> cluster.get(3).status().ready());
            cluster.get(3).write("x");
            IntStream.range(0, 4).forEach(cluster::stop);

            startWithLearner(cluster.twoGroups());
            Await.until(
                    "it has the group",
                    () -> cluster.get(3).node().glance(Cluster.SECOND).ready());
            ClusterStatus added = cluster.get(3).node().status(Cluster.SECOND);
            assertEquals(
                    List.of(Member.Role.VOTER, Member.Role.VOTER, Member.Role.VOTER, Member.Role.LEARNER),
                    added.members().stream().map(Member::role).toList());
        }
    }
}
