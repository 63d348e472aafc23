package io.muster.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.FileDevice;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.LogLines;
import io.muster.node.fixture.WithCluster;
import io.muster.node.peer.NodeMetadataFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that has formed its cluster alone, and must list its peers before it grows. */
@Tag("slow")
class SingleInitialVoterTest extends WithCluster {
    private void grow() {
        cluster = Cluster.of(directory, 3).initialVoters(1);
        cluster.start(0).write("one");
        cluster.stop(0);
        cluster.initialVoters(3).startFirst(3);
        cluster.awaitVoters(3);
        cluster.leader().write("two");
        cluster.converge();
    }

    @Test
    void aNodeThatListsOnlyItselfAdmitsNobody() {
        cluster = Cluster.of(directory, 2).initialVoters(1);
        Cluster.Member alone = cluster.start(0);
        try (LogLines log = new LogLines()) {
            Cluster.Member other = cluster.start(1);
            Await.until(
                    "it says why", () -> !log.with("node n1 admits no other").isEmpty());
            assertFalse(other.status().ready());
            assertEquals(1, alone.status().members().size());
        }
    }

    @Test
    void aWipedInitialVoterRejoins() {
        grow();
        cluster.kill(0);
        Directories.wipe(cluster.data(0));
        Cluster.Member again = cluster.start(0);
        Await.until("it is a member again", () -> again.status().ready());
        assertEquals(List.of("one", "two"), again.read());
    }

    @Test
    void bootstrapNodeRestoredFromAnOldDiskCopyDoesNotKeepRunningAsASecondCluster() {
        cluster = Cluster.of(directory, 3).initialVoters(1);
        cluster.start(0).write("zero");
        cluster.stop(0);
        Directories.copy(cluster.data(0), directory.resolve("backup"));
        grow();
        cluster.kill(0);
        Directories.wipe(cluster.data(0));
        Directories.copy(directory.resolve("backup"), cluster.data(0));
        Cluster.Member old = cluster.start(0);
        Await.until("it is told so", () -> old.reason().startsWith("MUSTER-0604"));
        Await.until("it leads no more", () -> old.leadingTerm() == 0);
    }

    /** With no peers and no metadata, the node must recover from its log alone. */
    @Test
    void singleVoterStillLeadsAfterLosingItsMetadata() throws IOException {
        grow();
        cluster.leader().node().administration().transfer(Cluster.GROUP, "n1", Cluster.TIMEOUT);
        cluster.get(0).node().administration().remove("n2", Cluster.TIMEOUT);
        cluster.get(0).node().administration().remove("n3", Cluster.TIMEOUT);
        cluster.stop(1);
        cluster.stop(2);
        cluster.stop(0);
        cluster.initialVoters(1);
        Files.delete(cluster.data(0).resolve(NodeMetadataFile.NAME));
        assertTrue(NodeMetadataFile.peek(new FileDevice(cluster.data(0))).isEmpty());
        assertEquals(List.of("one", "two"), cluster.start(0).read());
    }
}
