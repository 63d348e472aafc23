package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Verdict;
import io.muster.spi.PeerDiscovery;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class PeerBeansTest {
    @ApplicationScoped
    @Alternative
    @Priority(1)
    public static class Zones implements PeerAuthenticator {
        @Override
        public Verdict authenticate(Peer peer) {
            return new Accepted(Instant.MAX, Map.of("zone", List.of("eu")));
        }
    }

    @ApplicationScoped
    public static class Producer {
        @Produces
        PeerAuthenticator copying() {
            return peer ->
                    new Accepted(Instant.MAX, Map.of("copy", peer.claims().get("zone")));
        }
    }

    @ApplicationScoped
    public static class Registry implements PeerDiscovery {
        @Override
        public List<String> discover(MusterConfig.Node self) {
            return List.of("127.0.0.1:" + self.port());
        }
    }

    @ApplicationScoped
    public static class SecondRegistry extends Registry {}

    @Test
    void theNodeUsesTheDiscoveryAndAllAuthenticatorsInOrder() {
        try (FreePort port = FreePort.lease();
                Container container = Container.with(
                        Map.of(
                                "muster.node.id",
                                "n1",
                                "muster.node.port",
                                String.valueOf(port.number()),
                                "muster.auth.secret",
                                "0123456789abcdef".repeat(2),
                                "muster.discovery.custom",
                                "true",
                                "muster.bootstrap.expect",
                                "1"),
                        StorageTest.Counter.class,
                        Producer.class,
                        Zones.class,
                        Registry.class)) {
            Cluster node = container.get(Cluster.class);
            assertEquals("n1", container.get(Leadership.class).awaitLeader(Timeouts.seconds(30)));
            assertEquals(Map.of("zone", List.of("eu"), "copy", List.of("eu")), node.claims("n1"));
            assertEquals(1, node.metrics().get("muster_discovery_addresses"));
        }
    }

    @Test
    void aBeanIsIgnoredOnlyOnRequest() {
        assertRejected("only inside TLS", StorageTest.Counter.class, Zones.class);
        assertRejected("muster.discovery.custom: is not set", StorageTest.Counter.class, Registry.class);
        assertRejected("several beans", StorageTest.Counter.class, Registry.class, SecondRegistry.class);
        Map<String, String> off = Map.of("muster.auth.tickets", "off", "muster.discovery.custom", "false");
        try (Container container = Container.with(off, StorageTest.Counter.class, Zones.class, Registry.class)) {
            assertEquals(1, container.get(StorageTest.Counter.class).next());
        }
    }

    private static void assertRejected(String cause, Class<?>... beans) {
        RuntimeException failure =
                assertThrows(RuntimeException.class, () -> Container.of(beans).close());
        assertTrue(failure.toString().contains(cause), failure::toString);
    }
}
