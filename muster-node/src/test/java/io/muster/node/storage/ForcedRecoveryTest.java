package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory;
import io.muster.DataDirectory.NewCluster;
import io.muster.DeploymentRejectedException;
import io.muster.NoQuorumException;
import io.muster.StorageException;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.WithCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the recovery from one node after the other two are permanently lost. */
@Tag("deep")
public class ForcedRecoveryTest extends WithCluster {
    private static final int LINES = 20;
    public static final String YES = "n1 goes on alone";

    /** Writes some lines, stops all nodes, and returns the lines. The first node will be the survivor. */
    private List<String> stopAll() {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < LINES; i++) {
            lines.add("line " + i);
            cluster.leader().write("line " + i);
        }
        cluster.converge();
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        return lines;
    }

    @Test
    void recoveryIsRefusedWithoutConfirmationOrWithDamagedData() throws IOException {
        cluster = Cluster.started(directory, 3);
        stopAll();
        DataDirectory data = DataDirectory.at(cluster.data(0));
        String asked = String.valueOf(assertThrows(IllegalArgumentException.class, () -> data.unsafeNewCluster("yes"))
                .getMessage());
        assertTrue(asked.contains(YES), asked);
        Cluster.Member one = cluster.start(0);
        assertThrows(NoQuorumException.class, () -> one.node().awaitLeader(Cluster.GROUP, Duration.ofSeconds(1)));
        cluster.start(1);
        assertEquals(LINES + 1, cluster.leader().write("as before"));
        assertThrows(DeploymentRejectedException.class, () -> data.unsafeNewCluster(YES), "it runs");
        cluster.stop(1);
        cluster.stop(0);

        Path segment;
        try (Stream<Path> files = Files.list(cluster.data(0).resolve("log"))) {
            segment = files.sorted().findFirst().orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(segment);
        bytes[4096 + 100] ^= 1;
        Files.write(segment, bytes);
        String refusal = String.valueOf(assertThrows(StorageException.class, () -> data.unsafeNewCluster(YES))
                .getMessage());
        assertTrue(refusal.contains("log/" + segment.getFileName() + " at offset 4096"), refusal);
        assertThrows(
                DeploymentRejectedException.class,
                () -> DataDirectory.at(Files.createDirectory(directory.resolve("empty")))
                        .unsafeNewCluster(YES));
    }

    @Test
    void forcedRecoveryTurnsTheOnlySurvivingNodeIntoANewCluster() {
        cluster = Cluster.started(directory, 3)
                .with("muster.snapshot.entries", "10")
                .with("muster.compaction.retain-entries", "2");
        List<String> lines = stopAll();
        Directories.copy(cluster.data(2), directory.resolve("old"));
        Directories.wipe(cluster.data(1));
        Directories.wipe(cluster.data(2));

        DataDirectory data = DataDirectory.at(cluster.data(0));
        NewCluster made = data.unsafeNewCluster(YES);
        assertTrue(made.groups().getFirst().lastIndex() > LINES, made::toString);
        assertEquals(List.of(), data.verify());
        Cluster.Member left = cluster.start(0);
        assertEquals(LINES + 1, left.write("alone"));
        lines.add("alone");
        assertEquals(lines, left.read());
        cluster.awaitVoters(1);
        long known = made.groups().getFirst().lastTerm();
        assertTrue(
                left.leadingTerm() > known + 1_000_000, "the lost ones may have led since, and given fencing tokens");
        String warning = String.valueOf(left.status().warning());
        assertTrue(warning.startsWith("MUSTER-0606") && warning.contains(made.formerId()), warning);

        Cluster.Member fresh = cluster.initialVoters(1).start(1);
        cluster.awaitVoters(2);
        assertEquals(lines, fresh.read());
        assertNull(fresh.status().warning());
        cluster.converge();

        Directories.copy(directory.resolve("old"), cluster.data(2));
        cluster.initialVoters(3);
        Cluster.Member old = cluster.start(2);
        Await.until("it knows why", () -> old.reason().startsWith("MUSTER-0323"));
        assertTrue(old.reason().contains("muster.bootstrap.join=true"));
        assertEquals(2, left.status().members().size());
        assertEquals(LINES + 2, fresh.write("without the old one"));
    }

    /** The first new cluster has lost its majority as well. */
    @Test
    void afterTwoForcedRecoveriesMembersOfBothEarlierClustersAreRejected() {
        cluster = Cluster.started(directory, 3);
        stopAll();
        Directories.wipe(cluster.data(1));
        DataDirectory data = DataDirectory.at(cluster.data(0));
        String first = data.unsafeNewCluster(YES).clusterId();
        cluster.start(0);
        cluster.awaitVoters(1);
        cluster.initialVoters(1).start(1);
        cluster.awaitVoters(2);
        cluster.stop(1);
        cluster.stop(0);

        assertEquals(first, data.unsafeNewCluster(YES).formerId());
        Cluster.Member left = cluster.start(0);
        cluster.awaitVoters(1);
        String warning = String.valueOf(left.status().warning());
        assertTrue(warning.contains(first), warning);
        cluster.initialVoters(3);
        for (int i = 1; i < 3; i++) {
            Cluster.Member old = cluster.start(i);
            Await.until(old.id() + " knows why", () -> old.reason().startsWith("MUSTER-0323"));
        }
        assertEquals(1, left.status().members().size());
    }
}
