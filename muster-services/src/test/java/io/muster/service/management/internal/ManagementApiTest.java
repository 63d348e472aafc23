package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.management.Setting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ManagementApiTest {
    private static final String ADMIN = "a".repeat(32);
    private static final String MONITOR = "m".repeat(32);
    private static final Map<String, String> KEYS = Map.of(
            "muster.shards", "1", "muster.management.admin-token", ADMIN, "muster.management.monitor-token", MONITOR);

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, KEYS, services -> {}, Service.ENTITIES);

    private final ManagementApi api = new ManagementApi(
            cluster.on("n1"), key -> Optional.ofNullable(KEYS.get(key)).map(value -> new Setting(key, value, "test")));

    private record Caller(
            Map<String, String> headers, @Nullable String user, Set<String> roles) {}

    private static Caller bearer(String token) {
        return new Caller(Map.of("Authorization", "Bearer " + token), null, Set.of());
    }

    private static Caller browser(String site, String... roles) {
        return new Caller(Map.of("Muster-Request", "1", "Sec-Fetch-Site", site), "ada", Set.of(roles));
    }

    private ApiResponse send(Caller caller, String method, String path, String query) {
        return api.handle(new ApiRequest(
                method,
                path,
                query,
                caller.headers()::get,
                InputStream.nullInputStream(),
                caller.user(),
                caller.roles()::contains));
    }

    private int read(Caller caller) {
        return send(caller, "GET", "config", "").status();
    }

    private int change(Caller caller) {
        return send(caller, "POST", "shards/weight", "weight=7").status();
    }

    private int weight() {
        return cluster.on("n1").sharding().weight();
    }

    @Test
    void aMonitorReadsAndOnlyAnAdministratorChanges() {
        for (Caller monitor : List.of(bearer(MONITOR), browser("same-origin", "muster-monitor"))) {
            assertEquals(200, read(monitor));
            assertEquals(403, change(monitor));
        }
        assertEquals(1, weight());
        assertEquals(200, change(bearer(ADMIN)));
        assertEquals(7, weight());
    }

    @Test
    void aCallerWithoutARoleOrAKnownTokenCannotRead() {
        assertEquals(403, read(browser("same-origin", "customer")));
        assertEquals(401, read(bearer("x".repeat(32))));
        assertEquals(401, read(new Caller(Map.of(), null, Set.of())));
    }

    @Test
    void aSignedInAdministratorChangesOnlyFromThisOrigin() {
        assertEquals(403, change(browser("cross-site", "muster-admin")));
        assertEquals(403, change(browser("same-site", "muster-admin")));
        assertEquals(403, change(new Caller(Map.of(), "ada", Set.of("muster-admin"))));
        assertEquals(1, weight());
        assertEquals(200, change(browser("same-origin", "muster-admin")));
    }

    @Test
    void theConfigurationMasksSecrets() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        send(bearer(MONITOR), "GET", "config", "").body().writeTo(out);
        String body = out.toString(StandardCharsets.UTF_8);

        assertTrue(body.contains("muster.management.admin-token") && body.contains("***"), body);
        assertFalse(body.contains(ADMIN) || body.contains(MONITOR), "a token is shown");
    }

    @Test
    void aNodeMarksItsAnswersWhileItIsInAMinority() {
        cluster.sim().runFor(ServiceCluster.TTL);
        assertEquals(null, send(bearer(MONITOR), "GET", "node", "").headers().get(OperationSender.MINORITY));
        cluster.sim().partition("n1");
        cluster.sim().runFor(ServiceCluster.TTL);
        assertEquals("n1", send(bearer(MONITOR), "GET", "node", "").headers().get(OperationSender.MINORITY));
    }
}
