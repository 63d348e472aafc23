package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** One process of a runtime, which is one node of the cluster. */
final class Server implements AutoCloseable {
    private static final Duration TIMEOUT = Timeouts.seconds(60);

    private static final String TOKEN = "the-token-of-the-runtime-suite-0123456789";

    private final Platform runtime;
    private final Path javaHome;
    private final String id;
    private final Path directory;
    private final FreePort http = FreePort.lease();
    private final FreePort management = FreePort.lease();
    private final FreePort cluster = FreePort.lease();
    private Process process;
    private String jdbcUrl;
    private boolean client;
    private String resource = "vat=19";

    Server(Platform runtime, Path javaHome, String id, Path parent) throws IOException {
        this.runtime = runtime;
        this.javaHome = javaHome;
        this.id = id;
        this.directory = Files.createDirectories(parent.resolve(id)).toAbsolutePath();
    }

    /** Makes this server run the application with JPA, with a database as its default data source. */
    void useDatabase(String url) {
        jdbcUrl = url;
    }

    /** Makes this server start as a client of the cluster. */
    void beClient() {
        client = true;
    }

    /** Changes a resource in the build that the next start deploys. */
    void changeResource() {
        resource = "vat=7";
    }

    /** Returns a build of an archive that only this server has. */
    Path rebuild(Path archive) throws IOException {
        return Archives.rebuild(
                archive, Files.createDirectories(directory.resolve("build")).resolve(archive.getFileName()), resource);
    }

    Optional<String> database() {
        return Optional.ofNullable(jdbcUrl);
    }

    String java() {
        return javaHome.resolve("bin/java").toString();
    }

    Path directory() {
        return directory;
    }

    int httpPort() {
        return http.number();
    }

    int managementPort() {
        return management.number();
    }

    String peer() {
        return id + "=127.0.0.1:" + cluster.number();
    }

    void start(String peers) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(runtime.command(this))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output.log").toFile()));
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        javaHome.toString(),
                        "JAVA_TOOL_OPTIONS",
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m -Dmuster.queue.deliveries.concurrency=1",
                        "MUSTER_NODE_ID",
                        id,
                        "MUSTER_NODE_HOST",
                        "127.0.0.1",
                        "MUSTER_PEERS",
                        peers,
                        "MUSTER_DATA_DIR",
                        directory.resolve("muster").toString(),
                        "MUSTER_AUTH_SECRET",
                        "the secret of the runtime suite's nodes",
                        "MP_HEALTH_DEFAULT_READINESS_EMPTY_RESPONSE",
                        "DOWN"));
        builder.environment().put("MUSTER_CLUSTER_NAME", "muster");
        builder.environment().put("MUSTER_SCHEDULING_ADOPT", "true");
        builder.environment().put("MUSTER_MANAGEMENT_ADMIN_TOKEN", TOKEN);
        builder.environment().put("MUSTER_MANAGEMENT_ALLOW_WRITES", "true");
        builder.environment().put("MUSTER_HISTORY_RETENTION", "1h");
        if (client) {
            builder.environment().put("MUSTER_ROLE", "client");
        }
        if (runtime == Platform.QUARKUS) {
            builder.environment().put("MUSTER_TRACING_SAMPLE_EVERY", "1");
            database().ifPresent(url -> builder.environment().put("QUARKUS_DATASOURCE_JDBC_URL", url));
        } else {
            // Their default exporter would connect to a collector.
            builder.environment().put("OTEL_SDK_DISABLED", "true");
        }
        process = builder.start();
    }

    Answer get(String path) {
        assertTrue(process.isAlive(), () -> "the process has ended; see " + directory.resolve("output.log"));
        boolean apart = runtime == Platform.WILDFLY && path.startsWith("/health");
        return new NodeClient(apart ? managementPort() : httpPort(), TIMEOUT).get(path);
    }

    /** Calls an operation of the application, which must succeed. */
    String call(String operation, String argument) {
        Answer answer = get("/shop/" + operation + "/" + argument);
        assertEquals(200, answer.code(), () -> operation + " on " + id + ": " + answer);
        return answer.body();
    }

    /** Sends a request of the management API as an administrator, which must succeed. A null body makes it a GET. */
    String manage(String route, String json) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + httpPort() + "/muster/" + route))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + TOKEN);
        if (json != null) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(json));
        }
        try (HttpClient sender = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = sender.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .join();
            assertEquals(200, answer.statusCode(), () -> route + " on " + id + ": " + answer.body());
            return answer.body();
        }
    }

    /** Returns how often the runtime's scheduler or exporter has reported a name on this node. */
    int observed(String name) {
        return Integer.parseInt(call("observed", name));
    }

    /** Returns the id and name of each thread of Muster. Unlike the JVM's API, the dump includes virtual threads. */
    List<String> threads() throws IOException {
        Path dump = directory.resolve("threads.txt");
        Process jcmd = new ProcessBuilder(
                        javaHome.resolve("bin/jcmd").toString(),
                        call("pid", "-"),
                        "Thread.dump_to_file",
                        "-overwrite",
                        dump.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("jcmd.log").toFile())
                .start();
        Await.until("the thread dump", TIMEOUT, () -> !jcmd.isAlive());
        assertEquals(0, jcmd.exitValue());
        return Pattern.compile("#\\d+ \"muster[^\"]*\"")
                .matcher(Files.readString(dump))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    boolean ready() {
        Answer answer = get("/health/ready");
        return answer.ok()
                && answer.body().contains("muster")
                && get("/shop/level/any").ok();
    }

    /** Stops the JVM in an orderly way. */
    void stop() {
        ProcessHandle jvm = ProcessHandle.of(Long.parseLong(call("pid", "-"))).orElseThrow();
        jvm.destroy();
        Await.until("the end of " + id, TIMEOUT.multipliedBy(2), () -> !jvm.isAlive());
    }

    /** Kills the process and those that its start script began. */
    void kill() {
        if (process != null) {
            Trees.kill(process);
        }
    }

    @Override
    public void close() {
        kill();
        List.of(http, management, cluster).forEach(FreePort::close);
    }
}
