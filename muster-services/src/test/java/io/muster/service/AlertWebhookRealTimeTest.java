package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.DeploymentRejectedException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.json.Json;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("deep")
class AlertWebhookRealTimeTest {
    private static final int HANG = 0;
    private static final Duration LIMIT = Timeouts.seconds(20);

    private record Post(String target, String authorization, Map<?, ?> body) {}

    private final List<Post> posts = new CopyOnWriteArrayList<>();
    private volatile IntUnaryOperator status = number -> 204;
    private HttpServer receiver;
    private MusterNode node;
    private Runnable stop = () -> {};

    @BeforeEach
    void listen() throws IOException {
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            posts.add(new Post(
                    exchange.getRequestURI().toString(),
                    exchange.getRequestHeaders().getFirst("Authorization"),
                    (Map<?, ?>) Json.parse(body)));
            int answer = status.applyAsInt(posts.size());
            if (answer != HANG) {
                exchange.getResponseHeaders().set("Location", "/moved");
                exchange.sendResponseHeaders(answer, -1);
                exchange.close();
            }
        });
        receiver.start();
    }

    @AfterEach
    void close() {
        stop.run();
        receiver.stop(0);
    }

    private MusterNode.Builder builder() {
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .clusterName("shop")
                .port(0)
                .memory()
                .property(
                        "muster.alerts.webhook-url",
                        "http://127.0.0.1:" + receiver.getAddress().getPort() + "/hook?k=secret")
                .property("muster.alerts.webhook-token", "t0");
    }

    private void start(int attempts) {
        node = builder()
                .property("muster.alerts.events", "custom:wanted")
                .property("muster.alerts.attempts", Integer.toString(attempts))
                .start();
        AlertWebhook webhook =
                AlertWebhook.of(node.config(), Duration.ofMillis(150)).orElseThrow();
        webhook.start(node);
        stop = () -> {
            webhook.stop();
            node.close();
        };
    }

    private void publishUntil(String outcome, int count) {
        node.administration().publishEvent("unwanted", Map.of());
        node.administration().publishEvent("wanted", Map.of("item", "a \"b\"\n"));
        Await.until(outcome, LIMIT, () -> alerts(outcome) == count);
    }

    private long alerts(String outcome) {
        return node.metrics().get("muster_alerts_total{outcome=\"" + outcome + "\"}");
    }

    @Test
    void theSameBodyIsRepeatedUntilItIsTaken() {
        status = number -> List.of(503, HANG, 429, 200).get(number - 1);
        start(10);
        publishUntil("sent", 1);
        Post post = posts.getFirst();
        assertEquals(Collections.nCopies(4, post), posts);
        assertEquals("/hook?k=secret Bearer t0", post.target() + " " + post.authorization());
        assertEquals("Node n1 of cluster shop reports: wanted", post.body().get("text"));
        assertTrue(post.body().get("events").toString().contains("{item=a \"b\"\n}"));
        assertFalse(node.config().toString().contains("k=secret"));
    }

    @Test
    void aRedirectIsNotFollowedAndLossesAreReported() {
        status = number -> List.of(307, 500, 500, 200).get(number - 1);
        start(2);
        publishUntil("dropped", 1);
        assertEquals(1, posts.size());
        publishUntil("dropped", 2);
        publishUntil("sent", 1);
        assertEquals(
                Collections.nCopies(4, "/hook?k=secret"),
                posts.stream().map(Post::target).toList());
        assertEquals(2L, posts.getLast().body().get("missed"));
    }

    @Test
    void aHangingReceiverDelaysNeitherListenersNorTheStop() throws InterruptedException {
        status = number -> HANG;
        Services services = Services.start(builder());
        stop = services::close;
        node = services.node();
        Semaphore heard = new Semaphore(0);
        node.listen(event -> heard.release());
        for (int i = 0; i < 2 * AlertWebhook.QUEUE; i++) {
            node.administration().publishEvent("wanted", Map.of());
            assertTrue(heard.tryAcquire(Timeouts.scale(5), TimeUnit.SECONDS));
        }
        Await.until("the queue overflows", LIMIT, () -> alerts("dropped") > 0 && !posts.isEmpty());
        Assertions.assertTimeout(Timeouts.seconds(8), services::close);
    }

    @Test
    void aProblemFromBeforeTheStartIsPostedAndSoIsItsEnd() {
        node = builder().start();
        AtomicReference<List<Problem>> found =
                new AtomicReference<>(List.of(ProblemKind.FAILED_WORK.inCluster("order", "declined", 39, "card 4111")));
        AlertWebhook webhook =
                AlertWebhook.of(node.config(), Duration.ofMillis(50)).orElseThrow();
        webhook.start(node);
        webhook.watch(
                ProblemMonitor.start(
                        node, true, Optional::empty, List.of(findings -> findings.add("test", found::get))),
                node.host());
        stop = () -> {
            webhook.stop();
            node.close();
        };
        Await.until("the problem", LIMIT, () -> posts.toString().contains("Failed work (order): 39 x declined"));
        found.set(List.of());
        Await.until("its end", LIMIT, () -> posts.toString().contains("type=ProblemSolved"));
        assertTrue(
                posts.toString().contains("remedy=problems.md#failed-work")
                        && !posts.toString().contains("card 4111"),
                posts::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "webhook-url,127.0.0.1/secret,no HTTP address",
        "webhook-url,http://127.0.0.1/a secret,at index",
        "webhook-url,http://ann:secret@127.0.0.1/,user name",
        "webhook-token,Bearer secret,without 'Bearer'",
        "events,DiskFull,DiskLow"
    })
    void aWrongSettingIsRefusedAtTheStart(String key, String value, String remedy) {
        String message = assertThrows(
                        DeploymentRejectedException.class,
                        () -> Services.start(builder().property("muster.alerts." + key, value)))
                .getMessage();
        assertTrue(message.contains(key) && message.contains(remedy) && !message.contains("secret"), message);
    }
}
