package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.scale.Timeouts;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code @IdempotentWrite} covers each kind of resource method on Quarkus. */
@Tag("deep")
@QuarkusTest
class LiteRepeatedRequestsTest {
    @TestHTTPResource
    URI root;

    private Answer post(String path, String key) {
        return new NodeClient(root.getPort(), Timeouts.minutes(1)).post(path, "text/plain", "", key);
    }

    @Test
    void aRepeatedRequestWritesOnce() {
        for (String path : List.of("/receipts", "/repeat/blocking", "/repeat/stage", "/repeat-uni")) {
            String key = UUID.randomUUID().toString();
            Answer first = post(path, key);
            assertEquals(200, first.code(), path + " " + first);
            assertEquals(first, post(path, key), path);
            assertEquals(400, post(path, "alice:k1").code(), path);
            assertEquals(
                    Integer.parseInt(first.body()) + 1,
                    Integer.parseInt(post(path, "").body()),
                    path);
        }
    }

    @Test
    void aWriteKeepsItsKeyAfterTheRequestHasEnded() {
        int before = Integer.parseInt(post("/receipts", "").body());
        String key = UUID.randomUUID().toString();
        assertEquals(200, post("/repeat-uni/late", key).code());
        assertEquals(200, post("/repeat-uni/late", key).code());
        NodeClient client = new NodeClient(root.getPort(), Timeouts.minutes(1));
        Await.until(
                "both attempts",
                Timeouts.minutes(1),
                () -> client.get("/repeat-uni/late").body().equals("2"));
        assertEquals(before + 2, Integer.parseInt(post("/receipts", "").body()));
    }

    @Test
    void anExemptionReachesTheLaterStepsOfItsUni() {
        String key = UUID.randomUUID().toString();
        Answer first = post("/repeat-uni/exempt", key);
        assertEquals(200, first.code(), first::toString);
        assertEquals(first, post("/repeat-uni/exempt", key));
        assertEquals(
                Integer.parseInt(first.body()) + 2,
                Integer.parseInt(post("/receipts", "").body()));
    }

    @Test
    void onlyARequestWithAKeyIsRepeatedAfterItsWrite() {
        for (String path : List.of("/repeat/partial", "/repeat-uni/partial")) {
            Answer answer = post(path, "");
            assertEquals(500, answer.code(), path);
            assertTrue(answer.body().contains("PARTIAL"), answer::body);
        }
        assertEquals(
                503, post("/repeat-uni/partial", UUID.randomUUID().toString()).code());
    }
}
