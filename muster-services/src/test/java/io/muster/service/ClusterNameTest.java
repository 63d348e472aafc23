package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory;
import io.muster.DeploymentRejectedException;
import io.muster.MusterNode;
import io.muster.config.ClusterName;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster that others can meet needs a name. */
@Tag("slow")
class ClusterNameTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final String NAME = "muster.cluster.name";

    /** A node without services never connects to its target. */
    private static final String TEMPORAL = "muster.temporal.target";

    private static final DataSource DATABASE = (DataSource) Proxy.newProxyInstance(
            DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                throw new AssertionError("no step needs the database");
            });

    @TempDir
    Path directory;

    private MusterNode.Builder node(String id) {
        return MusterNode.builder()
                .nodeId(id)
                .port(0)
                .dataDirectory(directory.resolve(id))
                .electionTimeout(Duration.ofSeconds(1))
                .property("muster.log.segment-size", "1MiB")
                .property("muster.limits.command-size", "64KiB");
    }

    private static void assertRefused(String text, Executable start) {
        String message = assertThrows(DeploymentRejectedException.class, start).getMessage();
        assertTrue(message.contains("MUSTER-1521") && message.contains(text), message);
    }

    private static void assertLeads(MusterNode.Builder builder) {
        try (MusterNode node = builder.start()) {
            assertEquals(node.id(), node.awaitLeader(MusterNode.DEFAULT_GROUP, TIMEOUT));
        }
    }

    @Test
    void temporalNeedsANameOnlyAtTheCreationOfTheCluster() {
        assertRefused("with Temporal", node("n1").property(TEMPORAL, "127.0.0.1:1")::start);
        assertFalse(Files.exists(directory.resolve("n1/node.id")));
        assertLeads(node("n1").property(TEMPORAL, "127.0.0.1:1").property(NAME, "muster"));
        assertLeads(node("n1").property(TEMPORAL, "127.0.0.1:1"));
    }

    @Test
    void aDatabaseThatIsSetAfterTheStartIsRefusedUntilThereIsAName() {
        for (int start = 0; start < 2; start++) {
            try (Services services = Services.start(node("n1"), Service.LOCKS)) {
                assertRefused("external-name", () -> services.useDataSource(DATABASE));
            }
        }
        try (Services services =
                Services.start(node("n1").property("muster.cluster.external-name", "shop"), Service.LOCKS)) {
            services.useDataSource(DATABASE);
        }
    }

    @Test
    void aRenamedClusterKeepsTheNameThatItsDatabaseKnows() {
        try (Services services = Services.start(node("n1").property(NAME, "shop"), Service.LOCKS)) {
            services.useDataSource(DATABASE);
        }
        try (Services services = Services.start(node("n1").property(NAME, "store"), Service.LOCKS)) {
            assertRefused("external-name=shop", () -> services.useDataSource(DATABASE));
        }
        assertRefused(
                "external-name=shop", node("n1").property(NAME, "store").property(TEMPORAL, "127.0.0.1:1")::start);
        try (Services services = Services.start(
                node("n1").property(NAME, "store").property("muster.cluster.external-name", "shop"), Service.LOCKS)) {
            services.useDataSource(DATABASE);
        }
    }

    @Test
    void aRestoreNeedsNoName() {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (Services services = Services.start(node("n1"), Service.LOCKS)) {
            services.backup(backup, TIMEOUT);
        }
        DataDirectory.at(directory.resolve("n2")).restore(new ByteArrayInputStream(backup.toByteArray()));
        try (Services services = Services.start(node("n2"), Service.LOCKS)) {
            services.useDataSource(DATABASE);
        }
        assertFalse(Files.exists(directory.resolve("n2").resolve(ClusterName.UNNAMED)));
    }

    @Test
    void discoveryNeedsANameToFormAClusterButNotToJoinOne() throws IOException {
        try (FreePort first = FreePort.lease();
                FreePort second = FreePort.lease()) {
            String file = Files.writeString(directory.resolve("peers"), "127.0.0.1:" + first.number())
                    .toString();
            MusterNode.Builder founder = node("n1")
                    .port(first.number())
                    .property("muster.discovery.file", file)
                    .property("muster.bootstrap.expect", "1");
            try (MusterNode node = founder.start()) {
                Await.until(
                        "the node decides",
                        TIMEOUT,
                        () -> node.status().failure() != null || node.status().ready());
                assertTrue(String.valueOf(node.status().failure()).contains("MUSTER-1521"));
            }
            try (MusterNode named = founder.property(NAME, "muster").start()) {
                named.awaitLeader(MusterNode.DEFAULT_GROUP, TIMEOUT);
                try (MusterNode joiner = node("n2")
                        .port(second.number())
                        .property("muster.discovery.file", file)
                        .property("muster.bootstrap.expect", "1")
                        .start()) {
                    assertEquals("n1", joiner.awaitLeader(MusterNode.DEFAULT_GROUP, TIMEOUT));
                }
            }
        }
    }
}
