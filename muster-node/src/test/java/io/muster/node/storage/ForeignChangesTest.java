package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterEvent;
import io.muster.Outcome;
import io.muster.StorageException;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Other programs remove, replace and add files in a data directory. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "open files cannot be moved there")
@Tag("deep")
class ForeignChangesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "log/0000000000000001.seg", "node.id", "snap"})
    void aNodeHaltsWhenItsFilesAreMovedAway(String name) throws IOException {
        try (Cluster cluster = Cluster.of(directory, 1)) {
            Cluster.Member node = cluster.start(0);
            List.of("a", "b", "c").forEach(node::write);
            // A second snapshot would replace the moved one, and the node would rightly go on.
            node.node().administration().snapshot("default", Cluster.TIMEOUT);
            Files.move(cluster.data(0).resolve(name), directory.resolve("elsewhere"));
            assertHalts(node, "was deleted or moved");
        }
    }

    @Test
    void swappingARunningNodesDataDirectoryForACopyHaltsTheNodeAndLeavesTheCopyIntact() throws IOException {
        try (Cluster cluster = Cluster.of(directory, 1)) {
            cluster.start(0).write("saved");
            cluster.stop(0);
            Path backup = directory.resolve("backup");
            Directories.copy(cluster.data(0), backup);
            byte[] identity = Files.readAllBytes(backup.resolve("node.id"));
            Cluster.Member node = cluster.start(0);
            node.write("later");
            Files.move(cluster.data(0), directory.resolve("old"));
            Files.move(backup, cluster.data(0));
            assertHalts(node, "while the node was running");
            cluster.stop(0);
            assertArrayEquals(identity, Files.readAllBytes(cluster.data(0).resolve("node.id")));
            cluster.start(0);
            assertEquals(List.of("saved"), cluster.leader().read());
        }
    }

    private static void assertHalts(Cluster.Member node, String words) {
        CompletableFuture<ClusterEvent> failed = new CompletableFuture<>();
        node.node().listen(event -> {
            if (event instanceof ClusterEvent.StorageFailed) {
                failed.complete(event);
            }
        });
        Await.until("the node halts", failed::isDone);
        assertTrue(node.reason().contains(words), node.reason());
        assertFalse(node.status().ready());
        assertEquals(
                Outcome.DEFINITE,
                assertThrows(StorageException.class, () -> node.write("lost")).outcome());
    }

    @Test
    void filesOfOtherProgramsAreIgnoredAndKept() throws IOException {
        try (Cluster cluster = Cluster.of(directory, 1)) {
            List<Path> strays = Stream.of("", "log", "snap")
                    .flatMap(folder -> Stream.of(
                                    ".DS_Store",
                                    ".nfs0001",
                                    "Thumbs.db",
                                    "my copy.tmp",
                                    ".x.bad",
                                    "._0000000000000001.seg")
                            .map(cluster.data(0).resolve(folder)::resolve))
                    .toList();
            for (Path stray : strays) {
                Files.createDirectories(stray.getParent());
                Files.writeString(stray, "x");
            }
            cluster.start(0).write("a");
            cluster.stop(0);
            cluster.start(0);
            assertEquals(List.of("a"), cluster.leader().read());
            strays.forEach(stray -> assertTrue(Files.exists(stray), stray::toString));
        }
    }
}
