package io.muster.example.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Stands in for the scheduler, the kubelet, the volumes and the DNS of a Kubernetes cluster.
 *
 * <p>Each pod is a local process with a new loopback address. A volume claim is a directory, and the names of a
 * headless Service are lines of a hosts file.
 */
public final class Kubelet implements AutoCloseable {

    /**
     * A stand-in for a container image.
     *
     * @param command the entry point, whose first word is a JVM
     * @param environment the variables that the image sets
     */
    public record Image(List<String> command, Map<String, String> environment) {}

    private static final Duration PERIOD = Duration.ofMillis(250);

    final ControlPlane plane;
    final Path directory;
    final Map<String, Image> images;
    final Path hosts;
    final Path security;

    // A random network keeps simultaneous test runs apart, since the ports are those of the manifest.
    private final String network = "127." + ThreadLocalRandom.current().nextInt(1, 255) + "."
            + ThreadLocalRandom.current().nextInt(255) + ".";
    private final Map<String, Pod> pods = new ConcurrentHashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final Thread loop = new Thread(this::run, "kubelet");
    private volatile List<JsonObject> services = List.of();
    private volatile boolean closed;
    private int addresses;

    /** Begins to run the pods of a control plane, with their files in a directory. */
    public Kubelet(ControlPlane plane, Path directory, Map<String, Image> images) throws IOException {
        this.plane = plane;
        this.directory = Files.createDirectories(directory);
        this.images = Map.copyOf(images);
        this.hosts = directory.resolve("hosts");
        // Each pod has a new address, for which the default cache would make the others wait up to 30 seconds.
        this.security = Files.writeString(
                directory.resolve("java.security"),
                "networkaddress.cache.ttl=1\nnetworkaddress.cache.negative.ttl=1\n");
        loop.start();
    }

    /** Skips the test unless every address of 127.0.0.0/8 is local, as on Linux. */
    public static void assumeAddresses() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 1, 2, 3}))) {
            assumeTrue(socket.isBound());
        } catch (IOException e) {
            assumeTrue(false, "the pods need the whole loopback network 127.0.0.0/8: run this test on Linux");
        }
    }

    static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }

    private void run() {
        try {
            while (!closed) {
                synchronize();
                pause(PERIOD);
            }
        } catch (IOException | RuntimeException e) {
            fault("the kubelet failed: " + e);
        }
    }

    private void synchronize() throws IOException {
        List<JsonObject> wanted = plane.list("pods");
        services = plane.list("services");
        for (JsonObject object : wanted) {
            String uid = object.getJsonObject("metadata").getString("uid");
            if (!pods.containsKey(uid)) {
                Pod pod = new Pod(this, object, network + ++addresses);
                pods.put(uid, pod);
                writeHosts();
                pod.start();
            }
            pods.get(uid).update(object);
        }
        List<String> uids = wanted.stream()
                .map(pod -> pod.getJsonObject("metadata").getString("uid"))
                .toList();
        pods.forEach((uid, pod) -> {
            if (!uids.contains(uid)) {
                pod.kill();
                pods.remove(uid);
            }
        });
        writeHosts();
    }

    private void writeHosts() throws IOException {
        StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
        for (JsonObject service : services) {
            String name = service.getJsonObject("metadata").getString("name");
            JsonObject spec = service.getJsonObject("spec");
            for (Pod pod : selectedBy(name)) {
                if (spec.getString("clusterIP").equals("None")
                        && name.equals(pod.subdomain())
                        && (pod.isReady() || spec.getBoolean("publishNotReadyAddresses", false))) {
                    lines.append("%s %s.%s %s%n".formatted(pod.address(), pod.name(), name, name));
                }
            }
        }
        pods.values().forEach(pod -> lines.append("%s %s%n".formatted(pod.address(), pod.name())));
        Path next = Files.writeString(directory.resolve("hosts.next"), lines);
        Files.move(next, hosts, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the pods that match the selector of a Service, whether or not they are ready. */
    public List<Pod> selectedBy(String service) {
        return services.stream()
                .filter(each -> each.getJsonObject("metadata").getString("name").equals(service))
                .map(each -> each.getJsonObject("spec").getJsonObject("selector"))
                .filter(selector -> selector != null)
                .flatMap(selector -> pods.values().stream().filter(pod -> pod.hasLabels(selector)))
                .toList();
    }

    /** Returns the pods to which a Service sends requests. */
    public List<Pod> endpoints(String service) {
        return selectedBy(service).stream().filter(Pod::isReady).toList();
    }

    /** Returns the pod of this name, if there is one. */
    public Optional<Pod> pod(String name) {
        return pods.values().stream().filter(pod -> pod.name().equals(name)).findFirst();
    }

    /** Returns the directory of a claim, or empty while the claim is missing or being deleted. */
    Optional<Path> volume(String claim) {
        return plane.list("persistentvolumeclaims").stream()
                .map(each -> each.getJsonObject("metadata"))
                .filter(metadata ->
                        metadata.getString("name").equals(claim) && !metadata.containsKey("deletionTimestamp"))
                .map(metadata -> directory.resolve(claim + "-" + metadata.getString("uid")))
                .findFirst();
    }

    /** Writes the keys of a secret as files, and returns their directory. */
    Path secret(String name, Path target) {
        try {
            Files.createDirectories(target);
            for (JsonObject secret : plane.list("secrets")) {
                if (secret.getJsonObject("metadata").getString("name").equals(name)) {
                    JsonObject data = secret.getJsonObject("data");
                    for (Map.Entry<String, JsonValue> key : data.entrySet()) {
                        Files.write(
                                target.resolve(key.getKey()),
                                Base64.getDecoder().decode(data.getString(key.getKey())));
                    }
                }
            }
            return target;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void fault(String text) {
        if (!closed) {
            faults.add(text);
        }
    }

    /** Returns what must not happen: a process that ended by itself, failed a probe for good, or had to be killed. */
    public List<String> faults() {
        return List.copyOf(faults);
    }

    @Override
    public void close() {
        closed = true;
        while (loop.isAlive()) {
            pause(PERIOD);
        }
        pods.values().forEach(Pod::kill);
    }
}
