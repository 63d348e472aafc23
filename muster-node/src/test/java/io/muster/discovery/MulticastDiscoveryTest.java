package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.MusterConfig;
import io.muster.testing.scale.ScaledTimeout;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@ScaledTimeout(seconds = 60)
class MulticastDiscoveryTest {
    private long now;

    /** Returns a group on a free port. Nodes that bind a loopback address use only the loopback interface. */
    static InetSocketAddress group() throws IOException {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "needs multicast on the loopback interface");
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return new InetSocketAddress(InetAddress.getAllByName("239.255.77.77")[0], free.getLocalPort());
        }
    }

    private static MusterConfig.Node node(String cluster, int port) {
        return new MusterConfig.Node("n", "127.0.0.1", port, "unused:1", cluster, List.of());
    }

    @Test
    void discoversOnlyNodesOfItsOwnClusterAndForgetsThoseThatFallSilent() throws IOException {
        InetSocketAddress group = group();
        MusterConfig.Node self = node("ours", 1);
        try (MulticastDiscovery first = new MulticastDiscovery(group, "127.0.0.1", "lo", () -> now);
                MulticastDiscovery second = new MulticastDiscovery(group, "127.0.0.2", "lo", () -> now)) {
            assertEquals(List.of(), first.discover(self));
            for (MusterConfig.Node other :
                    List.of(node("ours", 2), node("theirs", 3), node("ours", 99_999), node("ours", -1))) {
                second.discover(other);
            }
            now += Duration.ofSeconds(3).toNanos();
            assertEquals(List.of("127.0.0.1:1", "127.0.0.2:2"), first.discover(self));
            now += Duration.ofSeconds(11).toNanos();
            assertEquals(List.of("127.0.0.1:1"), first.discover(self));
        }
    }

    @Test
    void discoverThrowsAfterClose() throws IOException {
        MulticastDiscovery discovery = new MulticastDiscovery(group(), "127.0.0.1", "lo", () -> now);
        discovery.close();
        assertThrows(IOException.class, () -> discovery.discover(node("ours", 1)));
    }
}
