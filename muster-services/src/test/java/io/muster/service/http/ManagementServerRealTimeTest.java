package io.muster.service.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.DeploymentRejectedException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.service.Services;
import io.muster.service.management.ManagementClient;
import io.muster.service.management.ManagementEvent;
import io.muster.service.management.ManagementException;
import io.muster.service.management.Setting;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class ManagementServerRealTimeTest {
    private static final String TOKEN = "t".repeat(32);
    private static final Duration LIMIT = Timeouts.seconds(20);

    /** Saves itself, and fails at that after its first command. */
    static final class Fragile implements StateMachine<String, Void> {
        private boolean used;

        @Override
        public Void apply(String command, ApplyContext context) {
            used = true;
            return null;
        }

        @Override
        public void save(SnapshotOut out) {
            if (used) {
                throw new IllegalStateException("secret");
            }
        }

        @Override
        public void load(SnapshotIn in) {}
    }

    @AutoClose
    private final Services services = Services.start(MusterNode.builder()
            .preset(Preset.TESTING)
            .nodeId("n1")
            .port(0)
            .memory()
            .group("default", new Fragile())
            .property("muster.management.admin-token", TOKEN));

    @AutoClose
    private final ManagementServer server = ManagementServer.start(services, 0);

    private final String url = "http://127.0.0.1:" + server.address().getPort();

    @AutoClose
    private final ManagementClient client = new ManagementClient(List.of(url), TOKEN);

    @AutoClose
    private final HttpClient http = HttpClient.newHttpClient();

    private HttpResponse<String> send(String method, String path) {
        return http.sendAsync(
                        HttpRequest.newBuilder(URI.create(url + path))
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Test
    void probesAreOpenAndTheApiIsNot() {
        assertTrue(server.address().getAddress().isLoopbackAddress());
        Await.until("ready", LIMIT, () -> send("GET", "/health").statusCode() == 200);
        Map.of("/health/started/", 200, "/muster/ui", 200, "/muster/status?group=x", 404, "/muster/node", 401, "/", 404)
                .forEach(
                        (path, status) -> assertEquals(status, send("GET", path).statusCode(), path));
        assertEquals(405, send("POST", "/metrics").statusCode());
        assertTrue(send("GET", "/muster/status").body().contains("\"leaderId\":\"n1\""));
        assertTrue(send("GET", "/metrics")
                .body()
                .contains("histogram\nmuster_apply_latency_microseconds_bucket{le=\"50\"}"));
        assertTrue(client.config().contains(new Setting("muster.management.admin-token", "***", "builder")));
        services.drain();
        assertEquals(503, send("GET", "/health/ready").statusCode());
        assertEquals(200, send("HEAD", "/health/live").statusCode());
    }

    @Test
    void eventsAreFilteredAndHoldNoValues() throws InterruptedException {
        services.node().group("default").write("x", LIMIT);
        assertThrows(ManagementException.class, () -> client.nodeOperations().compact(null));
        services.node().administration().publishEvent("other", Map.of());
        services.node().administration().publishEvent("wanted", Map.of());
        List<String> types = List.of("snapshotfailed", "Custom:wanted");
        List<ManagementEvent> seen = new ArrayList<>();
        client.follow("", types, event -> seen.add(event) && seen.size() < 2);
        assertEquals(seen, client.events("", types));
        String text = seen.toString();
        assertTrue(text.contains("IllegalStateException") && text.contains("wanted") && !text.contains("secret"), text);
        assertEquals(
                400,
                assertThrows(ManagementException.class, () -> client.events("", List.of("Typo")))
                        .status());
        assertEquals(
                409,
                assertThrows(
                                ManagementException.class,
                                () -> client.nodeOperations().state(null, "", 1))
                        .status());
    }

    @Test
    void aPortIsRefusedWhileItIsInUse() {
        assertTrue(assertThrows(
                        DeploymentRejectedException.class, () -> ManagementServer.start(services, server.address()))
                .getMessage()
                .contains("MUSTER-0778"));
        server.close();
        try (ManagementServer again = ManagementServer.start(services, server.address())) {
            assertEquals(server.address(), again.address());
            assertEquals("n1", client.node().nodeId());
        }
    }

    @Test
    void aClientThatStallsIsDisconnected() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        String post = "POST /muster/snapshot HTTP/1.1\r\nHost: n1\r\nContent-Length: 9\r\n";
        try (ManagementServer hasty =
                new ManagementServer(services, new InetSocketAddress(loopback, 0), Duration.ofMillis(200))) {
            for (String unfinished :
                    List.of(post, post + "\r\n", post + "Authorization: Bearer " + TOKEN + "\r\n\r\n")) {
                try (Socket socket = new Socket(loopback, hasty.address().getPort())) {
                    socket.setSoTimeout((int) Timeouts.scale(10_000));
                    socket.getOutputStream().write(unfinished.getBytes(StandardCharsets.UTF_8));
                    assertFalse(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                            .contains("200 OK"));
                }
            }
        }
    }
}
