package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.node.fixture.Await;
import io.muster.spi.PeerDiscovery;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiscoverySourceTest {
    private static DiscoverySource source(String settings, PeerDiscovery custom) {
        Map<String, String> keys = new TreeMap<>(Map.of("muster.node.id", "n1", "muster.node.host", "127.0.0.1"));
        for (String setting : settings.split(" ", -1)) {
            String[] parts = setting.split("=", 2);
            keys.put("muster.discovery." + parts[0], parts[1]);
        }
        return new DiscoverySource(MusterConfig.read(keys::get, keys.keySet()).orThrow(), custom, Runnable::run);
    }

    private static Discovery asked(DiscoverySource source) {
        Discovery discovery = source.open(host -> List.of(), () -> {});
        Await.until(
                "it has an answer",
                () -> discovery.poll(0) != null || !discovery.failure().isEmpty());
        return discovery;
    }

    @ParameterizedTest
    @CsvSource({
        "srv=dns://a.test, one DNS name",
        "srv=a.test srv-server=a/b, host or host:port",
        "srv-server=127.0.0.1, needs muster.discovery.srv",
        "srv=a.test file=peers, choose one",
        "srv=, is empty",
        "multicast=true, a group such as",
        "multicast=127.0.0.1, not a multicast group",
        "multicast=239.255.77.77:99999, a group such as",
        "multicast=[ff01::77], IP version",
        "multicast=239.255.77.77 multicast-interface=missing0, there is no interface",
        "custom=true, there is no PeerDiscovery"
    })
    void invalidDiscoverySettingsAreRejected(String settings, String cause) {
        String message = assertThrows(DeploymentRejectedException.class, () -> source(settings, null))
                .getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void aFailedCustomDiscoveryIsCountedAndItsCauseIsReported() {
        Map<String, PeerDiscovery> failing = Map.of(
                "returned null", self -> null,
                "element 1: 'h2' is not an address", self -> List.of("h1:1", "h2"),
                "NoClassDefFoundError",
                        self -> {
                            throw new NoClassDefFoundError();
                        });
        failing.forEach((cause, custom) -> {
            Discovery discovery = asked(source("custom=true", custom));
            assertTrue(discovery.failure().contains(cause), discovery.failure());
            assertEquals(
                    1, discovery.gauges().get("muster_discovery_failures_total").getAsLong());
        });
    }

    @Test
    void readsSrvRecordsAndSkipsThoseWithoutATarget() throws IOException {
        try (NameServer server = new NameServer()) {
            DiscoverySource source = source("srv=_muster._tcp.test. srv-server=" + server.address(), null);
            assertTrue(asked(source).failure().contains("has no SRV record"));
            server.ports = List.of(40_000, 0, 7);
            assertEquals(
                    "[127.0.0.1:7, 127.0.0.1:40000]", asked(source).addresses().toString());
        }
    }

    @Test
    void readsAllSrvRecordsThoughTheUdpAnswerHidesSome() throws IOException {
        try (NameServer server = new NameServer()) {
            DiscoverySource source = source("srv=_muster._tcp.test srv-server=" + server.address(), null);
            server.ports = List.of(1, 2, 3, 4, 40_000);
            server.udpLimit = 3;
            assertEquals(5, asked(source).addresses().size());

            server.closeTcp();
            assertEquals(3, asked(source).addresses().size());
        }
    }
}
