package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.helidon.microprofile.server.ServerCdiExtension;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.inject.se.SeContainer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.UUID;
import org.glassfish.jersey.weld.se.WeldRequestScope;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class QuotesTest {
    @Test
    void aQuoteIsCachedAndTheThrottleLeavesTheKeyToTheWrite(@TempDir Path directory) throws Exception {
        HelidonProcess.run(directory, QuotesTest.class);
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (SeContainer container = HelidonProcess.container()
                .addBeanClasses(QuoteResource.class, Counters.class, WeldRequestScope.class)
                .initialize()) {
            int port = container
                    .getBeanManager()
                    .getExtension(ServerCdiExtension.class)
                    .port();
            String quote = "http://127.0.0.1:" + port + "/quotes/lamp";
            String key = UUID.randomUUID().toString();
            String first = send("GET", quote, key);
            assertEquals(first, send("GET", quote, key));
            assertEquals("200 {\"removed\":true}", send("DELETE", quote, key));
            assertNotEquals(first, send("GET", quote, key));

            for (int i = 0; i < 5; i++) {
                assertEquals("200 {\"accepted\":1}", send("POST", quote + "/accept/ann", key));
            }
            assertEquals("429", send("POST", quote + "/accept/ann", key).substring(0, 3));
            assertEquals(
                    "200 {\"accepted\":1}",
                    send("POST", quote + "/accept/bob", UUID.randomUUID().toString()));
        }
    }

    private static String send(String method, String uri, String key) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(uri))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("Idempotency-Key", key)
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Timeouts.minutes(2))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }
}
