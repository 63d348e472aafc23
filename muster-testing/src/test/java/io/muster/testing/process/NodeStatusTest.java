package io.muster.testing.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how the process kit reads status and readiness, with a scripted HTTP server in place of a node. */
class NodeStatusTest {
    private static final Answer LOST = new Answer(Answer.LOST, "");
    private static final Answer BUSY = new Answer(503, "busy");
    private static final Answer STATUS = new Answer(200, "{\"lastIndex\":42}");

    private HttpServer server;

    /** Returns a node that gives the answers in order and then repeats the last one. */
    private NodeProcess node(Answer... answers) throws IOException {
        AtomicInteger requests = new AtomicInteger();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                Answer answer = answers[Math.min(requests.getAndIncrement(), answers.length - 1)];
                if (answer.code() != Answer.LOST) {
                    byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(answer.code(), body.length);
                    exchange.getResponseBody().write(body);
                }
            }
        });
        server.start();
        return new NodeProcess("n1", server.getAddress().getPort(), 0, Path.of("n1"), Path.of("n1.log"), List.of());
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void theStatusRequestIsRepeatedAfterLostAndFailedResponses() throws IOException {
        assertEquals("42", node(LOST, LOST, LOST, BUSY, STATUS).statusField("lastIndex"));
    }

    @Test
    void aLostResponseDoesNotCountAsReportingNotReady() throws IOException {
        assertFalse(node(LOST).reportsNotReady());
    }

    @Test
    void onlyHttp503CountsAsReportingNotReady() throws IOException {
        NodeProcess node = node(new Answer(500, "crashed"), BUSY);
        assertFalse(node.reportsNotReady());
        assertTrue(node.reportsNotReady());
    }

    @Test
    void aTimeoutNamesTheNodeAndItsLastAnswer() throws IOException {
        NodeProcess node = node(BUSY);
        AssertionError error =
                assertThrows(AssertionError.class, () -> node.statusField("term", Duration.ofMillis(50)));
        assertEquals(
                "timed out after 50 ms waiting until node n1 (not running) returns its status;"
                        + " the last answer was 503 busy",
                error.getMessage());
    }

    @Test
    void aMissingFieldIsAnErrorInsteadOfEmptyText() throws IOException {
        NodeProcess node = node(STATUS);
        AssertionError error = assertThrows(AssertionError.class, () -> node.statusField("term"));
        assertEquals("the status of node n1 has no 'term' field: 200 {\"lastIndex\":42}", error.getMessage());
    }
}
