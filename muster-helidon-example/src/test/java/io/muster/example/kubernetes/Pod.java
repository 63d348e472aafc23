package io.muster.example.kubernetes;

import static io.muster.example.kubernetes.ControlPlane.CORE;

import io.muster.testing.process.Answer;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the one container of a pod as a process, with the environment, probes, hook and grace period of its spec. */
public final class Pod {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final Duration TICK = Duration.ofMillis(100);

    private final Kubelet kubelet;
    private final JsonObject metadata;
    private final JsonObject spec;
    private final JsonObject container;
    private final String address;
    private final Path root;
    private volatile Process process;
    private volatile boolean ready;
    private volatile boolean killed;
    // The grace period in seconds, once the pod has been deleted.
    private volatile int grace = -1;

    Pod(Kubelet kubelet, JsonObject object, String address) {
        this.kubelet = kubelet;
        this.metadata = object.getJsonObject("metadata");
        this.spec = object.getJsonObject("spec");
        this.container = spec.getJsonArray("containers").getJsonObject(0);
        this.address = address;
        this.root = kubelet.directory.resolve(name() + "@" + address);
    }

    /** Returns the name of the pod. */
    public String name() {
        return metadata.getString("name");
    }

    /** Returns the name of its image. */
    public String image() {
        return container.getString("image");
    }

    /** Returns whether it passes its readiness probe and has not been deleted. */
    public boolean isReady() {
        return ready && grace < 0;
    }

    String address() {
        return address;
    }

    String subdomain() {
        return spec.getString("subdomain", "");
    }

    boolean hasLabels(JsonObject selector) {
        return metadata.getJsonObject("labels").entrySet().containsAll(selector.entrySet());
    }

    void start() {
        Thread.ofPlatform().name(name()).daemon().start(() -> {
            try {
                run();
            } catch (IOException | InterruptedException | RuntimeException e) {
                kubelet.fault(this + " cannot be run: " + e);
            }
        });
    }

    void update(JsonObject object) {
        grace = object.getJsonObject("metadata").getInt("deletionGracePeriodSeconds", -1);
    }

    synchronized void kill() {
        killed = true;
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    private boolean isWanted() {
        return grace < 0 && !killed;
    }

    private void run() throws IOException, InterruptedException {
        // A pod without a node is deleted at once, without a grace period.
        request("POST", "/binding", "application/json", """
                {"apiVersion":"v1","kind":"Binding","metadata":{"name":"%s"},
                "target":{"kind":"Node","name":"local"}}""".formatted(name()));
        Optional<Map<String, Path>> mounts = mounts();
        while (mounts.isEmpty() && isWanted()) {
            Kubelet.pause(TICK.multipliedBy(5));
            mounts = mounts();
        }
        if (isWanted()) {
            launch(mounts.orElseThrow());
            report(false);
            watch();
            terminate();
        }
        request("DELETE", "", "application/json", """
                {"gracePeriodSeconds":0,"preconditions":{"uid":"%s"}}""".formatted(metadata.getString("uid")));
    }

    private static List<JsonObject> objects(JsonObject parent, String name) {
        return parent.containsKey(name) ? parent.getJsonArray(name).getValuesAs(JsonObject.class) : List.of();
    }

    /** Returns the directory for each mount path, or empty while a claim is missing. */
    private Optional<Map<String, Path>> mounts() {
        Map<String, Path> volumes = new HashMap<>();
        for (JsonObject volume : objects(spec, "volumes")) {
            String name = volume.getString("name");
            Optional<Path> directory = volume.containsKey("secret")
                    ? Optional.of(
                            kubelet.secret(volume.getJsonObject("secret").getString("secretName"), root.resolve(name)))
                    : kubelet.volume(
                            volume.getJsonObject("persistentVolumeClaim").getString("claimName"));
            if (directory.isEmpty()) {
                return Optional.empty();
            }
            volumes.put(name, directory.get());
        }
        Map<String, Path> mounts = new HashMap<>();
        objects(container, "volumeMounts")
                .forEach(mount -> mounts.put(mount.getString("mountPath"), volumes.get(mount.getString("name"))));
        return Optional.of(mounts);
    }

    private Map<String, String> environment() throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (JsonObject variable : objects(container, "env")) {
            String name = variable.getString("name");
            JsonObject from = variable.getJsonObject("valueFrom");
            if (from == null) {
                variables.put(
                        name,
                        REFERENCE
                                .matcher(variable.getString("value"))
                                .replaceAll(found -> Matcher.quoteReplacement(
                                        variables.getOrDefault(found.group(1), found.group()))));
            } else if (from.containsKey("fieldRef")) {
                variables.put(
                        name,
                        metadata.getString(from.getJsonObject("fieldRef")
                                .getString("fieldPath")
                                .replace("metadata.", "")));
            } else {
                JsonObject key = from.getJsonObject("secretKeyRef");
                Path file = kubelet.secret(key.getString("name"), root.resolve("env"))
                        .resolve(key.getString("key"));
                if (Files.exists(file) || !key.getBoolean("optional", false)) {
                    variables.put(name, Files.readString(file));
                }
            }
        }
        return variables;
    }

    /** Replaces the wildcard address and the paths of the container with their local counterparts. */
    private String localize(String value, Map<String, Path> mounts) {
        if (!value.startsWith("/")) {
            return value.equals("0.0.0.0") ? address : value;
        }
        return mounts.keySet().stream()
                .filter(mount -> value.startsWith(mount + "/"))
                .map(mount -> mounts.get(mount) + value.substring(mount.length()))
                .findFirst()
                .orElse(root + value);
    }

    private synchronized void launch(Map<String, Path> mounts) throws IOException {
        Kubelet.Image image = Objects.requireNonNull(kubelet.images.get(image()), image());
        List<String> command = new ArrayList<>(image.command());
        command.addAll(
                1, List.of("-Djdk.net.hosts.file=" + kubelet.hosts, "-Djava.security.properties=" + kubelet.security));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(Files.createDirectories(root).toFile())
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("log").toFile());
        Map<String, String> variables = builder.environment();
        variables.clear();
        variables.putAll(image.environment());
        variables.putAll(environment());
        variables.replaceAll((name, value) -> localize(value, mounts));
        process = builder.start();
        if (killed) {
            kill();
        }
    }

    /** Runs the probes until the pod is deleted. A container that fails is reported, and not restarted. */
    private void watch() {
        Probe startup = new Probe("startupProbe");
        Probe readiness = new Probe("readinessProbe");
        Probe liveness = new Probe("livenessProbe");
        while (isWanted()) {
            (startup.passes ? List.of(readiness, liveness) : List.of(startup)).forEach(Probe::runIfDue);
            if (isWanted() && (!process.isAlive() || startup.hasFailed() || liveness.hasFailed())) {
                kubelet.fault(this + (process.isAlive() ? " fails its startup or liveness probe" : " has ended"));
                return;
            }
            if (readiness.passes != ready) {
                ready = readiness.passes;
                report(ready);
            }
            Kubelet.pause(TICK);
        }
    }

    private void terminate() throws IOException, InterruptedException {
        if (killed || grace < 0) {
            kill();
            return;
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(grace);
        List<String> hook = container
                .getValue("/lifecycle/preStop/exec/command")
                .asJsonArray()
                .getValuesAs(JsonString::getString);
        Process preStop = new ProcessBuilder(hook).start();
        preStop.waitFor(grace, TimeUnit.SECONDS);
        preStop.destroyForcibly();
        process.destroy();
        if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            kubelet.fault(this + " outlasts its grace period");
            kill();
        }
    }

    private void report(boolean isReady) {
        request("PATCH", "/status", "application/merge-patch+json", """
                {"metadata":{"uid":"%s"},"status":{"phase":"Running","podIP":"%s","podIPs":[{"ip":"%2$s"}],
                "conditions":[{"type":"Ready","status":"%s","lastTransitionTime":"%s"}]}}""".formatted(
                        metadata.getString("uid"),
                        address,
                        isReady ? "True" : "False",
                        Instant.now().truncatedTo(ChronoUnit.SECONDS)));
    }

    private void request(String method, String path, String type, String body) {
        Answer answer = kubelet.plane.send(method, CORE + "pods/" + name() + path, type, body);
        // The pod may have been deleted meanwhile.
        if (!answer.ok() && answer.code() != 404 && answer.code() != 409) {
            throw new IllegalStateException(method + " " + path + ": " + answer);
        }
    }

    private HttpRequest.Builder to(String port, String path) {
        int number = objects(container, "ports").stream()
                .filter(each -> each.getString("name").equals(port))
                .findFirst()
                .orElseThrow()
                .getInt("containerPort");
        return HttpRequest.newBuilder(URI.create("http://" + address + ":" + number + path));
    }

    /** Sends a request to the port {@code http}, with the given names and values of headers. */
    public Answer http(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = to("http", path)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return ControlPlane.send(
                HTTP, headers.length == 0 ? request : request.headers(headers), Duration.ofSeconds(40));
    }

    @Override
    public String toString() {
        return name() + " (" + root.resolve("log") + ")";
    }

    /** One HTTP probe, with the period, timeout and failure threshold of its spec. */
    private final class Probe {
        private final JsonObject rules;
        private long dueAt = System.nanoTime();
        private int failures;
        private boolean passes;

        Probe(String kind) {
            rules = container.getJsonObject(kind);
        }

        void runIfDue() {
            if (System.nanoTime() - dueAt >= 0) {
                dueAt = System.nanoTime() + TimeUnit.SECONDS.toNanos(rules.getInt("periodSeconds"));
                JsonObject get = rules.getJsonObject("httpGet");
                Duration timeout = Duration.ofSeconds(rules.getInt("timeoutSeconds"));
                boolean ok = ControlPlane.send(HTTP, to(get.getString("port"), get.getString("path")), timeout)
                        .ok();
                failures = ok ? 0 : failures + 1;
                passes = ok || (passes && !hasFailed());
            }
        }

        boolean hasFailed() {
            return failures >= rules.getInt("failureThreshold");
        }
    }
}
