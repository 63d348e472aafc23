package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.log.FileDevice;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.WithCluster;
import io.muster.wire.NodeKey;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator restores an old copy of one node's data directory. */
@Tag("slow")
class OldCopyTest extends WithCluster {
    /** In isolation the copy reaches the recorded start count, and could form a majority with a lagging node. */
    @Test
    void aNodeRestoredFromAnOldDiskCopyCannotHelpElectALeader() {
        cluster = Cluster.started(directory, 3);
        cluster.leader().write("one");
        cluster.converge();
        cluster.stop(0);
        Directories.copy(cluster.data(0), directory.resolve("backup"));
        cluster.start(0);
        Await.until("it is ready", () -> cluster.get(0).status().ready());
        Await.until(
                "n2 has noted its second start",
                () -> NodeMetadataFile.peek(new FileDevice(cluster.data(1)))
                        .map(metadata -> metadata.peers().get(NodeKey.of("n1")))
                        .filter(met -> met.starts() == 2)
                        .isPresent());
        cluster.converge();
        cluster.kill(1);
        cluster.leader().write("two");
        cluster.converge();
        cluster.kill(0);
        cluster.kill(2);

        Directories.wipe(cluster.data(0));
        Directories.copy(directory.resolve("backup"), cluster.data(0));
        for (int i = 0; i < 3; i++) {
            cluster.start(0);
            cluster.kill(0);
        }
        Cluster.Member old = cluster.start(0);
        cluster.start(1);
        Await.until("it is told so", () -> old.reason().startsWith("MUSTER-0604"));
        assertEquals(0, old.leadingTerm());
        assertEquals(0, cluster.get(1).leadingTerm());

        cluster.start(2);
        Await.until("it has its data again", () -> old.status().ready());
        assertEquals(List.of("one", "two"), old.read());
        cluster.converge();
    }
}
