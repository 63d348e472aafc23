package io.muster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.discovery.Discovery;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.transport.LoopbackTransports.Member;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that members find, identify and connect to each other, given only one DNS name. */
@ScaledTimeout(seconds = 60)
class DnsDiscoveryTest {
    private final LoopbackTransports transports = new LoopbackTransports();

    @AfterEach
    void close() {
        transports.close();
    }

    @Test
    void oneDnsNameFindsAllMembersIncludingTheLocalOne() {
        Loopback.assume(2, 3);
        Member n1 = transports.start("n1");
        int port = n1.transport.port();
        Member n2 =
                transports.start(TransportConfig.of("127.0.0.2", port, LoopbackTransports.node("n2")), Resolver.SYSTEM);
        Member n3 =
                transports.start(TransportConfig.of("127.0.0.3", port, LoopbackTransports.node("n3")), Resolver.SYSTEM);
        Resolver zone = name -> List.of(address(3), address(1), address(2));
        for (Member member : List.of(n1, n2, n3)) {
            Discovery dns =
                    Discovery.byName("cluster.example", port, Duration.ofSeconds(5), zone, member.transport::wakeup);
            transports.until(
                    () -> {
                        List<PeerAddress> found = dns.poll(transports.now());
                        if (found != null) {
                            member.transport.peers(found);
                        }
                        return !dns.addresses().isEmpty();
                    },
                    "answered");
        }
        Set<String> all = Set.of(
                "identified 127.0.0.1:" + port + " n1",
                "identified 127.0.0.2:" + port + " n2",
                "identified 127.0.0.3:" + port + " n3");
        transports.until(
                () -> n1.facts.containsAll(all) && n2.facts.containsAll(all) && n3.facts.containsAll(all),
                "all nodes know each other");
        assertEquals(all, new HashSet<>(n1.facts));
        List<PeerAddress> named = List.of(
                PeerAddress.of("n1", "127.0.0.1", port),
                PeerAddress.of("n2", "127.0.0.2", port),
                PeerAddress.of("n3", "127.0.0.3", port));
        List.of(n1, n2, n3).forEach(member -> member.transport.peers(named));
        transports.until(() -> n1.sees(n2) && n1.sees(n3) && n2.sees(n3) && n3.sees(n2), "connected");
        assertTrue(n1.stats().refusals(DisconnectReason.IDENTIFIED) >= 3);
    }

    private static InetAddress address(int last) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    }
}
