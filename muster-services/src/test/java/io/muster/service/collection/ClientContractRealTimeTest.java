package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.spi.PeerAuthenticator;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the contract through a client of one member. */
@Tag("deep")
class ClientContractRealTimeTest extends CollectionContract {
    private static FreePort port;
    private static Services member;
    private static Services client;

    private static MusterNode.Builder node(String id) {
        Instant expiry = Instant.now().plusSeconds(3600);
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId(id)
                .property("muster.auth.secret", "a secret that only these test nodes have")
                .authenticator(peer -> new PeerAuthenticator.Accepted(
                        expiry, Map.of("role", List.of(peer.nodeId().startsWith("web") ? "web" : "billing"))));
    }

    @BeforeAll
    static void start() {
        port = FreePort.lease();
        member = Services.start(
                node("n1").port(port.number()).property("muster.data.dir", "memory:"), Service.COLLECTIONS);
        member.node().awaitLeader("muster-data", Timeouts.seconds(30));
        String address = "127.0.0.1:" + port.number();
        client = Services.start(
                node("web").property("muster.role", "client").peers("n1=" + address), Service.COLLECTIONS);
        client.node().awaitLeader("muster-data", Timeouts.seconds(30));
    }

    @AfterAll
    static void stop() {
        client.close();
        member.close();
        port.close();
    }

    @Override
    ReplicatedCollections collections() {
        return client.collections();
    }

    @Test
    void accessFollowsTheTicketOfTheClient() {
        member.collections().restrict("invoices", "role", "billing");
        assertEquals(
                "MUSTER-0838",
                assertThrows(ServiceException.class, collections().counter("invoices")::get)
                        .code());
        collections().restrict("visits", "role", "web");
        assertEquals(1, collections().counter("visits").increment());
    }
}
