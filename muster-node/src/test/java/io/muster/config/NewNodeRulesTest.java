package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings that only a node without data refuses. */
class NewNodeRulesTest {
    private static final String LOCAL = "n1=127.0.0.1:1,n2=127.0.0.1:2,n3=127.0.0.1:3";
    private static final String REMOTE = "n1=h1:1,n2=h2:1,n3=h3:1";

    @TempDir
    Path directory;

    private static MusterConfig read(String... pairs) {
        Map<String, String> keys = new HashMap<>(Map.of("muster.node.id", "n1", "muster.tls.mode", "off"));
        for (int i = 0; i < pairs.length; i += 2) {
            keys.put(pairs[i], pairs[i + 1]);
        }
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        if (!config.client()) {
            NewNodeRules.checkDirectory(config);
        }
        return config;
    }

    private static void assertRefused(String part, String... pairs) {
        String message = assertThrows(DeploymentRejectedException.class, () -> read(pairs))
                .getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    void aClusterNamesItsDirectoryAndOffLoopbackAnAbsoluteOne() {
        assertRefused("is not set", "muster.peers", LOCAL);
        assertRefused("is not set", "muster.discovery.dns", "peers", "muster.bootstrap.expect", "3");
        assertEquals(
                3,
                read("muster.peers", LOCAL, "muster.data.dir", "./data/muster")
                        .peers()
                        .list()
                        .size());
        assertRefused("is relative", "muster.peers", REMOTE, "muster.data.dir", "data/n1");
        assertEquals(
                Path.of("data/n1"),
                read("muster.peers", LOCAL, "muster.data.dir", "data/n1")
                        .storage()
                        .dataDirectory());
        assertEquals(
                directory,
                read("muster.peers", REMOTE, "muster.data.dir", directory.toString())
                        .storage()
                        .dataDirectory());
    }

    @Test
    void aSingleNodeAClientAndMemoryNeedNoDirectory() {
        assertEquals("n1", read().node().id());
        assertTrue(read("muster.peers", REMOTE, "muster.role", "client", "muster.node.id", "web")
                .client());
        assertEquals(
                null,
                read("muster.peers", REMOTE, "muster.data.dir", "memory:")
                        .storage()
                        .dataDirectory());
    }

    @Test
    void misreadSettingsAreRefusedOnlyWithoutData() throws IOException {
        String[] comma = {"muster.data.dir", directory.toString(), "muster.peers", LOCAL + ","};
        String[] variable = {"muster.data.dir", directory.toString(), "MUSTER_PEERS", LOCAL};
        assertRefused("ends with a comma", comma);
        assertRefused("Write muster.peers", variable);
        assertRefused("backslashes", "muster.data.dir", "C:datamuster");

        MusterNode.builder()
                .nodeId("n1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.log.segment-size", "1MiB")
                .property("muster.limits.command-size", "64KiB")
                .start()
                .close();
        assertEquals(3, read(comma).peers().list().size());
        assertTrue(read(variable).peers().single());
    }
}
