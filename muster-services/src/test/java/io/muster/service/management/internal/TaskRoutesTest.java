package io.muster.service.management.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.management.Setting;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TaskRoutesTest {
    private static final String TOKEN = "t".repeat(32);
    private static final Map<String, String> KEYS = Map.of("muster.management.admin-token", TOKEN);

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, KEYS, services -> {}, Service.LOCKS);

    private final ManagementApi api = new ManagementApi(
            cluster.on("n1"), key -> Optional.ofNullable(KEYS.get(key)).map(value -> new Setting(key, value, "test")));

    private ApiResponse send(String method, String path, String query) {
        return api.handle(new ApiRequest(
                method,
                path,
                query,
                Map.of("Authorization", "Bearer " + TOKEN)::get,
                InputStream.nullInputStream(),
                null,
                role -> false));
    }

    @Test
    void aSingletonWithoutACandidateIsListedAndCanBeRemoved() throws Exception {
        AutoCloseable registration =
                cluster.on("n2").singletons().register("feed", context -> context.sleep(Duration.ofDays(1)));
        cluster.sim().runFor(Duration.ofSeconds(5));
        assertEquals(
                409, send("POST", "tasks/forget", "kind=singleton&name=feed").status());
        registration.close();

        ByteArrayOutputStream body = new ByteArrayOutputStream();
        send("GET", "tasks", "").body().writeTo(body);

        assertTrue(body.toString(UTF_8).contains("\"UNATTENDED\""), body::toString);
        assertEquals(
                400, send("POST", "tasks/forget", "kind=consumer&name=feed").status());
        assertEquals(
                200, send("POST", "tasks/forget", "kind=singleton&name=feed").status());
        assertEquals(
                404, send("POST", "tasks/forget", "kind=singleton&name=feed").status());
    }
}
