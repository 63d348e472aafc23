package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verb {@code erase} on real files. */
@Tag("slow")
class EraseVerbTest {
    private static final String VALUE = "an-address-to-forget";

    @TempDir
    Path directory;

    private List<Path> filesWithValue() throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(VALUE)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    @Test
    void onlyAnAdministratorErasesAndWhatStaysIsNamed() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            Services services = cluster.start("n1").services;
            cluster.awaitReady();
            services.workflows().start(TestNode.Order.class, "deleted", VALUE).terminate("test");
            cluster.muster("workflows", "delete", "--type", "order");
            services.workflows().start(TestNode.Order.class, "closed", "tea").terminate("test");

            assertEquals(401, cluster.send("POST", "erase", "").statusCode());
            assertEquals(
                    403,
                    cluster.send("POST", "erase", "", "Authorization", "Bearer " + TestNode.MONITOR)
                            .statusCode());
            assertEquals(
                    403,
                    cluster.send(
                                    "POST",
                                    "erase",
                                    "",
                                    "Test-Role",
                                    "muster-admin",
                                    "Muster-Request",
                                    "1",
                                    "Sec-Fetch-Site",
                                    "cross-site")
                            .statusCode());
            assertTrue(cluster.muster(2, "erase", "--timeout", "2s").err().contains("use at least"));
            assertTrue(
                    cluster.muster("entries", "--group", "default", "--json").contains("CONFIG"), "the log is whole");

            Files.createDirectory(cluster.data("n1").resolve("damaged-1"));
            Files.createFile(cluster.data("n1").resolve("log/notes.txt"));
            String said = cluster.muster(5, "erase").out();

            assertEquals(
                    List.of("NOT ERASED on n1: damaged-1", "NOT ERASED on n1: log/notes.txt"),
                    said.lines()
                            .filter(line -> line.startsWith("NOT"))
                            .map(line -> line.replaceAll(";.*", ""))
                            .toList(),
                    said);
            assertTrue(said.matches("(?s).*kept until 2\\S+Z: closed workflows.*"), said);
            assertFalse(said.contains("table"), said);
            services.node().administration().backup(directory.resolve("backups"), 1, TestCluster.TIMEOUT);
        }
        assertEquals(List.of(), filesWithValue());
    }

    @Test
    void aStandbyAndALearnerErase() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
            ReleaseVerbsTest.startAll(cluster, Builds.Plain::new);
            cluster.on("n1").node().group("default").write(new TestNode.Add("tea", 1), TestCluster.TIMEOUT);
            cluster.muster("members", "demote", "n2");
            cluster.muster("members", "demote", "n3");
            cluster.deploy("n3", new Builds.Doubling());
            cluster.awaitReady();
            cluster.on("n1").node().group("default").write(new TestNode.Add(VALUE, 1), TestCluster.TIMEOUT);
            assertEquals(1, cluster.on("n3").node().metrics().get("muster_release_standby{group=\"default\"}"));

            assertTrue(cluster.muster("erase", "--timeout", "60s").startsWith("erased on n1, n2, n3"));
        }
        assertEquals(List.of(), filesWithValue());
    }
}
