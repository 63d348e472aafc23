package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.MemberChange;
import io.muster.MembershipException;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.config.ClosedPort;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node without credentials stays on loopback. */
@Tag("slow")
class ClosedPortTest {
    /** Spellings of 127.0.0.1 that count as remote, so that nothing leaves the machine even if a check fails. */
    private static final List<String> FAR = List.of("[::ffff:127.0.0.1]", "[::ffff:7f00:1]", "[::ffff:7f00:0001]");

    @TempDir
    Path directory;

    private static MusterConfig read(String settings) {
        Map<String, String> keys = new TreeMap<>(Map.of("muster.node.id", "n1"));
        Stream.of(settings.split(" "))
                .map(each -> each.split("=", 2))
                .forEach(parts -> keys.put("muster." + parts[0], parts[1]));
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    private static void assertRefused(Class<? extends MusterException> type, String finding, Executable call) {
        String message = assertThrows(type, call).getMessage();
        assertTrue(
                message.contains("MUSTER-1520") && message.contains(finding) && message.contains("openssl rand"),
                message);
    }

    private static String far(Cluster cluster, int host, int node) {
        return cluster.address(node).replace("127.0.0.1", FAR.get(host));
    }

    private static Map<Path, Integer> contents(Path data) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "node.port=1 | 127.0.0.1",
                "peers=n1=127.0.0.2:1,n2=127.0.0.3:1 | 127.0.0.2",
                "auth.secret-file=secret | 0.0.0.0",
                "tls.mode=off | 0.0.0.0",
                "tls.mode=false | 0.0.0.0",
                "tls.mode=off preset=testing | 127.0.0.1"
            })
    void theDefaultHostIsLoopbackWithoutCredentials(String settings, String host) {
        assertEquals(host, read(settings).node().host());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node.host=0.0.0.0 node.advertise=localhost",
                "node.advertise=h1",
                "peers=n1=localhost:1,n2=h2:1",
                "peers=h2:1 role=client",
                "discovery.dns=peers.test",
                "discovery.srv=peers.test",
                "discovery.multicast=239.255.77.77",
                "discovery.custom=true"
            })
    void aSettingThatPointsElsewhereNeedsCredentials(String settings) {
        assertTrue(ClosedPort.applies(read(settings)));
        assertRefused(
                DeploymentRejectedException.class,
                "muster." + settings.split("[.=]", 2)[0],
                () -> ClosedPort.check(read(settings)));
        assertFalse(ClosedPort.applies(read(settings + " tls.mode=off")));
        assertFalse(ClosedPort.applies(read(settings + " auth.secret-file=secret tls.mode=optional")));
    }

    @Test
    void aRemotePeerIsRefusedBeforeTheDataIsOpened() {
        try (Cluster cluster = Cluster.of(directory, 2)) {
            cluster.with("muster.peers", "n1=" + cluster.address(0) + ",n2=" + far(cluster, 0, 1));
            assertRefused(DeploymentRejectedException.class, "muster.peers lists", () -> cluster.start(0));
            assertFalse(Files.exists(cluster.data(0)));
        }
    }

    @Test
    void aDiscoveryFileIsCheckedAtTheStartAndAtEachLookup() throws IOException {
        Path file = directory.resolve("peers");
        try (Cluster cluster = Cluster.of(directory, 2)) {
            cluster.with("muster.peers", "")
                    .with("muster.discovery.file", file.toString())
                    .with("muster.bootstrap.expect", "2")
                    .with("muster.cluster.name", "shop");
            Cluster.Member early = cluster.start(0);
            Files.writeString(file, far(cluster, 0, 1));
            Await.until("the lookup fails", () -> early.reason().contains("MUSTER-1520"));
            assertRefused(DeploymentRejectedException.class, file + " lists", () -> cluster.start(1));
        }
    }

    @Test
    void aRemoteMemberCannotBeAdded() {
        try (Cluster cluster = Cluster.started(directory, 1)) {
            assertRefused(
                    MembershipException.class,
                    "'n2' is at",
                    () -> cluster.leader()
                            .node()
                            .administration()
                            .change(List.of(MemberChange.addLearner("n2", far(cluster, 0, 0))), Cluster.TIMEOUT));
        }
    }

    /** Leaves the data of three nodes that have advertised the given hosts. */
    private Cluster stoppedAt(int... hosts) {
        Cluster cluster = Cluster.of(directory, 3).with("muster.tls.mode", "off");
        for (int i = 0; i < 3; i++) {
            cluster.with("muster.node.advertise", far(cluster, hosts[i], i)).start(i);
        }
        cluster.awaitNamed();
        cluster.leader().write("kept");
        cluster.converge();
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        return cluster.with("muster.node.advertise", "").with("muster.tls.mode", "auto");
    }

    @Test
    void aStoredRemoteMemberRefusesTheStartAndNothingChanges() throws IOException {
        try (Cluster cluster = stoppedAt(0, 1, 2)) {
            Map<Path, Integer> before = contents(cluster.data(0));
            assertRefused(DeploymentRejectedException.class, "has the member 'n", () -> cluster.start(0));
            assertEquals(before, contents(cluster.data(0)));

            cluster.with("muster.auth.secret", "0123456789abcdef".repeat(2)).startFirst(3);
            assertEquals(List.of("kept"), cluster.leader().read());
        }
    }

    @Test
    void localNodesThatHaveStoredTheNameOfTheirMachineNeedNothing() {
        try (Cluster cluster = stoppedAt(0, 0, 0)) {
            cluster.startFirst(3);
            assertEquals(List.of("kept"), cluster.leader().read());
        }
    }
}
