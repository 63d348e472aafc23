package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.StateMachine;
import io.muster.json.Json;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Nodes in this JVM, and the command line and HTTP to reach them. */
final class TestCluster implements AutoCloseable {
    static final Duration TIMEOUT = Timeouts.seconds(60);

    private final Map<String, TestNode> nodes = new ConcurrentHashMap<>();
    private final Map<String, FreePort> ports = new ConcurrentHashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path directory;
    private final List<String> ids;

    record Result(int code, String out, String err) {
        Object json() {
            return Json.parse(out);
        }
    }

    TestCluster(Path directory, String... ids) {
        this.directory = directory;
        this.ids = List.of(ids);
    }

    int port(String name) {
        return ports.computeIfAbsent(name, _ -> FreePort.lease()).number();
    }

    String url(String id) {
        return "http://127.0.0.1:" + port(id + "-http");
    }

    String urls() {
        return ids.stream().map(this::url).collect(Collectors.joining(","));
    }

    Path data(String id) {
        return directory.resolve(id);
    }

    Map<String, String> properties(String id) {
        return new TreeMap<>(Map.of(
                "muster.node.id",
                id,
                "muster.node.port",
                Integer.toString(port(id)),
                "muster.data.dir",
                data(id).toString(),
                "muster.peers",
                ids.stream().map(each -> each + "=127.0.0.1:" + port(each)).collect(Collectors.joining(","))));
    }

    TestNode start(String id, String... keysAndValues) {
        return start(id, null, List.of(keysAndValues));
    }

    /** Stops a node if it runs, and starts it with muster.release and a build of the default group. */
    void deploy(String id, StateMachine<TestNode.Add, Long> build, String... keysAndValues) {
        if (nodes.containsKey(id)) {
            stop(id);
        }
        start(
                id,
                build,
                Stream.concat(Stream.of("muster.release", "auto"), Stream.of(keysAndValues))
                        .toList());
    }

    private TestNode start(String id, @Nullable StateMachine<TestNode.Add, Long> machine, List<String> keysAndValues) {
        Map<String, String> properties = properties(id);
        for (int i = 0; i < keysAndValues.size(); i += 2) {
            properties.put(keysAndValues.get(i), keysAndValues.get(i + 1));
        }
        try {
            nodes.put(id, new TestNode(port(id + "-http"), properties, machine));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return on(id);
    }

    TestCluster startAll() {
        ids.forEach(this::start);
        awaitReady();
        return this;
    }

    void awaitReady() {
        until(
                "all are ready",
                () -> nodes.values().stream()
                        .map(TestNode::node)
                        .allMatch(node -> node.groups().stream()
                                .allMatch(group -> node.glance(group).ready())));
        until(
                "all have verified their workflows",
                () -> nodes.values().stream()
                        .allMatch(node -> node.services.workflows().unready().isEmpty()));
    }

    static void until(String what, BooleanSupplier condition) {
        Await.until(what, TIMEOUT, condition);
    }

    TestNode on(String id) {
        return nodes.get(id);
    }

    void stop(String id) {
        nodes.remove(id).close();
    }

    static Result run(Map<String, String> environment, String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = MusterCli.run(environment, new PrintWriter(out), new PrintWriter(err), args);
        return new Result(code, out.toString(), err.toString());
    }

    /** Runs the command line as an administrator, and checks the exit code. */
    Result muster(int code, String... args) {
        Result result = run(Map.of("MUSTER_URL", urls(), "MUSTER_TOKEN", TestNode.ADMIN), args);
        assertEquals(code, result.code(), result::toString);
        return result;
    }

    String muster(String... args) {
        return muster(0, args).out();
    }

    HttpResponse<String> send(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url(ids.getFirst()) + "/muster/" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return http.sendAsync(
                        (headers.length == 0 ? request : request.headers(headers)).build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Override
    public void close() {
        http.shutdownNow();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            nodes.values().forEach(node -> threads.execute(node::close));
        }
        ports.values().forEach(FreePort::close);
    }
}
