package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.cdi.Replicated;
import io.muster.cdi.Warnings;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read that uses its caller's thread does so on a node that has no state of its own. */
@Tag("slow")
class CallersContextTest {
    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "blue");

    @TempDir
    Path directory;

    @ApplicationScoped
    public static class Invoices {
        private final Map<String, String> texts = new TreeMap<>(Map.of("red", "of red", "blue", "of blue"));

        @Replicated
        public void put(String tenant, String text) {
            texts.put(tenant, text);
        }

        public String own() {
            return texts.get(TENANT.get());
        }

        public CompletionStage<String> later() {
            return CompletableFuture.completedFuture(own());
        }

        public String of(String tenant) {
            System.getLogger("invoices").log(System.Logger.Level.DEBUG, TENANT.get());
            return texts.get(tenant);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadGetsItsOwnTenantOrFails(boolean client) {
        try (BeanCluster cluster = new BeanCluster(directory, client ? 1 : 3);
                Warnings warnings = new Warnings()) {
            cluster.startAll(Invoices.class);
            if (client) {
                cluster.startClient(3, Invoices.class);
            } else {
                cluster.properties.put("muster.release", "next");
                cluster.deploy(3, Invoices.class);
            }
            Invoices invoices = cluster.on(3, Invoices.class);
            TENANT.set("red");
            assertEquals("of red", invoices.own());
            assertEquals("of red", invoices.later().toCompletableFuture().join());

            List.of("a", "b").forEach(tenant -> invoices.put(tenant, tenant.repeat(3 << 20)));
            String refusal = assertThrows(MusterException.class, invoices::own).getMessage();
            assertTrue(refusal.contains("takes those values as arguments"), refusal);
            assertEquals("of red", invoices.of("red"));
            assertEquals("of red", invoices.of("red"));
            assertEquals(1, warnings.with("MUSTER-1138 Invoices.of").size());
        } finally {
            TENANT.remove();
        }
    }
}
