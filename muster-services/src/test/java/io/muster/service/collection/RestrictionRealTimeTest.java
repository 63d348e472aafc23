package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.spi.PeerAuthenticator;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class RestrictionRealTimeTest {
    @Test
    void accessFollowsTheTicketOfARealNode() {
        AtomicReference<String> role = new AtomicReference<>("billing");
        Instant expiry = Instant.now().plusSeconds(3600);
        MusterNode.Builder builder = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .property("muster.auth.secret", "a secret that only this test node has")
                .property("muster.data.dir", "memory:")
                .authenticator(peer -> new PeerAuthenticator.Accepted(expiry, Map.of("role", List.of(role.get()))));
        try (Services services = Services.start(builder, Service.COLLECTIONS)) {
            services.collections().restrict("invoices", "role", "billing");
            ReplicatedCounter invoices = services.collections().counter("invoices");
            assertEquals(1, invoices.increment());
            role.set("web");
            Await.until(
                    "the new ticket is in force",
                    Timeouts.seconds(30),
                    () -> List.of("web").equals(services.node().claims("n1").get("role")));
            assertEquals(
                    "MUSTER-0838",
                    assertThrows(ServiceException.class, invoices::get).code());
        }
    }
}
