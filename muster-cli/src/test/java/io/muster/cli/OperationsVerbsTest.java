package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.BackupException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.http.ManagementServer;
import io.muster.service.topic.TransientTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("deep")
class OperationsVerbsTest {
    private static final String KEY_FILE = "muster.backup.key-file";

    @TempDir
    Path directory;

    @Test
    void entriesAreDecodedUntilTheyAreCompacted() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.start("n1", "muster.snapshot.compression", "3").add("pear", 7);
            cluster.awaitReady();
            assertTrue(cluster.muster("entries").contains("\"item\":\"pear\""));
            assertEquals(
                    1,
                    cluster.muster("entries", "--from", "2", "--limit", "1")
                            .lines()
                            .count());
            assertEquals("{\"Sum.total\":7}", cluster.muster("state").strip());
            assertTrue(cluster.muster("metrics").contains("muster_raft_voters{group=\"default\"} 1"));
            cluster.muster(MusterCli.DENIED, "state", "--token", TestNode.MONITOR);
            cluster.muster(MusterCli.USAGE, "entries", "--limit", "0");
            assertTrue(cluster.muster("compact").contains("the log of default begins at"));
            assertEquals("", cluster.muster("entries"));
            TestCluster.until(
                    "the event",
                    () -> cluster.muster("events", "--type", "DiskLow,SnapshotTaken")
                            .matches("(.* SnapshotTaken .*\\R)+"));
            cluster.stop("n1");
            try (Stream<Path> files = Files.list(cluster.data("n1").resolve("snap"))) {
                assertEquals(2, Files.readAllBytes(files.findFirst().orElseThrow())[13], "the file's format");
            }
            cluster.muster("verify", cluster.data("n1").toString());
            assertEquals(8, cluster.start("n1").add("fig", 1));
        }
    }

    @Test
    void anAdministratorChoosesTheStateOfAGroup() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.start("n1").add("pear", 7);
            cluster.awaitReady();
            assertTrue(cluster.muster("adopt", "--from", "n1").contains("all replicas have the state of n1"));
            assertEquals("{\"Sum.total\":7}", cluster.muster("state").strip());
            cluster.muster(MusterCli.DENIED, "adopt", "--from", "n1", "--token", TestNode.MONITOR);
            cluster.muster(MusterCli.USAGE, "adopt");
        }
    }

    @Test
    void anEncryptedBackupRestoresOnlyWithItsKey() throws IOException {
        String key = Files.writeString(directory.resolve("key"), "k".repeat(64) + "\n")
                .toString();
        String wrong =
                Files.writeString(directory.resolve("wrong"), "w".repeat(64)).toString();
        String file = directory.resolve("shop.backup").toString();
        try (TestCluster source = new TestCluster(directory, "n1")) {
            source.start("n1", KEY_FILE, key, "muster.backup.compression", "6").add("pear", 7);
            source.muster(MusterCli.USAGE, "backup", file, "--description", "two\nlines");
            source.muster("backup", file, "--description", "before 2.0");
        }
        try (TestCluster staged = new TestCluster(directory, "n2")) {
            String data = staged.data("n2").toString();
            assertTrue(staged.muster("verify", file).contains("compressed, encrypted (before 2.0)"));
            staged.muster("verify", file, "--key-file", key);
            staged.muster(MusterCli.FAILED, "restore", file, data, "--key-file", wrong);
            assertFalse(Files.exists(staged.data("n2")));
            assertTrue(staged.muster(0, "restore", file, data).err().contains(KEY_FILE));
            assertThrows(BackupException.class, () -> staged.start("n2"));
            staged.start("n2", KEY_FILE, key);
            staged.awaitReady();
            assertEquals(8, staged.on("n2").add("fig", 1));
        }
        try (TestCluster configured = new TestCluster(directory, "n3")) {
            assertThrows(
                    BackupException.class, () -> configured.start("n3", "muster.restore.from", file, KEY_FILE, wrong));
            configured.start("n3", "muster.restore.from", file, KEY_FILE, key);
            configured.awaitReady();
            assertEquals(8, configured.on("n3").add("fig", 1));
        }
    }

    @Test
    void aPlainNodeShowsItsLabelsAndStreams() {
        MusterNode.Builder builder = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .memory()
                .property("muster.management.admin-token", TestNode.ADMIN);
        try (TestCluster cluster = new TestCluster(directory, "n1");
                Services services = Services.start(builder, Service.TOPICS);
                ManagementServer server = ManagementServer.start(services, cluster.port("n1-http"))) {
            assertEquals(cluster.port("n1-http"), server.address().getPort());
            cluster.muster("labels", "n1", "zone=a", "gpu");
            assertEquals(
                    Set.of("gpu", "zone=a"), services.node().administration().labels());
            assertTrue(cluster.muster("members").contains("RTT-US"));
            cluster.muster("labels", "n1");
            assertEquals(Set.of(), services.node().administration().labels());
            TransientTopic<String> prices = services.topics().transientTopic("prices", String.class);
            prices.subscribe(price -> {});
            TestCluster.until("a channel", () -> {
                prices.publish("7");
                return cluster.muster("streams").contains("prices  INCOMING");
            });
        }
    }
}
