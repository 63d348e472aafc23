package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.Warnings;
import io.muster.service.management.internal.ApiRequest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DashboardLinkTest {

    private final List<String> links = new CopyOnWriteArrayList<>();

    @ApplicationScoped
    @ApplicationPath("/api/")
    public static class Api extends Application {}

    private Container start(String... keys) {
        Map<String, String> config = new HashMap<>(Map.of("muster.preset", "development", "http.port", "9081"));
        for (int i = 0; i < keys.length; i += 2) {
            config.put(keys[i], keys[i + 1]);
        }
        try (Warnings log = new Warnings(Level.INFO)) {
            Container container = Container.with(config, Api.class);
            links.addAll(log.with("dashboard: "));
            return container;
        }
    }

    private static int status(Container container, Map<String, String> headers) {
        return container
                .get(ServiceRuntime.class)
                .management()
                .handle(new ApiRequest(
                        "GET", "config", "", headers::get, InputStream.nullInputStream(), null, role -> false))
                .status();
    }

    @Test
    void onlyTheLinksTokenOpensADevelopmentNode() {
        Map<String, String> signedIn;
        try (Container container = start()) {
            String link = links.getFirst();
            assertTrue(link.startsWith("dashboard: http://127.0.0.1:9081/api/muster/ui#token="), link);
            signedIn = Map.of("Authorization", "Bearer " + link.substring(link.indexOf('=') + 1));
            assertEquals(200, status(container, signedIn));
            assertEquals(401, status(container, Map.of("Origin", "http://127.0.0.1:9081", "Muster-Request", "1")));
        }
        try (Container container = start("muster.management.monitor-token", "m".repeat(32))) {
            assertEquals("dashboard: http://127.0.0.1:9081/api/muster/ui", links.getLast());
            assertEquals(401, status(container, signedIn));
        }
        try (Container container = start("muster.preset", "testing")) {
            assertEquals(2, links.size());
            assertEquals(401, status(container, signedIn));
        }
    }
}
