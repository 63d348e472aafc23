package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.proxy.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One process of a runtime, which is one node of the cluster. */
final class Server implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Platform runtime;
    private final Path javaHome;
    private final String id;
    private final Path directory;
    private final FreePort http = FreePort.lease();
    private final FreePort management = FreePort.lease();
    private final FreePort cluster = FreePort.lease();
    private Process process;

    Server(Platform runtime, Path javaHome, String id, Path parent) throws IOException {
        this.runtime = runtime;
        this.javaHome = javaHome;
        this.id = id;
        this.directory = Files.createDirectories(parent.resolve(id)).toAbsolutePath();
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
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m",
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
        process = builder.start();
    }

    Answer get(String path) {
        assertTrue(process.isAlive(), () -> "the process has ended; see " + directory.resolve("output.log"));
        boolean apart = runtime == Platform.WILDFLY && path.startsWith("/health");
        return new NodeClient(apart ? managementPort() : httpPort(), PATIENCE).get(path);
    }

    /** Calls an operation of the application, which must succeed. */
    String call(String operation, String argument) {
        Answer answer = get("/shop/" + operation + "/" + argument);
        assertEquals(200, answer.code(), () -> operation + " on " + id + ": " + answer);
        return answer.body();
    }

    boolean ready() {
        Answer answer = get("/health/ready");
        return answer.ok()
                && answer.body().contains("muster")
                && get("/shop/level/any").ok();
    }

    /** Kills the process and those that its start script began. */
    void kill() {
        if (process != null) {
            List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                    .toList();
            all.forEach(ProcessHandle::destroyForcibly);
            Await.until("the end of " + id, PATIENCE, () -> !process.isAlive());
        }
    }

    @Override
    public void close() {
        kill();
        List.of(http, management, cluster).forEach(FreePort::close);
    }
}
