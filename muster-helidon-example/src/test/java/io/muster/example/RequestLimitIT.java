package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.process.Verdict;
import io.muster.testing.scale.Timeouts;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node at its bound of requests refuses further ones, and still answers probes and management. */
@Tag("deep")
class RequestLimitIT {
    private static final Duration TIMEOUT = Timeouts.minutes(2);

    private static final String UNFINISHED_UPLOAD = """
            PUT /kv/file HTTP/1.1\r
            Host: localhost\r
            Content-Type: text/plain\r
            Transfer-Encoding: chunked\r
            \r
            """;

    @TempDir
    Path directory;

    @Test
    void aFullNodeRefusesOnlyTheApplicationsRequests() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(
                        2, directory, ExampleNodes.command("-Dexample.max-concurrent-requests=1"));
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.awaitReady();
            NodeClient full = cluster.nodes().getFirst().http().within(TIMEOUT);
            NodeClient other = cluster.nodes().getLast().http().within(TIMEOUT);
            String token = post(other, "/locks/a/acquire?holdMs=600000").field("token");
            Future<Answer> waiting = callers.submit(() -> postUntilAdmitted(full, "/locks/a/acquire?waitMs=600000"));
            Await.until("a refusal", TIMEOUT, () -> full.get("/counters/c").code() == 503);

            assertEquals(Verdict.DEFINITE, post(full, "/counters/c/add?delta=1").verdict());
            assertEquals(200, full.get("/health/ready").code());
            assertEquals(200, full.get("/muster/status").code());

            postUntilAdmitted(other, "/locks/a/release?token=" + token);
            assertEquals(200, waiting.get().code());
            assertEquals("1", postUntilAdmitted(full, "/counters/c/add?delta=1").field("value"));
        }
    }

    @Test
    void theBodiesInProgressAreBounded() throws Exception {
        List<Socket> uploads = new ArrayList<>();
        try (ProcessCluster cluster =
                ProcessCluster.startWithoutProxies(1, directory, ExampleNodes.command("-Xmx256m"))) {
            cluster.awaitReady();
            NodeClient node = cluster.nodes().getFirst().http().within(TIMEOUT);
            for (int i = 0; i < 8; i++) {
                uploads.add(new Socket(
                        InetAddress.getLoopbackAddress(),
                        cluster.nodes().getFirst().httpPort()));
                uploads.getLast().getOutputStream().write(UNFINISHED_UPLOAD.getBytes(StandardCharsets.UTF_8));
            }
            String large = "x".repeat(4 << 20);
            Await.until(
                    "a refusal",
                    TIMEOUT,
                    () -> node.post("/counters/c/add?delta=0", "text/plain", large, "")
                                    .code()
                            == 503);
            assertEquals(200, node.get("/counters/c").code());

            for (Socket upload : uploads) {
                upload.close();
            }
            Await.until(
                    "room",
                    TIMEOUT,
                    () -> node.post("/counters/c/add?delta=0", "text/plain", large, "")
                                    .code()
                            == 200);
        }
    }

    /** A request frees its place only after its answer has been sent. */
    private static Answer postUntilAdmitted(NodeClient node, String path) {
        Answer[] last = new Answer[1];
        Await.until(path, TIMEOUT, () -> {
            last[0] = post(node, path);
            return last[0].code() != 503;
        });
        return last[0];
    }

    private static Answer post(NodeClient node, String path) {
        return node.post(path, "text/plain", "a body", "");
    }
}
