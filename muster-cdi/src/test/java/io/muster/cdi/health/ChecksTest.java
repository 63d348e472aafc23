package io.muster.cdi.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.Administration.ReleaseStatus;
import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.Member;
import io.muster.MusterConfig;
import io.muster.NotReadyException;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.spi.Telemetry;
import java.lang.annotation.Annotation;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ChecksTest {
    /** A status with what a test wants to see in it. */
    private record View(
            ClusterStatus.Phase phase,
            long contact,
            @Nullable String reason,
            @Nullable String failure,
            long age) implements Cluster {
        static final View READY = new View(ClusterStatus.Phase.RUNNING, 10, null, null, 0);

        @Override
        public String self() {
            return "n1";
        }

        @Override
        public List<String> groups() {
            return List.of("default");
        }

        @Override
        public ClusterStatus status() {
            return status("default");
        }

        @Override
        public ClusterStatus glance() {
            return status();
        }

        @Override
        public ClusterStatus glance(String group) {
            return status(group);
        }

        @Override
        public Telemetry telemetry() {
            throw new UnsupportedOperationException("health records nothing");
        }

        @Override
        public Map<String, List<String>> claims(String nodeId) {
            return Map.of();
        }

        @Override
        public Conditions when(String group) {
            throw new UnsupportedOperationException("health waits for nothing");
        }

        @Override
        public Administration administration() {
            ReleaseStatus release = new ReleaseStatus(
                    "default",
                    "a1",
                    4,
                    "b2",
                    "loading the state",
                    null,
                    List.of(
                            new ReleaseStatus.Node("n1", "b2", true, null),
                            new ReleaseStatus.Node("n2", "a1", false, null)));
            return (Administration) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Administration.class}, (self, method, arguments) -> {
                        assertEquals("release", method.getName(), "health changes nothing");
                        return Optional.of(release);
                    });
        }

        @Override
        public SortedMap<String, Long> metrics() {
            return new TreeMap<>();
        }

        @Override
        public ClusterStatus status(String group) {
            Member self = new Member("n1", "127.0.0.1:1", Member.Role.VOTER, Member.State.SELF, 1, 0, 0, Set.of(), -1);
            Member gone = new Member(
                    "n2", "127.0.0.1:2", Member.Role.VOTER, Member.State.UNREACHABLE, 1, 0, 9_000, Set.of(), -1);
            return new ClusterStatus(
                    "n1",
                    "c",
                    group,
                    phase,
                    "FOLLOWER",
                    3,
                    "n2",
                    List.of(self, gone),
                    5,
                    4,
                    5,
                    5,
                    0,
                    99,
                    contact,
                    7,
                    age,
                    0,
                    0,
                    reason,
                    failure,
                    "MUSTER-0606 made of one node");
        }
    }

    private static MusterConfig config() {
        Map<String, String> keys = new TreeMap<>(Map.of(
                "muster.preset", "testing",
                "muster.election-timeout", "1s",
                "muster.health.stuck-after", "30s"));
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    private static HealthCheckResponse readiness(Cluster view) {
        return new ReadinessCheck(view, new ServiceRuntime()).call();
    }

    private static boolean isUp(HealthCheckResponse response) {
        return response.getStatus() == HealthCheckResponse.Status.UP;
    }

    private static Object data(HealthCheckResponse response, String key) {
        return Objects.requireNonNull(response.getData().orElseThrow().get(key), key);
    }

    @Test
    void readyNodeIsUpWithItsNumbersThoughAPeerIsGone() {
        HealthCheckResponse response = readiness(View.READY);
        assertTrue(isUp(response));
        assertEquals("muster", response.getName());
        assertEquals("n2", data(response, "leader"));
        assertEquals("MUSTER-0606 made of one node", data(response, "warning"), "it is up all the same");
        assertEquals(4L, data(response, "applied"));
        assertEquals(1L, data(response, "reachable"));
        assertEquals(0L, data(response, "failuresTolerated"));
        assertEquals(2L, ((Number) data(response, "members")).longValue());
    }

    @Test
    void reasonAndCodeAreNamedWhenDown() {
        View view = new View(ClusterStatus.Phase.RUNNING, 5_000, "MUSTER-0102 no quorum", null, 0);
        HealthCheckResponse response = readiness(view);
        assertFalse(isUp(response));
        assertEquals("MUSTER-0102 no quorum", data(response, "reason"));
        assertEquals("MUSTER-0102", data(response, "code"));
    }

    @Test
    void readinessShowsTheReleasesAndTheSwitch() {
        HealthCheckResponse response = readiness(View.READY);
        assertEquals(
                List.of("b2", true, "a1", "b2", "loading the state"),
                Stream.of("release", "standby", "activeRelease", "nextRelease", "switch")
                        .map(key -> data(response, key))
                        .toList());
    }

    /** A node that has not yet started. */
    private static final class Starting implements Cluster {
        @Override
        public String self() {
            return "n1";
        }

        @Override
        public List<String> groups() {
            throw new NotReadyException(ClusterStatus.Phase.STARTING, "starts", null);
        }

        @Override
        public ClusterStatus status() {
            throw new NotReadyException(ClusterStatus.Phase.STARTING, "starts", null);
        }

        @Override
        public ClusterStatus status(String group) {
            return status();
        }

        @Override
        public ClusterStatus glance() {
            return status();
        }

        @Override
        public ClusterStatus glance(String group) {
            return status(group);
        }

        @Override
        public Telemetry telemetry() {
            throw new UnsupportedOperationException("health records nothing");
        }

        @Override
        public Map<String, List<String>> claims(String nodeId) {
            return Map.of();
        }

        @Override
        public Conditions when(String group) {
            throw new NotReadyException(ClusterStatus.Phase.STARTING, "starts", null);
        }

        @Override
        public Administration administration() {
            throw new NotReadyException(ClusterStatus.Phase.STARTING, "starts", null);
        }

        @Override
        public SortedMap<String, Long> metrics() {
            throw new NotReadyException(ClusterStatus.Phase.STARTING, "starts", null);
        }
    }

    @Test
    void startingNodeIsNotReadyButAlive() {
        Cluster starting = new Starting();
        assertFalse(isUp(readiness(starting)));
        assertTrue(isUp(new LivenessCheck(starting, config()).call()));
        assertFalse(isUp(new RecoveryCheck(starting).call()));
    }

    @Test
    void livenessLooksAtTurnsAndFailuresOnly() {
        View noQuorum = new View(ClusterStatus.Phase.RUNNING, 90_000, "MUSTER-0102 no quorum", null, 100);
        assertTrue(isUp(liveness(noQuorum)));
        HealthCheckResponse stuck = liveness(new View(ClusterStatus.Phase.RUNNING, 0, null, null, 31_000));
        assertFalse(isUp(stuck));
        assertEquals("MUSTER-9003 the loop has made no progress for 31000 ms", data(stuck, "reason"));
        View failed = new View(ClusterStatus.Phase.HALTED, 0, null, "MUSTER-0202 fsync failed", 0);
        assertEquals("MUSTER-0202", data(liveness(failed), "code"));
        View full = new View(ClusterStatus.Phase.HALTED, 0, null, "MUSTER-0201 the disk is full", 90_000);
        assertTrue(isUp(liveness(full)), "a restart would fail as long as the disk is full");
    }

    private static HealthCheckResponse liveness(Cluster view) {
        return new LivenessCheck(view, config()).call();
    }

    @Test
    void recoveryIsOverWhenTheNodeRuns() {
        View recovering = new View(ClusterStatus.Phase.RECOVERING, 0, "MUSTER-0103 recovers", null, 0);
        assertFalse(isUp(new RecoveryCheck(recovering).call()));
        assertTrue(isUp(new RecoveryCheck(View.READY).call()));
    }

    @Test
    void containerHasOneCheckOfEachKind() {
        try (Container container = Container.of()) {
            assertEquals(
                    "muster",
                    container
                            .get(HealthCheck.class, Readiness.Literal.INSTANCE)
                            .call()
                            .getName());
            assertEquals(
                    "muster-live",
                    container
                            .get(HealthCheck.class, Liveness.Literal.INSTANCE)
                            .call()
                            .getName());
            assertEquals(
                    "muster-recovery",
                    container
                            .get(HealthCheck.class, Startup.Literal.INSTANCE)
                            .call()
                            .getName());
        }
    }

    /** Of a group of its own. */
    @Replicated(group = "orders")
    public static class Orders {
        private final List<Counted> all = new ArrayList<>();

        @Write
        public int put(int n) {
            all.add(new Counted(n));
            return n;
        }
    }

    /** Of another group. */
    @Replicated
    public static class Main {
        @Write
        public int put(int n) {
            return n;
        }
    }

    @Test
    void eachOtherGroupHasAReadinessCheckOfItsOwn() {
        try (Container container = Container.of(Orders.class, Main.class)) {
            container.get(Orders.class).put(1);
            container.get(Main.class).put(1);
            Map<String, Object> groups = new TreeMap<>();
            for (HealthCheck check : container.all(HealthCheck.class, Readiness.Literal.INSTANCE)) {
                HealthCheckResponse response = check.call();
                groups.put(response.getName(), data(response, "group"));
            }
            assertEquals(Map.of("muster", "default", "muster-orders", "orders"), groups);
        }
    }

    /** Each part of the state that a digest reads is counted. */
    public record Counted(int n) {
        static final AtomicInteger READS = new AtomicInteger();

        @Override
        public int n() {
            READS.incrementAndGet();
            return n;
        }
    }

    /** A state that may be large. */
    @Replicated
    public static class Heap {
        private final List<Counted> all = new ArrayList<>();

        @Write
        public void add(int n) {
            all.add(new Counted(n));
        }
    }

    /** All writes would wait meanwhile, and a node with a large state would be killed for its slow probes. */
    @Test
    void noProbeReadsTheState() {
        try (Container container = Container.of(Heap.class, Orders.class)) {
            Cluster cluster = container.get(Cluster.class);
            container.get(Heap.class).add(1);
            container.get(Orders.class).put(1);
            int before = Counted.READS.get();
            for (Annotation kind :
                    List.of(Liveness.Literal.INSTANCE, Readiness.Literal.INSTANCE, Startup.Literal.INSTANCE)) {
                container.all(HealthCheck.class, kind).forEach(check -> data(check.call(), "applied"));
            }
            assertEquals("n1", cluster.leader().orElseThrow().id());
            assertEquals(1, cluster.members().size());
            cluster.when().leaderElected().join();
            assertTrue(cluster.glance().appliedIndex() > 0);
            assertEquals(0, cluster.glance().digest());
            assertEquals(before, Counted.READS.get());
            assertNotEquals(0, cluster.status().digest());
            assertEquals(before + 1, Counted.READS.get(), "a digest is computed on request");
        }
    }

    @Test
    void theOnlyGroupIsTheMainOneWhateverItsName() {
        try (Container container = Container.of(Orders.class)) {
            HealthCheckResponse response =
                    container.get(HealthCheck.class, Readiness.Literal.INSTANCE).call();
            assertEquals("muster", response.getName());
            assertEquals("orders", data(response, "group"));
        }
    }
}
