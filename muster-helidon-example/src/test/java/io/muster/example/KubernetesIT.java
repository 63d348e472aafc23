package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.example.kubernetes.ControlPlane;
import io.muster.example.kubernetes.Kubelet;
import io.muster.example.kubernetes.Pod;
import io.muster.example.kubernetes.ServiceLoad;
import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Runs {@code config/deploy/kubernetes.yaml} under the controllers of Kubernetes, and under load. The tests share one
 * cluster, and each also runs alone. The logs stay in {@code target/kubernetes}.
 */
@Tag("deep")
@Tag("external")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesIT {

    private static final Path DEPLOY = Path.of("../config/deploy").toAbsolutePath();
    private static final Duration TIMEOUT = Timeouts.minutes(6);
    private static final String TOKEN = UUID.randomUUID().toString();
    private static final String MEMBERS = "statefulset/stock";
    private static final String CLIENTS = "deployment/stock-client";
    private static final String FIRST = "muster-example:1";
    private static final String CHANGED = "muster-example:2";

    /** The changed release raises a counter by this multiple of the delta. */
    private static final long CHANGED_STEP = 1000;

    private static ControlPlane plane;
    private static Kubelet kubelet;
    private static ServiceLoad load;
    private static boolean broken;

    private long began;

    @BeforeEach
    void startOnce() throws Exception {
        ControlPlane.assumeInstalled();
        Kubelet.assumeAddresses();
        assertFalse(broken, "an earlier test has left the cluster in an unknown state");
        broken = true;
        began = System.nanoTime();
        if (plane != null) {
            return;
        }
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target/kubernetes")), "run")
                .toAbsolutePath();
        plane = ControlPlane.start(directory.resolve("control"));
        Map<String, Kubelet.Image> images = Map.of(
                FIRST, image(Path.of("target/muster-helidon-example.jar"), ExampleNodes.quickOptions()),
                CHANGED, image(changedJar(directory.resolve("changed")), List.of("-XX:TieredStopAtLevel=1")));
        kubelet = new Kubelet(plane, directory.resolve("pods"), images);
        plane.kubectl(
                "label",
                "namespace/default",
                "pod-security.kubernetes.io/enforce=restricted",
                "pod-security.kubernetes.io/warn=restricted");
        plane.kubectl(
                "create",
                "secret",
                "generic",
                "stock-cluster",
                "--from-literal=secret=" + UUID.randomUUID(),
                "--from-literal=admin-token=" + TOKEN);
        plane.kubectl(
                "apply",
                "--validate=strict",
                "--warnings-as-errors",
                "-f",
                DEPLOY.resolve("kubernetes.yaml").toString());
        awaitMembers(3);
        awaitClients(1);
        scale(CLIENTS, 0);
        load = new ServiceLoad(kubelet, List.of("stock", "stock-client"), Set.of(1L, CHANGED_STEP));
    }

    /** Takes the variables from the Dockerfile. */
    private static Kubelet.Image image(Path jar, List<String> options) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(options);
        command.addAll(List.of(
                "-Xmx256m", "-XX:+UseSerialGC", "-jar", jar.toAbsolutePath().toString()));
        return new Kubelet.Image(
                command,
                Files.readAllLines(DEPLOY.resolve("Dockerfile")).stream()
                        .filter(line -> line.startsWith("ENV "))
                        .flatMap(line -> Stream.of(line.split(" ")).skip(1))
                        .map(variable -> variable.split("=", 2))
                        .collect(Collectors.toMap(variable -> variable[0], variable -> variable[1])));
    }

    private static Path changedJar(Path directory) throws IOException {
        ReleasedProgram.copyMain(Path.of("."), directory);
        Path counters = directory.resolve("src/main/java/io/muster/example/Counters.java");
        Files.writeString(
                counters, Files.readString(counters).replace("0L), delta)", "0L), delta * " + CHANGED_STEP + ")"));
        return ReleasedProgram.compile(directory).jar("example", Main.class.getName());
    }

    @AfterEach
    void report() {
        System.out.println(Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s; so far " + load);
    }

    @AfterAll
    static void stop() {
        try {
            Optional.ofNullable(load).ifPresent(ServiceLoad::close);
        } finally {
            Optional.ofNullable(kubelet).ifPresent(Kubelet::close);
            Optional.ofNullable(plane).ifPresent(ControlPlane::close);
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, TIMEOUT, () -> {
            assertEquals(List.of(), kubelet.faults());
            if (load != null) {
                load.check();
            }
            LockSupport.parkNanos(Duration.ofMillis(250).toNanos());
            return condition.getAsBoolean();
        });
    }

    private static void scale(String workload, int replicas) {
        plane.kubectl("scale", workload, "--replicas=" + replicas);
    }

    private static void setImage(String workload, String image) {
        plane.kubectl("set", "image", workload, "stock=" + image);
    }

    private static void setPartition(int ordinal) {
        plane.kubectl(
                "patch",
                MEMBERS,
                "-p",
                "{\"spec\":{\"updateStrategy\":{\"rollingUpdate\":{\"partition\":" + ordinal + "}}}}");
    }

    private static Pod pod(int ordinal) {
        return kubelet.pod("stock-" + ordinal).orElseThrow();
    }

    private static boolean runs(int ordinal, String image) {
        return kubelet.pod("stock-" + ordinal)
                .filter(pod -> pod.isReady() && pod.image().equals(image))
                .isPresent();
    }

    private static boolean allReady(String service, int count) {
        return kubelet.selectedBy(service).size() == count
                && kubelet.endpoints(service).size() == count;
    }

    private static void awaitRollout(String workload, String service, int count) {
        await(
                count + " ready pods of " + workload,
                () -> allReady(service, count)
                        && plane.tryKubectl("rollout", "status", workload, "--timeout=5s")
                                        .code()
                                == 0
                        && allReady(service, count));
    }

    private static void awaitClients(int count) {
        awaitRollout(CLIENTS, "stock-client", count);
    }

    /** Waits until the rollout is complete, and exactly its pods are the voters. */
    private static void awaitMembers(int count) {
        awaitRollout(MEMBERS, "stock", count);
        await(count + " voters", () -> voters(groups().getFirst()).equals(names(count)));
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(ordinal -> "stock-" + ordinal).toList();
    }

    /** Returns the answer of the management API of the first ready member. */
    private static JsonObject manage(String route) {
        Pod first = kubelet.endpoints("stock").stream()
                .min(Comparator.comparing(Pod::name))
                .orElseThrow();
        Answer answer = first.http("GET", "/muster/" + route, "", "Authorization", "Bearer " + TOKEN);
        assertTrue(answer.ok(), answer::toString);
        return Json.createReader(new StringReader(answer.body())).readObject();
    }

    private static List<JsonObject> groups() {
        return manage("node").getJsonArray("groups").getValuesAs(JsonObject.class);
    }

    private static List<String> voters(JsonObject group) {
        return group.getJsonArray("members").getValuesAs(JsonObject.class).stream()
                .filter(member -> member.getString("role").equals("VOTER"))
                .map(member -> member.getString("id"))
                .toList();
    }

    private static void awaitTolerance(int failures) {
        await("room for " + failures + " failures", () -> manage("node").getInt("failuresTolerated") == failures);
    }

    /** Returns by how much a write through this pod raises a new counter. */
    private static long step(Pod pod) {
        Answer answer = pod.http("POST", "/counters/" + UUID.randomUUID() + "/add?delta=1", "");
        assertTrue(answer.ok(), answer::toString);
        return Long.parseLong(answer.field("value"));
    }

    private static void assertServes(long step) {
        List<Pod> all = Stream.of("stock", "stock-client")
                .flatMap(service -> kubelet.endpoints(service).stream())
                .toList();
        load.awaitProgress(all);
        all.forEach(pod -> assertEquals(step, step(pod), pod::toString));
        assertEquals(List.of(), kubelet.faults());
        assertEquals(List.of(), load.failures());
    }

    /** Shrinks to three members, none of which may then count on a pod that is gone. */
    private static void shrink() {
        scale(MEMBERS, 3);
        await("the end of two pods", () -> kubelet.selectedBy("stock").size() == 3);
        // At once, because the removal of silent members must not be what does it.
        groups().forEach(group -> assertEquals(names(3), voters(group), group::toString));
        awaitTolerance(1);
    }

    @Test
    @Order(1)
    void theFirstStartFormsACluster() {
        awaitTolerance(1);
        assertServes(1);
        broken = false;
    }

    @Test
    @Order(2)
    void aPodReturnsAfterItsVolumeIsDeleted() {
        Pod before = pod(1);
        plane.kubectl("delete", "--wait=false", "persistentvolumeclaim/data-stock-1", "pod/stock-1");
        await(
                "a new pod",
                () -> kubelet.pod("stock-1")
                        .filter(pod -> !pod.equals(before) && pod.isReady())
                        .isPresent());
        awaitMembers(3);
        awaitTolerance(1);
        assertServes(1);
        broken = false;
    }

    @Test
    @Order(3)
    void membersGoFromThreeToFiveToThree() {
        scale(MEMBERS, 5);
        awaitMembers(5);
        awaitTolerance(2);
        assertServes(1);
        shrink();
        assertServes(1);

        Answer refusal = plane.tryKubectl("scale", MEMBERS, "--replicas=1");
        assertNotEquals(0, refusal.code());
        assertTrue(refusal.body().contains("Scale it to 3 or more"), refusal::toString);
        plane.kubectl("scale", MEMBERS, "--replicas=0", "--dry-run=server");
        broken = false;
    }

    @Test
    @Order(4)
    void clientsGoFromNoneToThreeToNone() {
        scale(CLIENTS, 3);
        awaitClients(3);
        assertServes(1);
        assertEquals(3, kubelet.selectedBy("stock-peers").size());
        assertEquals("3", plane.kubectl("get", "poddisruptionbudget/stock", "-o", "jsonpath={.status.expectedPods}"));
        groups().forEach(group -> assertEquals(3, group.getJsonArray("members").size(), group::toString));

        scale(CLIENTS, 0);
        awaitClients(0);
        assertServes(1);
        broken = false;
    }

    @Test
    @Order(5)
    void aCanaryLeavesTheOldReleaseInForce() {
        setPartition(2);
        setImage(MEMBERS, CHANGED);
        await("the canary", () -> runs(2, CHANGED));
        awaitMembers(3);
        assertTrue(runs(0, FIRST) && runs(1, FIRST));
        assertServes(1);
        broken = false;
    }

    @Test
    @Order(6)
    void aRolloutIsUndoneAfterTheSwitch() {
        setImage(MEMBERS, CHANGED);
        setPartition(0);
        await("a majority with the changed release", () -> runs(2, CHANGED) && runs(1, CHANGED));
        assertEquals(CHANGED_STEP, step(pod(2)));

        // The controller has deleted stock-0 by now, and deletes stock-2 without waiting for it.
        plane.kubectl("rollout", "undo", MEMBERS);
        await("the first release on all pods", () -> runs(0, FIRST) && runs(1, FIRST) && runs(2, FIRST));
        awaitMembers(3);
        assertServes(1);
        broken = false;
    }

    @Test
    @Order(7)
    void aRolloutChangesAWriteAndPlacedShardsSurviveScaling() {
        // Holding the rollout back lets both changes reach each pod in one restart.
        setPartition(3);
        setImage(MEMBERS, CHANGED);
        plane.kubectl("set", "env", MEMBERS, "MUSTER_PLACEMENT_ENABLED=true");
        setPartition(0);
        await("the changed release on all pods", () -> runs(0, CHANGED) && runs(1, CHANGED) && runs(2, CHANGED));
        awaitMembers(3);
        assertServes(CHANGED_STEP);

        // The two pods find the volumes of an earlier test, if that has run.
        scale(MEMBERS, 5);
        awaitMembers(5);
        await(
                "a shard with its majority on the new pods",
                () -> groups().stream()
                        .map(KubernetesIT::voters)
                        .anyMatch(voters -> voters.size() == 3 && voters.containsAll(List.of("stock-3", "stock-4"))));
        shrink();
        assertServes(CHANGED_STEP);
        broken = false;
    }
}
