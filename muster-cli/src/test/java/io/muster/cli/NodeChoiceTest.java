package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which of several addresses the command line uses, and what it says about that node's view. */
@Tag("deep")
class NodeChoiceTest {
    @TempDir
    Path directory;

    private static TestCluster.Result run(String urls, String... args) {
        return TestCluster.run(Map.of("MUSTER_URL", urls, "MUSTER_TOKEN", TestNode.ADMIN), args);
    }

    @Test
    void aNodeThatHangsOrIsStartingIsPassedOver() throws IOException {
        try (ServerSocket hanging = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                TestCluster waiting = new TestCluster(directory.resolve("waiting"), "w1", "w2", "w3");
                TestCluster cluster = new TestCluster(directory, "n1").startAll()) {
            waiting.start("w1", "muster.bootstrap.join", "true");
            String urls = "127.0.0.1:" + hanging.getLocalPort() + "," + waiting.url("w1") + "," + cluster.url("n1");
            TestCluster.Result status = run(urls, "status", "--timeout", "20s");
            assertTrue(status.out().contains("node n1 of cluster shop is ready"), status::toString);
            assertEquals(0, run(urls, "snapshot", "--timeout", "20s").code());
            assertTrue(run(waiting.urls(), "status").out().contains("node w1 of cluster shop is not ready"));
        }
    }

    @Test
    void theViewOfAMinorityIsNamedAsSuch() {
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3").startAll()) {
            cluster.stop("n1");
            assertFalse(run(cluster.urls(), "members").err().contains("minority"));
            cluster.stop("n2");
            TestCluster.until(
                    "n3 is alone",
                    () -> cluster.on("n3").node().glance("default").inMinority());
            TestCluster.Result members = run(cluster.urls(), "members");
            assertTrue(members.err().contains("MUSTER-0954 node 'n3' reaches no majority"), members::toString);
        }
    }
}
